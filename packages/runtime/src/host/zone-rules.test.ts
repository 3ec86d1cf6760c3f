import { publicCounters, warningsIn, type Counters } from '@lisping/core';
import { day, listUsedZones } from '@lisping/core/formats';
import { expect, test } from 'vitest';
import { reportZoneRules, ZONE_DATA, zoneRulesWarnings } from './zone-rules.ts';

/** Returns the counters of a task whose client has the version `zoneData`. */
function runTask(zones: readonly string[], TZ: string, zoneData: string): Counters {
  return reportZoneRules({}, { passed: { TZ }, zoneData }, zones);
}

test('a zone that a function for times has got counts as used', () => {
  day('2026-03-01T00:00Z', { zone: 'Asia/Thimphu' });
  expect(listUsedZones()).toContain('Asia/Thimphu');
});

test("a task with the client's zone data reports nothing", () => {
  expect(runTask(['Europe/Oslo'], 'Asia/Tokyo', ZONE_DATA)).toEqual({});
});

test('other zone data stops a run only for a zone whose rules differ', () => {
  const counters = runTask(['Europe/Oslo'], 'Asia/Tokyo', '1999a');
  expect(publicCounters(counters)).toEqual({});
  expect(zoneRulesWarnings(counters)).toEqual([]);
  for (const zone of ['Europe/Oslo', 'Asia/Tokyo']) {
    // The tasks' Vancouver has the rules of that zone.
    const other = JSON.parse(
      JSON.stringify(counters).replace(zone, 'America/Vancouver'),
    ) as Counters;
    expect(zoneRulesWarnings(other)).toMatchObject([
      { severity: 'stop', message: expect.stringContaining('America/Vancouver has other rules') },
    ]);
  }
});

test('a task with too many zones to compare says so', () => {
  const counters = runTask(Intl.supportedValuesOf('timeZone').slice(0, 17), 'UTC', '1999a');
  expect(warningsIn(counters)).toMatchObject([{ code: 'LISPING_W_ZONE_RULES', severity: 'doubt' }]);
});
