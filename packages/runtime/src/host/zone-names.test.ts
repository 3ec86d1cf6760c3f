import { afterEach, expect, test, vi } from 'vitest';
import { translateZoneNames } from './zone-names.ts';

afterEach(() => {
  vi.unstubAllEnvs();
});

// The tests run in English, so they translate into German.
test.each([
  ['UTC', '1970-01-01', '00:00:00 GMT+0000 (Koordinierte Weltzeit)'],
  ['Europe/Berlin', '1960-01-01', '01:00:00 GMT+0100 (Mitteleuropäische Normalzeit)'],
  ['Europe/Berlin', '2024-07-01', '02:00:00 GMT+0200 (Mitteleuropäische Sommerzeit)'],
  ['America/Sao_Paulo', '2010-01-01', '22:00:00 GMT-0200 (Brasília-Sommerzeit)'],
  ['UTC', 'no date', 'Invalid Date'],
])('translates the name of %s on %s', (zone, day, expected) => {
  vi.stubEnv('TZ', zone);
  class TranslatedDate extends Date {}
  translateZoneNames(TranslatedDate.prototype, 'de');
  const date = new TranslatedDate(day);
  expect(date.toTimeString()).toBe(expected);
  expect(String(date)).toContain(expected);
});
