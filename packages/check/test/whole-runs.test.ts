// The two whole runs of `check` find the bugs that need a rare row, and name their cause. The table
// has 5,000 rows with a different `id` each, so the audit repeats calls only on its first fifth,
// and tests a fold only on its first 4,096 keys.
import type { CheckResult } from '@lisping/check';
import { outputs, type Dataset } from '@lisping/dataset';
import { jsonLines } from '@lisping/formats';
import { describe, expect, test } from 'vitest';
import { audit, count, failureOf, lists, ROWS, table } from './support/audit.ts';

type Row = { id: number };

const failedProperty = ({ properties }: CheckResult) =>
  properties.find(({ status }) => status === 'failed') ?? expect.unreachable();
const messageOf = ({ properties }: CheckResult, property: string) =>
  properties.find(({ name }) => name === property)?.message;

/** Keeps the first row of each key. Only the ids 4,600 and 4,990 have the same key. */
const firstOfEachKey = (rows: Dataset<Row>) =>
  rows
    .groupBy(({ id }) => (id === 4990 ? 4600 : id))
    .aggregate((a) => ({
      first: a.fold<number>({
        start: () => -1,
        add: (first, { id }) => (first < 0 ? id : first),
        merge: (left, right) => (left < 0 ? right : left),
      }),
    }));

/** Fills the one gap, in row 1,500, with the value of the row before it. */
function forwardFill() {
  let last = 0;
  return table().map(({ id }) => (last = id === 1500 ? last : id));
}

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

  test('for a late gap, at its only function', async () => {
    expect(failedProperty(await audit(forwardFill))).toMatchObject({
      name: 'state',
      message: 'The output depends on the order of the rows',
      where: { file: expect.stringContaining('whole-runs.test.ts') as unknown },
      hint: expect.stringMatching(
        /^Keep no variables[^]*only the input rows of the keys/,
      ) as unknown,
      counterexample: {
        outputs: [
          { label: 'rows in order', lines: ['1499'] },
          { label: 'rows in reverse order', lines: ['1501'] },
        ],
      },
    });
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

  test('with a list of candidates, and no place, if several functions may be at fault', async () => {
    const failed = failedProperty(await audit(() => forwardFill().filter((id) => id > 0)));
    expect(failed).not.toHaveProperty('where');
    expect(failed.hint).toMatch(/^The fault is in one of .*: map\(\) at \S+:\d+, filter\(\) at /);
  });

  test('for a merge that throws only on large accumulators', async () => {
    const merge = (left: number, right: number): number => {
      if (Math.min(left, right) > 1100) throw new Error('too many');
      return left + right;
    };
    const program = () =>
      table().aggregate((a) => ({
        n: a.fold<number>({ start: () => 0, add: (n) => n + 1, merge }),
      }));
    expect(failedProperty(await audit(program))).toMatchObject({
      message: 'The output depends on how the rows are divided into tasks',
      counterexample: { outputs: [{}, { lines: [expect.stringContaining('too many')] }] },
    });
  });

  test('with --sample all, for a row that only one late call modifies', async () => {
    const program = () => table().filter((row) => row.id !== 1500 || (row.group = -1) < 0);
    expect(failureOf(await audit(program))).toBeUndefined();
    expect(failureOf(await audit(program, { sample: 'all' }))).toMatch(
      /^purity: .*changed the row/,
    );
  });
});

describe('on a row that the audit has skipped, the two runs find', () => {
  /** With the limit below, the audit samples the rows after the first few hundred. */
  const SKIPPED_ID = 501;
  const checkWith = (rare: () => number) =>
    audit(
      () =>
        table()
          .filter(({ id }) => id >= 0)
          .map(({ id }) => (id === SKIPPED_ID ? rare() : id)),
      { rows: 12_000 },
    );

  test.each<[string, () => number]>([
    ['the clock', () => Date.now()],
    ['Math.random()', () => Math.random()],
    ['the default locale', () => (0.5).toLocaleString().indexOf('.')],
  ])('%s, and the one function that has read it', async (cause, rare) => {
    expect(failedProperty(await checkWith(rare))).toMatchObject({
      name: 'retry',
      message: `The output depends on ${cause}`,
      where: expect.anything() as unknown,
    });
  });

  test('an error', async () => {
    const result = await checkWith(() => expect.unreachable('a rare row'));
    expect(failureOf(result)).toMatch(/^runs: .*a rare row/);
    expect(result.sample.isWhole).toBe(false);
  });
});

describe('a right program passes', () => {
  test('with all rows compared, and says which tests had fewer', async () => {
    const result = await audit(() =>
      table()
        .map(({ id }, { input }) => ({ id, offset: input.offset, file: input.file }))
        .groupBy('id', 'offset', 'file')
        .aggregate((a) => ({
          n: a.fold<number>({ start: () => 0, add: (n) => n + 1, merge: (x, y) => x + y }),
        })),
    );
    expect(result).toMatchObject({ verdict: 'passed', warnings: [] });
    expect(result.sample.compared).toEqual({ records: ROWS, isWhole: true });
    expect(messageOf(result, 'purity')).toMatch(/on the first 1,000 rows of each$/);
    expect(messageOf(result, 'fold')).toMatch(/on 4,096 rows of 4,096 keys$/);
    expect(messageOf(result, 'key-equality')).toMatch(/among the first 4,096 keys$/);
  });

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

  test('without two runs, if it has no function', async () => {
    expect((await audit(() => count(table()))).sample).not.toHaveProperty('compared');
  });
});
