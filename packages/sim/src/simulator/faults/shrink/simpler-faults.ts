/**
 * Simpler variants of one fault: round times, short durations, one-way links, small groups. The
 * simplifier works on field names rather than kinds, and relies on a validator to reject variants
 * that make no sense.
 *
 * For example, a cut of `a<->b` at 3.217 s has the variants `a->b` at 3.217 s and `a<->b` at 3 s,
 * among others. The shrinker keeps the first variant that still reproduces the failure.
 */
import type { FaultRecord } from '../fault.ts';
import { joinLink, splitLink } from '../target.ts';

type Fields = Readonly<Record<string, unknown>>;

/** Rounding units in microseconds, from coarse to fine. */
const UNITS = [10_000_000, 5_000_000, 1_000_000, 500_000, 100_000, 10_000, 1_000, 100];
/** Short, round times that are always worth trying. */
const ROUND_TIMES = [1_000_000, 2_000_000, 5_000_000, 10_000_000];

/** Returns the fields as a fault, or null if they are not a valid fault in the simulated system. */
export type Validator<F> = (fields: Fields) => F | null;

/**
 * Returns the valid variants of `fault` that are strictly simpler and no stronger, in the order to
 * try them.
 */
export function simplerFaults<F extends FaultRecord>(fault: F, valid: Validator<F>): F[] {
  const now = complexity(fault);
  const simpler: F[] = [];
  const original: Fields = Object.fromEntries(Object.entries(fault));
  for (const fields of candidates(original)) {
    if (isStronger(fields, original)) continue;
    const candidate = valid(fields);
    if (candidate !== null && isLess(complexity(candidate), now)) simpler.push(candidate);
  }
  return simpler;
}

/** The fields whose magnitude is the strength of a fault, besides its duration. */
const STRENGTHS = ['perMille', 'factor', 'by', 'down', 'offset', 'drift'];

/**
 * Whether a variant lasts longer or does more harm than the original. Users replay a shrunk
 * schedule to test their fix, and a stronger fault may also break the corrected system. A disk that
 * is 10,000,000 times slower has a rounder factor than 45, but it finishes no write.
 */
function isStronger(variant: Fields, original: Fields): boolean {
  if (durationOf(variant) > durationOf(original)) return true;
  return STRENGTHS.some((name) => magnitudeOf(variant[name]) > magnitudeOf(original[name]));
}

function durationOf({ at, until }: Fields): number {
  return typeof at === 'number' && typeof until === 'number' ? until - at : 0;
}

function magnitudeOf(value: unknown): number {
  return typeof value === 'number' ? Math.abs(value) : 0;
}

function* candidates(fields: Fields): Iterable<Fields> {
  const { at, until, target, disk } = fields;
  if (disk !== undefined && disk !== 'kept') yield { ...fields, disk: 'kept' };
  if (typeof target === 'string') {
    for (const simpler of simplerTargets(target)) yield { ...fields, target: simpler };
  }
  if (typeof at === 'number' && typeof until === 'number') {
    for (const time of simpler(at)) yield { ...fields, at: time, until: until + time - at };
    for (const duration of simpler(until - at)) yield { ...fields, until: at + duration };
    for (const time of simpler(at)) yield { ...fields, at: time };
  } else if (typeof at === 'number') {
    for (const time of simpler(at)) yield { ...fields, at: time };
  }
  for (const [name, best] of Object.entries(SIMPLEST)) {
    const value = fields[name];
    if (typeof value !== 'number' || value === best) continue;
    yield { ...fields, [name]: best };
    for (const number of simpler(value)) yield { ...fields, [name]: number };
  }
}

/** The simplest value of each numeric field. */
const SIMPLEST: Readonly<Record<string, number>> = {
  perMille: 1000,
  factor: 10,
  by: 1_000_000,
  down: 1_000_000,
  partition: 0,
  write: 1,
  offset: 0,
  drift: 0,
};

/** Short round times below `value`, then its neighbors at each rounding unit. */
function simpler(value: number): number[] {
  const near = UNITS.flatMap((unit) => {
    const below = Math.floor(value / unit) * unit;
    return [below, below + unit];
  });
  return [...new Set([...ROUND_TIMES.filter((time) => time < value), ...near])];
}

/** Orders faults by how many digits it takes to state them, then by when they end. */
function complexity(fault: FaultRecord): readonly [digits: number, end: number] {
  const { at } = fault;
  const duration = (fault.until ?? at) - at;
  let digits = significantDigits(at) + significantDigits(duration);
  for (const [name, value] of Object.entries(fault)) {
    if (name === 'at' || name === 'until') continue;
    if (typeof value === 'number' && value !== SIMPLEST[name])
      digits += 1 + significantDigits(value);
    if (name === 'disk' && value !== 'kept') digits += 2;
  }
  const link = splitLink(fault.target);
  if (link !== null) digits += link.left.length + link.right.length + link.arrow.length;
  return [digits, at + duration];
}

function isLess(a: readonly [number, number], b: readonly [number, number]): boolean {
  return a[0] < b[0] || (a[0] === b[0] && a[1] < b[1]);
}

function significantDigits(value: number): number {
  return String(Math.abs(value)).replace(/0+$/, '').length;
}

/** The two directions of a two-way link, and the link without one member of a group. */
function* simplerTargets(target: string): Iterable<string> {
  const link = splitLink(target);
  if (link === null) return;
  if (link.arrow === '<->') {
    yield joinLink({ ...link, arrow: '->' });
    yield joinLink({ left: link.right, arrow: '->', right: link.left });
  }
  for (const left of withoutOne(link.left)) yield joinLink({ ...link, left });
  for (const right of withoutOne(link.right)) yield joinLink({ ...link, right });
}

function withoutOne(group: readonly string[]): string[][] {
  return group.length === 1 ? [] : group.map((_, index) => group.toSpliced(index, 1));
}
