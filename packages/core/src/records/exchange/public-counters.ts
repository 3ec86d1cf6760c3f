// Hides the counters that only the driver reads.
import { KEY_TYPE_PREFIXES, PROPERTY_PREFIXES, ZONE_PREFIX } from './findings.ts';
import type { Counters } from './names.ts';
import { DEFAULT_PREFIX, MASK_PREFIXES } from './read-names.ts';
import { isRowCounter } from './row-counts.ts';
import { FAILED_ROWS_PREFIX, PRIVATE_COUNTERS } from './statistics.ts';
import { warningKindOf } from './warnings.ts';

/** Returns the counters that users see: their own and the public built-in ones. */
export function publicCounters(counters: Counters): Counters {
  return Object.fromEntries(Object.entries(counters).filter(([name]) => !isPrivate(name)));
}

const PRIVATE_PREFIXES = [
  FAILED_ROWS_PREFIX,
  DEFAULT_PREFIX,
  ZONE_PREFIX,
  ...Object.values(KEY_TYPE_PREFIXES),
  ...Object.values(PROPERTY_PREFIXES),
  ...Object.values(MASK_PREFIXES),
];

function isPrivate(name: string): boolean {
  return (
    Object.values(PRIVATE_COUNTERS).some((own) => name === own) ||
    isRowCounter(name) ||
    PRIVATE_PREFIXES.some((prefix) => name.startsWith(prefix)) ||
    warningKindOf(name) !== null
  );
}
