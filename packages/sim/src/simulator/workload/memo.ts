/**
 * Memoizes task results across attempts and schedules.
 *
 * Running even a word count costs more than the rest of a schedule. A {@link Memo} therefore stores
 * map results by task, and reduce results by partition and input checksums. If user code reads
 * `context.attempt`, the attempt number is part of the key.
 *
 * A memo would hide a nondeterministic job. So some schedules bypass it for the first re-execution
 * of each task, and the protocol sees the result of that real run.
 *
 * That finds a nondeterministic map with high probability, but not with certainty. The memo also
 * keeps every segment of the job in memory.
 */
import { createHash } from 'node:crypto';
import type { LispingError, Segment } from '@lisping/core';
import { Draws } from '@lisping/runtime/host/instruments';
import {
  epoch,
  type AttemptId,
  type JobPlan,
  type JobSpec,
  type TaskError,
} from '@lisping/core/protocol';
import { attemptKey } from '../cluster/keys.ts';
import type { RemainingTask, RemainingWork } from '../cluster/deadline.ts';
import type { StoredMapOutput } from '../cluster/replica/disk.ts';
import type { ClusterSnapshot, SubmittedJob, WorkloadPort } from '../cluster/workload-port.ts';
import type { JobWorkload } from './job-workload.ts';
import type { MapResult, ReduceResult } from '../cluster/task-result.ts';

interface CachedReduce {
  readonly segments: readonly Segment[];
  readonly result: ReduceResult;
}

/** The memoized results of one job over one input. */
export class Memo {
  hits = 0;
  misses = 0;
  /** The number of lookups that found no entry, and would add one unless the memo is frozen. */
  fills = 0;
  /** While set, nothing is added. */
  isFrozen = false;
  /** Identifies each entry by its key and result, to compare the memos of different threads. */
  readonly signatures: Set<string> = new Set();
  readonly enabled: boolean;
  /** By task: one result, or one per attempt number if user code read `context.attempt`. */
  readonly maps: MapResult[][] = [];
  /** The same for attempts that vary their bytes under the `nondeterministicMaps` knob. */
  readonly variantMaps: MapResult[][] = [];
  readonly reduces: CachedReduce[][] = [];
  /** The original errors, with their causes and stacks, by code and message. */
  private readonly errors: Map<string, LispingError> = new Map();

  constructor(enabled: boolean) {
    this.enabled = enabled;
  }

  /** Appends `entry` to one of this memo's lists. */
  add<Entry>(entries: Entry[], entry: Entry, signature: string): void {
    if (!this.enabled) return;
    this.fills++;
    if (this.isFrozen) return;
    entries.push(entry);
    this.signatures.add(signature);
  }

  /** Converts an error to the plain data that messages carry, and keeps the original. */
  taskError(error: LispingError): TaskError {
    const { code, message, record, where } = error;
    this.errors.set(errorKey({ code, message }), error);
    return {
      code,
      message,
      ...(record === undefined ? {} : { record }),
      ...(where === undefined ? {} : { where }),
    };
  }

  /**
   * Clears the memo, so that earlier runs cannot influence later ones. Timeouts stay memoized
   * because reproducing one takes seconds.
   */
  clear(): void {
    this.hits = 0;
    this.misses = 0;
    this.signatures.clear();
    this.maps.forEach((memoized, task) => {
      this.maps[task] = memoized.filter(({ error }) => isTimeout(error));
    });
    this.variantMaps.length = 0;
    this.reduces.forEach((memoized, task) => {
      this.reduces[task] = memoized.filter(({ result }) => isTimeout(result.error));
    });
  }

  /** The inverse of {@link taskError}. */
  originalError(error: TaskError): LispingError | undefined {
    return this.errors.get(errorKey(error));
  }
}

function errorKey({ code, message }: Pick<TaskError, 'code' | 'message'>): string {
  return `${code} ${message}`;
}

function isTimeout(error: LispingError | null): boolean {
  return error?.code === 'LISPING_E_TASK_STUCK';
}

/**
 * How a schedule uses the memo.
 * - `memoized`: user code runs only if the memo has no result for its input.
 * - `verify-reruns`: it also runs for the first re-execution of each task.
 * - `skip-variants`: a reduce gets the memoized result even if its maps have written variant
 *   outputs, which are equivalent. That suffices for a trial run, which checks nothing.
 */
export type UserCodeRuns = 'memoized' | 'verify-reruns' | 'skip-variants';

export interface ExecutorOptions {
  /** The jobs to submit. All have the same code and input. */
  readonly jobs: readonly SubmittedJob[];
  readonly workload: JobWorkload;
  readonly memo: Memo;
  readonly userCode: UserCodeRuns;
  /** Whether about half of the map attempts produce equivalent output with different bytes. */
  readonly nondeterministicMaps: boolean;
  /** The error with which planning fails, or null if it succeeds. */
  readonly planError: TaskError | null;
  readonly seed: string;
}

/** Supplies the task results of one schedule, from the memo or by running user code. */
export class MemoizingExecutor implements WorkloadPort {
  readonly jobs: readonly SubmittedJob[];
  readonly planError: TaskError | null;
  private readonly workload: JobWorkload;
  private readonly memo: Memo;
  private readonly userCode: UserCodeRuns;
  private readonly variants: Draws | null;
  /** How often each task has executed in this schedule, indexed by {@link counterIndex}. */
  private readonly mapRuns: number[] = [];
  private readonly reduceRuns: number[] = [];

  constructor(options: ExecutorOptions) {
    const { jobs, workload, memo, userCode, nondeterministicMaps, planError, seed } = options;
    this.jobs = jobs;
    this.planError = planError;
    this.workload = workload;
    this.memo = memo;
    this.userCode = userCode;
    this.variants = nondeterministicMaps ? new Draws(seed, 'other-bytes') : null;
  }

  plan(spec: JobSpec): JobPlan {
    return this.workload.plan(spec);
  }

  durationOf(): null {
    return null;
  }

  taskError(error: LispingError): TaskError {
    return this.memo.taskError(error);
  }

  remaining(snapshot: ClusterSnapshot): RemainingWork {
    const tasks = this.jobs.flatMap(({ spec }) => this.remainingTasks(spec, snapshot));
    const maps = tasks.filter(({ attempt }) => attempt.kind === 'map').length;
    return { maps, reduces: tasks.length - maps, tasks, slots: snapshot.slots };
  }

  private remainingTasks(spec: JobSpec, { held, store }: ClusterSnapshot): RemainingTask[] {
    const { splits } = this.workload;
    const output = store.outputs().find(({ job }) => job === spec.job);
    // A finished job's map outputs are deleted, which must not count as work to redo.
    if (output?.success === true && this.jobs.length > 1) return [];
    // A foreign job's part does not save this job any work.
    const published = new Set<number>();
    for (const [task, { attempt }] of output?.parts ?? []) {
      if (attempt.job === spec.job) published.add(task);
    }
    const mapOnly = spec.reduces === 0;
    const total = splits.reduce((sum, split) => sum + split.length, 0);
    const tasks: RemainingTask[] = [];
    const done = mapOnly ? published : held(spec);
    splits.forEach(({ length }, task) => {
      if (!done.has(task)) tasks.push({ attempt: firstAttempt(spec, 'map', task), bytes: length });
    });
    for (let task = 0; task < spec.reduces; task++) {
      // The size of the map output is unknown here, so allow for ten times the input.
      const bytes = total * 10;
      if (!published.has(task)) tasks.push({ attempt: firstAttempt(spec, 'reduce', task), bytes });
    }
    return tasks;
  }

  map(attempt: AttemptId, isVariant: boolean = this.isVariant(attempt)): MapResult {
    const { memo } = this;
    const { task, number } = attempt;
    const index = this.counterIndex(attempt);
    const run = (this.mapRuns[index] ?? 0) + 1;
    this.mapRuns[index] = run;
    const entries = ((isVariant ? memo.variantMaps : memo.maps)[task] ??= []);
    const memoized = entries.find((result) => appliesTo(result, number));
    if (memoized !== undefined && this.canReuse(run, memoized.error)) {
      memo.hits++;
      return memoized;
    }
    memo.misses++;
    const result = this.workload.map(task, number, isVariant);
    if (memoized === undefined)
      memo.add(entries, result, signatureOf(['map', task, isVariant, result.checksums], result));
    return result;
  }

  private counterIndex({ job, task }: AttemptId): number {
    return this.jobs.findIndex(({ spec }) => spec.job === job) + this.jobs.length * task;
  }

  private isVariant(attempt: AttemptId): boolean {
    return this.variants !== null && this.variants.below(2, attemptKey(attempt)) === 1;
  }

  reduce(attempt: AttemptId, fetched: readonly StoredMapOutput[]): ReduceResult {
    const { memo } = this;
    const { task, number } = attempt;
    const index = this.counterIndex(attempt);
    const run = (this.reduceRuns[index] ?? 0) + 1;
    this.reduceRuns[index] = run;
    const entries = (memo.reduces[task] ??= []);
    const hasVariants = fetched.some((output) => this.isVariant(output.attempt));
    const skipsVariants = hasVariants && this.userCode === 'skip-variants' && memo.enabled;
    const outputs = skipsVariants
      ? fetched.map((output) => this.map(output.attempt, false))
      : fetched;
    // Do not memoize reduces over variant map outputs: there are too many combinations.
    const isMemoizable = !hasVariants || skipsVariants;
    const memoized = isMemoizable
      ? entries.find(
          ({ result: made, segments }) =>
            appliesTo(made, number) && sameSegments(outputs, task, segments),
        )
      : undefined;
    if (memoized !== undefined && this.canReuse(run, memoized.result.error)) {
      memo.hits++;
      return memoized.result;
    }
    memo.misses++;
    const segments = outputs.flatMap((output) => output.segments[task] ?? []);
    const result = this.workload.reduce(task, number, segments);
    if (memoized === undefined && isMemoizable) {
      const inputs = segments.map(({ checksum }) => checksum);
      memo.add(entries, { segments, result }, signatureOf(['reduce', task, inputs], result));
    }
    return result;
  }

  /**
   * Whether a memoized result may stand in for the task's `run`-th execution in this schedule,
   * counted from 1.
   */
  private canReuse(run: number, error: LispingError | null): boolean {
    if (!this.memo.enabled) return false;
    // Never wait for the same timeout twice.
    if (isTimeout(error)) return true;
    return !(this.userCode === 'verify-reruns' && run === 2);
  }
}

function signatureOf(
  key: unknown[],
  { attempt, part, counters, error }: MapResult | ReduceResult,
): string {
  const text = JSON.stringify([
    key,
    attempt,
    part?.checksum,
    counters,
    error?.code,
    error?.message,
  ]);
  return createHash('sha256').update(text).digest('base64').slice(0, 12);
}

function firstAttempt({ job }: JobSpec, kind: AttemptId['kind'], task: number): AttemptId {
  return { job, kind, task, epoch: epoch(1), number: 0 };
}

/** Whether a memoized result is valid for the attempt with this number. */
function appliesTo({ attempt }: MapResult | ReduceResult, number: number): boolean {
  return attempt === null || attempt === number;
}

/** Whether `segments` equal the given partition's segments of `outputs`, by checksum. */
function sameSegments(
  outputs: readonly Pick<MapResult, 'segments'>[],
  partition: number,
  segments: readonly Segment[],
): boolean {
  let at = 0;
  for (const output of outputs) {
    const segment = output.segments[partition];
    if (segment === undefined) continue;
    const other = segments[at++];
    if (segment !== other && segment.checksum !== other?.checksum) return false;
  }
  return at === segments.length;
}
