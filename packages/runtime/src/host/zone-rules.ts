// Notices when the tasks on a cluster have other rules for a time zone than their client.
//
// Most zones are the same in two versions of the zone data, and only a task knows which zones the
// program uses, since a row may name one. So a task with another version than its client reports a
// digest of the rules of each zone that it has used, and the driver compares it with its own.
import { createHash } from 'node:crypto';
import {
  createWarning,
  listZoneRules,
  sumCounters,
  zoneRulesCounterOf,
  type Counters,
  type Warning,
} from '@lisping/core';
import { listOffsetChanges, listUsedZones } from '@lisping/core/formats';
import { withWarnings } from './stops.ts';

/** The version of this Node's time zone data, such as `2026a`. */
export const ZONE_DATA: string = process.versions['tz'] ?? 'unknown';

/** Each zone takes about 0.1 seconds, and one of the few counters that Hadoop allows. */
const ZONES_MAX = 16;

/** A part of `JobEnvironment`. */
interface ZoneSettings {
  readonly passed: { readonly TZ: string };
  readonly zoneData?: string | undefined;
}

const digests = new Map<string, string>();

function digestRules(zone: string): string {
  return digests.getOrInsertComputed(zone, () => {
    const changes = JSON.stringify(listOffsetChanges(zone) ?? null);
    return createHash('sha256').update(changes).digest('hex').slice(0, 8);
  });
}

/** Adds the digests to the counters of a task that has used the zone `TZ`, and those in `used`. */
export function reportZoneRules(
  counters: Counters,
  { passed: { TZ }, zoneData: ofClient = ZONE_DATA }: ZoneSettings,
  used: readonly string[] = listUsedZones(),
): Counters {
  if (ofClient === ZONE_DATA) return counters;
  const zones = [...new Set([TZ, ...used])].filter((zone) => zone !== 'UTC');
  if (zones.length > ZONES_MAX) {
    const message = `A task with the time zone data ${ZONE_DATA} has used more than ${ZONES_MAX} zones, so their rules were not compared with those of this command's ${ofClient}`;
    return withWarnings(counters, [{ kind: 'LISPING_W_ZONE_RULES.many', message }]);
  }
  const names = zones.map((zone) =>
    zoneRulesCounterOf({ zone, version: ZONE_DATA, digest: digestRules(zone) }),
  );
  return sumCounters([counters, Object.fromEntries(names.map((name) => [name, 1]))]);
}

/** Returns a stop for each zone whose rules in the tasks of a pass differ from this process's. */
export function zoneRulesWarnings(counters: Counters): Warning[] {
  return listZoneRules(counters)
    .filter(({ zone, digest }) => digest !== digestRules(zone))
    .map(({ zone, version }) => {
      const message = `The time zone ${zone} has other rules in the tasks' zone data, ${version}, than in this command's, ${ZONE_DATA}`;
      return createWarning('LISPING_W_ZONE_RULES', message);
    });
}
