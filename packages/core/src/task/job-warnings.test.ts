import { expect, test } from 'vitest';
import { CounterSet, sumCounters, type Counters } from './counters.ts';
import { jobWarnings, trackParameters } from './job-warnings.ts';

const parameters = { c: '', a: '', b: '', d: '' };

function task(reads: readonly string[], messages: readonly string[]): Counters {
  const counters = new CounterSet();
  reads.forEach(trackParameters(parameters, counters));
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
