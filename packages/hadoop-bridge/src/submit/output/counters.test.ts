// Counters must survive the round trip through Hadoop, which truncates names and limits their
// number.
import { CounterSet, warningsIn, type Counters } from '@lisping/core';
import { expect, test } from 'vitest';
import {
  captureWrites,
  parseCounters,
  TASK_COUNTERS,
} from '../../../test/support/stub-streaming.ts';
import { reportCounters } from '../../streaming/reporter.ts';
import { checkRecordsRead, jobCounters, type HadoopCounter } from './counters.ts';

/** Reports counters after a line that the job has not ended, and parses the log as Hadoop does. */
function report(counters: Counters, task = 0): HadoopCounter[] {
  const log = captureWrites((fd) => reportCounters(counters, 0, { kind: 'map', task }, fd));
  return parseCounters(`printed${log.toString()}`);
}

const named = (names: readonly string[]): Counters =>
  Object.fromEntries(names.map((name) => [name, -2]));
const numbered = (count: number, suffix = ''): string[] =>
  Array.from({ length: count }, (_, at) => `${at} ${suffix}`);
const LONG = 'x'.repeat(70);

test.each([
  ['names of members of Object.prototype', ['constructor', 'toString', '__proto__']],
  ['a surrogate pair where a long name is split', [`x${'😀'.repeat(40)}`, '😀'.repeat(40)]],
  ['names around the limits of a name and a group', [63, 64, 182].map((n) => 'x'.repeat(n))],
  ['60 names', numbered(60)],
  ['30 long names', numbered(30, LONG)],
])('preserves %s', (_what, names) => {
  expect(Object.entries(jobCounters(report(named(names))))).toEqual(Object.entries(named(names)));
});

test.each([
  ['61 names', numbered(61)],
  ['31 long names', numbered(31, LONG)],
  ['a name that a group and a name cannot hold', ['x'.repeat(183)]],
])('rejects %s', (_what, names) => {
  expect(() => report(named(names))).toThrow(
    expect.objectContaining({ code: 'LISPING_E_COUNTER' }),
  );
});

test('every task counts a warning, and the first describes it if it has room', () => {
  const message = 'é, '.repeat(100);
  const warned = new CounterSet();
  warned.warn('LISPING_W_ENVIRONMENT', () => ({ message }));
  const counters = warned.snapshot();
  const [first, second] = [report(counters, 0), report(counters, 1)];
  expect(warningsIn(jobCounters([...second, ...first.toReversed()]))).toMatchObject([
    { code: 'LISPING_W_ENVIRONMENT', message },
  ]);
  const crowded = report({ ...named(numbered(58)), ...counters });
  for (const all of [second, crowded])
    expect(warningsIn(jobCounters(all))).toMatchObject([{ isSummary: true, count: 1 }]);
});

test("adds up a counter that is listed twice, and ignores Hadoop's groups", () => {
  const groups = ['lisping', 'lisping', 'lisping check', 'lisping progress', TASK_COUNTERS];
  expect(jobCounters(groups.map((group) => ({ group, name: 'n', total: 2 })))).toEqual({ n: 4 });
});

test('the tasks must have read exactly the records that Hadoop counts', () => {
  const check = (total: number) => () =>
    checkRecordsRead([
      { group: 'lisping', name: 'MAP_INPUT_RECORDS', total: 100 },
      { group: 'lisping', name: 'records_read', total: 100 },
      { group: TASK_COUNTERS, name: 'MAP_INPUT_RECORDS', total: 3 },
      { group: TASK_COUNTERS, name: 'REDUCE_INPUT_RECORDS', total: 4 },
      { group: 'lisping check', name: 'records_read', total },
    ]);
  expect(check(7)).not.toThrow();
  for (const total of [6, 8]) expect(check(total)).toThrow(`sent 7 records to the tasks`);
});
