// Runs user code in a worker thread, so that the main thread can always handle Ctrl-C, draw
// progress and terminate an infinite loop. Every path that the worker may create is known in
// advance (see `OutputCommitter` and `makeJobDirectory`), so the main thread can clean up after it.
import { Worker, type MessagePort, type ResourceLimits } from 'node:worker_threads';
import { removeJobDirectories } from '@lisping/runtime/bundle/evaluate';
import { errorCode, LispingError, toLispingError, type ErrorReport } from '@lisping/core';
import { shareDebuggingState } from '@lisping/runtime/host';
import { createFileChannel, portsOf, serveFiles, type FileSystem } from '@lisping/storage/io';
import { unexpectedExitError } from '../task/exit-errors.ts';

/** A worker sends any number of `progress` and `print` messages, then one `done` or `failed`. */
export type WorkerMessage<Progress, Result> =
  | { readonly kind: 'progress'; readonly progress: Progress }
  | { readonly kind: 'print'; readonly bytes: Uint8Array }
  | { readonly kind: 'done'; readonly result: Result }
  | { readonly kind: 'failed'; readonly error: ErrorReport; readonly stack: string };

/** A running worker. */
export interface Supervised<Result> {
  /** Always rejects with a `LispingError`. */
  readonly result: Promise<Result>;
  /** Terminates the worker, even inside a loop. `result` then never settles. */
  stop(): Promise<void>;
}

export interface SupervisorOptions<Progress> {
  readonly onProgress: (progress: Progress) => void;
  /** Receives the worker's stdout. With `--json`, this must not be the process's stdout. */
  readonly jobOutput: NodeJS.WritableStream;
  /** Serves the worker's reads of URLs. This thread's event loop must stay free for that. */
  readonly files?: ServedFiles | undefined;
  /** The worker's heap limits. [default: Node's] */
  readonly resourceLimits?: ResourceLimits;
  /** The objects in the task to transfer to the worker rather than clone. */
  readonly transferred?: readonly MessagePort[];
  /** Returns the text to append to "The job ran out of memory", such as " in map task 3". */
  readonly describePlace?: () => string;
}

/**
 * The flags with which a worker may fail to start. `--import tsx` is resolved again, perhaps after
 * a `chdir`, and `--input-type` forbids a file as the main module. The worker then inherits no
 * flags, since Node rejects an explicit list that has a flag of the whole process, such as
 * `--max-old-space-size`. Such flags apply anyway.
 */
const MAIN_PROGRAM_FLAG = /^(-r|--(import|require|(experimental-)?loader|input-type))(=|$)/;

/** Starts the module `entry`, which must call `workerMain`, in a worker thread. */
export function supervise<Progress, Result>(
  entry: URL,
  task: object,
  {
    onProgress,
    jobOutput,
    files,
    resourceLimits = {},
    transferred = [],
    describePlace = () => '',
  }: SupervisorOptions<Progress>,
): Supervised<Result> & Pick<Worker, 'ref' | 'unref'> {
  const { client, server } = createFileChannel();
  shareDebuggingState();
  const worker = new Worker(entry, {
    execArgv: process.execArgv.some((flag) => MAIN_PROGRAM_FLAG.test(flag)) ? [] : undefined,
    workerData: { task, fileChannel: client },
    resourceLimits,
    transferList: [...transferred, ...portsOf(client)],
  });
  if (files !== undefined) worker.once('exit', serveFiles(files, server));
  // Only the worker itself keeps the process alive, so that `unref` is enough to let it end.
  for (const port of portsOf(server)) port.unref();
  let stopped = false;
  const result = new Promise<Result>((resolve, reject) => {
    let hasResponded = false;
    const respond = (action: () => void): void => {
      hasResponded = true;
      // Settle only after the job's output on stderr, so that it precedes the summary.
      if (!stopped) void waitForExit(worker).then(action);
    };
    worker.on('message', (message: WorkerMessage<Progress, Result>) => {
      if (stopped) return;
      if (message.kind === 'progress') onProgress(message.progress);
      else if (message.kind === 'print') print(jobOutput, message.bytes);
      else if (message.kind === 'done') respond(() => resolve(message.result));
      else respond(() => reject(deserializeWithStack(message)));
    });
    worker.on('error', (error: Error) => {
      if (!stopped && !hasResponded) reject(workerError(error, describePlace()));
    });
    const { threadId } = worker; // unavailable after the worker exits
    worker.on('exit', (code) => {
      if (stopped || !hasResponded) removeJobDirectories(threadId);
      if (!stopped && !hasResponded) reject(unexpectedExitError(code));
    });
  });
  return {
    result,
    ref: () => worker.ref(),
    unref: () => worker.unref(),
    async stop() {
      stopped = true;
      await worker.terminate();
    },
  };
}

/** The job goes on if its output has been closed, as by `| head`. */
function print(output: NodeJS.WritableStream, bytes: Uint8Array): void {
  if (output.writable) output.write(bytes);
}

const EXIT_GRACE_MS = 500;

/** Waits for the worker to exit, and terminates it if a leftover timer keeps it alive. */
async function waitForExit(worker: Worker): Promise<void> {
  const timer = setTimeout(() => void worker.terminate(), EXIT_GRACE_MS);
  await new Promise((resolve) => worker.once('exit', resolve));
  clearTimeout(timer);
}

function deserializeWithStack({
  error,
  stack,
}: {
  error: ErrorReport;
  stack: string;
}): LispingError {
  return Object.assign(LispingError.from(error), { stack });
}

function workerError(error: Error, place: string): LispingError {
  const outOfMemory = errorCode(error) === 'ERR_WORKER_OUT_OF_MEMORY';
  return outOfMemory
    ? new LispingError('LISPING_E_TASK_DIED', `The job ran out of memory${place}`, {
        hint: 'Hold less data in map() and reduce(), or raise the heap limit with NODE_OPTIONS=--max-old-space-size=MB.',
        cause: error,
      })
    : toLispingError(error);
}

type ServedFiles = Required<Pick<FileSystem, 'status' | 'list' | 'read' | 'openMetastore'>>;

/**
 * Returns the `files` of a thread that serves one caller after another. Each call goes to the
 * `current` caller's files.
 */
export function forwardFiles(current: () => ServedFiles): ServedFiles {
  return {
    status: (location) => current().status(location),
    list: (location) => current().list(location),
    read: (file, range) => current().read(file, range),
    openMetastore: () => current().openMetastore(),
  };
}
