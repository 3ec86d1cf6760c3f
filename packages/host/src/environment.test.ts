import { CounterSet } from '@lisping/core';
import { expect, onTestFinished, test, vi } from 'vitest';
import { replaceDefaultLocale } from './default-locale.ts';
import { enterVariables, hasStandardLocale, jobEnvironment } from './environment.ts';

test.each(['Europe/Atlantis', '+01:00', ''])('rejects the time zone "%s"', (TZ) => {
  expect(() => jobEnvironment({ TZ }, {})).toThrow('Unknown time zone');
});

test.each(['win32', 'darwin'] as const)('finds a locale that no variable names on %s', (name) => {
  const platform = vi.spyOn(process, 'platform', 'get').mockReturnValue(name);
  onTestFinished(() => platform.mockRestore());
  let locale = 'sv-SE';
  onTestFinished(replaceDefaultLocale(() => locale));
  expect(hasStandardLocale({})).toBe(false);
  locale = 'en-US';
  expect(hasStandardLocale({})).toBe(true);
});

test('a locale that Node lacks falls back to the replaced default', () => {
  onTestFinished(replaceDefaultLocale(() => 'de'));
  expect(['und', ['xx'], 'en'].map((locale) => (1.5).toLocaleString(locale))).toEqual([
    '1,5',
    '1,5',
    '1.5',
  ]);
});

test.each([
  ['TERM', 'node_modules/colors/index.js', false],
  ['TERM', 'job.ts', true],
  ['STAGE', 'node_modules/config/index.js', true],
])('a read of %s in %s is a warning: %s', (name, file, isWarning) => {
  const host = { env: { [name]: 'a' } };
  const reportReads = enterVariables(host, jobEnvironment({}, host.env));
  expect(host.env[name]).toBe('a');
  const counters = new CounterSet().snapshot();
  expect(reportReads(counters, () => ({ file, line: 1 })) !== counters).toBe(isWarning);
});
