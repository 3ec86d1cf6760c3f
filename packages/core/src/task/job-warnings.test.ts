import { expect, test } from 'vitest';
import { CounterSet, sumCounters, type Counters } from './counters.ts';
import { jobWarnings, trackReads } from './job-warnings.ts';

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
  expect(jobWarnings(totals, { parameters: {}, isEmpty: false })).toMatchObject({
    warnings: [{ code: 'LISPING_W_LOCALE', message: 'z', count: 3 }],
  });
});

test('a parameter is unused only if no task has read it', () => {
  const totals = sumCounters([task(['c', 'other', 'c'], []), task(['c', 'a'], [])]);
  const { counters, warnings } = jobWarnings(totals, { parameters, isEmpty: false });
  expect(counters).toEqual({ own: 2 });
  expect(warnings).toMatchObject([
    { message: 'The job never read --param b, --param d', count: 2 },
  ]);
});

test('a side file is tracked apart from a parameter of the same name', () => {
  const files = { a: 'a.txt', b: 'b.txt' };
  const counters = new CounterSet();
  trackReads('param', { a: '' }, counters)('a');
  trackReads('file', files, counters)('b');
  const found = jobWarnings(counters.snapshot(), { parameters: { a: '' }, files, isEmpty: false });
  expect(found.counters).toEqual({});
  expect(found.warnings).toMatchObject([{ message: 'The job never read --file a' }]);
});
