// Detects timers and callbacks that a job left pending. Job functions are synchronous, so such work
// would run after its task has ended. It ships with the job, so it must not import esbuild.
import { createHook, executionAsyncId } from 'node:async_hooks';
import fs from 'node:fs';
import { Module } from 'node:module';
import { LispingError } from '@lisping/core';

/**
 * The resources that a job can start. Message ports are excluded, since printing activates them. So are
 * immediates, since garbage collection schedules one for a native addon's objects. A job's own
 * immediates run before the task ends, so their calls of `emit` are still reported.
 */
const USER_RESOURCE = /^(Timeout|FSReq|GetAddrInfo|TCP|ProcessWrap)/;
const FILE_REQUEST = /^FSReq/;
const POLL_MS = 20;
const DRAIN_TIMEOUT_MS = 10_000;
const SHORT_DRAIN_TIMEOUT_MS = 500;

/** Call before a job runs. The result returns a `LISPING_E_ASYNC` error if the job has left work pending. */
export function watchPendingWork(): () => LispingError | null {
  const before = countResources(USER_RESOURCE);
  return () => pendingWorkError(countResources(USER_RESOURCE) - before);
}

/**
 * Like `watchPendingWork`, for one synchronous task, which may load a module with `require`, as the formats do. A loader
 * such as tsx then writes its cache in the background. Those requests are not the job's, and do not count.
 */
export function watchTask(): () => LispingError | null {
  let expected = countResources(USER_RESOURCE);
  // oxlint-disable-next-line typescript/unbound-method -- it is called with its module below
  const { require: load } = Module.prototype;
  Module.prototype.require = function (this: Module, name: string): unknown {
    const withoutRequests = expected - countResources(FILE_REQUEST);
    const exported: unknown = load.call(this, name);
    expected = withoutRequests + countResources(FILE_REQUEST);
    return exported;
  };
  return () => {
    Module.prototype.require = load;
    return pendingWorkError(countResources(USER_RESOURCE) - expected);
  };
}

function countResources(kind: RegExp): number {
  return process.getActiveResourcesInfo().filter((name) => kind.test(name)).length;
}

function pendingWorkError(pending: number): LispingError | null {
  if (pending <= 0) return null;
  const noun = pending === 1 ? 'timer or callback' : 'timers or callbacks';
  return new LispingError('LISPING_E_ASYNC', `The job finished with ${pending} pending ${noun}`);
}

/**
 * Makes `fs.write` to stdout and stderr complete at once. A logger such as pino prints with it, which
 * would count as pending work.
 */
export function printSynchronously(): void {
  fs.write = new Proxy(fs.write, {
    apply(write, self, args: unknown[]): void {
      const done = args.at(-1);
      if ((args[0] !== 1 && args[0] !== 2) || typeof done !== 'function')
        return void Reflect.apply(write, self, args);
      try {
        process.nextTick(done, null, Reflect.apply(fs.writeSync, fs, args.slice(0, -1)), args[1]);
      } catch (error) {
        process.nextTick(done, error);
      }
    },
  });
}

/**
 * The kinds of asynchronous resources with which a job might fetch data: timers, files, the network and child
 * processes.
 */
const CALLBACK = /^(Timeout|Immediate|FSREQ|GETADDRINFOREQ|TCPCONNECT|PROCESSWRAP)/;
/** Node's streams start to read in these ticks. Others belong to printing and the like. */
const STREAM_TICK = /^(constructNT|resume_|emitReadable_)$/;
const STACK_FRAMES = 30;

const SYNCHRONOUS_HINT =
  "The job would start before the data has arrived. Read it synchronously, as in `readFileSync(context.file('names'), 'utf8')` in mapSetup() or reduceSetup().";

/** The members of Node's timers and ticks. */
interface Resource {
  readonly callback?: { readonly name: string };
  readonly _repeat?: number | null;
  readonly _destroyed?: boolean;
  hasRef?(): boolean;
}

/**
 * Watches for callbacks that are scheduled from now on. The result stops watching, and returns a
 * `LISPING_E_ASYNC` error for each that has yet to run. The error's `cause` has the stack of its origin.
 *
 * @param subject - Starts the message, such as `mapSetup()`.
 * @param withPromises - Also counts `then` and `await`. Node's loader uses them itself.
 */
export function watchCallbacks(subject: string, withPromises: boolean): () => LispingError[] {
  const started = new Map<number, { origin: Error; resource: Resource; hasRun: boolean }>();
  const hook = createHook({
    init(id, type, trigger, resource: Resource) {
      const current = executionAsyncId();
      const isChained = type === 'Microtask' || (type === 'PROMISE' && trigger !== current);
      const isStream = type === 'TickObject' && STREAM_TICK.test(resource.callback?.name ?? '');
      if (CALLBACK.test(type) || isStream || (withPromises && isChained))
        started.set(id, {
          origin: started.get(current)?.origin ?? here(),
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
      .map(
        ({ origin: cause }) =>
          new LispingError('LISPING_E_ASYNC', message, { cause, hint: SYNCHRONOUS_HINT }),
      );
  };
}

function here(): Error {
  const limit = Error.stackTraceLimit;
  Error.stackTraceLimit = STACK_FRAMES;
  const origin = new Error('The work was started here');
  Error.stackTraceLimit = limit;
  return origin;
}

/**
 * Waits for the event loop to drain, so that late errors and emits are reported. Thread pool work
 * (crypto, zlib) is not listed as a resource, yet its callbacks may still emit, so the wait is long if
 * nothing is listed. A timer or server that the job file started on import would never drain, so the
 * wait is short otherwise.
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
