// Detects timers and callbacks that a job left pending. Job functions are synchronous, so such work
// would run after its task has ended. It ships with the job, so it must not import esbuild.
import { createHook, executionAsyncId } from 'node:async_hooks';
import type { Module } from 'node:module';
import { LispingError } from '@lisping/core';
import { printSynchronously } from './printing.ts';
import { captureStack } from './stack.ts';

/**
 * The resources that a job can start, apart from file requests. Message ports are excluded, since
 * printing activates them. So are immediates, since garbage collection schedules one for a native
 * addon's objects. A job's own immediates run before the task ends, so their calls of `emit` are
 * still reported.
 */
const USER_RESOURCE = /^(Timeout|GetAddrInfo|TCP|ProcessWrap)/;
const POLL_MS = 20;
const DRAIN_TIMEOUT_MS = 10_000;
const SHORT_DRAIN_TIMEOUT_MS = 500;

/**
 * Call before a job runs. The result returns a `LISPING_E_ASYNC` error if the job has left work
 * pending. A file request does not count if `isExempt` returns true as it starts.
 */
export function watchPendingWork(isExempt?: () => boolean): () => LispingError | null {
  const resourcesAtStart = countResources();
  // `readFile` and `writeFile` are not among Node's active resources, but a hook sees them.
  const fileRequests = new Set<number>();
  const hook = createHook({
    init(id, type) {
      if (type.startsWith('FSREQ') && isExempt?.() !== true) fileRequests.add(id);
    },
    before(id) {
      fileRequests.delete(id);
    },
    trackPromises: false,
  }).enable();
  return () => {
    hook.disable();
    const newResources = Math.max(countResources() - resourcesAtStart, 0);
    return pendingWorkError(newResources + fileRequests.size);
  };
}

/**
 * Like `watchPendingWork`, for one synchronous task, which may load a module with `require`, as the
 * formats do. A loader such as tsx then writes its cache in the background. Those requests are not
 * the job's, and do not count.
 */
export function watchTask(): () => LispingError | null {
  const restorePrinting = printSynchronously();
  // In vitest's `vm` pools, an import of `node:module` gives an imitation, whose `require` cannot
  // be replaced.
  const { prototype } = process.getBuiltinModule('node:module');
  let loading = 0;
  const stopWatching = watchPendingWork(() => loading > 0);
  // oxlint-disable-next-line typescript/unbound-method -- it is called with its module below
  const { require: load } = prototype;
  prototype.require = function (this: Module, name: string): unknown {
    loading++;
    try {
      return load.call(this, name);
    } finally {
      loading--;
    }
  };
  return () => {
    prototype.require = load;
    restorePrinting();
    return stopWatching();
  };
}

function countResources(): number {
  return process.getActiveResourcesInfo().filter((name) => USER_RESOURCE.test(name)).length;
}

function pendingWorkError(pending: number): LispingError | null {
  if (pending === 0) return null;
  const noun = pending === 1 ? 'timer or callback' : 'timers or callbacks';
  return new LispingError('LISPING_E_ASYNC', `The job finished with ${pending} pending ${noun}`);
}

/**
 * The kinds of asynchronous resources with which a job might fetch data: timers, files, the network
 * and child processes.
 */
const CALLBACK = /^(Timeout|Immediate|FSREQ|GETADDRINFOREQ|TCPCONNECT|PROCESSWRAP)/;
/** Node's streams start to read in these ticks. Others belong to printing and the like. */
const STREAM_TICK = /^(constructNT|resume_|emitReadable_)$/;

const SYNCHRONOUS_HINT =
  "The job would start before the data has arrived. Read it synchronously, as in `readFileSync(context.file('names'), 'utf8')` in mapSetup() or reduceSetup(). If a logger started the work, let it print directly to the console, without a file, a timer or a worker thread.";

/** The members of Node's timers and ticks. */
interface Resource {
  readonly callback?: { readonly name: string };
  /** The arguments of a tick. The first one of a `STREAM_TICK` is its stream. */
  readonly args?: readonly (Stream | undefined)[];
  readonly _repeat?: number | null;
  readonly _destroyed?: boolean;
  hasRef?(): boolean;
}

/** The members that Node's streams share with those of the package readable-stream. */
interface Stream {
  readonly _transform?: unknown;
  readonly _readableState?: { readonly length: number };
  readonly _writableState?: { readonly length: number; readonly ending: boolean };
}

/**
 * Returns true for an open transform stream that holds no data, such as a logger of winston. It has
 * nothing to deliver until it is written to, and a source that is piped into it has a tick of its
 * own.
 */
function isIdleTransform(stream: Stream | undefined): boolean {
  const { _transform: transform, _readableState: output, _writableState: input } = stream ?? {};
  return transform !== undefined && output?.length === 0 && input?.length === 0 && !input.ending;
}

/**
 * Returns true if `origin` is a call of `setImmediate` in the `log` method of a logger's
 * destination. winston's transports announce each message in this way, after they have printed it.
 * The stack is then:
 *
 *     at setImmediate (node:timers:307:10)
 *     at Console.log (winston/transports/console.js:48:5)
 *     at Console._write (winston-transport/modern.js:103:17)
 */
function announcesMessage(origin: Error): boolean {
  return /setImmediate .*\n.*[. ]log\]? [([].*\n.*[. ]_write\]? [([]/.test(origin.stack ?? '');
}

/**
 * Watches for callbacks that are scheduled from now on. The result stops watching, and returns a
 * `LISPING_E_ASYNC` error for each that has yet to run. The error's `cause` has the stack of its
 * origin.
 *
 * @param subject - Starts the message, such as `mapSetup()`.
 * @param withPromises - Also counts `then` and `await`. Node's loader uses them itself.
 */
export function watchCallbacks(subject: string, withPromises: boolean): () => LispingError[] {
  const started = new Map<number, { origin: Error; resource: Resource; hasRun: boolean }>();
  const hook = createHook({
    init(id, type, trigger, resource: Resource) {
      if (type === 'Immediate' && announcesMessage(captureStack())) return;
      const current = executionAsyncId();
      const isChained = type === 'Microtask' || (type === 'PROMISE' && trigger !== current);
      const isStream = type === 'TickObject' && STREAM_TICK.test(resource.callback?.name ?? '');
      if (CALLBACK.test(type) || isStream || (withPromises && isChained))
        started.set(id, {
          origin: started.get(current)?.origin ?? captureStack('The work was started here'),
          resource,
          hasRun: false,
        });
    },
    after(id) {
      const callback = started.get(id);
      if (callback !== undefined) callback.hasRun = true;
    },
  }).enable();
  return () => {
    hook.disable();
    // Libraries keep intervals and unreferenced timers for their caches.
    const isPending = ({ _repeat: interval, _destroyed: isCleared }: Resource): boolean =>
      !interval && isCleared !== true;
    const message = `${subject} started asynchronous work, and did not wait for it`;
    return [...started.values()]
      .filter(
        ({ resource, hasRun }) => !hasRun && isPending(resource) && resource.hasRef?.() !== false,
      )
      .filter(({ resource }) => !isIdleTransform(resource.args?.[0]))
      .map(
        ({ origin: cause }) =>
          new LispingError('LISPING_E_ASYNC', message, { cause, hint: SYNCHRONOUS_HINT }),
      );
  };
}

/**
 * Waits for the event loop to drain, so that late errors and emits are reported. Thread pool work
 * (crypto, zlib) is not listed as a resource, yet its callbacks may still emit, so the wait is long
 * if nothing is listed. A timer or server that the job file started on import would never drain, so
 * the wait is short otherwise.
 */
export async function waitUntilIdle(): Promise<void> {
  // Let zero-delay timers, which Node delays by 1 ms, and then immediates run.
  await new Promise((resolve) => setTimeout(resolve, 1));
  await new Promise((resolve) => setImmediate(resolve));
  const began = performance.now();
  await new Promise<void>((resolve) => {
    const end = (): void => {
      clearInterval(poll);
      process.off('beforeExit', end);
      resolve();
    };
    const poll = setInterval(() => {
      const isQuiet = process.getActiveResourcesInfo().every((name) => name === 'CloseReq');
      if (performance.now() - began > (isQuiet ? DRAIN_TIMEOUT_MS : SHORT_DRAIN_TIMEOUT_MS)) end();
    }, POLL_MS).unref();
    process.once('beforeExit', end);
  });
}
