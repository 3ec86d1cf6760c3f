// The workers of one run: threads for a job file, or the calling thread for job objects (ADR 32).
import { Writable } from 'node:stream';
import { setImmediate } from 'node:timers/promises';
import { MessageChannel } from 'node:worker_threads';
import type { JobModule } from '@lisping/bundle';
import type { FileSystems } from '@lisping/io';
import type { OnTaskEvent, WorkerRequest, WorkerResponses } from '../task/messages.ts';
import { TaskHost } from '../task/task-host.ts';
import type { CompiledProgram } from '@lisping/core';
import { environmentOf, type RunSettings } from '@lisping/driver';
import { createSharedRecord, describeSharedRecord, NO_WATCHERS } from '@lisping/host';
import { createRequestHandler } from './handle-request.ts';
import type { ToWorker, WorkerData, WorkerEvent } from './run-worker.ts';
import { supervise } from './supervise.ts';

/** Runs one request at a time. After a failure, only `stop` may be called. */
export interface TaskWorker {
  call<R extends WorkerRequest>(
    request: R,
    onEvent?: OnTaskEvent,
  ): Promise<WorkerResponses[R['kind']]>;
  /** Ends the worker. Throws `LISPING_E_ASYNC` if the job left asynchronous work behind. */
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
   * Runs `count` tasks in order of their numbers, and returns their results in that order. It throws
   * the error of the first task that fails in that order, as a single worker would.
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

  /** Terminates the workers, so that later tasks get new ones. A worker whose task has failed takes no more requests. */
  async restart(): Promise<void> {
    await Promise.all(this.started.splice(0).map((worker) => worker.stop()));
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.all(this.started.map((worker) => worker.stop()));
  }
}

/**
 * Starts a worker thread, which boots while `module` is still being compiled. The calling thread
 * serves its reads of remote files, so its event loop must stay free.
 */
export function startThread(
  module: Promise<JobModule>,
  files: FileSystems,
  jobOutput: NodeJS.WritableStream,
  settings: RunSettings,
): TaskWorker {
  const { port1: port, port2: workerPort } = new MessageChannel();
  const sharedRecord = createSharedRecord();
  const environment = environmentOf(settings, process.env);
  const data: WorkerData = { settings, environment, requests: workerPort, sharedRecord };
  let listener: (event: WorkerEvent) => void = () => undefined;
  let task: string | null = null; // the one that is running
  const thread = supervise<WorkerEvent, null>(new URL('run-worker.js', import.meta.url), data, {
    onProgress: (event) => listener(event),
    // Piping every worker to `jobOutput` itself would exceed its limit of listeners.
    jobOutput: new Writable({
      write: (chunk: Buffer, _encoding, done) => void jobOutput.write(chunk, () => done()),
    }),
    files,
    transferred: [workerPort],
    describePlace() {
      const record = describeSharedRecord(sharedRecord);
      return task === null ? '' : ` in ${task}${record === null ? '' : `, on ${record}`}`;
    },
  });
  // The next request reports a failure that occurs while the worker is idle.
  thread.result.catch(() => undefined);

  let isLoaded = false;
  const send = async (request: ToWorker['request']): Promise<void> => {
    const message: ToWorker = { request, module: isLoaded ? undefined : await module };
    isLoaded = true;
    task = request.kind === 'task' ? `${request.request.kind} task ${request.request.task}` : null;
    port.postMessage(message);
  };
  const response = <T>(onEvent?: OnTaskEvent): Promise<T> =>
    new Promise((resolve, reject) => {
      thread.result.catch(reject);
      // The kind of the request determines the type of its response.
      listener = (event) =>
        event.kind === 'response' ? resolve(event.response as T) : onEvent?.(event);
    });
  return {
    call: (request, onEvent) => send(request).then(() => response(onEvent)),
    async finish() {
      await send({ kind: 'finish' });
      await thread.result;
    },
    async stop() {
      port.close();
      await thread.stop();
    },
    currentRecord: () => describeSharedRecord(sharedRecord),
  };
}

/** Runs job objects on the calling thread. Their tasks share whatever state they close over. */
export function inCallingThread(program: Promise<CompiledProgram>, files: FileSystems): TaskWorker {
  program.catch(() => undefined); // the first request reports it
  const factory = {
    instantiate: () => program,
    locator: { find: () => undefined },
    watchers: NO_WATCHERS,
  };
  const host = new TaskHost(factory, files.open);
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
    // Uncaught errors are the calling program's business. Only let due callbacks reveal a late emit.
    finish: () => host.finish(() => setImmediate()),
    stop: async () => void (isStopped = true),
    currentRecord: () => null,
  };
}
