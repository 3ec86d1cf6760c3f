// The slower cases of whole-runs.test.ts.
import { outputs, type Dataset } from '@lisping/core/dataset';
import { csv, jsonLines } from '@lisping/core/formats';
import { describe, expect, test } from 'vitest';
import { audit, failureOf, lists, ROWS, table } from './support/audit.ts';
import {
  type Row,
  failedProperty,
  messageOf,
  firstOfEachKey,
  byName,
  countByName,
} from './support/whole-runs.ts';

describe('a wrong program fails', () => {
  test.each<[string, (rows: Dataset<Row>) => Dataset<Row>]>([
    ['its input', (rows) => rows],
    ['the output of a map-only pass', (rows) => rows.cache()],
    ['the output of a shuffle', (rows) => rows.select('id').distinct()],
    [
      'two inputs',
      (rows) => rows.filter(({ id }) => id < 4900).union(rows.filter(({ id }) => id >= 4900)),
    ],
  ])('for a late tie in a fold that reads %s', async (_, before) => {
    const result = await audit(() => firstOfEachKey(before(table())));
    expect(failedProperty(result)).toMatchObject({ name: 'fold' });
    expect(failedProperty(result).message).toBe('The output depends on the order of the rows');
    expect(
      failedProperty(result)
        .counterexample?.outputs.flatMap(({ lines }) => lines)
        .sort(),
    ).toEqual(['{"key":4600,"first":4600}', '{"key":4600,"first":4990}']);
  });

  /** Puts row 1,500 on the side `a` if it follows a lower id. All other rows are on `b`. */
  function withSide() {
    let last = 0;
    return table().map(({ id }) => {
      const side = id === 1500 && last < id ? 'a' : 'b';
      last = id;
      return { id, side };
    });
  }

  test.each<[string, () => unknown, string[]]>([
    [
      'partition',
      () => withSide().write(jsonLines(), { partitionBy: ['side'] }),
      ['side=a: {"id":1500}', 'side=b: {"id":1500}'],
    ],
    [
      'output',
      () => {
        const rows = withSide().cache();
        const on = (wanted: string) => rows.filter(({ side }) => side === wanted).select('id');
        return outputs({ a: on('a'), b: on('b') });
      },
      ['a: {"id":1500}', 'b: {"id":1500}'],
    ],
  ])('for a row that moves to another %s', async (_, program, expected) => {
    const { counterexample } = failedProperty(await audit(program));
    expect(counterexample?.outputs.flatMap(({ lines }) => lines)).toEqual(expected);
  });

  test('for a rounding error on a late key', async () => {
    const add = (sum: number, id: number) => sum + (id > 4996 ? (id - 4996) / 10 : 0);
    const program = () =>
      table()
        .groupBy(({ id }) => Math.min(id, 4997))
        .aggregate((a) => ({
          sum: a.fold<number>({
            start: () => 0,
            add: (sum, { id }) => add(sum, id),
            merge: (x, y) => x + y,
          }),
        }));
    expect(failureOf(await audit(program))).toMatch(/^fold: The output depends on/);
  });

  test('for a gap in the last row, which only the reversed run cannot fill', async () => {
    const program = () => {
      let last: number | null = null;
      return table()
        .map(({ id }) => ({ id: (last = id === ROWS - 1 ? last : id) as number }))
        .write(csv({ header: true, schema: { id: 'int' } }));
    };
    expect(failedProperty(await audit(program))).toMatchObject({
      message: 'The output depends on the order of the rows',
      counterexample: { outputs: [{}, { lines: [expect.stringContaining('Invalid row')] }] },
    });
  });

  type Counts = { rows: number; rare: number };

  test.each<[string, (left: Counts, right: Counts) => Counts]>([
    ['right', (left, right) => ({ ...left, rows: left.rows + right.rows })],
    ['left', (left, right) => ({ ...right, rows: left.rows + right.rows })],
  ])('for a merge that loses a part of its %s argument, on a key in one task', async (_, merge) => {
    const program = () =>
      table()
        .groupBy('id')
        .aggregate((a) => ({
          counts: a.fold<Counts>({
            start: () => ({ rows: 0, rare: 0 }),
            add: ({ rows, rare }, { id }) => ({ rows: rows + 1, rare: rare + Number(id === 4600) }),
            merge,
          }),
        }));
    expect(failureOf(await audit(program))).toBe(
      'fold: The output depends on how the rows are divided into tasks',
    );
  });

  test('at its fold, although it also calls dropNulls()', async () => {
    const result = await audit(() => firstOfEachKey(table().dropNulls('id')));
    expect(result.functions.map(({ name }) => name)).toEqual(['groupBy', 'aggregate']);
    expect(failedProperty(result).hint).not.toContain('dropNulls');
  });

  test('for the order of properties, with a hint that makes it pass', async () => {
    const counted = () =>
      countByName(table().map(({ id, group }) => ({ group, name: `n${id % 3}` })));
    const { hint, counterexample } = failedProperty(await audit(counted));
    expect(hint).toMatch(/^The rows shown differ only in the order of an object's properties/);
    expect(counterexample?.outputs).toMatchObject([{ omitted: 492 }, { omitted: 492 }]);
    const sorted = () =>
      counted().map(({ counts }) => Object.fromEntries(Object.entries(counts).sort(byName)));
    expect(await audit(sorted)).toMatchObject({ verdict: 'passed', warnings: [] });
  });

  test('and says how many rows the runs have read, unless they have read all', async () => {
    const program = () =>
      countByName(table().map(({ id }) => ({ group: id >> 1, name: `n${id % 2}` })));
    expect(failedProperty(await audit(program)).hint).not.toContain('Both runs');
    const { hint, counterexample } = failedProperty(await audit(program, { rows: 12_000 }));
    const rows = Number(/Both runs read only the first (\d+) rows of each/.exec(hint ?? '')?.[1]);
    expect(counterexample?.outputs[0]?.omitted).toBe(Math.floor(rows / 2) - 8);
  });
});

describe('a tie after a lookup, whose rows the plain plan orders differently,', () => {
  const rowsWith = (ids: readonly number[]) =>
    table('a')
      .filter(({ id }) => ids.includes(id))
      .lookup(table('b'), ({ id }) => ROWS - 1 - id, 'id', { other: 'id' });
  const firstOf = (rows: Dataset<Row>) =>
    rows.aggregate((a) => ({
      n: a.count(),
      first: a.fold<number>({
        start: () => -1,
        add: (first, { id }) => (first < 0 ? id : first),
        merge: (left, right) => (left < 0 ? right : left),
      }),
    }));
  const inputs = ['a', 'b'];

  test('is blamed on the fold, without a warning that the output is unchanged', async () => {
    const program = () => {
      const firsts = firstOf(rowsWith([1, 2, 3]));
      return firsts.crossJoin(firsts.aggregate((a) => ({ all: a.sum('n') })));
    };
    const result = await audit(program, { inputs });
    expect(failureOf(result)).toMatch(/^fold: The output depends on/);
    expect(result.warnings).toEqual([]);
  });

  test('is a warning if two runs have shown that it does not reach the output', async () => {
    const program = () =>
      firstOf(rowsWith([1, 2, 3]))
        .cache()
        .filter(({ first }) => first >= 0)
        .select('n');
    expect(await audit(program, { inputs })).toMatchObject({
      verdict: 'passed',
      warnings: [
        {
          code: 'LISPING_W_INTERMEDIATE_ORDER',
          message: expect.stringContaining('the output was the same in reverse order') as unknown,
        },
      ],
    });
  });

  test('is blamed on the program even if later rows break it', async () => {
    // The sample has only the first 10,000 rows of the 15,000, in which the two names are tied.
    const program = () =>
      countByName(
        table('a')
          .map(({ id }, { input }) => ({ id, isLate: input.offset > 100_000 }))
          .filter(({ id, isLate }) => id === 1 || id === 2 || (id === 4999 && isLate))
          .lookup(table('b').distinct(), ({ id }) => ROWS - 1 - id, 'id', { other: 'id' })
          .map(({ id }) => ({ group: 0, name: id === 1 ? 'x' : 'y' })),
      ).map(({ counts }) => Object.entries(counts).sort((a, b) => b[1] - a[1])[0]?.[0] ?? null);
    const failed = failedProperty(await audit(program, { inputs, copies: 3 }));
    expect(failed.name).toBe('fold');
    expect(failed.hint).toContain('Both runs read only the first 10,000 rows');
  });
});

describe('a right program passes', () => {
  test('with fewer rows compared if the limit is low, and the same rows each time', async () => {
    const rows = 4000;
    const check = () =>
      audit(
        () =>
          lists()
            .sortBy('group')
            .map(({ ids }) => ids.length),
        { rows },
      );
    const result = await check();
    expect(result).toMatchObject({ verdict: 'passed', sample: { compared: { isWhole: false } } });
    expect(result.sample.compared?.records).toBeGreaterThan(rows / 50);
    expect(messageOf(result, 'state')).toMatch(/other tasks, on [\d,]+ rows$/);
    expect(await check()).toEqual(result);
  });

  test('with every round of a loop compared', async () => {
    const program = () =>
      table()
        .select('id')
        .iterate((rows) => rows.map(({ id }) => ({ id: id >> 6 })).distinct(), { times: 3 });
    expect((await audit(program)).sample.compared).toEqual({ records: ROWS, isWhole: true });
  });

  test('after one comparison, if a loop is too long to compare', async () => {
    let reversedRuns = 0;
    const program = () => {
      let previous = -1;
      return table()
        .filter(({ id }) => {
          if (id === ROWS - 2 && previous === ROWS - 1) reversedRuns++;
          previous = id;
          return id < 500;
        })
        .cache()
        .iterate((rows) => rows.distinct(), { times: 1000 });
    };
    const { sample } = await audit(program, { rows: 400_000 });
    expect(sample.compared).toEqual({ records: ROWS, isWhole: false, rounds: 2 });
    expect(reversedRuns).toBe(1);
  });
});
