// Finds the phase of a job in which two runs have begun to differ.
//
// Different outputs do not say who is at fault. If `map` has emitted the same pairs in both runs,
// `reduce` depends on the order of its values, which is a bug. If `map` has emitted other pairs, it
// may still be correct: it may rely on reading a sorted file forward, as every real task does.
//
// So each run adds up the hashes of the input records, and those of the pairs that each phase
// emits. A sum does not depend on the order of its terms, or on how tasks divide them.
//
// A run also keeps a table of such sums for `map`, in which the offset of a record selects the
// entry for its pairs. If an entry differs between two runs, one of its few records has given other
// pairs.
//
// The first sum that differs gives the earliest candidate, and not a proof. A later phase may
// remove that difference, and cause one of its own.
import { crc32 } from 'node:zlib';
import { isDate, isDecimal, isTangled, type AnyJob } from '@lisping/core';
import { hashText, mixKey } from '@lisping/runtime/host/instruments';

/** The phases of a pass, in order. Later passes only count the records of their `input`. */
const PHASES = ['input', 'map', 'reduce'] as const;
/**
 * Hashing every record would take a fifth of a run. So a record is hashed only if its offset is a
 * multiple of this prime, and is otherwise just counted. That shows a source of random records.
 */
const OFFSET_STEP = 31;
const BUCKETS = 2 ** 18;
/** The parts of a value that lie deeper than this do not change its hash. */
const DEPTH_MAX = 16;

/** One phase of one pass. */
export interface Step {
  readonly pass: number;
  readonly phase: (typeof PHASES)[number];
}

type Emit = Parameters<AnyJob['map']>[1];

export class RunDigest {
  /**
   * For each step, in the order of `positionOf`, the sum of each of its tasks. A restarted task
   * replaces its earlier sum.
   */
  readonly #sums: (Map<number, number> | undefined)[] = [];

  readonly #byOffset = new Int32Array(BUCKETS);
  /** The positions of the steps in which a finished task has emitted a pair. */
  readonly #emitting = new Set<number>();

  /** Returns a job for one task, which adds that task's sums to this digest when it ends. */
  observe(job: AnyJob, pass: number): AnyJob {
    const { map, mapCleanup, reduce, reduceCleanup } = job;
    let records = 0;
    let recordSum = 0;
    let pairSum = 0;
    let hasEmitted = false;
    const summing =
      (emit: Emit): Emit =>
      (...pair) => {
        hasEmitted = true;
        pairSum = (pairSum + hashOf(pair)) | 0;
        emit(...pair);
      };
    return {
      ...job,
      map: (record, emit, context) => {
        const { offset } = context.input;
        const isHashed = pass === 0 && offset % OFFSET_STEP === 0;
        records++;
        recordSum = (recordSum + (isHashed ? hashOf(record) : 1)) | 0;
        const before = pairSum;
        const returned = map(record, summing(emit), context);
        const bucket = findBucket(pass, offset);
        this.#byOffset[bucket] = (this.#byOffset[bucket] ?? 0) + pairSum - before;
        return returned;
      },
      mapCleanup: (emit, context) => {
        const returned = mapCleanup?.(summing(emit), context);
        // The engine drops the output of a task without records.
        if (records === 0) return returned;
        this.#set({ pass, phase: 'input' }, context.task, recordSum);
        this.#set({ pass, phase: 'map' }, context.task, pairSum);
        if (hasEmitted) this.#emitting.add(positionOf({ pass, phase: 'map' }));
        return returned;
      },
      reduce:
        reduce && ((key, values, emit, context) => reduce(key, values, summing(emit), context)),
      reduceCleanup: (emit, context) => {
        const returned = reduceCleanup?.(summing(emit), context);
        this.#set({ pass, phase: 'reduce' }, context.task, pairSum);
        if (hasEmitted) this.#emitting.add(positionOf({ pass, phase: 'reduce' }));
        return returned;
      },
    };
  }

  /**
   * Returns the first step in which another run differs from this one, if any does. If the other
   * run has ended with an error in the step `failed`, and no earlier step differs, it returns
   * `failed`.
   */
  findFirstDifference(other: RunDigest, failed?: Step): Step | undefined {
    // A map task that fails has not read all of its input, so the sum of `input` is incomplete too.
    const incomplete = failed?.phase === 'map' ? { ...failed, phase: 'input' as const } : failed;
    const end = incomplete === undefined ? this.#sums.length : positionOf(incomplete);
    for (let pass = 0; positionOf({ pass, phase: 'input' }) < end; pass++) {
      const steps = PHASES.map((phase) => ({ pass, phase })).filter(
        (step) => positionOf(step) < end,
      );
      const differing = steps.find((step) => this.#sumTasks(step) !== other.#sumTasks(step));
      if (differing !== undefined) return differing;
    }
    return failed;
  }

  hasEmitted(step: Step): boolean {
    return this.#emitting.has(positionOf(step));
  }

  /** Returns true if `map` may have emitted other pairs for a record in the other run. */
  differsAt(other: RunDigest, pass: number, offset: number): boolean {
    const bucket = findBucket(pass, offset);
    return this.#byOffset[bucket] !== other.#byOffset[bucket];
  }

  #set(step: Step, task: number, sum: number): void {
    (this.#sums[positionOf(step)] ??= new Map()).set(task, sum);
  }

  #sumTasks(step: Step): number {
    const sums = this.#sums[positionOf(step)]?.values() ?? [];
    return [...sums].reduce((total, sum) => (total + sum) | 0, 0);
  }
}

function findBucket(pass: number, offset: number): number {
  return (mixKey(mixKey(pass, offset), 0) >>> 0) % BUCKETS;
}

function positionOf({ pass, phase }: Step): number {
  return pass * PHASES.length + PHASES.indexOf(phase);
}

const NUMBER = new DataView(new ArrayBuffer(8));

/**
 * Hashes a value by its content, including the order of its elements and properties. All tangled
 * values have the same hash.
 */
export function hashOf(value: unknown): number {
  return isTangled(value) ? 1 : hashValue(value, 0);
}

function hashValue(value: unknown, depth: number): number {
  if (typeof value === 'string') return hashText(value);
  if (typeof value === 'number') {
    // NaN has many bit patterns.
    NUMBER.setFloat64(0, Number.isNaN(value) ? Number.MIN_VALUE : value);
    return mixKey(mixKey(1, NUMBER.getInt32(0)), NUMBER.getInt32(4));
  }
  if (typeof value !== 'object' || value === null) return hashText(String(value));
  if (depth === DEPTH_MAX) return 0;
  let hash = 2;
  if (Array.isArray(value)) {
    for (const element of value) hash = mixKey(hash, hashValue(element, depth + 1));
    return hash;
  }
  if (ArrayBuffer.isView(value))
    return crc32(new Uint8Array(value.buffer, value.byteOffset, value.byteLength));
  if (isDate(value)) return hashValue(value.getTime(), depth);
  if (isDecimal(value)) return hashText(value.toString());
  for (const name in value)
    hash = mixKey(mixKey(hash, hashText(name)), hashValue(value[name as never], depth + 1));
  return hash;
}
