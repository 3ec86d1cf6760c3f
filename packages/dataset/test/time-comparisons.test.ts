import { compileProgram } from '@lisping/core';
import { csv, datetime, day, timestamp } from '@lisping/formats';
import { expect, test } from 'vitest';
import { read } from '../src/index.ts';
import { analyzer, HOST_WITHOUT_FILES } from './support/run-in-memory.ts';

const schema = { at: 'timestamp', wall: 'datetime?', on: 'day', note: 'string' } as const;
const events = read('events', csv({ header: true, schema }));
const groups = events.groupBy('note').sortBy('at');
const texts = events.map((e) => ({ at: e.note }));

function warningsOf(program: unknown): string[] {
  return compileProgram(program, { ...HOST_WITHOUT_FILES, analyzer }).facts.warnings.map(
    ({ message }) => message,
  );
}

const misspelled = '2026-03-01T00:00:00Z';
const settings = { from: misspelled };
const toTimestamp = timestamp;
const converted = timestamp(misspelled);

test.each<[string, unknown]>([
  ['a bound without a fraction', events.filter((e) => e.at >= '2026-03-01T00:00:00Z')],
  ['a day column as an upper bound', events.filter((e) => e.at <= e.on)],
  ['a day column on the left', events.join(events, 'note', 'note').filter(([a, b]) => a.on < b.at)],
  ['columns with and without a zone', events.filter(({ at, wall }) => wall === at)],
  ['a column with a fallback', events.filter((e) => e.at <= (e.wall ?? '9999'))],
  ['a captured constant', events.filter(({ at }) => misspelled <= at)],
  ['a property of a captured object', events.filter((e) => e.at >= settings.from)],
  ['the result of another time function', events.filter((e) => e.on >= toTimestamp('2026-03-01'))],
  ['the text of a Date', events.filter((e) => e.at >= new Date(0).toISOString())],
  ['a prefix as an upper bound', events.filter((e) => e.at <= '2026-03-01')],
  ['a prefix that is tested for equality', events.map((e) => e.on === '2026-03')],
  ['a blank in a prefix', events.filter((e) => e.wall?.startsWith('2026-03-01 08') === true)],
  ['a time for a day', events.aggregate((a) => ({ n: a.count((e) => e.on < '2026-03-01T12:00') }))],
  ['a row after a window', groups.window((w) => ({ n: w.rank() })).filter((e) => e.at > '2026-03')],
  [
    'a looked-up column',
    events.lookup(events, 'note', 'note', { since: 'at' }).filter((e) => e.since === '2026-03'),
  ],
  [
    'the key of a group',
    events
      .groupBy('on')
      .aggregate((a) => ({ n: a.count() }))
      .filter((e) => e.on > '2026-03'),
  ],
  ['a merged row', events.merge(events, 'note', 'note').filter((e) => e.at > '2026-03')],
  ['a side of a join', events.join(events, 'note', 'note').filter(([, b]) => b.at > '2026-03')],
])('warns of %s', (_, program) => {
  expect(warningsOf(program)).toEqual([expect.stringContaining('which is not spelled like it')]);
});

test.each<[string, unknown]>([
  ['a day column as a lower bound', events.filter((e) => e.at >= e.on)],
  ['two columns of one type', events.join(events, 'note', 'note').filter(([a, b]) => a.at <= b.at)],
  ['a converted day column', events.filter((e) => e.at <= toTimestamp(e.on))],
  ['a converted constant', events.filter((e) => e.at <= converted)],
  ['the result of its own time function', events.filter((e) => e.at <= toTimestamp(misspelled))],
  ['a period', events.filter((e) => e.at >= '2026-03' && '2026-04-01' > e.at)],
  ['a prefix', events.filter((e) => e.at.startsWith('2026-03-01T08'))],
  ['a slice', events.filter((e) => e.at.slice(0, 7) === '2026-03')],
  ['a string column', events.filter((e) => e.note === '2026-03')],
  [
    'a replaced column',
    events.map((e) => ({ at: e.at.slice(0, 7) })).filter((e) => e.at === '2026-03'),
  ],
  [
    'a union with text',
    events
      .select('at')
      .union(texts)
      .filter((e) => e.at === '2026-03'),
  ],
  [
    'the key of a side with text',
    events.join(
      texts,
      () => true,
      (e) => e.at === '2026-03',
    ),
  ],
  [
    'the key of a group function',
    events.groupBy((e) => ({ at: e.note })).flatMapGroups((key) => [key.at === '2026-03']),
  ],
  ['a join of days', events.join(events, 'on', (e) => day(e.at))],
])('does not warn of %s', (_, program) => {
  expect(warningsOf(program)).toEqual([]);
});

test('warns of a day that is joined to a timestamp', () => {
  expect(warningsOf(events.join(events, ['note', 'on'], ['note', 'at']))).toEqual([
    'join events with events on note, on compares a key of type day with one of type timestamp, which never match',
  ]);
});

test.each([
  [timestamp, '2026-03-01 09:30:00.5 +01', '2026-03-01T08:30:00.500000Z'],
  [timestamp, '2026-03-01 09:18:26 UTC', '2026-03-01T09:18:26.000000Z'],
  [timestamp, new Date(1), '1970-01-01T00:00:00.001000Z'],
  [datetime, '2026-03-01', '2026-03-01T00:00:00.000000'],
  [datetime, new Date(1), '1970-01-01T00:00:00.001000'],
  [day, '2026-03-01T23:30-05:00', '2026-03-02'],
  [day, new Date(-1), '1969-12-31'],
])('%o converts %o', (convert, value, expected) => {
  expect(convert(value)).toBe(expected);
});

test.each([timestamp, datetime, day])('%o rejects anything else', (convert) => {
  for (const value of ['2026-02-30', '03/01/2026', new Date(Number.NaN), 0, null])
    expect(() => convert(value as string)).toThrow('cannot convert');
});
