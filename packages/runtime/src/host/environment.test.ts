import { CounterSet, warningsIn } from '@lisping/core';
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

test('Temporal formats in the replaced default locale', { tags: 'needs-temporal' }, () => {
  onTestFinished(replaceDefaultLocale(() => 'de'));
  expect(Temporal.PlainDate.from('2026-03-01').toLocaleString()).toBe('1.3.2026');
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
  ['TERM', 'a package', false],
  ['TERM', 'the job', true],
  ['STAGE', 'a package', true],
])('a read of %s in %s is a warning: %s', (name, reader, isWarning) => {
  const library = { file: 'node_modules/colors/index.js', line: 1, column: 1 };
  const where = { file: 'job.ts', line: 1, column: 1, ...(reader === 'a package' && { library }) };
  const host = { env: { [name]: 'a' } };
  const reportReads = enterVariables(host, jobEnvironment({}, host.env), false);
  expect(host.env[name]).toBe('a');
  const counters = new CounterSet().snapshot();
  expect(reportReads(counters, () => where) !== counters).toBe(isWarning);
});

test('the warning names the package that has read a variable, beside the line that called it', () => {
  const library = { file: 'node_modules/config/index.js', line: 9, column: 1 };
  const host = { env: { STAGE: 'a' } };
  const reportReads = enterVariables(host, jobEnvironment({}, host.env), false);
  expect(host.env.STAGE).toBe('a');
  const counters = reportReads({}, () => ({ file: 'job.ts', line: 3, column: 1, library }));
  expect(warningsIn(counters)).toMatchObject([
    {
      message: expect.stringContaining('at job.ts:3, in node_modules/config/index.js.') as unknown,
    },
  ]);
});

type Variables = Record<string, string | undefined>;
const byLibrary = (env: Variables) => env['RATE'];
const byProgram = (env: Variables) => env['RATE'];
const byCopy = (env: Variables) => ({ ...env });

test.each([
  ['the program', true, [byProgram], 'stop'],
  ['the program', false, [byProgram], 'doubt'],
  ['a library', true, [byLibrary], 'doubt'],
  ['a library, and then the program', true, [byLibrary, byProgram], 'stop'],
  ['a copy of all variables', true, [byCopy], 'doubt'],
])('a read by %s, for a cluster: %s', (_, isForCluster, readers, severity) => {
  const host = { env: { RATE: '5', HOME: '/home/me', USER: 'me' } };
  const reportReads = enterVariables(host, jobEnvironment({}, host.env), isForCluster);
  for (const read of readers) read(host.env);
  const where = { file: 'job.ts', line: 1, column: 1 };
  const locate = ({ stack = '' }: Error) =>
    stack.includes('byLibrary') ? { ...where, library: where } : where;
  expect(warningsIn(reportReads({}, locate))).toMatchObject([{ severity }]);
});

test.each<[string, (env: Variables) => unknown, stops: boolean]>([
  ['a spread', byCopy, true],
  ['Object.entries', Object.entries, true],
  ['a schema library', byLibrary, true],
  ['Object.hasOwn', (env) => Object.hasOwn(env, 'RATE'), true],
  ['a read of another variable', (env) => env['HOME'], false],
])('%s in a task that lacks a variable which the source spells', (_, read, stops) => {
  const host = { env: {} };
  const job = { ...jobEnvironment({}, { RATE: '5', HOME: '/home/me' }), spelled: ['RATE'] };
  const reportReads = enterVariables(host, job, true);
  read(host.env);
  const where = { file: 'job.ts', line: 1, column: 1 };
  const warnings = warningsIn(reportReads({}, () => ({ ...where, library: where })));
  const hints = warnings.filter(({ severity }) => severity === 'stop').map(({ hint }) => hint);
  expect(hints).toEqual(stops ? ['Pass --env RATE="$RATE".'] : []);
});

test('navigator shows the replaced default locale', () => {
  onTestFinished(replaceDefaultLocale(() => 'de'));
  expect([navigator.language, navigator.languages]).toEqual(['de', ['de']]);
});
