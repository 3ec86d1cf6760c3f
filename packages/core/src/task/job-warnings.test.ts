import { expect, test } from 'vitest';
import { WARNINGS } from '../errors/warnings.ts';
import { publicCounters, trackReads, warningsIn, type Counters } from '../plan/exchange.ts';
import { CounterSet, sumCounters } from './counters.ts';
import { createWarning, rejectWarnings, unusedWarnings } from './job-warnings.ts';

const parameters = { c: '', a: '', b: '', d: '' };

function task(reads: readonly string[], messages: readonly string[]): Counters {
  const counters = new CounterSet();
  reads.forEach(trackReads('parameters', Object.keys(parameters), counters));
  for (const message of messages) counters.warn('LISPING_W_LOCALE', () => ({ message }));
  counters.add('own', 1);
  return counters.snapshot();
}

test('counts all occurrences, and describes the first in task order', () => {
  const totals = sumCounters([task([], []), task([], ['z', 'y']), task([], ['a'])]);
  expect({ counters: publicCounters(totals), warnings: warningsIn(totals) }).toMatchObject({
    warnings: [{ code: 'LISPING_W_LOCALE', message: 'z', count: 3 }],
  });
});

test('reports two kinds of problem that share a code separately', () => {
  const tasks = (['file', 'module', 'file'] as const).map((variant) => {
    const counters = new CounterSet();
    counters.warn(`LISPING_W_UNBUNDLED.${variant}`, () => ({ message: variant }));
    return counters.snapshot();
  });
  expect(warningsIn(sumCounters(tasks))).toMatchObject([
    { code: 'LISPING_W_UNBUNDLED', message: 'file', hint: expect.stringContaining('--file') },
    { code: 'LISPING_W_UNBUNDLED', message: 'module', hint: expect.stringContaining('require()') },
  ]);
});

test('a parameter is unused only if no task has read it', () => {
  const totals = sumCounters([task(['c', 'other', 'c'], []), task(['c', 'a'], [])]);
  expect(publicCounters(totals)).toEqual({ own: 2 });
  expect(unusedWarnings('parameters', parameters, totals)).toMatchObject([
    { message: 'The job never read --param b, --param d', count: 2 },
  ]);
});

test('a side file is tracked apart from a parameter of the same name', () => {
  const files = { a: 'a.txt', b: 'b.txt' };
  const counters = new CounterSet();
  trackReads('parameters', ['a'], counters)('a');
  trackReads('files', Object.keys(files), counters)('b');
  expect(unusedWarnings('parameters', { a: '' }, counters.snapshot())).toEqual([]);
  expect(unusedWarnings('files', files, counters.snapshot())).toMatchObject([
    { message: 'The job never read --file a' },
  ]);
});

test('--strict gives the hint of several warnings once', () => {
  const warnings = ['a', 'b'].map((pass) =>
    createWarning('LISPING_W_EMPTY_OUTPUT', pass, 'Fix it.'),
  );
  const hint = 'Fix it. If this is expected, pass `--allow LISPING_W_EMPTY_OUTPUT`.';
  expect(() => rejectWarnings(warnings, [])).toThrow(expect.objectContaining({ hint }));
});

test('the hint of a warning leaves --allow to the error of --strict', () => {
  expect(Object.values(WARNINGS).filter(({ hint }) => hint.includes('--allow'))).toEqual([]);
});

test('--allow exempts only its own code', () => {
  const empty = createWarning('LISPING_W_EMPTY_OUTPUT', 'Empty');
  const blank = createWarning('LISPING_W_BLANK_ROW', 'Blank');
  expect(() => rejectWarnings([empty], [empty.code])).not.toThrow();
  expect(() => rejectWarnings([empty, blank], [empty.code])).toThrow(/^Blank \(\w+\)$/);
});
