import { compileProgram } from '@lisping/core';
import { csv, datetime, day, timestamp, isMisordered } from '@lisping/core/formats';
import { expect, test } from 'vitest';
import { read, type Dataset } from '../../src/dataset/index.ts';
import { analyzer, HOST_WITHOUT_FILES } from './support/run-in-memory.ts';

const schema = { at: 'timestamp', wall: 'datetime?', on: 'day', note: 'string' } as const;
const events = read('events', csv({ header: true, schema }));
const groups = events.groupBy('note').sortBy('at');
const texts = events.map((e) => ({ at: e.note }));
const offers = read('offers', csv({ header: true, schema: { note: 'string', last: 'day' } }));
const pairs = events.join(offers, 'note', 'note');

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
  ['a Date', events.filter((e) => e.at >= (new Date(0) as unknown as string))],
  ['a prefix as an upper bound', events.filter((e) => e.at <= '2026-03-01')],
  ['a prefix that is tested for equality', events.map((e) => e.on === '2026-03')],
  ['a blank in a prefix', events.filter((e) => e.wall?.startsWith('2026-03-01 08') === true)],
  ['a time for a day', events.aggregate((a) => ({ n: a.count((e) => e.on < '2026-03-01T00:00') }))],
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
  [
    'the value of the best row in a pivot',
    events
      .aggregate((a) => ({ last: a.pivot('note', (a) => a.maxBy('on', 'at')) }))
      .filter((e) => e.last.lamp! > '2026-03'),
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
  ['a day or a month', events.filter((e) => e.on === '2026-03' || e.on.startsWith('2026-03'))],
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

/** Returns the severity of each warning, in a run with these parameters. */
function severitiesOf(program: unknown, given: Record<string, string> = {}): string[] {
  const parameter = (name: string, fallback = ''): string => given[name] ?? fallback;
  const { facts } = compileProgram(program, { ...HOST_WITHOUT_FILES, analyzer, parameter });
  return facts.warnings.map(({ severity }) => severity);
}

test.each([
  ['timestamp', '>=', '2026-03-01T00:00:00Z', true],
  ['timestamp', '>=', '2026-03-31 12:00:00', true],
  ['timestamp', '<', '2026-03-01T00:00:00.000000+01:00', true],
  ['timestamp', '>', '2026-02-15', true],
  ['timestamp', '===', '9999-12-31', true],
  ['timestamp', '<=', '9999-12-31', false],
  ['timestamp', '>=', 'all', false],
  ['timestamp', '>', '1970-01-01', false],
  ['timestamp', '<=', '2026-03-31~', false],
  ['datetime', '<=', '2026-03-01T08:00:00.000000Z', false],
  ['day', '<=', '2026-03-31T23:59:59Z', false],
  ['day', '>=', '2026-03-01T00:00:00Z', true],
  ['day', '>=', '20260301', true],
  ['day', '>=', '2026-3-1', true],
  ['day', '<', '03/01/2026', true],
] as const)('the spelling decides a %s %s %j: %s', (type, operator, text, expected) => {
  expect(isMisordered(text, operator, type)).toBe(expected);
});

test('a parameter counts as a constant', () => {
  const since = events.filter((e, { parameter }) => e.at >= `${parameter('from')}`);
  expect(severitiesOf(since, { from: '2026-03-01 12:00:00' })).toEqual(['stop']);
  expect(severitiesOf(since, { from: '2026-03-01' })).toEqual([]);
});

test('a comparison that a setting turns off is no stop', () => {
  const month = events.filter(
    (e, context) => context.parameter('all', '') === 'yes' || e.on === '2026-03',
  );
  expect(severitiesOf(month)).toEqual(['stop']);
  expect(severitiesOf(month, { all: 'yes' })).toEqual([]);
  const limit = 7;
  expect(severitiesOf(events.filter((e) => limit > 9 && e.on === '2026-03'))).toEqual([]);
});

test('join keys whose schemas can never agree are a stop, and a string may spell a day', () => {
  const ids = read('ids', csv({ header: true, schema: { id: 'int', big: 'bigint' } }));
  expect(severitiesOf(events.join(ids, 'note', 'id' as never))).toEqual(['stop']);
  expect(severitiesOf(ids.join(ids, 'id', 'big'))).toEqual([]);
  expect(severitiesOf(events.join(offers, 'note', 'last'))).toEqual([]);
});

type Pair = typeof pairs extends Dataset<infer Row> ? Row : never;
type Mapper = (pair: Pair) => { at?: string | null };

const name: string = 'at';
const toMonth = (row: { at: string }): { at: string } => Object.assign(row, { at: '2026-03' });

test.each<[string, Mapper, boolean]>([
  ['a spread', ([e]) => ({ ...e, note: e.note.trim() }), true],
  ['a later spread that lacks the column', ([e, offer]) => ({ ...e, ...offer }), true],
  ['a property of a side', (pair) => ({ at: pair[1].last }), true],
  ['a shorthand', ([{ at }]) => ({ at }), true],
  ['a default of null', ([e]) => ({ at: e.wall ?? null }), true],
  ['a branch to null', ([e]) => ({ at: e.note === '' ? null : e.at }), true],
  ['a conversion', ([e]) => ({ at: toTimestamp(e.note) }), true],
  ['a side itself', ([e]) => e, true],
  [
    'a local variable',
    ([e]) => {
      const { at } = e;
      return { at };
    },
    true,
  ],
  [
    'a conversion in a constant',
    ([e]) => {
      const at = e.note === '' ? null : toTimestamp(e.note);
      return { at };
    },
    true,
  ],
  [
    'a variable that is assigned again',
    ([e]) => {
      let at = toTimestamp(e.note);
      if (e.note === '') at = '2026-03';
      return { at };
    },
    false,
  ],
  [
    'an object that a helper may change',
    ([e]) => {
      const copy = { ...e };
      toMonth(copy);
      return copy;
    },
    false,
  ],
  ['a part of a conversion', ([e]) => ({ at: toTimestamp(e.note).slice(0, 7) }), false],
  [
    'a later spread in a branch',
    ([e]) => ({ ...e, ...(e.note === '' ? { at: '2026-03' } : {}) }),
    false,
  ],
  ['a rest pattern', ([{ note, ...rest }]) => ({ ...rest, text: note }), true],
  ['a rest pattern without the column', ([{ at: _, ...rest }]) => rest as object, false],
  ['a later property', ([e]) => ({ ...e, at: e.at.slice(0, 7) }), false],
  ['a later spread of a call', ([e]) => ({ ...e, ...toMonth({ at: '' }) }), false],
  ['a later computed name', ([e]) => ({ ...e, [name]: '2026-03' }), false],
  ['a default of text', ([e]) => ({ at: e.wall ?? '2026-03' }), false],
  ['a branch to text', ([e]) => ({ at: e.note === '' ? e.at : e.note }), false],
  [
    'an earlier return',
    ([e]) => {
      if (e.note === '') return { at: '2026-03' };
      return { ...e };
    },
    false,
  ],
  [
    'an assignment',
    ([e]) => {
      for (const key of ['at']) (e as Record<string, unknown>)[key] = '2026-03';
      return { ...e };
    },
    false,
  ],
  [
    'a row that a helper may change',
    ([e]) => {
      toMonth(e);
      return { ...e };
    },
    false,
  ],
])('a column after a map with %s', (_, f, warns) => {
  const program = pairs.map(f).filter((row) => row.at === '2026-03');
  expect(warningsOf(program)).toHaveLength(warns ? 1 : 0);
});

test('a later spread hides a column if it may have one of that name', () => {
  const joined = events.join(texts, 'note', 'at').map(([e, text]) => ({ ...e, ...text }));
  expect(warningsOf(joined.filter((e) => e.at === '2026-03'))).toEqual([]);
});

test('follows a function that only selects a column', () => {
  const latest = events.groupBy('note').aggregate((a) => ({ at: a.max((e) => e.at) }));
  expect(warningsOf(latest.join(offers, 'at', (offer) => offer.last))).toEqual([
    expect.stringContaining('a key of type timestamp with one of type day'),
  ]);
});

test('a key that a function or a map converts has the type of the conversion', () => {
  const toDay = day;
  expect(warningsOf(events.join(offers, (e) => toDay(e.at), 'last'))).toEqual([]);
  const asTimes = offers.map((offer) => ({ last: toTimestamp(offer.last) }));
  expect(warningsOf(events.join(asTimes, 'at', 'last'))).toEqual([]);
  expect(warningsOf(events.join(asTimes, 'on', 'last'))).toEqual([
    expect.stringContaining('a key of type day with one of type timestamp'),
  ]);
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
