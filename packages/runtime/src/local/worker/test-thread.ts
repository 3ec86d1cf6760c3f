// The main thread's side of a thread that runs `simulate()` or `check()`. A property test makes a
// hundred such calls, and a new thread costs far more than one of them. So the thread may go on to
// another call.
import { Writable } from 'node:stream';
import { MessageChannel, type MessagePort } from 'node:worker_threads';
import { compileJobModule, type RunningCopy } from '@lisping/runtime/bundle';
import { withJobDirectory } from '@lisping/runtime/bundle/evaluate';
import { assert, toLispingError } from '@lisping/core';
import { forwardFiles, supervise, type Supervised, type SupervisorOptions } from './supervise.ts';
import type { TestEvent, TestStart } from './test-worker-main.ts';
import { hasIdleThreads, keepsThreads, keepThread, takeThread, threadKey } from './warm-threads.ts';

/** One call of `simulate()` or `check()`. */
interface Test {
  /** The thread's main module, which must call `testWorkerMain`. */
  readonly entry: URL;
  /** The path of the job file. Null for the built-in job. */
  readonly job: string | null;
  readonly running: RunningCopy;
  /** The `TZ` that the user passes to the job. It decides how `prepareHost` patches the thread. */
  readonly timeZone: string | undefined;
  readonly task: object;
}

/**
 * Like `supervise`, but compiles the job file, and reuses the thread of an earlier test of the same
 * code.
 */
export function superviseTest<Progress, Result>(
  { entry, job, running, timeZone, task }: Test,
  options: SupervisorOptions<Progress>,
): Supervised<Result> {
  const stopped = new AbortController();
  // If no thread can fit, a new one boots during the compilation.
  let thread = hasIdleThreads() ? undefined : new TestThread<Progress, Result>(entry, options);
  const ended = withJobDirectory(async (directory) => {
    try {
      const module = job === null ? null : await compileJobModule(job, running, directory());
      stopped.signal.throwIfAborted();
      const key = JSON.stringify([entry, timeZone, threadKey(module)]);
      thread ??= takeThread(TestThread<Progress, Result>, key) ?? new TestThread(entry, options);
      const mayStay = keepsThreads() && module?.codeHash !== null;
      const start = { task, module, mayStay, inherited: { ...process.env } };
      const result = await thread.run(start, options, stopped.signal);
      if (thread.isIdle) keepThread(thread, key);
      return result;
    } catch (error) {
      await thread?.stop();
      throw error;
    }
  });
  return {
    result: new Promise((resolve, reject) => {
      ended.then(resolve, (error: unknown) => {
        if (!stopped.signal.aborted) reject(toLispingError(error));
      });
    }),
    async stop() {
      stopped.abort();
      await ended.catch(() => undefined);
    },
  };
}

interface Call<Progress, Result> extends SupervisorOptions<Progress> {
  readonly resolve: (result: Result | Promise<Result>) => void;
}

class TestThread<Progress, Result> {
  /** Null between two tests. */
  #call: Call<Progress, Result> | null = null;
  #hasEnded = false;
  readonly #requests: MessagePort;
  readonly #thread: ReturnType<typeof supervise<TestEvent<Progress, Result>, Result>>;

  constructor(entry: URL, { resourceLimits = {} }: SupervisorOptions<Progress>) {
    const { port1, port2 } = new MessageChannel();
    this.#requests = port1;
    this.#thread = supervise<TestEvent<Progress, Result>, Result>(entry, port2, {
      onProgress: (event) => {
        if (event.kind === 'progress') this.#call?.onProgress(event.progress);
        else this.#call?.resolve(event.result);
      },
      jobOutput: new Writable({
        write: (chunk: Buffer, _encoding, done) => {
          if (this.#call?.jobOutput.writable === true) this.#call.jobOutput.write(chunk);
          done();
        },
      }),
      files: forwardFiles(() => this.#files()),
      resourceLimits,
      transferred: [port2],
    });
    const onEnd = (): void => {
      this.#hasEnded = true;
      this.#call?.resolve(this.#thread.result);
    };
    this.#thread.result.then(onEnd, onEnd);
  }

  get isIdle(): boolean {
    return this.#call === null && !this.#hasEnded;
  }

  /** Runs one test. After a rejection, the caller must stop the thread. */
  async run(
    start: TestStart<object>,
    options: SupervisorOptions<Progress>,
    signal: AbortSignal,
  ): Promise<Result> {
    if (this.#hasEnded) return await this.#thread.result;
    this.#thread.ref();
    const result = await new Promise<Result>((resolve, reject) => {
      this.#call = { ...options, resolve };
      signal.addEventListener('abort', () => reject(new Error('The test was stopped')));
      this.#requests.postMessage(start, [...(options.transferred ?? [])]);
    });
    this.#call = null;
    this.#thread.unref();
    return result;
  }

  async stop(): Promise<void> {
    this.#hasEnded = true;
    await this.#thread.stop();
  }

  #files(): NonNullable<SupervisorOptions<Progress>['files']> {
    assert(this.#call?.files !== undefined, 'only a test with file systems reads remote files');
    return this.#call.files;
  }
}
