import { expect, test } from 'vitest';
import { CounterSet, sumCounters, type Counters } from './counters.ts';
import {
  createWarning,
  passWarnings,
  rejectWarnings,
  trackReads,
  unusedWarnings,
} from './job-warnings.ts';

const parameters = { c: '', a: '', b: '', d: '' };

function task(reads: readonly string[], messages: readonly string[]): Counters {
  const counters = new CounterSet();
  reads.forEach(trackReads('param', parameters, counters));
  for (const message of messages) counters.warn('LISPING_W_LOCALE', () => ({ message }));
  counters.add('own', 1);
  return counters.snapshot();
}

test('counts all occurrences, and describes the first in task order', () => {
  const totals = sumCounters([task([], []), task([], ['z', 'y']), task([], ['a'])]);
  expect(passWarnings(totals)).toMatchObject({
    warnings: [{ code: 'LISPING_W_LOCALE', message: 'z', count: 3 }],
  });
});

test('reports two kinds of problem that share a code separately', () => {
  const tasks = (['file', 'module', 'file'] as const).map((variant) => {
    const counters = new CounterSet();
    counters.warn(`LISPING_W_UNBUNDLED.${variant}`, () => ({ message: variant }));
    return counters.snapshot();
  });
  expect(passWarnings(sumCounters(tasks)).warnings).toMatchObject([
    { code: 'LISPING_W_UNBUNDLED', message: 'file', hint: expect.stringContaining('--file') },
    { code: 'LISPING_W_UNBUNDLED', message: 'module', hint: expect.stringContaining('require()') },
  ]);
});

test('a parameter is unused only if no task has read it', () => {
  const totals = sumCounters([task(['c', 'other', 'c'], []), task(['c', 'a'], [])]);
  expect(passWarnings(totals).counters).toEqual({ own: 2 });
  expect(unusedWarnings('param', parameters, totals)).toMatchObject([
    { message: 'The job never read --param b, --param d', count: 2 },
  ]);
});

test('a side file is tracked apart from a parameter of the same name', () => {
  const files = { a: 'a.txt', b: 'b.txt' };
  const counters = new CounterSet();
  trackReads('param', { a: '' }, counters)('a');
  trackReads('file', files, counters)('b');
  expect(unusedWarnings('param', { a: '' }, counters.snapshot())).toEqual([]);
  expect(unusedWarnings('file', files, counters.snapshot())).toMatchObject([
    { message: 'The job never read --file a' },
  ]);
});

test('--strict gives the hint of several warnings once', () => {
  const warnings = ['a', 'b'].map((pass) =>
    createWarning('LISPING_W_EMPTY_OUTPUT', pass, 'Fix it.'),
  );
  const hint = 'Fix it. Without --strict, this is only a warning.';
  expect(() => rejectWarnings(warnings)).toThrow(expect.objectContaining({ hint }));
});
