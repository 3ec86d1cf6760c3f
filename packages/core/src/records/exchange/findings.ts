// What a task finds but cannot judge alone, since it sees only a share of the data. It spells each
// finding in the name of a counter, and the driver compares those of all tasks.
import { suffixesOf, type Counters } from './names.ts';

// The types of join keys

/**
 * A broadcast join's task sees only its share of the streamed side. If the broadcast side has keys
 * of several types, it reports for each type whether that share has it too.
 */
export const KEY_TYPE_PREFIXES = {
  found: 'lisping.key_found.',
  lacking: 'lisping.key_lacking.',
} as const;

/** Returns the name of the counter for one type of one join, which `id` identifies. */
export function keyTypeCounterOf(id: number, isFound: boolean): string {
  return `${KEY_TYPE_PREFIXES[isFound ? 'found' : 'lacking']}${id}`;
}

/** Returns true if a join's broadcast side has a type of key that no task of the pass has found. */
export function lacksKeyType(counters: Counters): boolean {
  const found = suffixesOf(KEY_TYPE_PREFIXES.found, counters);
  return suffixesOf(KEY_TYPE_PREFIXES.lacking, counters).some((id) => !found.includes(id));
}

// The properties that the guards have watched

export const PROPERTY_PREFIXES = { found: 'lisping.found.', unfound: 'lisping.unfound.' } as const;

const ALL_NAMES = '*';
/** Each has a long name, which takes a group of counters on Hadoop. */
const UNFOUND_MAX = 2;

/** A property that an object has lacked, although it has had a `key` with a similar name. */
export interface UnfoundProperty {
  readonly name: string;
  readonly key: string;
  /** The read, such as `job.ts:3`. */
  readonly place: string;
}

export function foundCounterOf(name: string): string {
  return PROPERTY_PREFIXES.found + name;
}

/** The name and the key must be short words. The place is cut to fit into a Hadoop counter. */
export function unfoundCounterOf({ name, key, place }: UnfoundProperty): string {
  return `${PROPERTY_PREFIXES.unfound}${name} ${key} ${place.replaceAll(',', '').slice(-60)}`;
}

export function isPropertyCounter(name: string): boolean {
  return Object.values(PROPERTY_PREFIXES).some((prefix) => name.startsWith(prefix));
}

/**
 * Returns those of a task's counters of properties that fit into `room`. Without room for all that
 * the task has found, it reports every name as found, so that the run is not stopped by mistake.
 */
export function limitPropertyCounters(counters: Counters, room: number): [string, number][] {
  const found = suffixesOf(PROPERTY_PREFIXES.found, counters).map(foundCounterOf);
  const unfound = listUnfoundProperties(counters).slice(0, UNFOUND_MAX).map(unfoundCounterOf);
  const names =
    found.length + unfound.length <= room ? [...found, ...unfound] : [foundCounterOf(ALL_NAMES)];
  return names.slice(0, room).map((name) => [name, 1]);
}

/** Returns the properties that some task has missed, and that none has found. */
export function listUnfoundProperties(counters: Counters): UnfoundProperty[] {
  if (foundCounterOf(ALL_NAMES) in counters) return [];
  return suffixesOf(PROPERTY_PREFIXES.unfound, counters).flatMap((suffix) => {
    const [name = '', key = '', ...place] = suffix.split(' ');
    return foundCounterOf(name) in counters ? [] : [{ name, key, place: place.join(' ') }];
  });
}

// The rules of the time zones that the task has used

export const ZONE_PREFIX = 'lisping.zone.';

/** The digest of a zone's rules in one version of the zone data. No field has a space. */
type ZoneDigest = Readonly<Record<'zone' | 'version' | 'digest', string>>;

export function zoneRulesCounterOf({ zone, version, digest }: ZoneDigest): string {
  return `${ZONE_PREFIX}${zone} ${version} ${digest}`;
}

export function listZoneRules(counters: Counters): ZoneDigest[] {
  return suffixesOf(ZONE_PREFIX, counters).map((suffix) => {
    const [zone = '', version = '', digest = ''] = suffix.split(' ');
    return { zone, version, digest };
  });
}
