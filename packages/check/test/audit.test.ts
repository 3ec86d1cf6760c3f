// The audit of dataset programs. A limit in rows stands in for the time limit, so that no test depends on speed.
import { appendFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createAnalyzer } from '@lisping/bundle/analysis';
import { checkProgram, type CheckResult } from '@lisping/check';
import {
  NOTHING,
  type CompiledProgram,
  type PartitionVerdict,
  type SourceAnalyzer,
} from '@lisping/core';
import { fromRows, outputs, read, type Dataset } from '@lisping/dataset';
import { resolveSettings } from '@lisping/driver';
import { csv } from '@lisping/formats';
import { compileExport } from '@lisping/host';
import { toLocation } from '@lisping/io';
import { describe, expect, onTestFinished, test, vi } from 'vitest';

const ROWS = 5000;
const LOADED = Date.now();
const format = csv({ header: true, schema: { id: 'int', group: 'int' } });
const table = (name = 't') => read(name, format);
const text = Array.from({ length: ROWS }, (_, id) => `${id},${id % 500}\n`).join('');
const analyzer = createAnalyzer();

interface Options {
  readonly rows?: number;
  readonly inputs?: readonly string[];
  readonly analyzer?: SourceAnalyzer;
  /** The program stands for a job file with top-level `await`. */
  readonly isAsync?: boolean;
}

/** `program` stands for a job file: each call has fresh variables. */
function audit(program: () => unknown, options: Options = {}): Promise<CheckResult> {
  const instantiate = (): CompiledProgram =>
    compileExport(program(), {}, { analyzer: options.analyzer ?? analyzer }) ??
    expect.unreachable();
  const inputs = (options.inputs ?? ['t']).map((name) => ({
    name,
    source: { path: `${name}.csv`, bytes: Buffer.from(`id,group\n${text}`) },
  }));
  return checkProgram(
    options.isAsync ? instantiate() : { ...instantiate(), instantiate },
    { inputs, seed: 's', run: resolveSettings(), limit: { rows: options.rows ?? 1e9 } },
    { evaluateInstance: async () => instantiate() },
  );
}

function failureOf({ properties }: CheckResult): string | undefined {
  const failed = properties.find(({ status }) => status === 'failed');
  return failed && `${failed.name}: ${failed.message}`;
}

const isLate = ({ id }: { id: number }): boolean => id === ROWS - 7;
const count = <T>(rows: Dataset<T>) => rows.aggregate((a) => ({ n: a.count() }));

const lists = () =>
  table()
    .filter(({ group }) => group < 20)
    .groupBy('group')
    .aggregate((a) => ({
      ids: a.fold<number[]>({
        start: () => [],
        add: (ids, { id }) => [...ids, id],
        merge: (x, y) => [...x, ...y],
      }),
    }));

describe('a wrong program fails', () => {
  test.each<[string, RegExp, () => unknown]>([
    [
      'the clock on one late row',
      /^retry: .*map\(\) depends on the clock.*4993/,
      () => table().map((row) => (isLate(row) ? Date.now() : 0)),
    ],
    [
      'the process id on one late row',
      /^retry: .*map\(\) depends on the host.*4993/,
      () => table().map((row) => (isLate(row) ? process.pid : 0)),
    ],
    [
      'the clock in the test of updateWhere',
      /updateWhere\(\) depends on the clock/,
      () =>
        table().updateWhere(
          () => Math.abs(Date.now() - LOADED) < 3_600_000,
          (row) => ({ ...row, group: 0 }),
        ),
    ],
    [
      'the clock in the change of updateWhere',
      /updateWhere\(\) depends on the clock/,
      () => table().updateWhere(isLate, (row) => ({ ...row, group: Date.now() })),
    ],
    [
      'a timer on one late row',
      /^retry: .*a timer/,
      () => table().map((row) => (isLate(row) ? performance.now() : 0)),
    ],
    [
      'a deadline from the top level',
      /^retry: .*a timer/,
      () => {
        const deadline = performance.now() + 600_000;
        return table().filter(() => performance.now() < deadline);
      },
    ],
    [
      'a deadline from process.hrtime()',
      /^retry: .*a timer/,
      () => table().filter(() => process.hrtime(process.hrtime())[0] < 600),
    ],
    [
      'a deadline from the clock',
      /^retry: .*the clock/,
      () => table().filter(() => Date.now() + 600_000 > Date.now()),
    ],
    [
      'a variable that matters on one late row',
      /^environment: .*LISPING_TEST_SKIP.*4993/,
      () => table().filter((row) => !(process.env['LISPING_TEST_SKIP'] && isLate(row))),
    ],
    [
      'a rare random branch after an aggregate',
      /^retry: .*filter\(\) depends on Math.random/,
      () => count(table()).filter(() => Math.random() > 1e-6),
    ],
    [
      'a random choice in a merge',
      /^retry: .*merge\(\) depends on Math.random/,
      () =>
        table().merge(table().filter(isLate), 'id', 'id', (row) =>
          Math.random() > 1e-6 ? row : null,
        ),
    ],
    [
      'a time that was read at the top level',
      /^retry: .*the clock.*4993/,
      () => {
        const loaded = Date.now();
        return table().map((row) => (isLate(row) ? loaded : 0));
      },
    ],
    [
      'random ids that are cached',
      /^retry: .*Math.random/,
      () => {
        const ids = new Map<number, number>();
        return table().map(
          ({ group }) => ids.get(group) ?? ids.set(group, Math.random()).get(group),
        );
      },
    ],
    [
      'rows that depend on the clock',
      /^retry: The output depends/,
      () =>
        table()
          .map(({ id }) => id)
          .union(fromRows([Date.now()])),
    ],
    [
      'state that shows only after many rows',
      /^state: map\(\) keeps state/,
      () => {
        let calls = 0;
        return table().map(({ id }) => (calls++ > 4000 ? -id - 1 : id));
      },
    ],
    [
      'a cache with the wrong key',
      /^state: .*depends on the rows before it/,
      () => {
        const cache = new Map<number, number>();
        return table().map(({ id, group }) => cache.get(group) ?? cache.set(group, id).get(group));
      },
    ],
    [
      'a random number late in a large group',
      /^retry: .*flatMapGroups\(\) depends on Math.random/,
      () =>
        table()
          .groupBy(() => 0)
          .sortBy('id')
          .flatMapGroups((_, rows) => [...rows].filter(isLate).map(() => Math.random())),
    ],
    [
      'a list in any order that reaches the output through a later pass',
      /^fold: /,
      () => lists().sortBy('group'),
    ],
    [
      'a counter in a function of groups',
      /^purity: flatMapGroups\(\) gave two results for the group/,
      () => {
        let next = 0;
        return table()
          .groupBy('group')
          .flatMapGroups(() => [next++]);
      },
    ],
    [
      'the clock in the last round of a loop, in a second output',
      /^retry: .*the clock, for the row 9/,
      () =>
        outputs({
          first: table(),
          second: fromRows([0]).iterate((rows) => rows.map((n) => (n === 9 ? Date.now() : n + 1)), {
            times: 10,
          }),
        }),
    ],
    [
      'a fold that keeps the first of a tie in one group',
      /^fold: .*not commutative/,
      () => {
        type Row = { id: number; group: number };
        const rank = ({ id }: Row): number => (id === 4400 ? 4900 : id);
        const later = (a: Row, b: Row): Row => (rank(b) > rank(a) ? b : a);
        return table()
          .groupBy('group')
          .aggregate((a) => ({
            last: a.fold<Row>({ start: () => ({ id: -1, group: 0 }), add: later, merge: later }),
          }));
      },
    ],
    [
      'a buffer that is lost at the end of each task',
      /^state: .*how the rows are divided/,
      () => {
        const pending: number[] = [];
        // Neither a probe nor a shadow instance fills the buffer.
        return count(
          table().flatMap(({ id }) => (pending.push(id) < 4500 ? [] : pending.splice(0))),
        );
      },
    ],
    [
      'a fold that drops rows once it has thousands',
      /^fold: .*how the rows are divided/,
      () =>
        table().aggregate((a) => ({
          rows: a.fold<number>({
            start: () => 0,
            add: (n) => Math.min(n + 1, 4500),
            merge: (x, y) => x + y,
          }),
        })),
    ],
    [
      'a plan that the clock chooses',
      /^retry: The output depends/,
      () => {
        const isLater = Date.now() > LOADED + 86_400_000;
        return isLater ? count(table()) : table().sortBy('id').limit(3);
      },
    ],
    [
      'the clock of Intl',
      /^retry: .*the clock/,
      () => table().map(() => new Intl.DateTimeFormat('en-US', { timeZone: 'UTC' }).format()),
    ],
    [
      'a write that a generator catches',
      /^side-effects: .*appendFileSync/,
      () =>
        table().flatMap(function* (row) {
          yield row;
          try {
            if (isLate(row)) appendFileSync('/nonexistent/log', '');
          } catch {
            // The check must notice the call all the same.
          }
        }),
    ],
    [
      'a variable that was not passed',
      /^environment: .*LISPING_TEST_MIN/,
      () => table().filter(({ id }) => id >= Number(process.env['LISPING_TEST_MIN'] ?? 5)),
    ],
  ])('%s', { tags: 'long' }, async (_, failure, program) => {
    expect(failureOf(await audit(program))).toMatch(failure);
    expect(failureOf(await audit(program, { isAsync: true }))).toMatch(failure);
  });

  test('if a filter skips a partition whose rows it would keep', async () => {
    const format = csv({ header: true, schema: { id: 'int', day: 'int' } });
    const program = compileExport(
      read('t', format).filter(({ day }) => day > 0),
      {},
      { analyzer },
    );
    const source = mkdtempSync(join(tmpdir(), 'lisping-audit-'));
    onTestFinished(() => rmSync(source, { recursive: true }));
    for (const day of ['day=1', 'day=2']) {
      mkdirSync(join(source, day));
      writeFileSync(join(source, day, 'a.csv'), 'id\n1\n');
    }
    const inputs = [{ name: 't', source: toLocation(source) }];
    for (const skipped of ['day=2', 'day=']) {
      const skip = (directory: unknown): PartitionVerdict =>
        JSON.stringify(directory).includes(skipped) ? 'skip' : { cause: 'accepts', site: '' };
      const mistaken = {
        ...(program ?? expect.unreachable()),
        partitionFilters: new Map([['t', { judge: skip, comparedColumns: [] }]]),
      };
      const result = await checkProgram(mistaken, { inputs, seed: 's', run: resolveSettings() });
      expect(failureOf(result)).toMatch(/^optimizer:/);
    }
  });

  test('if the optimizer drops a column that is used', { tags: 'long' }, async () => {
    const mistaken = { ...analyzer, mayUseContext: () => true, projectionOf: () => NOTHING };
    const program = () =>
      table()
        .map((row) => row.group ?? -1)
        .distinct();
    expect(failureOf(await audit(program, { analyzer: mistaken }))).toMatch(/^optimizer:/);
  });
});

test('the plain plan may write the rows of a join in another order', { tags: 'long' }, async () => {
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

test('a cache, a timed log, a reused row and a counter are no bugs', { tags: 'long' }, async () => {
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
      { name: 'flatMapGroups', rows: 1000, unit: 'group' },
      { name: 'flatMap', rows: ROWS, unit: 'row' },
    ],
  });
});

test('a fold may collect a list that a later pass sorts', { tags: 'long' }, async () => {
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

test('a group that is too large to hold reaches its function whole', { tags: 'long' }, async () => {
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

test(
  'the rows of a function are counted once, although a trial and a broadcast repeat it',
  { tags: 'long' },
  async () => {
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
  },
);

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
  test('the rows are spread over the input, and the share is known', { tags: 'long' }, async () => {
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

  test(
    'the share is that of the least covered function, and a small one is a warning',
    { tags: 'long' },
    async () => {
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
    },
  );

  test('says that it has enforced no expectation', { tags: 'long' }, async () => {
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
    // The limit suffices to shuffle the rows and to keep them, but not to pass them all to the function.
    const { sample, functions } = await audit(program, { rows: 18_000, inputs: [] });
    expect({ sample, functions }).toMatchObject({
      sample: { records: ROWS, isWhole: false },
      functions: [{ rows: 1 }],
    });
    expect(completed).not.toHaveBeenCalled();
  });

  test('a loop is ended early, and need not converge', { tags: 'long' }, async () => {
    const program = () =>
      table().iterate((rows) => rows.distinct(), { maxIterations: 50, changes: (rows) => rows });
    expect(await audit(program, { rows: 40_000 })).toMatchObject({
      verdict: 'passed',
      sample: { isWhole: false, rounds: expect.any(Number) as unknown },
    });
  });

  test(
    'an error after a pass that read a part is inconclusive, but one on a row of the input is a failure',
    { tags: 'long' },
    async () => {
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
    },
  );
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
