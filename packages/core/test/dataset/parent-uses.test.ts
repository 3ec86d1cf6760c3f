// Puts the two mistakes that Lisping finds in a function's source into every place that takes a
// function of rows.
import { compileProgram, decimal, type Decimal } from '@lisping/core';
import { csv } from '@lisping/core/formats';
import { describe, expect, test } from 'vitest';
import { fromRows, read } from '../../src/dataset/index.ts';
import { analyzer, HOST_WITHOUT_FILES, runInMemory } from './support/run-in-memory.ts';

type Row = { id: number; at: string; vat: Decimal };
/** Fits every place. The programs are only compiled, so its result does not matter. */
type AnyFunction = () => never;

const schema = { id: 'int', at: 'timestamp', vat: 'decimal(4,3)' } as const;
const t = read('t', csv({ header: true, schema }));
const untyped = fromRows<Row>([]);
const groups = t.groupBy('id').sortBy('id');
const ZERO = decimal(0);
const harmless: AnyFunction = () => expect.unreachable();

function warningsOf(program: unknown): string[] {
  const { warnings } = compileProgram(program, { ...HOST_WITHOUT_FILES, analyzer }).facts;
  return warnings.map(({ code }) => code);
}

const folding = (functions: object) =>
  t.aggregate((a) => ({
    v: a.fold<number>({ start: harmless, add: harmless, merge: harmless, ...functions }),
  }));

type Place = [name: string, program: (f: AnyFunction) => unknown];

// prettier-ignore
const ROW_FIRST: Place[] = [
  ...(['map', 'flatMap', 'filter', 'deleteWhere', 'sortBy', 'expectUnique'] as const).map(
    (name): Place => [name, (f) => t[name as 'filter'](f)],
  ),
  ...(['join', 'leftJoin', 'fullJoin', 'semiJoin', 'antiJoin', 'deleteMatching', 'merge'] as const).flatMap((name): Place[] => [
    [`the left key of ${name}`, (f) => t[name as 'join'](untyped, f, harmless)],
    [`the other key of ${name}`, (f) => untyped[name as 'join'](t, harmless, f)],
  ]),
  ...(['count', 'sum', 'mean', 'min', 'max', 'stddev', 'collect', 'countDistinct', 'approxCountDistinct'] as const).map(
    (name): Place => [`a.${name}`, (f) => t.aggregate((a) => ({ v: a[name as 'count'](f) }))],
  ),
  ...(['quantile', 'approxQuantile'] as const).map(
    (name): Place => [`a.${name}`, (f) => t.aggregate((a) => ({ v: a[name as 'quantile'](f, 1) }))],
  ),
  ...(['lag', 'lead', 'fill', 'sum'] as const).map(
    (name): Place => [`w.${name}`, (f) => groups.window((w) => ({ v: w[name as 'lag'](f) }))],
  ),
  ['w.aggregate', (f) => groups.window((w) => ({ v: w.aggregate((a) => a.max(f), 'all') }))],
  ['a.first', (f) => t.aggregate((a) => ({ v: a.first(1, f) }))],
  ['the value of a.minBy', (f) => t.aggregate((a) => ({ v: a.minBy(f, 'id') }))],
  ['the order of a.maxBy', (f) => t.aggregate((a) => ({ v: a.maxBy('id', f) }))],
  ['the key of a.pivot', (f) => t.aggregate((a) => ({ v: a.pivot(f, (a) => a.count()) }))],
  ['the aggregate of a.pivot', (f) => t.aggregate((a) => ({ v: a.pivot('id', (a) => a.max(f)) }))],
  ['tryMap', (f) => t.tryMap(f).rows],
  ['the test of updateWhere', (f) => t.updateWhere(f, harmless)],
  ['the change of updateWhere', (f) => t.updateWhere(harmless, f)],
  ['expect', (f) => t.expect('rule', f)],
  ['sample', (f) => t.sample(1, { by: f })],
  ['the left key of lookup', (f) => t.lookup(untyped, f, harmless, { v: 'id' })],
  ['the other key of lookup', (f) => untyped.lookup(t, harmless, f, { v: 'id' })],
  ['the row of a condition', (where) => t.semiJoin(untyped, 'id', { where })],
  ['the row of a merge', (f) => t.merge(untyped, 'id', 'id', f)],
  ['the key of an aggregate', (f) => t.groupBy(f as () => number).aggregate((a) => ({ v: a.count() }))],
  ['the key of streamed groups', (f) => t.groupBy(f).flatMapGroups(harmless)],
  ['the order of groups', (f) => t.groupBy('id').sortBy(f).limit(1)],
];
const ROW_SECOND: Place[] = [
  ['the change of a merge', (f) => untyped.merge(t, 'id', 'id', f)],
  ['the other row of a condition', (where) => untyped.join(t, 'id', { where })],
  ['the add of a fold', (add) => folding({ add })],
];

describe.each([
  {
    code: 'LISPING_W_DECIMAL_EQUALITY',
    inFirst: ({ vat }: Row) => vat === ZERO,
    inSecond: (_: unknown, { vat }: Row) => vat === ZERO,
  },
  {
    code: 'LISPING_W_TIME_SPELLING',
    inFirst: ({ at }: Row) => at <= '2026-03-02',
    inSecond: (_: unknown, { at }: Row) => at <= '2026-03-02',
  },
])('$code', ({ code, inFirst, inSecond }) => {
  test.each(ROW_FIRST)('is found in %s', (_, program) => {
    expect(warningsOf(program(inFirst as AnyFunction))).toEqual([code]);
  });

  test.each(ROW_SECOND)('is found in %s', (_, program) => {
    expect(warningsOf(program(inSecond as AnyFunction))).toEqual([code]);
  });

  test('does not take the accumulator of a fold for a row', () => {
    expect(warningsOf(folding({ add: inFirst }))).toEqual([]);
  });
});

test.each<Place>([
  ['the merge of a fold', (merge) => folding({ merge })],
  ['flatMapGroups', (f) => groups.flatMapGroups(f)],
])('%s gets no single row, so only its Decimals are known', (_, program) => {
  const f = ({ at, vat }: Row) => vat === ZERO && at <= '2026-03-02';
  expect(warningsOf(program(f as AnyFunction))).toEqual(['LISPING_W_DECIMAL_EQUALITY']);
});

test('a comparison between the two rows of a condition or a merge is found', () => {
  const days = read('days', csv({ header: true, schema: { ...schema, at: 'day' } }));
  const programs = [
    t.antiJoin(days, 'id', { where: (row, other) => row.vat === other.vat }),
    t.merge(t, 'id', 'id', (row, change) => (row?.vat === change.vat ? row : change)),
    days.join(t, 'id', { where: ({ at }, other) => at >= other.at }),
    t.join(t, 'id', { where: (row, other) => row.at >= other.at }),
  ];
  expect(programs.map(warningsOf)).toEqual([
    ['LISPING_W_DECIMAL_EQUALITY'],
    ['LISPING_W_DECIMAL_EQUALITY'],
    ['LISPING_W_TIME_SPELLING'],
    [],
  ]);
});

test('except() stops if the columns or their types certainly differ', () => {
  const ids = t.select('id');
  const others = [t, t.map(({ at }) => ({ id: at })), t.map(({ id }) => ({ id })), untyped];
  expect(others.map((other) => warningsOf(ids.except(other as typeof ids)))).toEqual([
    ['LISPING_W_JOIN_KEY_TYPES'],
    ['LISPING_W_JOIN_KEY_TYPES'],
    [],
    [],
  ]);
});

test('a time is followed through an aggregate or a window that picks it', () => {
  const f = (({ at }: Row) => at <= '2026-03-02') as AnyFunction;
  const programs = [
    t.aggregate((a) => ({ at: a.max('at') })).filter(f),
    groups.window((w) => ({ before: w.lag('at') })).filter(({ before }) => before === '2026-03-02'),
    t.aggregate((a) => ({ at: a.countDistinct('at') })).filter(f),
  ];
  expect(programs.map((program) => warningsOf(program).length)).toEqual([1, 1, 0]);
});

test('the functions of a fold are called on their object', async () => {
  const fold = {
    step: 2n,
    start: () => 0,
    add(total: number) {
      return total + Number(this.step);
    },
    merge: (left: number, right: number) => left + right,
  };
  const program = fromRows([1, 2]).aggregate((a) => ({ v: a.fold(fold) }));
  const { parts } = await runInMemory(program, {}, { optimize: true });
  expect(parts).toEqual({ 'part-00000': '{"v":4}\n' });
});
