// How keys of different types compare, and the warning about those that never match.
import { decimal } from '@lisping/core';
import { jsonLines } from '@lisping/core/formats';
import { describe, expect, test } from 'vitest';
import type { OrderedKey } from '../../src/dataset/api/key-types.ts';
import { desc, fromRows, read, type Dataset, type Key } from '../../src/dataset/index.ts';
import { encode } from './support/model.ts';
import { runInMemory } from './support/run-in-memory.ts';

const TYPED = { openOutput: () => ({ header: '', format: (row: unknown) => `${encode(row)}\n` }) };

async function linesOf(dataset: Dataset<unknown>, reduces = 1): Promise<string[]> {
  const { parts } = await runInMemory(dataset.write(TYPED), {}, { reduces });
  return Object.values(parts).join('').split('\n').slice(0, -1);
}

/** The column has the type of a key that can be sorted, so that one table serves all operators. */
const tableOf = (keys: readonly Key[]) => fromRows(keys.map((k) => ({ k: k as OrderedKey })));
type Table = ReturnType<typeof tableOf>;

const BIG = 2n ** 53n;
const MIXED = [1n, 1, 2n, 1.5, BIG + 1n, BIG, 2 ** 53];
const scalar = ({ k }: { k: Key }) => k as number | bigint;

// prettier-ignore
test.each<[string, (table: Table) => Dataset<unknown>, unknown[]]>([
  ['groupBy a column', (t) => t.groupBy('k').aggregate((a) => ({ n: a.count() })).map(Object.values), [[1, 2], [1.5, 1], [2n, 1], [2 ** 53, 2], [BIG + 1n, 1]]],
  ['groupBy an object', (t) => t.groupBy(({ k }) => ({ z: 0n, a: [k] })).aggregate(() => ({})).map(Object.values), [1, 1.5, 2n, 2 ** 53, BIG + 1n].map((k) => [0n, [k]])],
  ['flatMapGroups', (t) => t.groupBy(scalar).flatMapGroups((k, rows) => [[k, [...rows].length]]), [[1, 2], [1.5, 1], [2n, 1], [2 ** 53, 2], [BIG + 1n, 1]]],
  ['sortBy', (t) => t.sortBy(desc('k')).map(scalar), [BIG + 1n, 2 ** 53, BIG, 2n, 1.5, 1, 1n]],
  ['distinct', (t) => t.distinct().sortBy('k').map(scalar), [1, 1.5, 2n, 2 ** 53, BIG + 1n]],
  ['min and max', (t) => t.aggregate((a) => ({ min: a.min(scalar), max: a.max(scalar) })), [{ min: 1, max: BIG + 1n }]],
  ['semiJoin', (t) => t.semiJoin(tableOf([2, 2 ** 53]), 'k', 'k').map(scalar), [2n, 2 ** 53, BIG]],
  ['a broadcast', (t) => t.semiJoin(tableOf([1n]), 'k', 'k', { broadcast: true }).sortBy().map(scalar), [1, 1n]],
])('%s compares numbers and bigints by value, in any order of the rows', async (_, program, expected) => {
  for (const keys of [MIXED, MIXED.toReversed()])
    expect(await linesOf(program(tableOf(keys)))).toEqual(expected.map(encode));
});

const [TENTH, HALF, ONE, HUGE] = [decimal('0.1'), decimal('0.5'), decimal(1), decimal(BIG + 1n)];
const WITH_DECIMALS = [TENTH, decimal('0.10'), 0.1, HALF, ONE, 1, HUGE, BIG + 1n];

// prettier-ignore
test.each<[string, (table: Table) => Dataset<unknown>, unknown[]]>([
  ['groupBy', (t) => t.groupBy('k').aggregate((a) => ({ n: a.count() })).map(Object.values), [[TENTH, 2], [0.1, 1], [HALF, 1], [1, 2], [BIG + 1n, 2]]],
  ['sortBy', (t) => t.sortBy(desc('k')).map(scalar), [HUGE, BIG + 1n, 1, ONE, HALF, 0.1, TENTH, TENTH]],
  ['distinct', (t) => t.distinct().sortBy('k').map(scalar), [TENTH, 0.1, HALF, 1, BIG + 1n]],
  ['min and max', (t) => t.aggregate((a) => ({ min: a.min(scalar), max: a.max(scalar) })), [{ min: TENTH, max: BIG + 1n }]],
  ['semiJoin', (t) => t.semiJoin(tableOf([TENTH, 1n]), 'k', 'k').map(scalar), [TENTH, TENTH, 1, ONE]],
  ['a broadcast', (t) => t.semiJoin(tableOf([TENTH, 1n]), 'k', 'k', { broadcast: true }).sortBy('k').map(scalar), [TENTH, TENTH, 1, ONE]],
])('%s compares Decimals by exact value, in any order of the rows', async (_, program, expected) => {
  for (const keys of [WITH_DECIMALS, WITH_DECIMALS.toReversed()])
    expect(await linesOf(program(tableOf(keys)))).toEqual(expected.map(encode));
});

const OSLO = { y: 59, x: { b: 1, a: 'no' } };
const STRUCTS = [OSLO, { x: { a: 'no', b: 1n }, y: 59 }, { y: 59, x: { b: 2, a: 'no' } }];

// prettier-ignore
test.each<[string, (table: Table) => Dataset<unknown>, unknown[]]>([
  ['groupBy a column', (t) => t.groupBy('k').aggregate((a) => ({ n: a.count() })), [{ k: OSLO, n: 2 }, { k: STRUCTS[2], n: 1 }]],
  ['groupBy an object', (t) => t.groupBy(({ k }) => ({ z: [k], a: 0n })).aggregate((a) => ({ n: a.count() })), [{ z: [OSLO], a: 0n, n: 2 }, { z: [STRUCTS[2]], a: 0n, n: 1 }]],
  ['flatMapGroups', (t) => t.groupBy('k').flatMapGroups((_, rows) => [[...rows].length]), [2, 1]],
  ['countDistinct', (t) => t.aggregate((a) => ({ n: a.countDistinct('k'), about: a.approxCountDistinct('k') })), [{ n: 2, about: 2 }]],
])('%s compares structs by value, in any order of their fields and of the rows', async (_, program, expected) => {
  for (const keys of [STRUCTS, STRUCTS.toReversed()])
    expect(await linesOf(program(tableOf(keys)))).toEqual(expected.map(encode));
});

test.each<[string, (table: Table) => Dataset<unknown>]>([
  ['sortBy', (t) => t.sortBy((row) => [scalar(row)])],
  ['max', (t) => t.aggregate((a) => ({ max: a.max(scalar) }))],
])('%s refuses a struct', async (_, program) => {
  await expect(linesOf(program(tableOf(STRUCTS)))).rejects.toThrow('an object has no order');
});

test('collect refuses a struct, also in a list, with a hint of its own', async () => {
  const lists = tableOf(STRUCTS).aggregate((a) => ({ all: a.collect((row) => [scalar(row)]) }));
  await expect(linesOf(lists)).rejects.toMatchObject({
    hint: expect.stringContaining('give the rows an order'),
  });
});

test('an object without a prototype is a row and a key', async () => {
  const bare = <T extends object>(object: T): T => Object.setPrototypeOf(object, null);
  const counts = fromRows([bare({ k: bare({ id: 1 }) }), { k: { id: 1 } }])
    .map((row) => bare({ ...row }))
    .groupBy(({ k }) => bare({ k }))
    .aggregate((a) => ({ n: a.count() }))
    .map((row) => bare({ ...row }));
  const { parts } = await runInMemory(counts);
  expect(Object.values(parts).join('')).toBe('{"k":{"id":1},"n":2}\n');
});

describe.each([false, true])('with broadcast: %s', (broadcast) => {
  const points = fromRows([
    { x: 1, y: 2 },
    { x: 2, y: 1 },
  ]);

  test('a list of columns joins a column that holds an array, on either side', async () => {
    const cells = fromRows([{ cell: [1, 2] }, { cell: null }]);
    const found = points.semiJoin(cells, ['x', 'y'], 'cell', { broadcast });
    expect(await linesOf(found, 3)).toEqual(['{"x":1,"y":2}']);
    const reversed = cells.semiJoin(points, 'cell', ['x', 'y'], { broadcast });
    expect(await linesOf(reversed, 3)).toEqual(['{"cell":[1,2]}']);
  });

  test('structs join in any order of their fields, unless a field is null', async () => {
    const left = tableOf([...STRUCTS, { y: null }]);
    const found = left.semiJoin(tableOf([OSLO, { y: null }]), 'k', 'k', { broadcast });
    expect((await linesOf(found.map(scalar), 3)).sort()).toEqual(
      STRUCTS.slice(0, 2).map(encode).sort(),
    );
  });

  test('a list of columns does not join a column that holds no array', async () => {
    await expect(
      linesOf(points.join(points, ['x'], 'x' as never, { broadcast })),
    ).rejects.toMatchObject({
      code: 'LISPING_E_KEY',
      message: expect.stringContaining('with the column "x", whose type must then be an array'),
    });
  });

  /** Each row is a file, and so a map task of its own. */
  async function findingsOf(method: string, left: Key[], other: Key[], key: unknown = 'k') {
    const [a, b] = [read('a', jsonLines<{ k: Key }>()), read('b', jsonLines<{ k: Key }>())];
    const options = method === 'fullJoin' ? {} : { broadcast };
    const joined = a[method as 'join'](b, key as 'k', 'k', options);
    const files = (keys: Key[]) => keys.map((k) => `${JSON.stringify({ k })}\n`);
    const inputs = { a: files(left), b: files(other) };
    const { summary } = await runInMemory(joined, inputs, { reduces: 7 });
    return summary.warnings.filter(({ code }) => code === 'LISPING_W_JOIN_KEY_TYPES');
  }

  async function warningsOf(...join: Parameters<typeof findingsOf>) {
    const warnings = await findingsOf(...join);
    return warnings.map(({ message }) =>
      /type (.*) with one of type (.*), which/.exec(message)?.slice(1),
    );
  }

  // prettier-ignore
  test.each<[left: Key[], other: Key[], severity: string]>([
    [[1], ['1'], 'stop'],
    [[1, 'a'], [1], 'stop'],
    [[1], [1, 'a'], 'stop'],
    [[[1, 1]], [[1, 1], [1, 'a']], 'stop'],
    [['2026-03-01T00:00:00Z'], ['2026-03-01T00:00:00.000000Z'], 'stop'],
    [['2026-03-01', 'none'], ['2026-03-01T00:00:00.000000'], 'stop'],
    [[{ shop: 1, id: 1 }], [{ shop: 1, no: 1 }], 'stop'],
    [[{ a: 1 }, { b: 1 }], [{ b: 1 }], 'doubt'],
    [[1, 'a'], [1.5, 'b'], 'doubt'],
    [[{ a: 1 }, { a: 'x' }], [{ a: 'y' }, { a: 2 }], 'doubt'],
  ])('the keys %j and %j are a %s, by the totals of all tasks', async (left, other, severity) => {
    expect(await findingsOf('join', left, other)).toMatchObject([{ severity }]);
  });

  test.each(['join', 'leftJoin', 'fullJoin', 'semiJoin', 'antiJoin'])(
    '%s warns of one key with another type',
    async (method) => {
      expect(await warningsOf(method, [1, 2, '3'], [1, 3])).toEqual([['string', 'number']]);
      expect(await warningsOf(method, [1, 3], [1, 2, '3'])).toEqual([['number', 'string']]);
    },
  );

  // prettier-ignore
  test.each<[left: Key[], other: Key[], types: string[] | null]>([
    [[1, '2'], ['1', 2], [expect.any(String), expect.any(String)]],
    [[[1, ['a']], [1, [2]]], [[1, ['a']]], ['[number, [number]]', '[number, [string]]']],
    [[[1, 2]], [[1]], ['[number, number]', '[number]']],
    [[[1]], [1], ['[number]', 'number']],
    [[{ a: 1 }], [{ a: '1' }], ['{ a: number }', '{ a: string }']],
    [[{ a: 1 }], [{ b: 1 }], ['{ a: number }', '{ b: number }']],
    [[{ a: 1 }], [[1]], ['{ a: number }', '[number]']],
    [[{ a: 1, b: 2 }], [{ b: 1, a: 2 }], null],
    [[1, null], [null, 2], null],
    [[[1, null]], [['a', 'b']], null],
    [[1, 'a'], [null], null],
    [[['a'], ['a', 'b', 'c']], [['a'], ['a', 'b']], null],
  ])('the keys %j and %j give the warning %j', async (left, other, types) => {
    expect(await warningsOf('join', left, other)).toEqual(types === null ? [] : [types]);
  });

  test.each<[left: Key[], other: Key[], types: string | null]>([
    [[HALF], [1, 0.1], 'Decimal with one of type number, but 0.1 does not equal'],
    [[[1], [0.1]], [[1], [ONE]], '[number] with one of type [Decimal], but'],
    [[TENTH], ['0.1'], 'Decimal with one of type string, which never match'],
    [[TENTH, 1], [1, BIG + 1n, HALF], null],
    [[0.1], [1, 1n], null],
  ])('the numeric keys %o and %o give the warning %j', async (left, other, text) => {
    const joined = tableOf(left).semiJoin(tableOf(other), 'k', 'k', { broadcast });
    const { summary } = await runInMemory(joined.write(TYPED));
    const warnings = summary.warnings.filter(({ code }) => code === 'LISPING_W_JOIN_KEY_TYPES');
    expect(warnings).toMatchObject(
      text === null ? [] : [{ message: expect.stringContaining(text) }],
    );
  });

  test('a list of columns has one length', async () => {
    const warnings = await warningsOf('join', [1], [[1], [1, 2]], ['k']);
    expect(warnings).toEqual([['[number]', '[number, number]']]);
  });
});
