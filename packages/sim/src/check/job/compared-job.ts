// Presents a job or a pipeline to the compared runs of `compare/`. A dataset's operators tell the
// monitor when they call the user's code. A job has no operators, so its functions are wrapped.
//
// The first run does not combine the small groups of a task, so that a wrong combiner cannot spoil
// both runs alike.
import { estimateBytes, passAt, type AnyCombine, type AnyJob } from '@lisping/core';
import type { PassPlan, Program, ResolvedInputs } from '@lisping/runtime/driver';
import { Draws, mixKey, withGroupSteps } from '@lisping/runtime/host/instruments';
import type { ComparedProgram, Variant } from '../compare/variants.ts';
import { hasCustomFold } from '../engine/engine.ts';
import type { RecordTest } from '../engine/head.ts';
import { Instances } from '../engine/instances.ts';
import { Monitor } from '../engine/monitor.ts';
import { sortedByRank } from '../engine/spool.ts';
import { keepsTaskState, watchingTaskContext } from '../harness/harness.ts';
import type { Check } from '../request.ts';
import { hashOf, RunDigest, type Step } from './digest.ts';

/** The undivided run does not combine a key that has at most this many values in a task. */
const UNCOMBINED_VALUES_MAX = 100;
/** The values of a key are shuffled in batches, since they need not fit in memory. */
const SHUFFLED_BYTES_MAX = 8 * 2 ** 20;

export class ComparedJob implements ComparedProgram {
  readonly check: Check;
  readonly monitor: Monitor;
  readonly inputs: ResolvedInputs;
  /**
   * True if a pass has a setup or cleanup function, or has used `context.task` or `context.random`.
   */
  isAwareOfTasks: boolean;
  /** The index of the pass that has begun last. */
  runningPass = 0;
  /**
   * True during a call of `reduce`, of a combine function or of a cleanup function, whose work
   * grows with the input. It stays true if the watchdog interrupts that call.
   */
  isInGrowingCall = false;
  readonly #instances: Instances;
  readonly #digests = new Map<Variant, RunDigest>();

  constructor(check: Check) {
    this.check = check;
    // The class `Date` stays in place, since a job object may have kept a reference to it.
    this.monitor = new Monitor(check.budget.meter, check.settings, () => {});
    this.inputs = check.request.inputs;
    this.isAwareOfTasks = check.compiled.passes.some(keepsTaskState);
    this.#instances = new Instances(check, this.monitor);
  }

  async plan(): Promise<Program> {
    return this.check.program;
  }

  observe({ index }: PassPlan, variant: Variant): ReturnType<ComparedProgram['observe']> {
    const { monitor } = this;
    if (monitor.sideEffect === undefined) this.runningPass = index;
    const noteAwareness = (): void => {
      this.isAwareOfTasks = true;
    };
    return {
      prepare: () => this.#instances.prepare(variant.change),
      createJob: () => {
        const instance = passAt(this.#instances.take(variant.change), index);
        const spared = variant.layout === 'one-task' ? sparingCombiner(instance) : instance;
        const job = this.#watchingGrowingCalls(spared);
        const watched = watchingTaskContext(asUserCode(job, monitor), noteAwareness);
        // One key may have millions of values, so reading each counts as progress.
        const stepping = withGroupSteps(watched, () => monitor.meter.tick(0));
        const isShuffled = variant.layout === 'shuffled';
        const ordered = isShuffled ? shufflingValues(stepping, this.check.settings.seed) : stepping;
        return this.digestOf(variant).observe(ordered, index);
      },
    };
  }

  findSuspects(one: Variant, other: Variant): RecordTest {
    const [left, right] = [this.digestOf(one), this.digestOf(other)];
    return (pass, offset) => left.differsAt(right, pass, offset);
  }

  /** Returns what the functions of the job have read and emitted in the run of a variant. */
  digestOf(variant: Variant): RunDigest {
    return this.#digests.getOrInsertComputed(variant, () => new RunDigest());
  }

  /** True if, in any run so far, both `map` and `reduce` of the last pass have emitted a pair. */
  get hasOutput(): boolean {
    const { compiled } = this.check;
    const pass = compiled.passes.length - 1;
    const phases: Step['phase'][] = passAt(compiled, pass).reduce ? ['map', 'reduce'] : ['map'];
    return [...this.#digests.values()].some((digest) =>
      phases.every((phase) => digest.hasEmitted({ pass, phase })),
    );
  }

  /** Returns the job for a new task, whose functions maintain `isInGrowingCall`. */
  #watchingGrowingCalls(job: AnyJob): AnyJob {
    this.isInGrowingCall = false;
    const watched =
      <A extends unknown[], R>(f: (...args: A) => R) =>
      (...args: A): R => {
        const outer = this.isInGrowingCall;
        this.isInGrowingCall = true;
        try {
          return f(...args);
        } finally {
          this.isInGrowingCall = outer;
        }
      };
    const { combine, mapCleanup, reduce, reduceCleanup } = job;
    return {
      ...job,
      combine:
        combine.kind === 'function' ? { ...combine, combine: watched(combine.combine) } : combine,
      mapCleanup: mapCleanup && watched(mapCleanup),
      reduce: reduce && watched(reduce),
      reduceCleanup: reduceCleanup && watched(reduceCleanup),
    };
  }
}

type Emit = Parameters<AnyJob['map']>[1];

/**
 * Returns a job whose combine function passes the values of a small group on as they are, which
 * Hadoop may do for any group. The first run uses it, because two runs that both combine could make
 * the same mistake. For example, a combiner turns a negative subtotal into 0, and a file has one
 * refund for a key. Both runs would then lose that refund, however they split the file.
 *
 * Large groups are still combined, since `reduce` may be unable to hold all of their values.
 */
function sparingCombiner(job: AnyJob): AnyJob {
  if (job.combine.kind !== 'function') return job;
  const { combine } = job.combine;
  const sparing: typeof combine = (key, values, emit, context) => {
    const all = [...values];
    if (all.length > UNCOMBINED_VALUES_MAX) return combine(key, all.values(), emit, context);
    for (const value of all) emit(key, value);
    return undefined;
  };
  return { ...job, combine: { kind: 'function', combine: sparing } };
}

/**
 * Returns a job whose `reduce` gets its values in the order of a seeded hash of their content.
 * Equal values have one hash, so a rare value is as likely to come first as a frequent one. For
 * example, if one of a key's hundred values differs, it becomes either the first or the last.
 */
function shufflingValues(job: AnyJob, seed: string): AnyJob {
  const { reduce } = job;
  if (reduce === null || job.sortValues) return job;
  const draws = new Draws(seed, 'value order');
  function* shuffle(values: Iterable<unknown>, salt: number): Generator<unknown, undefined> {
    const rank = (value: unknown): number => draws.bits(mixKey(salt, hashOf(value)));
    const batch: unknown[] = [];
    let bytes = 0;
    for (const value of values) {
      batch.push(value);
      bytes += estimateBytes(value);
      if (bytes < SHUFFLED_BYTES_MAX) continue;
      yield* sortedByRank(batch.splice(0), rank);
      bytes = 0;
    }
    yield* sortedByRank(batch, rank);
  }
  return {
    ...job,
    reduce: (key, values, emit, context) =>
      reduce(key, shuffle(values, hashOf(key)), emit, context),
  };
}

/**
 * Returns a job whose functions run as the user's code, in which the monitor blocks side effects.
 * `emit` runs as Lisping's code again, since it may write a temporary file.
 */
function asUserCode(job: AnyJob, monitor: Monitor): AnyJob {
  const uses = monitor.usesAt(job.site ?? '');
  const own =
    <A extends unknown[], R>(f: (...args: A) => R) =>
    (...args: A): R =>
      monitor.runAs(uses, () => f(...args));
  const outside =
    (emit: Emit): Emit =>
    (...pair) =>
      monitor.outside(() => emit(...pair));
  const ownReducer = (f: NonNullable<AnyJob['reduce']>): typeof f =>
    own((key, values, emit, context) => f(key, values, outside(emit), context));
  const ownCombine = (combine: AnyCombine): AnyCombine => {
    if (combine.kind === 'function') return { ...combine, combine: ownReducer(combine.combine) };
    if (combine.kind === 'none' || !hasCustomFold(job)) return combine;
    const { fold } = combine;
    const start = own(() => fold.start());
    const add = own((total: unknown, value: unknown) => fold.add(total, value));
    const merge = own((left: unknown, right: unknown) => fold.merge(left, right));
    return { ...combine, fold: { start, add, merge } };
  };
  const { map, mapSetup, mapCleanup, reduce, reduceSetup, reduceCleanup, partition } = job;
  return {
    ...job,
    map: own((record, emit, context) => map(record, outside(emit), context)),
    mapSetup: mapSetup && own(mapSetup),
    mapCleanup: mapCleanup && own((emit, context) => mapCleanup(outside(emit), context)),
    combine: ownCombine(job.combine),
    partition: partition && own(partition),
    reduce: reduce && ownReducer(reduce),
    reduceSetup: reduceSetup && own(reduceSetup),
    reduceCleanup: reduceCleanup && own((emit, context) => reduceCleanup(outside(emit), context)),
  };
}
