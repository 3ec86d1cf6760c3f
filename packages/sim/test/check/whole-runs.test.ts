// The two whole runs of `check` find the bugs that need a rare row, and name their cause. The table
// has 5,000 rows with a different `id` each, so the audit repeats calls only on its first fifth,
// and tests a fold only on its first 4,096 keys.
// whole-runs.long.test.ts has the slower cases.
import { describe, expect, test } from 'vitest';
import { audit, count, failureOf, ROWS, table } from './support/audit.ts';
import { failedProperty, messageOf } from './support/whole-runs.ts';
import { stopClock } from './support/whole-runs-of-jobs.ts';

/** Fills the one gap, in row 1,500, with the value of the row before it. */
function forwardFill() {
  let last = 0;
  return table().map(({ id }) => (last = id === 1500 ? last : id));
}

describe('a wrong program fails', () => {
  test('for a late gap, at its only function', async () => {
    expect(failedProperty(await audit(forwardFill))).toMatchObject({
      name: 'state',
      message: 'The output depends on the order of the rows',
      where: { file: expect.stringContaining('whole-runs.test.ts') as unknown },
      hint: expect.stringMatching(
        /^The program changes `last` [^]*Keep no variables[^]*only the input rows of the keys/,
      ) as unknown,
      counterexample: {
        outputs: [
          { label: 'rows in order', lines: ['1499'] },
          { label: 'rows in reverse order', lines: ['1501'] },
        ],
      },
    });
  });

  test('with a list of candidates, and no place, if several functions may be at fault', async () => {
    const failed = failedProperty(await audit(() => forwardFill().filter((id) => id > 0)));
    expect(failed).not.toHaveProperty('where');
    expect(failed.hint).toMatch(/^The fault is in one of .*: map\(\) at \S+:\d+, filter\(\) at /);
  });

  test('for a cache whose key lacks a column, if the odd rows are in the middle', async () => {
    stopClock();
    const program = () => {
      const rateByShop = new Map<number, number>();
      const rateOf = (id: number): number => (id > 2600 && id < 2700 && id % 11 === 0 ? 9 : 1);
      return table().map(({ id }) => rateByShop.getOrInsert(id % 12, rateOf(id)));
    };
    expect(failureOf(await audit(program, { limit: { seconds: 3600 } }))).toMatch(/^state: /);
  });

  test('for two neighbors that a shuffle separates', async () => {
    const program = () => {
      let previous = -1;
      return table().flatMap(({ id }) => {
        const key = id === 2001 ? 2000 : id;
        const isRepeated = key === 2000 && previous === key;
        previous = key;
        return isRepeated ? [] : [key];
      });
    };
    expect(failedProperty(await audit(program)).counterexample?.outputs).toMatchObject([
      { label: 'rows in order' },
      { label: 'rows shuffled', lines: ['2000'] },
    ]);
  });

  test('for a fold in a window whose start() shares an array', async () => {
    const program = () => {
      const empty = { ids: [] as number[] };
      const fold = {
        start: () => ({ ...empty }),
        add: (total: typeof empty, { id }: { id: number }) => (total.ids.push(id), total),
        merge: (left: typeof empty, right: typeof empty) => ({ ids: [...left.ids, ...right.ids] }),
      };
      return table()
        .groupBy('group')
        .sortBy('id')
        .window((w) => ({ seen: w.aggregate((a) => a.fold(fold), { rows: 3 }) }));
    };
    expect(failedProperty(await audit(program)).hint).toMatch(/^The start\(\) of a fold/);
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

  test('for an expectation that only the reversed run breaks', async () => {
    const program = () =>
      count(forwardFill().expect('filled', (id) => id !== 1501, { maxFailed: 1.5 / ROWS }));
    expect(failedProperty(await audit(program)).counterexample?.outputs).toMatchObject([
      { lines: ['(no error)'] },
      { lines: [expect.stringContaining('filled')] },
    ]);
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

  test('without two runs, if it has no function', async () => {
    expect((await audit(() => count(table()))).sample).not.toHaveProperty('compared');
  });
});
