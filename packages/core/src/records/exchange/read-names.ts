// Reports the parameters and side files that a task has read, so that the driver can warn of the
// others.
import { isMisspelling } from '../errors/nearest.ts';
import { compareStrings } from '../strings.ts';
import { isReservedName, suffixesOf, type Counters } from './names.ts';

export const DEFAULT_PREFIX = 'lisping.default.';

/**
 * Returns a function that takes the name of each parameter that a task reads. It reports one that
 * takes its default although a `given` name may be a misspelling of it.
 */
export function trackDefaults(
  given: readonly string[],
  counters: { add(name: string, n: number): void },
): (name: string) => void {
  const seen = new Set(given);
  return (name) => {
    if (seen.has(name)) return;
    seen.add(name);
    if (given.some((each) => isMisspelling(each, name))) counters.add(DEFAULT_PREFIX + name, 1);
  };
}

/** Returns the names that `trackDefaults` has reported. */
export function defaultsIn(counters: Counters): string[] {
  return suffixesOf(DEFAULT_PREFIX, counters);
}

/**
 * The prefixes of the counters that report which names a task has read. The rest of the counter's
 * name is a hexadecimal bit mask over the sorted names, so a task needs only one counter per
 * prefix.
 */
export const MASK_PREFIXES = {
  parameters: 'lisping.parameters_read.',
  files: 'lisping.files_read.',
} as const;

export type TrackedNames = keyof typeof MASK_PREFIXES;

/** The most names that are tracked. The mask must fit in the name of a Hadoop counter. */
const MASK_BITS = 128;

/** Returns the names that are tracked, in the order of their bits in the mask. */
function maskedNames(given: readonly string[]): string[] {
  const names = given.filter((name) => !isReservedName(name));
  return names.sort(compareStrings).slice(0, MASK_BITS);
}

/** Returns a function that records in `counters` that a task has read one of the `given` names. */
export function trackReads(
  kind: TrackedNames,
  given: readonly string[],
  counters: { add(name: string, n: number): void; delete(name: string): void },
): (name: string) => void {
  const prefix = MASK_PREFIXES[kind];
  const unread = new Map(maskedNames(given).map((name, bit) => [name, bit]));
  let mask = 0n;
  return (name) => {
    const bit = unread.get(name);
    if (bit === undefined) return;
    unread.delete(name);
    counters.delete(prefix + mask.toString(16));
    mask |= 1n << BigInt(bit);
    counters.add(prefix + mask.toString(16), 1);
  };
}

/** Returns the `given` names that no task has read. */
export function unreadNames(
  kind: TrackedNames,
  given: readonly string[],
  counters: Counters,
): string[] {
  let mask = 0n;
  for (const name of Object.keys(counters)) {
    if (name.startsWith(MASK_PREFIXES[kind]))
      mask |= BigInt(`0x${/[0-9a-f]+$/.exec(name)?.[0] ?? 0}`);
  }
  return maskedNames(given).filter((_, bit) => ((mask >> BigInt(bit)) & 1n) === 0n);
}
