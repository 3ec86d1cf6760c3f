// Compares runs of a job that must have the same output, and shrinks the input on which they
// differ.
//
// For example, a combiner that computes a mean gives 3 for the values 1, 2 and 6 in one split, but
// 3.75 if the 6 is in a second split. `findDifference` first repeats both runs, to rule out a job
// whose output changes by itself. It then removes records for as long as the two outputs still
// differ in the same way.
import { compareStrings, isOutputFormat, recordText } from '@lisping/core';
import { Draws } from '@lisping/runtime/host/instruments';
import { describeRecords, firstRecords, type InputRecord } from '../records.ts';
import type { Counterexample } from '../result.ts';
import { keyText, watchingReduce, type Outcome, type Plan, type Subject } from './harness.ts';
import { shrink, type Shrinkable } from './shrink.ts';

/** The most lines that a counterexample shows of one output. */
export const LINES_MAX = 8;
/** A difference that needs more records than this is shown by one of its keys. */
const RECORDS_MAX = 20;
const VALUES_MAX = 10;
/** Once a run has timed out, the runs that shrink its input get only this long for a record. */
const SHRINK_TIMEOUT_MS = 250;
/**
 * The runs to repeat to confirm a difference: 0 is the left run and 1 the right. The left one also
 * runs last, in case the right one has changed state that the runs share.
 */
const RERUNS = [0, 1, 0] as const;
const NUMBER = /-?\d+(?:\.\d+)?(?:e[+-]?\d+)?/g;
const ROUNDING_ERROR_MAX = 1e-9;

/** One legal way to run a job. */
export interface Variant extends Plan {
  readonly label: string;
}

/** Returns the pairs of runs that must agree on some records. A shared variant runs only once. */
export type Comparisons = (records: readonly InputRecord[]) => (readonly [Variant, Variant])[];

/** `order` means the same lines in another order, and `error` that only one of the runs fails. */
type Kind = 'order' | 'rounding' | 'content' | 'error';

/** Two runs that disagree. */
export interface Difference {
  readonly kind: Kind;
  readonly records: readonly InputRecord[];
  readonly variants: readonly [Variant, Variant];
  readonly outcomes: readonly [Outcome, Outcome];
  /**
   * A shortened counterexample. Present if the difference needs more than `RECORDS_MAX` records.
   */
  readonly excerpt?: Counterexample | undefined;
}

/** Returns the subject's records, to be shrunk by key group and with progress. */
export function shrinkable(subject: Subject): Shrinkable<InputRecord> {
  return {
    records: subject.records,
    keysOf: (record) => subject.pairsOf(record).map(({ keyBytes }) => keyBytes),
    onProgress(records) {
      subject.history.budget = undefined; // a failure is worth more than the limit
      subject.progress({ kind: 'shrinking', records });
    },
  };
}

/** Generates `count` positions in [0, 1), at which a list of any length can be cut. */
export function randomCuts({ seed }: Subject, count: number): number[] {
  const draws = new Draws(seed, `${count} cuts`);
  return Array.from({ length: count }, (_, index) => draws.below(1000, index) / 1000);
}

/** Cuts a list into nonempty parts. If it has two items or more, so has the result. */
export function cut<T>(items: readonly T[], positions: readonly number[]): T[][] {
  const inner = positions.map((position) => 1 + Math.floor(position * (items.length - 1)));
  const ends = [...new Set([...inner, items.length])].sort((a, b) => a - b);
  return ends
    .map((end, i) => items.slice(ends[i - 1] ?? 0, end))
    .filter(({ length }) => length > 0);
}

/**
 * Returns the most serious difference between the runs, on the fewest records that still show that
 * kind of difference. Returns `unstable` if even identical runs differ.
 *
 * @param matters - Selects the differences to look for. [default: all]
 */
export function findDifference(
  subject: Subject,
  comparisons: Comparisons,
  matters: (difference: Difference) => boolean = () => true,
): Difference | 'unstable' | null {
  let worst: Difference | null = null;
  for (const difference of differences(subject, subject.records, comparisons)) {
    if (!matters(difference)) continue;
    if (worst === null || difference.kind !== 'order') worst = difference;
    if (worst.kind === 'content' || worst.kind === 'error') break;
  }
  if (worst === null) return null;
  const { kind, variants, outcomes } = worst;
  const isStuck = outcomes.some(({ error }) => error?.code === 'LISPING_E_TASK_STUCK');
  const limit = isStuck ? { timeoutMs: SHRINK_TIMEOUT_MS } : {};
  const isRepeatable = (side: 0 | 1): boolean =>
    compare(outcomes[side], run(subject, { ...variants[side], ...limit })) === null;
  if (!RERUNS.every(isRepeatable)) return 'unstable';
  const shrunk = shrink(shrinkable(subject), (records) => {
    if (records === subject.records) return worst;
    for (const difference of differences(subject, records, comparisons, limit))
      if (difference.kind === kind && matters(difference)) return difference;
    return null;
  });
  const smallest = shrunk?.failure ?? worst;
  if (smallest.records.length <= RECORDS_MAX) return smallest;
  const excerpt = (isStuck ? null : oneKeyOf(subject, smallest)) ?? {
    ...counterexampleOf(smallest),
    ...firstRecords(smallest.records),
  };
  return { ...smallest, excerpt };
}

/**
 * Returns the first key for which `reduce` emits other pairs, with its values and both its outputs.
 */
function oneKeyOf(subject: Subject, difference: Difference): Counterexample | null {
  const { kind, records, variants, outcomes } = difference;
  if (subject.reduces === 0) return null;
  const emittedBy = (variant: Variant): Map<string, string[]> => {
    const emitted = new Map<string, string[]>();
    const watched = watchingReduce(variant, ({ keyBytes }, pair) => {
      emitted.getOrInsert(keyBytes, []).push(recordText(pair));
      return false;
    });
    subject.run({ ...watched, onRestart: () => emitted.clear() });
    if (kind !== 'order') for (const pairs of emitted.values()) pairs.sort(compareStrings);
    return emitted;
  };
  const left = emittedBy(variants[0]);
  const right = emittedBy(variants[1]);
  const differing = [...left.keys(), ...right.keys()].find(
    (key) => left.get(key)?.join('\n') !== right.get(key)?.join('\n'),
  );
  const hasKey = ({ keyBytes }: { keyBytes: string }): boolean => keyBytes === differing;
  const pairs = records.flatMap((record) => subject.pairsOf(record).filter(hasKey));
  if (pairs[0] === undefined) return null;
  const ofKey = (side: 0 | 1): Outcome =>
    kind === 'error' ? outcomes[side] : run(subject, watchingReduce(variants[side], hasKey));
  const shown = firstRecords(records.filter((record) => subject.pairsOf(record).some(hasKey)));
  return {
    ...counterexampleOf({ ...difference, outcomes: [ofKey(0), ofKey(1)] }),
    records: shown.records,
    omitted: records.length - shown.records.length,
    group: {
      key: keyText(subject.job, pairs[0].key),
      values: pairs.slice(0, VALUES_MAX).map(({ value }) => recordText(value)),
      count: pairs.length,
    },
  };
}

function* differences(
  subject: Subject,
  records: readonly InputRecord[],
  comparisons: Comparisons,
  limit: Pick<Plan, 'timeoutMs'> = {},
): Generator<Difference> {
  let baseline: readonly [Variant, Outcome] | undefined;
  for (const variants of comparisons(records)) {
    const [left, right] = variants;
    if (baseline?.[0] !== left) baseline = [left, run(subject, { ...left, ...limit })];
    const outcomes = [baseline[1], run(subject, { ...right, ...limit })] as const;
    const kind = compare(...outcomes);
    if (kind !== null) yield { kind, records, variants, outcomes };
  }
}

/** Runs a plan, and drops the header that each part repeats. */
function run(subject: Subject, plan: Plan): Outcome {
  const outcome = subject.run(plan);
  const { output } = subject.job;
  const header = isOutputFormat(output) ? output.openOutput().header : '';
  if (header === '') return outcome;
  return { ...outcome, lines: outcome.lines.filter((line) => `${line}\n` !== header) };
}

/**
 * Returns how two outcomes differ, or null if they agree. Two failed runs agree, whatever their
 * errors.
 */
export function compare(left: Outcome, right: Outcome): Kind | null {
  if (left.error !== null || right.error !== null)
    return left.error !== null && right.error !== null ? null : 'error';
  if (left.lines.length !== right.lines.length) return 'content';
  if (left.lines.every((line, i) => line === right.lines[i])) return null;
  const onlyLeft = show(left, without(left.lines, right.lines)).sort(compareStrings);
  if (onlyLeft.length === 0) return 'order';
  const onlyRight = show(right, without(right.lines, left.lines)).sort(compareStrings);
  return onlyLeft.every((line, i) => differByRounding(line, onlyRight[i]!))
    ? 'rounding'
    : 'content';
}

/** Returns some lines of an outcome as the user emitted them. */
function show({ showLine = String }: Outcome, lines: readonly string[]): string[] {
  return lines.map((line) => showLine(line));
}

/** Removes one line for each of `others` that equals it. */
export function without(lines: readonly string[], others: readonly string[]): string[] {
  const counts = new Map<string, number>();
  for (const line of others) counts.set(line, (counts.get(line) ?? 0) + 1);
  return lines.filter((line) => {
    const count = counts.get(line) ?? 0;
    counts.set(line, count - 1);
    return count <= 0;
  });
}

function differByRounding(left: string, right: string): boolean {
  // Different lines can look the same, as two long byte arrays with the same start do.
  if (left === right) return false;
  if (left.replace(NUMBER, '0') !== right.replace(NUMBER, '0')) return false;
  const others = right.match(NUMBER) ?? [];
  return (left.match(NUMBER) ?? []).every((text, i) => {
    const other = others[i] ?? '';
    if (text === other) return true;
    // Two integers, such as timestamps, are different values however close they are.
    if (!/[.e]/.test(text + other)) return false;
    const a = Number(text);
    const b = Number(other);
    const hasManyDigits = Math.max(text.length, other.length) > 15;
    return hasManyDigits && Math.abs(a - b) <= ROUNDING_ERROR_MAX * Math.max(1, Math.abs(a));
  });
}

/** Returns the records and both outputs. */
export function counterexampleOf({
  kind,
  records,
  variants,
  outcomes,
  excerpt,
}: Difference): Counterexample {
  if (excerpt !== undefined) return excerpt;
  const labels = [variants[0].label, variants[1].label] as const;
  return { records: describeRecords(records), outputs: outputsOf(kind, labels, outcomes) };
}

/** The lines that a counterexample shows of one output. */
export type Excerpt = Omit<Counterexample['outputs'][number], 'label'>;

/** Returns an excerpt of `count` lines, of which `lines` are the first. */
export function toExcerpt(lines: readonly string[], count: number): Excerpt {
  return count > lines.length ? { lines, omitted: count - lines.length } : { lines };
}

/** Labels two outputs. Of long outputs, it keeps the lines that differ. */
export function outputsOf(
  kind: Kind,
  labels: readonly [string, string],
  outcomes: Difference['outcomes'],
): Counterexample['outputs'] {
  const isShort = outcomes.every(({ lines }) => lines.length <= LINES_MAX);
  const select = ({ lines }: Outcome, other: Outcome): readonly string[] => {
    if (isShort) return lines;
    if (kind === 'order') return lines.filter((line, i) => line !== other.lines[i]);
    return without(lines, other.lines);
  };
  const excerptOf = (outcome: Outcome, other: Outcome): Excerpt => {
    if (outcome.error !== null) return { lines: [`error: ${outcome.error.message}`] };
    const selected = select(outcome, other);
    return toExcerpt(show(outcome, selected.slice(0, LINES_MAX)), selected.length);
  };
  const [left, right] = outcomes;
  return [
    { label: labels[0], ...excerptOf(left, right) },
    { label: labels[1], ...excerptOf(right, left) },
  ];
}
