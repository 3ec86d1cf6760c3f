import { expect, test } from 'vitest';
import { publicCounters } from '../exchange/public-counters.ts';
import { trackDefaults, trackReads } from '../exchange/read-names.ts';
import { warningsIn } from '../exchange/warnings.ts';
import type { Counters } from '../exchange/names.ts';
import { CounterSet, sumCounters } from './counters.ts';
import { unusedWarnings } from './job-warnings.ts';

const parameters = { c: '', a: '', b: '', d: '' };

function task(reads: readonly string[], messages: readonly string[]): Counters {
  const counters = new CounterSet();
  reads.forEach(trackReads('parameters', Object.keys(parameters), counters));
  for (const message of messages) counters.warn('LISPING_W_DELIMITER', () => ({ message }));
  counters.add('own', 1);
  return counters.snapshot();
}

test('counts all occurrences, and describes the first in task order', () => {
  const totals = sumCounters([task([], []), task([], ['z', 'y']), task([], ['a'])]);
  expect({ counters: publicCounters(totals), warnings: warningsIn(totals) }).toMatchObject({
    warnings: [{ code: 'LISPING_W_DELIMITER', message: 'z', count: 3 }],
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

test.each([
  ['lest', 'least', 'stop'],
  ['laest', 'least', 'stop'],
  ['Least', 'least', 'stop'],
  ['run_id', 'least', 'doubt'],
  ['MIN', 'min', 'stop'],
  ['mni', 'min', 'stop'],
  ['min', 'minimum', 'stop'],
  ['minimum', 'min', 'stop'],
  ['min-unit-price', 'minUnitPrice', 'stop'],
  ['date', 'date_format', 'doubt'],
  ['dateFormat', 'date', 'doubt'],
  ['env', 'end', 'doubt'],
  ['to', 'total', 'doubt'],
  ['limit1', 'limit2', 'doubt'],
])('an unread --param %s, while %s takes its default, is a %s', (typed, meant, severity) => {
  const counters = new CounterSet();
  trackDefaults([typed], counters)(meant);
  const given = { [typed]: '' };
  expect(unusedWarnings('parameters', given, counters.snapshot())).toMatchObject([{ severity }]);
  expect(unusedWarnings('parameters', given, {}, [meant])).toMatchObject([{ severity }]);
  expect(unusedWarnings('parameters', { ...given, [meant]: '' }, {}, [meant])).toMatchObject([
    { severity: 'doubt' },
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
