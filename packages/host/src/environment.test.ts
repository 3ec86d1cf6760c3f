import { expect, onTestFinished, test, vi } from 'vitest';
import { replaceDefaultLocale } from './default-locale.ts';
import { hasStandardLocale, jobEnvironment } from './environment.ts';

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
