// The audit of dataset programs: what it finds, what it accepts, and how it keeps to a limit.
import { NOTHING } from '@lisping/core';
import { fromRows } from '@lisping/core/dataset';
import { csv } from '@lisping/core/formats';
import { describe, expect, test, vi } from 'vitest';
import {
  analyzer,
  audit,
  count,
  failureOf,
  lists,
  ROWS,
  table,
  WRONG_PROGRAMS,
} from './support/audit.ts';

test.each(WRONG_PROGRAMS)('a wrong program fails: %s', async (_, failure, program) => {
  expect(failureOf(await audit(program))).toMatch(failure);
});

test('the plain plan may write the rows of a join in another order', async () => {
  const program = () =>
    table('a')
      .semiJoin(
        table('b').filter(({ id }) => id < 100),
        'group',
        'group',
      )
      .write(csv({ header: true, columns: ['id', 'group'] }));
  const { properties, passes } = await audit(program, { inputs: ['a', 'b'] });
  expect(passes).toMatchObject([{ broadcastRows: 100 }]);
  expect(properties).toContainEqual(
    expect.objectContaining({ name: 'optimizer', status: 'passed' }),
  );
});

test('a cache, a timed log, a reused row and a counter are no bugs', async () => {
  const result = await audit(() => {
    const cache = new Map<number, string>();
    const reused = { label: '' };
    return table()
      .flatMap(function* ({ group }, context) {
        context.counter('timed', Math.sign(Date.now()));
        for (const suffix of 'ab') {
          reused.label = (cache.get(group) ?? cache.set(group, `g${group}`).get(group)) + suffix;
          yield reused;
        }
      })
      .groupBy('label')
      .flatMapGroups((key, rows) => [{ ...key, rows: [...rows].length }]);
  });
  expect(result).toMatchObject({
    verdict: 'passed',
    warnings: [],
    sample: { records: ROWS, share: 1, isWhole: true },
    functions: [
      { name: 'flatMap', rows: ROWS, unit: 'row' },
      { name: 'flatMapGroups', rows: 1000, unit: 'group' },
    ],
  });
});

test('a fold may collect a list that a later pass sorts', async () => {
  const program = () =>
    lists()
      .sortBy('group')
      .map(({ ids }) => ids.toSorted((a, b) => a - b));
  expect(await audit(program)).toMatchObject({ verdict: 'passed', warnings: [] });
});

test('a comparison that cannot run says what the program threw', async () => {
  // The limit leaves the comparisons fewer rows than the audit has read.
  const program = () =>
    table()
      .aggregate((a) => ({ rows: a.count() }))
      .map(({ rows }) => {
        if (rows < ROWS) throw new Error('rows are missing');
        return rows;
      });
  const { properties } = await audit(program, { rows: 4 * ROWS });
  expect(properties.find(({ name }) => name === 'optimizer')?.message).toMatch(
    /^Not tested: the program threw on the first [\d,]+ rows of each input: .*rows are missing/,
  );
});

test('a group that is too large to hold reaches its function whole', async () => {
  const result = await audit(() =>
    table()
      .flatMap(({ id }) => [id, id, id])
      .groupBy(() => 0)
      .flatMapGroups((_, rows) => {
        if ([...rows].length !== 3 * ROWS) throw new Error('rows are missing');
        return [1];
      }),
  );
  expect(result).toMatchObject({ verdict: 'passed', skew: [{ pairs: 3 * ROWS, keys: 1 }] });
});

test('the rows of a function are counted once, although a trial and a broadcast repeat it', async () => {
  const program = () =>
    table('a')
      .join(
        table('b').filter(({ id }) => id < 100),
        'id',
        ({ id }) => id,
      )
      .map(([row]) => row);
  const { functions } = await audit(program, { inputs: ['a', 'b'] });
  expect(Object.fromEntries(functions.map(({ name, rows }) => [name, rows]))).toEqual({
    filter: ROWS,
    join: 100,
    map: 100,
  });
});

describe('a function that no row reached', () => {
  const program = () =>
    table()
      .filter(({ id }) => id < 0)
      .map(({ id }) => id);

  test('is a warning if the whole input was read', async () => {
    const { verdict, warnings } = await audit(program);
    expect(verdict).toBe('passed');
    expect(warnings).toContainEqual(
      expect.objectContaining({
        code: 'LISPING_W_UNTESTED_FUNCTION',
        message: expect.stringContaining('map()') as unknown,
      }),
    );
  });

  test('makes the check of a part inconclusive', async () => {
    expect(await audit(program, { rows: 8000 })).toMatchObject({
      verdict: 'inconclusive',
      error: { message: expect.stringContaining('map()') as unknown },
    });
  });
});

describe('with a limit', () => {
  test('the rows are spread over the input, and the share is known', async () => {
    const seen = vi.fn((row: { id: number }) => row);
    const { verdict, sample, functions } = await audit(() => table().map(seen), { rows: 8000 });
    const rows = functions[0]?.rows ?? 0;
    expect({ verdict, sample }).toMatchObject({
      verdict: 'passed',
      sample: { records: rows, share: rows / ROWS, isWhole: false },
    });
    expect(rows).toBeLessThan(ROWS / 2);
    expect(Math.max(...seen.mock.calls.map(([{ id }]) => id))).toBeGreaterThan(0.95 * ROWS);
  });

  test('the share is that of the least covered function, and a small one is a warning', async () => {
    const program = () =>
      table()
        .flatMap(({ id }) => [id, -id, id + 0.5, -id - 0.5])
        .distinct()
        .map((n) => n);
    const { sample, functions, warnings } = await audit(program, { rows: 12_000 });
    const { rows, share } = functions.find(({ name }) => name === 'map') ?? expect.unreachable();
    expect(share / (rows / (4 * ROWS))).toBeCloseTo(1, 0);
    expect(sample.share).toBe(share);
    expect(share).toBeLessThan(sample.bytes / sample.inputBytes);
    expect(warnings).toMatchObject([
      { code: 'LISPING_W_SMALL_SAMPLE', message: expect.stringContaining('of map()') as unknown },
    ]);
  });

  test('says that it has enforced no expectation', async () => {
    const program = () =>
      table()
        .expect('never', () => false)
        .expectCount({ min: 1e9 });
    const { verdict, warnings } = await audit(program, { rows: 8000 });
    expect(verdict).toBe('passed');
    expect(warnings.map(({ code }) => code)).toContain('LISPING_W_EXPECTATION_SKIPPED');
  });

  test('a function that yields without end is stopped', async () => {
    const endless = function* (): Generator<number> {
      for (;;) yield 1;
    };
    expect(
      (await audit(() => count(table().flatMap(endless)), { rows: 50_000 })).sample.isWhole,
    ).toBe(false);
  });

  test('a function of one large group is stopped between its rows', async () => {
    const completed = vi.fn(() => []);
    const rows = Array.from({ length: ROWS }, (_, id) => ({ id, group: 0 }));
    const program = () =>
      fromRows(rows)
        .groupBy('group')
        .flatMapGroups((_, all) => ([...all].length === ROWS ? completed() : []));
    // The limit suffices to shuffle the rows and to keep them, but not to pass them all to the
    // function.
    const { sample, functions } = await audit(program, { rows: 32_400, inputs: [] });
    expect({ sample, functions }).toMatchObject({
      sample: { records: ROWS, isWhole: false },
      functions: [{ rows: 1 }],
    });
    expect(completed).not.toHaveBeenCalled();
  });

  test('a loop is ended early, and need not converge', async () => {
    const program = () =>
      table().iterate((rows) => rows.distinct(), { maxIterations: 50, changes: (rows) => rows });
    expect(await audit(program, { rows: 40_000 })).toMatchObject({
      verdict: 'passed',
      sample: { isWhole: false, rounds: expect.any(Number) as unknown },
    });
  });

  test('an error after a pass that read a part is inconclusive, but one on a row of the input is a failure', async () => {
    const expectAll = ({ n }: { n: number }): number => {
      if (n !== ROWS) throw new Error('rows are missing');
      return n;
    };
    const verdicts = [
      await audit(() => count(table()).map(expectAll)),
      await audit(() => count(table()).map(expectAll), { rows: 3000 }),
      await audit(() => table().map(({ id }) => expectAll({ n: id })), { rows: 3000 }),
    ];
    expect(verdicts.map(({ verdict }) => verdict)).toEqual(['passed', 'inconclusive', 'failed']);
  });
});

test('the passes include a broadcast, and say if they were cut short', async () => {
  const program = () => count(table().join(fromRows([{ group: 1 }]), 'group', 'group'));
  const { passes } = await audit(program, { rows: 2000 });
  expect(passes).toMatchObject([
    { index: 0, broadcastRows: 1, recordsIn: 0 },
    { index: 1, isCutShort: true },
  ]);
  expect(passes[0]).not.toHaveProperty('isCutShort');
});

test('a program fails if the optimizer drops a column that is used', async () => {
  const mistaken = { ...analyzer, mayUseContext: () => true, projectionOf: () => NOTHING };
  const program = () =>
    table()
      .map((row) => row.group ?? -1)
      .distinct();
  expect(failureOf(await audit(program, { analyzer: mistaken }))).toMatch(/^optimizer:/);
});
