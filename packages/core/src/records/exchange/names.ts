// The names under which the driver and its tasks exchange data (ADR 80). The driver sends
// instructions as parameters of a pass. A task replies with counters, because on Hadoop only
// counters are committed exactly once. The names of these parameters and counters start with
// `lisping.`, a prefix that the user's must not have.

/** Counter totals, sorted by name. The built-in counters start with `lisping.`. */
export type Counters = Readonly<Record<string, number>>;

export const RESERVED_PREFIX = 'lisping.';

/** Returns true if the name of a parameter or a counter belongs to Lisping. */
export function isReservedName(name: string): boolean {
  return name.startsWith(RESERVED_PREFIX);
}

/** Returns the rest of the name of each counter that starts with `prefix`. */
export function suffixesOf(prefix: string, counters: Counters): string[] {
  const names = Object.keys(counters).filter((name) => name.startsWith(prefix));
  return names.map((name) => name.slice(prefix.length));
}
