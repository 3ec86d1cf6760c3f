// The workers of one run: threads for a job file, or the calling thread for job objects.
//
// On Hadoop each task is a new process, so tasks never share module-level state. A thread or an
// import per task would be slow, and imports are never unloaded. So the job file is compiled once,
// into a function that a thread calls for every attempt. Changes to built-in objects remain for the
// later attempts of that thread. A job object cannot be copied, so its tasks do share their state.
//
// We do not use piscina or tinypool. Each worker needs its own input buffer, record position and
// stdout, and those libraries hide which worker runs a task.
import { setImmediate } from 'node:timers/promises';
import type { FileSystems } from '@lisping/storage/io';
import type { OnTaskEvent, WorkerRequest, WorkerResponses } from '../task/messages.ts';
import { TaskHost } from '../task/task-host.ts';
import type { CompiledProgram } from '@lisping/core';
import { NO_WATCHERS, watchLocalTimeOfTasks, type ZoneMismatch } from '@lisping/runtime/host';
import { createRequestHandler } from './handle-request.ts';

/** Runs one request at a time. After a failure, only `stop` may be called. */
export interface TaskWorker {
  call<R extends WorkerRequest>(
    request: R,
    onEvent?: OnTaskEvent,
  ): Promise<WorkerResponses[R['kind']]>;
  /**
   * Ends the worker's part in the run. Throws `LISPING_E_ASYNC` if the job left asynchronous work
   * behind.
   */
  finish(): Promise<void>;
  /** Terminates a thread, even inside a loop. A request in progress then never settles. */
  stop(): Promise<void>;
  /** Describes the record or key that the job is working on, or returns null. */
  currentRecord(): string | null;
}

/** Starts up to `size` workers, each when it is first needed. */
export class Pool {
  readonly size: number;
  readonly started: TaskWorker[] = [];
  readonly #start: () => TaskWorker;
  #isStopped = false;

  constructor(size: number, start: () => TaskWorker) {
    this.size = size;
    this.#start = start;
  }

  worker(slot: number): TaskWorker {
    if (this.#isStopped) throw new Error('The pool has been stopped');
    return (this.started[slot] ??= this.#start());
  }

  /**
   * Runs `count` tasks in order of their numbers, and returns their results in that order. It
   * throws the error of the first task that fails in that order, as a single worker would.
   *
   * @param slots - The most tasks that run at once.
   */
  async runAll<T>(
    count: number,
    run: (worker: TaskWorker, task: number) => Promise<T>,
    slots: number = this.size,
  ): Promise<T[]> {
    const running: Promise<T>[] = [];
    let hasFailed = false;
    const work = async (slot: number): Promise<void> => {
      while (running.length < count && !hasFailed) {
        const result = run(this.worker(slot), running.length);
        running.push(result);
        await result;
      }
    };
    for (let slot = 0; slot < Math.min(slots, count); slot++) {
      work(slot).catch(() => void (hasFailed = true));
    }
    // A worker starts its next task before this loop resumes, so the array is always ahead of it.
    const results: T[] = [];
    for (const result of running) results.push(await result);
    if (results.length < count) throw new Error('The pool has been stopped');
    return results;
  }

  /**
   * Terminates the workers, so that later tasks get new ones. A worker whose task has failed takes
   * no more requests.
   */
  async restart(): Promise<void> {
    await Promise.all(this.started.splice(0).map((worker) => worker.stop()));
  }

  /** Gives up the workers without terminating them. */
  detach(): void {
    this.started.length = 0;
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.all(this.started.map((worker) => worker.stop()));
  }
}

/** Runs job objects on the calling thread. Their tasks share whatever state they close over. */
export function inCallingThread(
  program: Promise<CompiledProgram>,
  files: FileSystems,
  zones: ZoneMismatch | null,
): TaskWorker {
  program.catch(() => undefined); // the first request reports it
  const factory = {
    instantiate: () => program,
    locator: { find: () => undefined },
    watchers: NO_WATCHERS,
  };
  const localTime = zones === null ? undefined : watchLocalTimeOfTasks(zones);
  const host = new TaskHost(factory, files.open, { localTime });
  const handleRequest = createRequestHandler(host, files);
  let isStopped = false;
  return {
    async call<R extends WorkerRequest>(request: R, onEvent?: OnTaskEvent) {
      await setImmediate(); // lets the program handle events, and abort the run, between tasks
      if (isStopped) throw new Error('The worker has been stopped');
      // The caller's callbacks must not run inside a task: their timers would be blamed on the job.
      const onRetry: OnTaskEvent = (event) => event.kind === 'retry' && onEvent?.(event);
      return (await handleRequest(request, onRetry)) as WorkerResponses[R['kind']];
    },
    // Uncaught errors are the calling program's business. Only let due callbacks reveal a late
    // emit.
    finish: () => host.finish(() => setImmediate()),
    stop: async () => void (isStopped = true),
    currentRecord: () => null,
  };
}
