/**
 * Runs a job's user code on the real record engine: executes a map over a
 * split or a reduce over segments. It knows nothing about simulated time, nodes or faults.
 */
import {
  checksum,
  createMapTask,
  executeReduce,
  feedFile,
  HEADER_BYTES_MAX,
  headerOf,
  isLispingError,
  LispingError,
  packSplits,
  planSplits,
  rangesOf,
  runMapTask,
  segmentSource,
  slicesOf,
  SOURCE_FILE,
  splitLength,
  withInput,
  type AnyJob,
  type ByteRange,
  type FileRange,
  type FileSlice,
  type InputBytes,
  type MapFile,
  type MapInput,
  type RecordRef,
  type Segment,
  type Split,
  type TaskConfig,
} from '@lisping/core';
import type { JobPlan, JobSpec, PlannedSplit, TaskCounters } from '@lisping/core/protocol';
import { inputFormatOf, layoutOf } from '@lisping/core/formats';
import {
  blockSideEffects,
  TaskWatchdog,
  WatchdogTimeout,
  withGroupSteps,
  type SideEffect,
  type Step,
} from '@lisping/runtime/host/instruments';
import { reverseValues, withoutCombiner } from './nondeterministic-map.ts';
import type { MapResult, PartContent, ReduceResult } from '../cluster/task-result.ts';

export interface JobWorkloadOptions {
  readonly job: AnyJob;
  readonly inputs: readonly InputBytes[];
  readonly reduces: number;
  readonly splitBytes: number;
  readonly splits?: readonly Split[] | undefined;
  readonly parameters: Readonly<Record<string, string>>;
  readonly files?: Readonly<Record<string, string>> | undefined;
  /** The wall-clock time without progress after which a task is considered stuck. */
  readonly taskTimeoutMs: number;
  /** Called if the job emits after its function has returned. */
  readonly onLate?: TaskConfig['onLate'];
}

const NO_COUNTERS: TaskCounters = {};
/** The maximum size of a chunk that is passed to a parser. */
const FEED_BYTES = 65_536;
/** The task timeout never shrinks below this. */
const MIN_TIMEOUT_MS = 200;
/**
 * A `source` or a job's own format can yield records forever, so only this many count as progress.
 */
const RECORD_STEPS_MAX = 1_000_000;
/**
 * The further records that count as progress for each byte of input. It leaves room for
 * compression.
 */
const RECORD_STEPS_PER_BYTE = 1_000;

/** Whether the job's only input is its `source`, so that it has no files. */
export function readsOnlySource({ source, mappers }: AnyJob): boolean {
  return source !== null && mappers === undefined;
}

/**
 * Returns one split per map task, in task order. The split of a compressed file covers its
 * decompressed bytes. It uses the driver's `planned` splits if there are any. Otherwise, as for the
 * inputs that shrinking tries, it plans the splits.
 */
export function splitsOf(
  job: AnyJob,
  inputs: readonly InputBytes[],
  splitBytes: number,
  planned?: readonly Split[],
): Split[] {
  if (readsOnlySource(job)) return [{ file: 0, start: 0, length: 0 }];
  const files = inputs.map(({ path, bytes, compressedSize: size = bytes.length, input }) => ({
    path,
    size,
    input,
  }));
  const splitting = (file: number): boolean | ByteRange[] => {
    const { path, bytes, input, compressedSize } = inputs[file]!;
    const format = layoutOf(inputFormatOf(withInput(job, input)), path);
    if (!format.splittable || !format.planSplits || compressedSize !== undefined)
      return format.splittable;
    const reading = format.planSplits(files[file]!, splitBytes);
    let step = reading.next();
    while (step.done !== true)
      step = reading.next(bytes.subarray(step.value.start, step.value.start + step.value.length));
    return step.value;
  };
  const plan = (): Split[] => {
    const ranges = planSplits(files, splitBytes, splitting);
    const packing = { taskBytes: splitBytes, keepsOrder: job.reduce === null };
    return job.independentOfSplits ? packSplits(ranges, files, packing) : ranges;
  };
  const decompressed = ({ file, start, length }: FileRange): FileRange => {
    const input = inputs[file];
    const isWhole = input?.compressedSize !== undefined;
    return { file, start, length: isWhole ? input.bytes.length : length };
  };
  return (planned ?? plan()).map(({ rest, ...first }) => ({
    ...decompressed(first),
    ...(rest && { rest: rest.map(decompressed) }),
  }));
}

/** Identifies the first file of each split by its checksum. */
function plannedSplits(
  { job, inputs }: JobWorkloadOptions,
  splits: readonly Split[],
): PlannedSplit[] {
  const identities = readsOnlySource(job) ? [] : inputs.map(({ bytes }) => checksum(bytes));
  return splits.map((split) => ({
    file: split.file,
    start: split.start,
    length: splitLength(split),
    identity: identities[split.file] ?? 0,
  }));
}

export class JobWorkload {
  /** What each map task reads. */
  readonly inputSplits: readonly Split[];
  /** The same, as the protocol sees it. */
  readonly splits: readonly PlannedSplit[];
  /** The paths of the input files. */
  readonly inputs: readonly string[];
  /** The error of the first task that timed out, if any. */
  firstTimeout: LispingError | null = null;
  private readonly options: JobWorkloadOptions;
  private timeouts = 0;
  private readonly watchdog = new TaskWatchdog();
  private planned: { readonly spec: JobSpec; readonly plan: JobPlan } | null = null;

  constructor(options: JobWorkloadOptions) {
    this.options = options;
    const { job, inputs } = options;
    this.inputs = readsOnlySource(job) ? [SOURCE_FILE] : inputs.map((input) => input.path);
    this.inputSplits = splitsOf(job, inputs, options.splitBytes, options.splits);
    this.splits = plannedSplits(options, this.inputSplits);
  }

  plan(spec: JobSpec): JobPlan {
    // Cached, because thousands of schedules submit the same job.
    if (this.planned?.spec !== spec) {
      this.planned = { spec, plan: { ...spec, splits: this.splits } };
    }
    return this.planned.plan;
  }

  /**
   * Runs a map attempt.
   *
   * @param isVariant Whether to produce equivalent output with different bytes: uncombined, with
   * the values of each key reversed. Odd-numbered tasks vary only their last partition, which
   * catches a protocol that compares just some of the checksums.
   */
  map(task: number, attempt: number, isVariant = false): MapResult {
    const result = this.runMap(task, attempt, isVariant);
    if (!isVariant || task % 2 === 0 || result.segments.length < 2) return result;
    const usual = this.runMap(task, attempt, false);
    if (usual.error !== null) return result;
    const mixed = <T>(head: readonly T[], tail: readonly T[]): T[] => [
      ...head.slice(0, -1),
      ...tail.slice(-1),
    ];
    return {
      ...result,
      segments: mixed(usual.segments, result.segments),
      sizes: mixed(usual.sizes, result.sizes),
      checksums: mixed(usual.checksums, result.checksums),
    };
  }

  private runMap(task: number, attempt: number, isVariant: boolean): MapResult {
    const { reduces } = this.options;
    const varies = isVariant && reduces > 0;
    const split = this.inputSplits[task];
    if (split === undefined)
      throw new LispingError('LISPING_E_INTERNAL', `Map ${task} has no split`);
    const probe = new AttemptProbe(attempt);
    const input = this.options.inputs[split.file];
    const file = this.inputs[split.file] ?? '';
    const fileBytes = rangesOf(split).reduce(
      (sum, range) => sum + (this.options.inputs[range.file]?.bytes.length ?? 0),
      0,
    );
    let where: (() => RecordRef) | undefined;
    try {
      const output = this.runGuarded(
        () => where?.(),
        (step) => {
          const config = this.taskConfig(task, probe, input?.input);
          const job = withGroupSteps(varies ? withoutCombiner(config.job) : config.job, step);
          const mapTask = createMapTask({ file, ...config, job });
          where = () => mapTask.where();
          let steps = RECORD_STEPS_MAX + RECORD_STEPS_PER_BYTE * fileBytes;
          const onRecord = (): void => {
            if (steps-- > 0) step();
          };
          return () => runMapTask(mapTask, this.inputOf(job, split), onRecord);
        },
      );
      const { counters, records } = output;
      const segments = varies ? output.segments.map(reverseValues) : output.segments;
      const part = output.part === null || reduces > 0 ? null : partOf([output.part], records);
      const checksums = segments.map((segment) => segment.checksum);
      const sizes = segments.map((segment) => segment.bytes.length);
      return { segments, sizes, checksums, part, counters, error: null, attempt: probe.attempt };
    } catch (error) {
      if (!isLispingError(error)) throw error;
      const noOutput = { segments: [], sizes: [], checksums: [], part: null };
      return { counters: NO_COUNTERS, error, attempt: probe.attempt, ...noOutput };
    }
  }

  /** Whether the job still writes `parts` if its maps produce their variant outputs. */
  toleratesVariants(parts: readonly Uint8Array[]): boolean {
    if (this.options.reduces === 0) return true;
    const maps = this.splits.map((_, task) => this.runMap(task, 0, true));
    return parts.every((expected, partition) => {
      const segments = maps.flatMap((map) => map.segments[partition] ?? []);
      const { part } = this.reduce(partition, 0, segments);
      return part !== null && Buffer.compare(part.bytes, expected) === 0;
    });
  }

  /** Runs a reduce attempt. */
  reduce(partition: number, attempt: number, segments: readonly Segment[]): ReduceResult {
    let chunks: Uint8Array[] = [];
    const probe = new AttemptProbe(attempt);
    let where: (() => RecordRef | undefined) | undefined;
    const trackPosition = (current: typeof where): void => {
      where = current;
    };
    try {
      const output = this.runGuarded(
        () => where?.(),
        (step) => {
          chunks = [];
          const config = this.taskConfig(partition, probe);
          const job = withGroupSteps(config.job, step);
          return () =>
            executeReduce(
              { ...config, job },
              segments.map(segmentSource),
              (chunk) => chunks.push(chunk.slice()),
              { trackPosition },
            );
        },
      );
      const { counters, records } = output;
      const part = partOf(chunks, records);
      return { part, counters, error: null, attempt: probe.attempt };
    } catch (error) {
      if (!isLispingError(error)) throw error;
      return { part: null, counters: NO_COUNTERS, error, attempt: probe.attempt };
    }
  }

  /**
   * When one task hangs, others usually do too. Halving the timeout after each one keeps the total
   * wait near twice the configured value.
   */
  private get taskTimeoutMs(): number {
    const { taskTimeoutMs } = this.options;
    return Math.min(taskTimeoutMs, Math.max(MIN_TIMEOUT_MS, taskTimeoutMs / 2 ** this.timeouts));
  }

  /**
   * Runs an attempt under the watchdog, and blocks its side effects. `where` returns its current
   * record or key.
   *
   * @throws `LISPING_E_TASK_STUCK`, and `LISPING_E_SIDE_EFFECT` even if the job has caught the
   * blocked call.
   */
  private runGuarded<T>(where: () => RecordRef | undefined, prepare: (step: Step) => () => T): T {
    let blocked: LispingError | undefined;
    const onBlocked = (effect: SideEffect): void => {
      blocked ??= effect.toError().with({ record: where() });
    };
    try {
      const output = blockSideEffects({ onBlocked }, () =>
        this.watchdog.run(prepare, this.taskTimeoutMs),
      );
      if (blocked !== undefined) throw blocked;
      return output;
    } catch (error) {
      if (!(error instanceof WatchdogTimeout)) throw blocked ?? error;
      const stuck = new LispingError('LISPING_E_TASK_STUCK', error.message, {
        record: where(),
        cause: error,
      });
      this.firstTimeout ??= stuck;
      this.timeouts++;
      throw stuck;
    }
  }

  private taskConfig(task: number, { number: attempt, onAttempt }: AttemptProbe, input?: number) {
    const { reduces, parameters, files, onLate } = this.options;
    const job = withInput(this.options.job.instantiate?.() ?? this.options.job, input);
    return { job, task, attempt, onAttempt, reduces, parameters, files, onLate };
  }

  private inputOf(job: AnyJob, split: Split): MapFile[] | null {
    if (job.source !== null) return null;
    return slicesOf(split, this.options.inputs).map((slice) => ({
      path: slice.file.path,
      read: (feed) => feed(this.bytesOf(job, slice)),
    }));
  }

  private bytesOf(job: AnyJob, slice: FileSlice<InputBytes>): MapInput {
    const { path, base, bytes } = slice.file;
    const { start, length } = slice.range;
    const range = { file: path, fileSize: bytes.length, start, length };
    const read: MapInput['read'] = (wanted) =>
      bytes.subarray(wanted.start, wanted.start + wanted.length);
    let at = start;
    return {
      start,
      base,
      open(record, context) {
        const format = inputFormatOf(job);
        const header =
          start > 0
            ? headerOf(layoutOf(format, path), path, bytes.subarray(0, HEADER_BYTES_MAX))
            : undefined;
        return format.open(range, record, {
          ...context,
          header,
          readFile: (parser) => feedFile(parser, bytes.length, read),
        });
      },
      read,
      next() {
        if (at >= bytes.length) return null;
        // The first chunk is the split plus some slack, which usually completes its last record.
        const size = at === start ? Math.min(length + 256, FEED_BYTES) : FEED_BYTES;
        at += size;
        return bytes.subarray(at - size, at);
      },
    };
  }
}

/** Records whether user code read `context.attempt`, in which case its result may depend on it. */
class AttemptProbe {
  readonly number: number;
  /** The attempt number if user code read it, otherwise null. */
  attempt: number | null = null;

  constructor(number: number) {
    this.number = number;
  }

  readonly onAttempt = (): void => {
    this.attempt = this.number;
  };
}

function partOf(chunks: readonly Uint8Array[], records: number): PartContent {
  const bytes = chunks.length === 1 && chunks[0] !== undefined ? chunks[0] : concat(chunks);
  return { bytes, checksum: checksum(bytes), records };
}

function concat(chunks: readonly Uint8Array[]): Uint8Array {
  const bytes = new Uint8Array(chunks.reduce((sum, chunk) => sum + chunk.length, 0));
  let at = 0;
  for (const chunk of chunks) {
    bytes.set(chunk, at);
    at += chunk.length;
  }
  return bytes;
}
