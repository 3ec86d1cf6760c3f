// The main thread's side of a thread that runs tasks. It serves one run at a time, and may go on to
// another.
import { Writable } from 'node:stream';
import { MessageChannel, type MessagePort } from 'node:worker_threads';
import { withClientFacts, type JobModule } from '@lisping/runtime/bundle';
import { assert } from '@lisping/core';
import { environmentOf, type RunSettings } from '@lisping/runtime/driver';
import { createSharedRecord, describeSharedRecord, findZoneMismatch } from '@lisping/runtime/host';
import type { FileSystems } from '@lisping/storage/io';
import type { OnTaskEvent, WorkerRequest, WorkerResponses } from '../task/messages.ts';
import type { TaskWorker } from './pool.ts';
import type { ToWorker, WorkerData, WorkerEvent } from './run-worker.ts';
import { forwardFiles, supervise } from './supervise.ts';

/** The run that a thread serves. */
export interface ThreadRun {
  /** A new thread boots while this is still being compiled. */
  readonly module: Promise<JobModule>;
  /** The calling thread serves the reads of remote files, so its event loop must stay free. */
  readonly files: FileSystems;
  readonly jobOutput: NodeJS.WritableStream;
  readonly settings: RunSettings;
  /** True if a cluster runs the tasks, except perhaps those of small passes. */
  readonly isClusterClient: boolean;
  /** Lets the thread outlive `finish`. [default: false] */
  readonly mayStay?: boolean;
}

export class TaskThread implements TaskWorker {
  /**
   * The module of the thread's first run. Node never unloads a module, so later runs use it too.
   */
  module: JobModule | undefined;
  /** Null between two runs. */
  #run: ThreadRun | null;
  #hasBegunRun = false;
  #hasEnded = false;
  /** The task that is running, such as `map task 3`. */
  #task: string | null = null;
  #onEvent: ((event: WorkerEvent) => void) | undefined;
  #onEnd: (() => void) | undefined;
  readonly #requests: MessagePort;
  readonly #record = createSharedRecord();
  readonly #thread: ReturnType<typeof supervise<WorkerEvent, null>>;

  constructor(run: ThreadRun) {
    this.#run = run;
    const { port1, port2 } = new MessageChannel();
    this.#requests = port1;
    const data: WorkerData = { requests: port2, sharedRecord: this.#record };
    this.#thread = supervise<WorkerEvent, null>(new URL('run-worker.ts', import.meta.url), data, {
      onProgress: (event) => this.#onEvent?.(event),
      jobOutput: new Writable({
        write: (chunk: Buffer, _encoding, done) => {
          this.#run?.jobOutput.write(chunk);
          done();
        },
      }),
      files: forwardFiles(() => this.#currentRun().files),
      transferred: [port2],
      describePlace: () => this.#describePlace(),
    });
    const onEnd = (): void => {
      this.#hasEnded = true;
      this.#onEnd?.();
    };
    this.#thread.result.then(onEnd, onEnd);
  }

  /**
   * True if the thread has finished a run, and can serve another. It then does not keep the process
   * alive.
   */
  get isIdle(): boolean {
    return this.#run === null && !this.#hasEnded;
  }

  /** Gives an idle thread its next run, which must have the same code. */
  resume(run: ThreadRun): void {
    assert(this.isIdle, 'a thread serves one run at a time');
    this.#run = run;
    this.#hasBegunRun = false;
    this.#thread.ref();
  }

  async call<R extends WorkerRequest>(
    request: R,
    onEvent?: OnTaskEvent,
  ): Promise<WorkerResponses[R['kind']]> {
    // The kind of the request determines the type of its response.
    return (await this.#send(request, onEvent)) as WorkerResponses[R['kind']];
  }

  async finish(): Promise<void> {
    await this.#send({ kind: 'finish' });
    this.#run = null;
    this.#thread.unref();
  }

  async stop(): Promise<void> {
    this.#hasEnded = true;
    this.#requests.close();
    await this.#thread.stop();
  }

  currentRecord(): string | null {
    return describeSharedRecord(this.#record);
  }

  /** Resolves to the response, or settles as the thread does if that ends first. */
  async #send(request: ToWorker['request'], onEvent?: OnTaskEvent): Promise<unknown> {
    const message: ToWorker = {
      request,
      start: this.#hasBegunRun ? undefined : await this.#describeRun(),
    };
    this.#hasBegunRun = true;
    // This reports a failure that has occurred since the last request.
    if (this.#hasEnded) return await this.#thread.result;
    this.#task =
      request.kind === 'task' ? `${request.request.kind} task ${request.request.task}` : null;
    return await new Promise((resolve) => {
      this.#onEvent = (event) =>
        event.kind === 'response' ? resolve(event.response) : onEvent?.(event);
      this.#onEnd = () => resolve(this.#thread.result);
      this.#requests.postMessage(message);
    });
  }

  async #describeRun(): Promise<ToWorker['start']> {
    const { module, settings, isClusterClient, mayStay = false } = this.#currentRun();
    this.module ??= await module;
    const environment = environmentOf(settings, process.env);
    return {
      module: this.module,
      settings,
      environment: isClusterClient
        ? withClientFacts(environment, this.module.sources, settings.parameters)
        : environment,
      isClusterClient,
      zones: isClusterClient ? null : findZoneMismatch(environment),
      inherited: { ...process.env },
      mayStay: mayStay && this.module.codeHash !== null,
    };
  }

  #currentRun(): ThreadRun {
    assert(this.#run !== null, 'an idle thread gets no requests, and makes none');
    return this.#run;
  }

  #describePlace(): string {
    if (this.#task === null) return '';
    const record = this.currentRecord();
    return ` in ${this.#task}${record === null ? '' : `, on ${record}`}`;
  }
}
