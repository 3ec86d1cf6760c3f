// Observes and blocks a job's attempts to write files, open sockets or start processes. This finds
// mistakes; it is not a sandbox.
import childProcess from 'node:child_process';
import dgram from 'node:dgram';
import fs from 'node:fs';
import { intercept, syncImports } from '@lisping/host';
import net from 'node:net';

/** A call that was blocked. It is thrown at the job, and its stack locates the call. */
export class SideEffect extends Error {
  readonly action: Action;
  readonly call: string;

  constructor(action: Action, name: string, [target]: readonly unknown[]) {
    const isNamed = typeof target === 'string' || target instanceof URL;
    const call = `${name}(${isNamed && name !== STREAM_WRITE ? JSON.stringify(target) : ''})`;
    super(`Lisping blocked ${call}`);
    this.action = action;
    this.call = call;
  }
}

type Action = 'writes a file' | 'opens a socket' | 'starts a process';

interface Interception {
  readonly action: Action;
  readonly owner: object;
  readonly prefix: string;
  readonly names: readonly string[];
  readonly isHarmless?: (args: readonly unknown[]) => boolean;
}

const STREAM_WRITE = 'WriteStream.write';
const WRITE_FLAGS = fs.constants.O_WRONLY | fs.constants.O_RDWR | fs.constants.O_CREAT;
const LOG_TARGETS = new Set<unknown>([1, 2, '/dev/stdout', '/dev/stderr', '/dev/null']);

const isLog = ([target]: readonly unknown[]): boolean => LOG_TARGETS.has(target);
const isReadOnly = (args: readonly unknown[]): boolean => {
  const [, flags] = args;
  if (typeof flags === 'number') return (flags & WRITE_FLAGS) === 0 || isLog(args);
  return typeof flags !== 'string' || !/[wa+]/.test(flags) || isLog(args);
};

const withSync = (names: string): string[] =>
  names.split(' ').flatMap((name) => [name, `${name}Sync`]);
const FILE_WRITES = withSync(
  'writeFile appendFile write writev createWriteStream copyFile cp rename truncate ftruncate mkdir mkdtemp rm rmdir unlink link symlink chmod chown utimes',
);

const INTERCEPTIONS: readonly Interception[] = [
  ...[fs, fs.promises].flatMap((owner): Interception[] => [
    { action: 'writes a file', owner, prefix: '', names: FILE_WRITES, isHarmless: isLog },
    { action: 'writes a file', owner, prefix: '', names: withSync('open'), isHarmless: isReadOnly },
  ]),
  {
    action: 'writes a file',
    owner: fs.WriteStream.prototype,
    prefix: 'WriteStream.',
    names: ['write'],
  },
  // HTTP and TLS clients all end in `Socket.connect`.
  { action: 'opens a socket', owner: net.Socket.prototype, prefix: 'Socket.', names: ['connect'] },
  { action: 'opens a socket', owner: net.Server.prototype, prefix: 'Server.', names: ['listen'] },
  {
    action: 'opens a socket',
    owner: dgram.Socket.prototype,
    prefix: 'Socket.',
    names: ['bind', 'send'],
  },
  { action: 'opens a socket', owner: globalThis, prefix: '', names: ['fetch'] },
  {
    action: 'starts a process',
    owner: childProcess,
    prefix: '',
    names: withSync('spawn exec execFile fork'),
  },
];

interface Blocker {
  /** Whether a call at this moment is blocked. [default: always] */
  readonly applies?: () => boolean;
  /** Receives a blocked call, even if the job catches the error. */
  readonly onBlocked: (effect: SideEffect) => void;
}

/** While it is null, all calls are performed. */
let blocker: Blocker | null = null;
let isIntercepting = false;

/**
 * Wraps Node's functions, and returns a function that restores them. A job file may keep references to them when it is
 * evaluated, so a thread that only checks a job calls this before evaluating the file.
 */
export function interceptSideEffects(): () => void {
  if (isIntercepting) return () => {};
  isIntercepting = true;
  const undo = INTERCEPTIONS.flatMap(({ action, owner, prefix, names, isHarmless }) =>
    names.map((name) =>
      intercept(owner, name, (args) => {
        if (blocker === null || blocker.applies?.() === false || isHarmless?.(args) === true)
          return;
        const effect = new SideEffect(action, prefix + name, args);
        blocker.onBlocked(effect);
        throw effect;
      }),
    ),
  );
  syncImports();
  return () => {
    isIntercepting = false;
    undo.forEach((restore) => restore());
    syncImports();
  };
}

/**
 * Calls `work`, and blocks its side effects. Null allows them. Call it outside the watchdog: a terminated call
 * skips its `finally` blocks.
 */
export function blockSideEffects<T>(own: Blocker | null, work: () => T): T {
  const restore = interceptSideEffects();
  const outer = blocker;
  blocker = own;
  try {
    return work();
  } finally {
    blocker = outer;
    restore();
  }
}
