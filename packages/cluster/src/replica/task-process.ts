// Supervises the process of one attempt: feeds it input, logs what it prints, and explains its death.
// The process runs user code, so its messages and files are validated like those of a peer.
import { constants, open, type FileHandle } from 'node:fs/promises';
import type { Duplex, Readable } from 'node:stream';
import { HEADER_BYTES_MAX, assert, type TaskError } from '@lisping/core';
import { countersSchema, natural, taskErrorSchema } from '@lisping/wire';
import * as v from 'valibot';
import { CHANNEL_FD, inputRanges, type TaskMessage, type TaskOrder } from '../task/messages.ts';
import type { Sandbox } from './sandbox.ts';

export interface TaskProcessOptions {
  readonly sandbox: Sandbox;
  /** The path of the job's bundle. */
  readonly program: string;
  /** The attempt's scratch directory. */
  readonly directory: string;
  readonly order: TaskOrder;
  /** Yields a range of a map's input file. */
  readonly read: ((start: number, end: number) => AsyncIterable<Uint8Array>) | undefined;
  /** The process is killed after this long without progress. */
  readonly timeoutSeconds: number;
  /** Kills the process. */
  readonly signal: AbortSignal;
  /** Receives the number of bytes that the task has read. */
  readonly onProgress: (bytes: number) => void;
  /** Receives the lines that the job prints, up to a limit. */
  readonly onPrint: (line: string) => void;
}

/** How a task process ended. */
export type TaskOutcome = Exclude<TaskMessage, { kind: 'progress' | 'header' | 'more' }>;

const messageSchema: v.GenericSchema<string, TaskMessage> = v.pipe(
  v.string(),
  v.parseJson(),
  v.variant('kind', [
    v.object({ kind: v.literal('progress'), bytes: natural }),
    v.object({ kind: v.literal('header') }),
    v.object({ kind: v.literal('more') }),
    v.object({ kind: v.literal('mapped'), counters: countersSchema }),
    v.object({ kind: v.literal('part'), records: natural, counters: countersSchema }),
    v.object({ kind: v.literal('failed'), error: taskErrorSchema }),
  ]),
);

/** The start of Node on a busy machine must not count against a short timeout. */
const START_TIMEOUT_MS = 60_000;
const MESSAGE_LENGTH_MAX = 2 * 1024 * 1024;
const PRINTED_LENGTH_MAX = 64 * 1024;
const PRINTED_LINES_MAX = 200;
/** Enough of the end of stderr to hold V8's report of a fatal error. */
const STDERR_TAIL_LENGTH = 16 * 1024;

/** The error for a process whose messages or files are not what Lisping's own code produces. */
export const INVALID_RESULT: TaskError = {
  code: 'LISPING_E_TASK_DIED',
  message: 'The task process left an invalid result',
  hint: `The job must not use file descriptor ${CHANNEL_FD}, or change Lisping's files in its working directory.`,
};

const RESULT_TOO_LARGE: TaskError = {
  code: 'LISPING_E_CLUSTER_LIMIT',
  message: "The task's counters exceed 2 MB",
  hint: 'Use fewer counter names. To count by key, emit the key and sum in reduce.',
};

/**
 * Runs an attempt in a new process. However it settles, the process has exited by then.
 *
 * @throws The error of `read`, the error that prevented the start, or the reason of `signal`.
 */
export async function runTaskProcess(options: TaskProcessOptions): Promise<TaskOutcome> {
  const { sandbox, order, signal, timeoutSeconds } = options;
  signal.throwIfAborted();
  const child = sandbox.start(options.program, options.directory);
  const closed = new Promise<void>((resolve, reject) => {
    child.on('error', reject).on('close', () => resolve());
  });
  if (child.pid === undefined) await closed;
  const { stdin, stdout, stderr } = child;
  assert(stdin !== null && stdout !== null && stderr !== null, 'a task process has pipes');
  const channel = child.stdio[CHANNEL_FD] as Duplex; // an extra pipe is a socket
  // A pipe fails if the process dies, which is reported below.
  for (const pipe of [stdin, stdout, stderr, channel]) pipe.on('error', () => undefined);

  // The first of these decides the outcome.
  const verdicts: (TaskOutcome | { kind: 'timeout' } | { kind: 'thrown'; error: unknown })[] = [];
  const end = (verdict: (typeof verdicts)[number]): void => {
    verdicts.push(verdict);
    child.kill('SIGKILL');
  };
  const onAbort = (): void => end({ kind: 'thrown', error: signal.reason });
  signal.addEventListener('abort', onAbort);
  // Every message restarts the timeout. It is suspended while the task may be waiting for input.
  let timer: NodeJS.Timeout | undefined;
  let hasStarted = false;
  let hasClosed = false;
  const restartTimeout = (): void => {
    clearTimeout(timer);
    if (hasClosed || input.isReading) return;
    const delay = Math.max(timeoutSeconds * 1000, hasStarted ? 0 : START_TIMEOUT_MS);
    timer = setTimeout(() => end({ kind: 'timeout' }), delay);
  };
  const input: InputFeeder = new InputFeeder(options, channel, restartTimeout, (error) =>
    end({ kind: 'thrown', error }),
  );
  restartTimeout();

  onLines(channel, MESSAGE_LENGTH_MAX, (line) => {
    if (verdicts.length > 0) return;
    if (line.length === MESSAGE_LENGTH_MAX) return end({ kind: 'failed', error: RESULT_TOO_LARGE });
    const parsed = v.safeParse(messageSchema, line);
    if (!parsed.success) return end({ kind: 'failed', error: INVALID_RESULT });
    const message = parsed.output;
    hasStarted = true;
    restartTimeout();
    if (message.kind === 'progress') options.onProgress(message.bytes);
    else if (message.kind === 'header') input.sendHeader();
    else if (message.kind === 'more') input.sendNextRange();
    else end(message);
  });
  const print = limitLines(options.onPrint);
  for (const pipe of [stdout, stderr]) onLines(pipe, PRINTED_LENGTH_MAX, print);
  let stderrTail = '';
  stderr.on(
    'data',
    (text: string) => (stderrTail = (stderrTail + text).slice(-STDERR_TAIL_LENGTH)),
  );
  stdin.end(JSON.stringify(order));

  await closed.finally(() => {
    hasClosed = true;
    clearTimeout(timer);
    signal.removeEventListener('abort', onAbort);
  });
  const [verdict] = verdicts;
  if (verdict?.kind === 'thrown') throw verdict.error;
  if (verdict !== undefined && verdict.kind !== 'timeout') return verdict;
  let death: TaskError = {
    code: 'LISPING_E_TASK_DIED',
    message: `The task process died (${child.signalCode ?? `exit code ${child.exitCode}`})`,
    hint: "The usual cause is a machine that is out of memory. Check the replica's log and the kernel's, and lower --slots or --task-memory of `lisping replica`.",
  };
  if (verdict !== undefined) {
    death = {
      code: 'LISPING_E_TASK_STUCK',
      message: `The job made no progress for ${timeoutSeconds}s`,
      hint: 'Check the job for an endless loop. If one record needs this long, call context.status() while it works, or raise --task-timeout of `lisping replica`.',
    };
  } else if (stderrTail.includes('heap out of memory')) {
    death = {
      code: 'LISPING_E_TASK_DIED',
      message: 'The job ran out of memory',
      hint: `Hold less data in map() and reduce(), or raise --task-memory of \`lisping replica\` above ${sandbox.heapMiB} MiB.`,
    };
  }
  return {
    kind: 'failed',
    error: await withRecord(death, order),
  };
}

/** Writes a map's input to its process, one range at a time. */
class InputFeeder {
  readonly #ranges: Iterator<{ start: number; end: number }, void> | null;
  readonly #read: TaskProcessOptions['read'];
  readonly #channel: Duplex;
  readonly #onError: (error: unknown) => void;
  readonly #onReadingChange: () => void;
  /** The bytes to send for the header. Zero once they have been sent. */
  #headerBytes: number;
  #sent = Promise.resolve();
  /** The input is being read, so the task may be waiting for it. */
  isReading = false;

  constructor(
    { order: { request }, read }: TaskProcessOptions,
    channel: Duplex,
    onReadingChange: () => void,
    onError: (error: unknown) => void,
  ) {
    const input = request.kind === 'map' ? request.input : null;
    this.#ranges = input && inputRanges(input.split, input.file.size);
    this.#headerBytes = Math.min(input?.file.size ?? 0, HEADER_BYTES_MAX);
    this.#read = read;
    this.#channel = channel;
    this.#onReadingChange = onReadingChange;
    this.#onError = onError;
  }

  sendNextRange(): void {
    const range = this.#ranges?.next().value;
    if (range !== undefined) this.#enqueue(range.start, range.end);
  }

  sendHeader(): void {
    if (this.#headerBytes > 0) this.#enqueue(0, this.#headerBytes);
    this.#headerBytes = 0;
  }

  #enqueue(start: number, end: number): void {
    this.#sent = this.#sent.then(() => this.#send(start, end)).catch(this.#onError);
  }

  #setReading(isReading: boolean): void {
    this.isReading = isReading;
    this.#onReadingChange();
  }

  async #send(start: number, end: number): Promise<void> {
    this.#setReading(true);
    for await (const chunk of this.#read?.(start, end) ?? []) {
      this.#setReading(false);
      const error = await new Promise((resolve) => this.#channel.write(chunk, resolve));
      if (error || this.#channel.destroyed) return;
      this.#setReading(true);
    }
    this.#setReading(false);
  }
}

/** Calls `onLine` for each line of a stream. It truncates long lines, which `readline` cannot. */
function onLines(stream: Readable, lengthMax: number, onLine: (line: string) => void): void {
  let partial = '';
  stream.setEncoding('utf8').on('data', (text: string) => {
    text.split('\n').forEach((piece, index) => {
      if (index > 0) {
        onLine(partial);
        partial = '';
      }
      partial += piece.slice(0, lengthMax - partial.length);
    });
  });
  stream.on('end', () => partial === '' || onLine(partial));
}

function limitLines(onLine: (line: string) => void): (line: string) => void {
  let lines = 0;
  let length = 0;
  const isFull = (): boolean => lines >= PRINTED_LINES_MAX || length >= PRINTED_LENGTH_MAX;
  return (line) => {
    if (isFull() || line === '') return;
    lines++;
    length += line.length;
    onLine(line);
    if (isFull()) onLine('[Further output of this attempt is not logged]');
  };
}

/** Adds the record that the process was working on, if it kept a trace. */
async function withRecord(error: TaskError, { recordFile }: TaskOrder): Promise<TaskError> {
  if (recordFile === null) return error;
  let file: FileHandle | undefined;
  try {
    file = await openTaskFile(recordFile);
    const { buffer, bytesRead } = await file.read();
    const [line = ''] = buffer.toString('utf8', 0, bytesRead).split('\n');
    const record: unknown = JSON.parse(line);
    return v.parse(taskErrorSchema, { ...error, record });
  } catch {
    return error; // the process was between records, or has removed the file
  } finally {
    await file?.close();
  }
}

/** A task process did not leave the file that it should have. */
export class InvalidResultError extends Error {}

/** Opens a file that a task process has left. It refuses links, and anything that could block. */
export async function openTaskFile(path: string): Promise<FileHandle> {
  const { O_RDWR, O_NOFOLLOW, O_NONBLOCK } = constants;
  const file = await open(path, O_RDWR | O_NOFOLLOW | O_NONBLOCK).catch((cause: unknown) => {
    throw new InvalidResultError(path, { cause });
  });
  const stats = await file.stat();
  if (stats.isFile() && stats.nlink === 1) return file;
  await file.close();
  throw new InvalidResultError(path);
}
