// The worker thread's side of `supervise`.
import { parentPort, workerData } from 'node:worker_threads';
import { toLispingError, type LispingError } from '@lisping/core';
import { connectToThread, FileSystems, type FileChannel } from '@lisping/storage/io';
import { listenForAsyncErrors } from '../task/async-work.ts';
import { isolateStandardStreams, redirectStdout } from './standard-streams.ts';
import type { WorkerMessage } from './supervise.ts';

export interface WorkerContext {
  /** Local files, and the remote ones that the supervisor serves. */
  readonly fileSystems: FileSystems;
  /** Call before committing output. Throws the first error from a timer or promise in the job. */
  settled(): Promise<void>;
  /**
   * Sets the error to report if the job calls `process.exit()`. It is built on the caller's stack.
   * Null leaves it to `supervise` to explain the exit code.
   */
  onExit(error: (code: number) => LispingError | null): void;
}

type Work<Task, Progress, Result> = (
  task: Task,
  progress: (progress: Progress) => void,
  context: WorkerContext,
) => Promise<Result>;

/** Runs `work` with the task passed to `supervise`, and sends back its result or error. */
export async function workerMain<Task, Progress, Result>(
  work: Work<Task, Progress, Result>,
): Promise<void> {
  const port = parentPort;
  if (port === null) throw new Error('workerMain() must be called in a worker thread');
  isolateStandardStreams();
  const send = (message: WorkerMessage<Progress, Result>): void => port.postMessage(message);
  redirectStdout((bytes) => send({ kind: 'print', bytes }));
  const fail = (error: LispingError): void =>
    send({ kind: 'failed', error: error.toJSON(), stack: stackOf(error) });
  let exitError: ((code: number) => LispingError | null) | null = null;
  const onProcessExit = (code: number): void => {
    const error = exitError?.(code) ?? null;
    if (error !== null) fail(error);
  };
  process.once('exit', onProcessExit);
  try {
    // The caller of `supervise` passes the task type that matches this entry point.
    const { task, fileChannel } = workerData as { task: Task; fileChannel: FileChannel };
    const fileSystems = new FileSystems(connectToThread(fileChannel));
    const report = (progress: Progress): void => send({ kind: 'progress', progress });
    const onExit = (error: typeof exitError): void => void (exitError = error);
    const result = await withAsyncCheck((settled) =>
      work(task, report, { fileSystems, settled, onExit }),
    );
    process.off('exit', onProcessExit);
    send({ kind: 'done', result });
  } catch (error) {
    process.off('exit', onProcessExit);
    fail(toLispingError(error));
  }
}

/** Checks for asynchronous errors after `work`, unless it already did so before committing. */
async function withAsyncCheck<T>(work: (settled: () => Promise<void>) => Promise<T>): Promise<T> {
  const late = listenForAsyncErrors();
  let isSettled = false;
  const result = await work(async () => {
    isSettled = true;
    await late.settled();
  });
  if (!isSettled) await late.settled();
  return result;
}

function stackOf(error: Error): string {
  const own = error.stack ?? error.message;
  return error.cause instanceof Error ? `${own}\ncaused by: ${stackOf(error.cause)}` : own;
}
