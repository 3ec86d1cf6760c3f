// Observes and blocks a job's attempts to write files, open sockets or start processes. This finds
// mistakes; it is not a sandbox.
import fs from 'node:fs';
import type { DatabaseSync } from 'node:sqlite';
import { LispingError } from '@lisping/core';
import { intercept, replaceCalls, sharePatch } from './intercept.ts';
import { createsDatabase, onlyTunes, splitScript, writesFile } from './sqlite-writes.ts';

/** The remedy for each kind of side effect. */
const HINTS = {
  'writes a file':
    'Emit the data instead, and write other files from the output after the job. To log, use console.error() or context.counter().',
  'opens a socket':
    'Fetch the data before the job and pass it with --file NAME=PATH, or emit what is to be sent and send it after the job.',
  'starts a process':
    'Do the work in JavaScript, or run the program before the job and pass its result with --input or --file NAME=PATH.',
} as const;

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

  /** Returns the error that the user sees. */
  toError(): LispingError {
    const message = `The job ${this.action} with ${this.call}, which every retry and speculative attempt would repeat`;
    return new LispingError('LISPING_E_SIDE_EFFECT', message, {
      hint: HINTS[this.action],
      cause: this,
    });
  }
}

type Action = keyof typeof HINTS;

interface Interception {
  readonly action: Action;
  readonly owner: object;
  readonly prefix: string;
  readonly names: readonly string[];
  readonly isHarmless?: (args: readonly unknown[], self: unknown) => boolean;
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
  'writeFile appendFile write writev createWriteStream copyFile cp rename truncate ftruncate mkdir mkdtemp mkdtempDisposable mkstemp rm rmdir unlink link symlink chmod fchmod lchmod chown fchown lchown utimes futimes lutimes',
);

/** Loads the modules on demand, since a real run needs none of them. */
function listInterceptions(): Interception[] {
  const childProcess = process.getBuiltinModule('node:child_process');
  const dgram = process.getBuiltinModule('node:dgram');
  const dns = process.getBuiltinModule('node:dns');
  const v8 = process.getBuiltinModule('node:v8');
  const net = process.getBuiltinModule('node:net');
  return [
    ...[fs, fs.promises].flatMap((owner): Interception[] => [
      { action: 'writes a file', owner, prefix: '', names: FILE_WRITES, isHarmless: isLog },
      {
        action: 'writes a file',
        owner,
        prefix: '',
        names: withSync('open'),
        isHarmless: isReadOnly,
      },
    ]),
    {
      action: 'writes a file',
      owner: fs.WriteStream.prototype,
      prefix: 'WriteStream.',
      names: ['write'],
    },
    { action: 'writes a file', owner: v8, prefix: '', names: ['writeHeapSnapshot'] },
    { action: 'writes a file', owner: process.report, prefix: '', names: ['writeReport'] },
    // HTTP and TLS clients all end in `Socket.connect`.
    {
      action: 'opens a socket',
      owner: net.Socket.prototype,
      prefix: 'Socket.',
      names: ['connect'],
    },
    { action: 'opens a socket', owner: net.Server.prototype, prefix: 'Server.', names: ['listen'] },
    {
      action: 'opens a socket',
      owner: dgram.Socket.prototype,
      prefix: 'Socket.',
      names: ['bind', 'send'],
    },
    { action: 'opens a socket', owner: globalThis, prefix: '', names: ['fetch', 'WebSocket'] },
    ...[dns, dns.promises, dns.Resolver.prototype, dns.promises.Resolver.prototype].map(
      (owner): Interception => ({
        action: 'opens a socket',
        owner,
        prefix: 'dns.',
        names: Object.keys(dns).filter((name) => /^(lookup|resolve|reverse)/.test(name)),
      }),
    ),
    {
      action: 'starts a process',
      owner: childProcess,
      prefix: '',
      names: withSync('spawn exec execFile fork'),
    },
    // `node:cluster` keeps its own reference to `fork`, which ends here.
    {
      action: 'starts a process',
      owner: childProcess.ChildProcess.prototype,
      prefix: 'ChildProcess.',
      names: ['spawn'],
    },
    { action: 'starts a process', owner: process, prefix: 'process.', names: ['execve'] },
  ];
}

/**
 * Blocks the calls of node:sqlite that would write to a file. The casts name the receivers and the
 * results of Node's own methods.
 */
function interceptSqlite(): (() => void)[] {
  const sqlite = process.getBuiltinModule('node:sqlite');
  // A flag or a build of Node can leave the module out.
  if (sqlite === undefined) return [];
  const { prototype } = sqlite.DatabaseSync;
  const sample = new sqlite.DatabaseSync(':memory:');
  const tagStore = Object.getPrototypeOf(sample.createTagStore()) as object; // not exported
  sample.close();
  /** For each prepared statement, a function that returns true if the statement writes. */
  const isWriteByStatement = new WeakMap<object, () => boolean>();
  // `writesFile` itself runs statements, which must not be intercepted.
  const writes = (database: unknown, sql: string): boolean =>
    allowSideEffects(() => writesFile(database as DatabaseSync, sql));
  const action = 'writes a file';
  const executeMethods = ['run', 'get', 'all', 'iterate'];
  const interceptions: Interception[] = [
    { action, owner: sqlite, prefix: 'sqlite.', names: ['backup'] },
    {
      action,
      owner: sqlite,
      prefix: 'new ',
      names: ['Database', 'DatabaseSync'],
      isHarmless: (args) => !createsDatabase(args),
    },
    {
      action,
      owner: prototype,
      prefix: 'DatabaseSync.',
      names: ['applyChangeset'],
      isHarmless: (_, self) => (self as DatabaseSync).location() === null,
    },
    {
      action,
      owner: sqlite.StatementSync.prototype,
      prefix: 'StatementSync.',
      names: executeMethods,
      isHarmless: (_, self) => isWriteByStatement.get(self as object)?.() !== true,
    },
    {
      action,
      owner: tagStore,
      prefix: 'SQLTagStore.',
      names: executeMethods,
      isHarmless: ([parts], self) =>
        !writes((self as { db: unknown }).db, [parts].flat().join('?')),
    },
  ];
  return [
    ...interceptions.flatMap(install),
    replaceCalls(prototype, 'prepare', (prepare, self, args) => {
      const statement = Reflect.apply(prepare, self, args) as object;
      const [sql] = args;
      let isWrite: boolean | undefined;
      isWriteByStatement.set(statement, () => (isWrite ??= writes(self, String(sql))));
      return statement;
    }),
    replaceCalls(prototype, 'exec', (exec, self, args) => {
      const [script] = args;
      if (!isBlocking() || typeof script !== 'string') return Reflect.apply(exec, self, args);
      for (const sql of splitScript(self as DatabaseSync, script)) {
        if (onlyTunes(sql) && (self as DatabaseSync).location() !== null) continue;
        if (writes(self, sql)) block(action, 'DatabaseSync.exec', [sql]);
        exec.call(self, sql);
      }
      return undefined;
    }),
  ];
}

interface Blocker {
  /** Whether a call at this moment is blocked. [default: always] */
  readonly applies?: () => boolean;
  /** Receives a blocked call, even if the job catches the error. */
  readonly onBlocked: (effect: SideEffect) => void;
}

/** While it is null, all calls are performed. */
let blocker: Blocker | null = null;

function isBlocking(): boolean {
  return blocker !== null && blocker.applies?.() !== false;
}

function block(action: Action, name: string, args: readonly unknown[]): never {
  const effect = new SideEffect(action, name, args);
  blocker?.onBlocked(effect);
  throw effect;
}

function install({ action, owner, prefix, names, isHarmless }: Interception): (() => void)[] {
  return names.map((name) =>
    intercept(owner, name, (args, self) => {
      if (isBlocking() && isHarmless?.(args, self) !== true) block(action, prefix + name, args);
    }),
  );
}

/**
 * Wraps Node's functions, and returns a function that restores them. A job file may keep references
 * to them when it is evaluated, so a thread that only tests a job calls this before evaluating the
 * file.
 */
export const interceptSideEffects: () => () => void = sharePatch(() => [
  // A format may load a module during a task, and a loader such as tsx then writes to its cache.
  replaceCalls(process.getBuiltinModule('node:module').prototype, 'require', (load, self, args) =>
    allowSideEffects(() => Reflect.apply(load, self, args)),
  ),
  ...listInterceptions().flatMap(install),
  ...interceptSqlite(),
]);

/**
 * Calls `work`, and blocks its side effects, provided that `interceptSideEffects` is in force. Call
 * it outside the watchdog: a terminated call skips its `finally` blocks.
 */
export function blockSideEffects<T>(own: Blocker | null, work: () => T): T {
  const outer = blocker;
  blocker = own;
  try {
    return work();
  } finally {
    blocker = outer;
  }
}

/**
 * Calls `work` without blocking, for code within a task that may have side effects: Lisping's own,
 * and the top level of a module.
 */
export function allowSideEffects<T>(work: () => T): T {
  return blockSideEffects(null, work);
}

/**
 * Blocks the side effects of `work` without reporting them, for a run whose calls a task will
 * repeat.
 */
export function suppressSideEffects<T>(work: () => T): T {
  return blockSideEffects({ onBlocked() {} }, work);
}
