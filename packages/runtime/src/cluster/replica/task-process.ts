// Supervises a task process: gives it attempts, feeds it input, receives its output, and explains
// its death. The two sides exchange frames, which are length-prefixed messages on pipes. The
// process runs user code, so its frames are validated.
import type { ChildProcess } from 'node:child_process';
import { closeSync, createReadStream, openSync } from 'node:fs';
import { join } from 'node:path';
import type { Readable, Writable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { setImmediate } from 'node:timers/promises';
import { assert, parseJson, type ByteRange, type FileRange, type SegmentInfo } from '@lisping/core';
import { countersSchema, natural, taskErrorSchema, type TaskError } from '@lisping/core/protocol';
import * as v from 'valibot';
import {
  decodeHeader,
  encodeFrame,
  encodeMessage,
  FRAME_HEADER_BYTES,
  FROM_REPLICA_FD,
  HOST_MODULE,
  TO_REPLICA_FD,
  type Frame,
  type TaskMessage,
  type TaskOrder,
} from '../task/messages.ts';
import type { Sandbox } from './sandbox.ts';

interface RunOptions {
  readonly order: TaskOrder;
  /** Yields a range of the file at a position in a map's slices. */
  readonly read: ((file: number, range: ByteRange) => AsyncIterable<Uint8Array>) | undefined;
  /** Receives the ranges that a map will probably read next. */
  readonly onPrefetch: (ranges: readonly FileRange[]) => void;
  /** The process is killed after this long without progress. */
  readonly timeoutSeconds: number;
  /** Kills the process. */
  readonly signal: AbortSignal;
  /** Receives the number of bytes that the task has read. */
  readonly onProgress: (bytes: number) => void;
  /** Stores the next bytes of the attempt's output. */
  readonly onOutput: (name: 'output' | 'results', bytes: Buffer) => Promise<void>;
  /** Receives what the job prints. */
  readonly onPrint: (bytes: Buffer) => void;
}

/** How an attempt ended. */
export type TaskOutcome = Exclude<TaskMessage, { kind: 'progress' | 'prefetch' | 'read' }>;

type Verdict = TaskOutcome | { kind: 'timeout' } | { kind: 'thrown'; error: unknown };

export const segmentsSchema: v.GenericSchema<unknown, readonly SegmentInfo[]> = v.array(
  v.object({ runs: v.array(v.object({ offset: natural, length: natural })), checksum: natural }),
);

const fileRange = { file: natural, start: natural, length: natural };
const success = { counters: countersSchema, isReusable: v.boolean() };
const messageSchema: v.GenericSchema<unknown, TaskMessage> = v.variant('kind', [
  v.object({ kind: v.literal('progress'), bytes: natural }),
  v.object({ kind: v.literal('read'), ...fileRange }),
  v.object({ kind: v.literal('prefetch'), ranges: v.array(v.object(fileRange)) }),
  v.object({ kind: v.literal('mapped'), segments: segmentsSchema, ...success }),
  v.object({ kind: v.literal('part'), records: natural, ...success }),
  v.object({ kind: v.literal('failed'), error: taskErrorSchema }),
]);

/**
 * The minimum timeout until an attempt first reports, since Node may be slow to start on a busy
 * machine.
 */
const START_TIMEOUT_MS = 60_000;
/** The largest frame accepted. It is enough for the index of a map with two million sorted runs. */
const FRAME_BYTES_MAX = 64 * 2 ** 20;
/**
 * The most attempts that one process runs. It limits the effect of a leak, and of changes to
 * built-in objects.
 */
const ATTEMPTS_MAX = 100;
const RECORD_BYTES_MAX = 16 * 1024;
/** Enough of the end of stderr to hold V8's report of a fatal error. */
const STDERR_TAIL_LENGTH = 16 * 1024;
/** Starts V8's report of an exhausted heap, which would bury the job's last lines. */
const HEAP_REPORT = '<--- Last few GCs --->';

/** A task process has sent something that Lisping's own code does not. */
export class InvalidResultError extends Error {}

/** The task's error for an {@link InvalidResultError}. */
export const INVALID_RESULT: TaskError = {
  code: 'LISPING_E_TASK_DIED',
  message: 'The task process sent an invalid result',
  hint: `The job must not use the file descriptors ${TO_REPLICA_FD} and ${FROM_REPLICA_FD}. Its counters must not take megabytes.`,
};

/**
 * A process that runs attempts of one job, one at a time. It can read its directory, but write only
 * `scratch` in it. The replica opens nothing in `scratch`, so it cannot be made to follow a link.
 */
export class TaskProcess {
  readonly directory: string;
  readonly scratch: string;
  /** Whether the process keeps its current record in a file. */
  readonly isTraced: boolean;
  readonly #heapMiB: number;
  readonly #child: ChildProcess;
  /** Rejects if the process could not be started. */
  readonly #closed: Promise<void>;
  #frames: AsyncGenerator<Frame, void> | undefined;
  #attemptsLeft = ATTEMPTS_MAX;
  #stderrTail = '';
  #onPrint: RunOptions['onPrint'] | null = null;

  /** `directory` must have the job's modules, and `scratch` must be an empty directory in it. */
  constructor(sandbox: Sandbox, directory: string, scratch: string, isTraced: boolean) {
    this.directory = directory;
    this.scratch = scratch;
    this.isTraced = isTraced;
    this.#heapMiB = sandbox.heapMiB;
    const record = isTraced ? openSync(join(directory, 'record'), 'w') : undefined;
    try {
      this.#child = sandbox.start(join(directory, HOST_MODULE), scratch, record);
    } finally {
      if (record !== undefined) closeSync(record);
    }
    const child = this.#child;
    this.#closed = new Promise((resolve, reject) => {
      child.on('error', reject).on('close', () => resolve());
    });
    this.#closed.catch(() => undefined); // thrown by `run`
    if (child.pid === undefined) return;
    // A pipe fails if the process dies, which `run` reports.
    for (const pipe of child.stdio) pipe?.on('error', () => undefined);
    // Read from the start, because Node discards what has not been read when a process exits.
    this.#frames = readFrames(
      (child.stdio[TO_REPLICA_FD] as Readable).on('readable', () => undefined),
    ); // a pipe is a socket
    child.stdout?.on('data', (bytes: Buffer) => this.#onPrint?.(bytes));
    child.stderr?.on('data', (bytes: Buffer) => {
      const report = this.#stderrTail.includes(HEAP_REPORT) ? 0 : bytes.indexOf(HEAP_REPORT);
      this.#onPrint?.(report < 0 ? bytes : bytes.subarray(0, report));
      this.#stderrTail = (this.#stderrTail + bytes.toString()).slice(-STDERR_TAIL_LENGTH);
    });
  }

  /** Whether the process can run another attempt. */
  get isReusable(): boolean {
    const { exitCode, signalCode, killed } = this.#child;
    return this.#attemptsLeft > 0 && exitCode === null && signalCode === null && !killed;
  }

  /** Kills the process, and resolves once it has exited. */
  async stop(): Promise<void> {
    if (this.#frames === undefined) return;
    this.#child.kill('SIGKILL');
    this.#child.stdio[TO_REPLICA_FD]?.destroy();
    await this.#closed.catch(() => undefined);
  }

  /**
   * Runs an attempt. Unless that succeeds, the process has exited by the time this settles.
   *
   * @throws {@link InvalidResultError}, the error of `read` or `onOutput`, the error that prevented
   * the start, or the reason of `signal`.
   */
  async run(options: RunOptions): Promise<TaskOutcome> {
    options.signal.throwIfAborted();
    if (this.#frames === undefined) await this.#closed;
    this.#attemptsLeft--;
    this.#stderrTail = '';
    this.#onPrint = options.onPrint;
    const verdict = await this.#supervise(options);
    if (verdict?.kind === 'mapped' || verdict?.kind === 'part') {
      if (!verdict.isReusable) this.#attemptsLeft = 0;
      // Anything that the attempt wrote directly to stdout or stderr is in those pipes by now. Node
      // reads it in the poll phase between two immediates.
      await setImmediate();
      await setImmediate();
    } else await this.stop();
    this.#onPrint = null;
    if (verdict?.kind === 'thrown') throw verdict.error;
    if (verdict !== undefined && verdict.kind !== 'timeout') return verdict;
    const error = this.#explainDeath(verdict === undefined ? null : options.timeoutSeconds);
    return { kind: 'failed', error: await this.#withRecord(error) };
  }

  /** Handles the frames of one attempt. Resolves to undefined if the process dies by itself. */
  async #supervise(options: RunOptions): Promise<Verdict | undefined> {
    const { signal, timeoutSeconds } = options;
    const frames = this.#frames;
    assert(frames !== undefined, 'the process has started');
    const channel = this.#child.stdio[FROM_REPLICA_FD] as Writable; // a pipe is a socket
    // The first verdict counts.
    let verdict: Verdict | undefined;
    const kill = (reason: Verdict): void => {
      if (verdict !== undefined) return;
      verdict = reason;
      this.#child.kill('SIGKILL');
    };
    const fail = (error: unknown): void => kill({ kind: 'thrown', error });
    const onAbort = (): void => fail(signal.reason);
    signal.addEventListener('abort', onAbort);
    // The timeout is suspended while the task may be waiting for input.
    let timer: NodeJS.Timeout | undefined;
    let hasStarted = false;
    const restartTimeout = (): void => {
      clearTimeout(timer);
      if (input.isStopped || input.isReading) return;
      const delay = Math.max(timeoutSeconds * 1000, hasStarted ? 0 : START_TIMEOUT_MS);
      timer = setTimeout(() => kill({ kind: 'timeout' }), delay);
    };
    const input: InputFeeder = new InputFeeder(options, channel, restartTimeout, fail);
    restartTimeout();
    channel.write(encodeMessage(options.order));
    try {
      // Not `for await`, which would close the stream on return.
      for (let next = await frames.next(); next.done !== true; next = await frames.next()) {
        const { kind, payload } = next.value;
        if (kind === 'print') options.onPrint(payload);
        if (kind === 'print' || verdict !== undefined) continue; // printing is not progress
        hasStarted = true;
        restartTimeout();
        if (kind === 'output' || kind === 'results') {
          await options.onOutput(kind, payload);
          continue;
        }
        const parsed = v.safeParse(messageSchema, parseJson(payload.toString()));
        if (!parsed.success) throw new InvalidResultError();
        const message = parsed.output;
        if (message.kind === 'progress') options.onProgress(message.bytes);
        else if (message.kind === 'prefetch') options.onPrefetch(message.ranges);
        else if (message.kind === 'read') input.enqueue(message);
        else return (verdict = message);
      }
      await this.#closed;
    } catch (error) {
      fail(error);
    } finally {
      input.isStopped = true;
      clearTimeout(timer);
      signal.removeEventListener('abort', onAbort);
    }
    return verdict;
  }

  /** `timeoutSeconds` is null unless the process was killed for making no progress. */
  #explainDeath(timeoutSeconds: number | null): TaskError {
    if (timeoutSeconds !== null) {
      return {
        code: 'LISPING_E_TASK_STUCK',
        message: `The job made no progress for ${timeoutSeconds}s`,
        hint: 'Check the job for an endless loop. If one record needs this long, call context.status() while it works, or raise --task-timeout of `lisping replica`.',
      };
    }
    if (this.#stderrTail.includes('heap out of memory')) {
      return {
        code: 'LISPING_E_TASK_DIED',
        message: 'The job ran out of memory',
        hint: `Hold less data in map() and reduce(), or raise --task-memory of \`lisping replica\` above ${this.#heapMiB} MiB.`,
      };
    }
    const { signalCode, exitCode } = this.#child;
    return {
      code: 'LISPING_E_TASK_DIED',
      message: `The task process died (${signalCode ?? `exit code ${exitCode}`})`,
      hint: "The usual cause is a machine that is out of memory. Check the replica's log and the kernel's, and lower --slots or --task-memory of `lisping replica`.",
    };
  }

  /** Adds the record that the process was working on, if it kept a trace. */
  async #withRecord(error: TaskError): Promise<TaskError> {
    if (!this.isTraced) return error;
    const chunks = createReadStream(join(this.directory, 'record'), { end: RECORD_BYTES_MAX });
    const record = parseJson((await text(chunks)).split('\n')[0]);
    const parsed = v.safeParse(taskErrorSchema, { ...error, record });
    return parsed.success ? parsed.output : error; // the line is empty between records
  }
}

/**
 * Yields the frames of a stream. A process that dies may leave an incomplete one, which is dropped.
 */
async function* readFrames(stream: AsyncIterable<Buffer>): AsyncGenerator<Frame, void> {
  let chunks: Buffer[] = [];
  let buffered = 0;
  let needed = FRAME_HEADER_BYTES;
  for await (const chunk of stream) {
    chunks.push(chunk);
    buffered += chunk.length;
    if (buffered < needed) continue;
    let bytes = Buffer.concat(chunks);
    while (bytes.length >= FRAME_HEADER_BYTES) {
      const { kind, length } = decodeHeader(bytes);
      if (kind === undefined || kind === 'input' || length > FRAME_BYTES_MAX)
        throw new InvalidResultError();
      needed = FRAME_HEADER_BYTES + length;
      if (bytes.length < needed) break;
      yield { kind, payload: bytes.subarray(FRAME_HEADER_BYTES, needed) };
      bytes = bytes.subarray(needed);
      needed = FRAME_HEADER_BYTES;
    }
    chunks = [bytes];
    buffered = bytes.length;
  }
}

/** Writes a map's input to its process, one range at a time. */
class InputFeeder {
  readonly #sizes: readonly number[];
  readonly #read: RunOptions['read'];
  readonly #channel: Writable;
  readonly #onError: (error: unknown) => void;
  readonly #onReadingChange: () => void;
  #pending = 0;
  #sent = Promise.resolve();
  /** The input is being read, so the task may be waiting for it. */
  isReading = false;
  /** The attempt has ended. The process must get none of its input after the next order. */
  isStopped = false;

  constructor(
    { order: { request }, read }: RunOptions,
    channel: Writable,
    onReadingChange: () => void,
    onError: (error: unknown) => void,
  ) {
    this.#sizes = request.kind === 'map' ? request.slices.map(({ file }) => file.size) : [];
    this.#read = read;
    this.#channel = channel;
    this.#onReadingChange = onReadingChange;
    this.#onError = onError;
  }

  /**
   * Queues a requested range. A process asks only once it has the previous range, whose transfer
   * may still be ending, so more than two pending requests are invalid.
   */
  enqueue({ file, start, length }: FileRange): void {
    if (start + length > (this.#sizes[file] ?? -1) || ++this.#pending > 2)
      throw new InvalidResultError();
    this.#sent = this.#sent.then(() => this.#send(file, { start, length })).catch(this.#onError);
  }

  #setReading(isReading: boolean): void {
    this.isReading = isReading;
    this.#onReadingChange();
  }

  async #send(file: number, range: ByteRange): Promise<void> {
    this.#setReading(true);
    for await (const chunk of this.#read?.(file, range) ?? []) {
      if (this.#channel.destroyed) return;
      if (this.isStopped) continue; // reading the rest keeps the connection usable
      this.#setReading(false);
      const frame = encodeFrame('input', chunk);
      if (await new Promise((resolve) => this.#channel.write(frame, resolve))) return;
      this.#setReading(true);
    }
    this.#pending--;
    this.#setReading(false);
  }
}
