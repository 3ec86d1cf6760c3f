// The cases in which reading fewer columns, or another way to run a join, could change a result.
import { compileProgram, decimal } from '@lisping/core';
import { csv } from '@lisping/core/formats';
import { describe, expect, test } from 'vitest';
import { fromRows, outputs, read, type Dataset } from '../../src/dataset/index.ts';
import { analyzer, HOST_WITHOUT_FILES, runInMemory } from './support/run-in-memory.ts';

const OPTIMIZED = { optimize: true, taskMemoryBytes: 1e6 };
const schema = { k: 'int', n: 'int' } as const;
const table = (name: string) => read(name, csv({ schema, header: true }));
const file = (rows: string, times = 1): string => `k,n\n${rows.repeat(times)}`;
const counted = <T>(rows: Dataset<T>) => rows.aggregate((a) => ({ rows: a.count() }));

describe('unused columns', () => {
  const inputs = { t: [file('1,x\n2,2\n')] };

  // The first and the last record of a file are checked in all columns.
  const inner = 'k,n\n1,1\n2,x\n3,3\n';

  test('are not parsed', async () => {
    const keys = table('t').map(({ k }) => k);
    const { parts } = await runInMemory(keys, { t: [inner] }, OPTIMIZED);
    expect(parts).toEqual({ 'part-00000': '1\n2\n3\n' });
    await expect(runInMemory(keys, { t: [inner] })).rejects.toMatchObject({
      code: 'LISPING_E_RECORD',
    });
  });

  test('are all but the first for a count, which still rejects a file without a header', async () => {
    const count = (text: string) => runInMemory(counted(table('t')), { t: [text] }, OPTIMIZED);
    expect((await count(inner)).parts).toEqual({ 'part-00000': '{"rows":3}\n' });
    await expect(count('1,1\n2,2\n')).rejects.toThrow('"k"');
  });

  test('still remove a malformed record that is skipped', async () => {
    const keys = read('t', csv({ schema, header: true, malformed: 'skip' })).map(({ k }) => k);
    expect((await runInMemory(keys, inputs, OPTIMIZED)).parts).toEqual({ 'part-00000': '2\n' });
  });

  test.each([true, false])(
    'still order the output of a join with broadcast: %s',
    async (broadcast) => {
      const other = fromRows([
        { z: 1, k: 0, v: 'b' },
        { z: 2, k: 0, v: 'a' },
      ]);
      const values = fromRows([{ k: 0 }])
        .join(other, 'k', 'k', { broadcast })
        .map(([, { v }]) => v);
      expect((await runInMemory(values, {}, OPTIMIZED)).parts).toEqual({
        'part-00000': '"b"\n"a"\n',
      });
    },
  );

  test("are read by a user's copy of a format with another parser", async () => {
    const format = csv({ schema, header: true });
    const open: typeof format.open = (split, emit, context) =>
      format.open(split, (row, offset) => emit({ ...row, k: row.n }, offset), context);
    const keys = read('t', { ...format, open }).select('k');
    expect((await runInMemory(keys, { t: [file('1,2\n')] }, OPTIMIZED)).parts).toEqual({
      'part-00000': '{"k":2}\n',
    });
  });

  test('are listed by the error about a misspelled column', async () => {
    const total = table('t').aggregate((a) => ({ total: a.sum('m' as 'n') }));
    await expect(runInMemory(total, { t: [file('1,2\n')] }, OPTIMIZED)).rejects.toThrow(
      'an object with k, n',
    );
  });
});

describe('a join', () => {
  const [few, many] = [file('1,1\n'), file('1,2\n2,2\n', 50)];
  /** The table of a broadcast may take 4,000 bytes, which is about 20 rows. */
  const SMALL = { optimize: true, taskMemoryBytes: 8000 };

  /**
   * The union keeps a join from being written at once, so that the memory of the engine decides.
   */
  async function strategiesOf<T>(
    rows: Dataset<T>,
    inputs: Record<string, string[]>,
    options = SMALL,
  ) {
    const program = rows.union(fromRows<T>([]));
    const [plain, { parts, summary }] = [
      await runInMemory(program, inputs),
      await runInMemory(program, inputs, options),
    ];
    expect(parts).toEqual(plain.parts);
    expect(plain.summary.joins.every(({ loaded }) => loaded === undefined)).toBe(true);
    return [
      ...summary.passes.flatMap(({ trial }) => trial ?? []),
      ...summary.joins.map(({ strategy, loaded }) => `${strategy} ${loaded?.dataset ?? ''}`.trim()),
    ];
  }

  test.each([
    ['join', many, few, ['collected', 'broadcast second']],
    ['join', few, many, ['abandoned', 'collected', 'broadcast first']],
    ['leftJoin', few, many, ['abandoned', 'collected', 'filter first']],
    ['antiJoin', few, many, ['abandoned', 'collected', 'filter first']],
    ['join', many, many, ['abandoned', 'abandoned', 'shuffle']],
    ['fullJoin', many, few, ['shuffle']],
  ] as const)('%s chooses by the sizes of its sides: case %#', async (method, a, b, expected) => {
    const joined = table('a')[method as 'join'](table('b'), 'k', 'k');
    expect(await strategiesOf(joined, { a: [a], b: [b] })).toEqual(expected);
  });

  test('with `broadcast: false` has no trial', async () => {
    const joined = table('a').join(table('b'), 'k', 'k', { broadcast: false });
    expect(await strategiesOf(joined, { a: [few], b: [few] })).toEqual(['shuffle']);
  });

  test('has no trial for a side whose size is known', async () => {
    const distinctOf = (name: string) => table(name).distinct();
    const large = file(Array.from({ length: 50 }, (_, k) => `${k},0\n`).join(''));
    const joined = distinctOf('a').join(distinctOf('b'), 'k', 'k');
    expect(await strategiesOf(joined, { a: [few], b: [large] })).toEqual(['broadcast first']);
  });

  test('is no broadcast if one task of the trial has stopped, although the total fits', async () => {
    const skewed = [file('1,1\n', 15), ...Array.from({ length: 15 }, () => file(''))];
    const joined = table('a').join(table('b'), 'k', 'k');
    const taskPerFile = { ...SMALL, splitBytes: 4096 };
    expect(await strategiesOf(joined, { a: [file('1,2\n', 50)], b: skewed }, taskPerFile)).toEqual([
      'abandoned',
      'abandoned',
      'shuffle',
    ]);
  });

  test('merges a small side that many tasks have stored', async () => {
    const scattered = Array.from({ length: 40 }, () => file('1,1\n'));
    const options = { ...OPTIMIZED, splitBytes: 4096 };
    const joined = counted(table('a').semiJoin(table('b'), 'k', 'k'));
    const { parts, summary } = await runInMemory(joined, { a: [many], b: scattered }, options);
    expect(parts).toEqual({ 'part-00000': '{"rows":50}\n' });
    expect(summary.passes.map(({ role }) => role)).toEqual(['trial', 'merge', 'main']);
  });

  describe('of two sides that are too large to broadcast', () => {
    const keys = (count: number, step = 1): string =>
      file(Array.from({ length: count }, (_, k) => `${k * step},${k}\n`).join(''));
    const inputs = { large: [keys(2000)], medium: [keys(100, 20)] };
    const [large, medium] = [table('large'), table('medium')];

    test.each<[string, Dataset<unknown>, string | undefined]>([
      ['join', large.join(medium, 'k', 'k'), 'second'],
      ['join on two columns', medium.join(large, ['k', 'k'], ['k', 'n']), 'first'],
      ['semiJoin', large.semiJoin(medium, 'k', 'k'), 'second'],
      ['leftJoin', medium.leftJoin(large, 'k', 'k'), 'first'],
      ['antiJoin', medium.antiJoin(large, 'k', 'k'), 'first'],
      ['leftJoin that keeps the larger side', large.leftJoin(medium, 'k', 'k'), undefined],
      ['antiJoin that keeps the larger side', large.antiJoin(medium, 'k', 'k'), undefined],
    ])('shuffles only the rows that may match in a %s', async (_, joined, dataset) => {
      const program = joined.union(fromRows([]));
      const { parts, summary } = await runInMemory(program, inputs, SMALL);
      expect(parts).toEqual((await runInMemory(program, inputs)).parts);
      expect(summary.joins[0]?.loaded?.dataset).toBe(dataset);
      const shuffled = summary.passes.find(({ role }) => role === 'main')?.counters[
        'lisping.map_output_records'
      ];
      if (dataset === undefined) expect(shuffled).toBeGreaterThan(2100);
      else expect(shuffled).toBeLessThan(300);
      expect(summary.inputRecords).toBe(2100);
    });

    test('filters by a side that has no files', async () => {
      const joined = counted(medium.leftJoin(large, 'k', 'k'));
      const { parts, summary } = await runInMemory(joined, { ...inputs, medium: [] }, SMALL);
      expect(parts).toEqual({ 'part-00000': '{"rows":0}\n' });
      expect(summary.joins).toMatchObject([{ strategy: 'filter' }]);
    });

    test('still warns of keys of different types', async () => {
      const joined = large.join(medium, ({ k }) => String(k) as unknown as number, 'k');
      const { summary } = await runInMemory(counted(joined), inputs, SMALL);
      expect(summary).toMatchObject({
        joins: [{ strategy: 'filter' }],
        warnings: [{ code: 'LISPING_W_JOIN_KEY_TYPES' }],
      });
    });

    test('gives up a filter that rejects few rows', async () => {
      const matching = '0,0\n'.repeat(5000);
      const unmatched = '-1,0\n'.repeat(1000);
      const given = { ...inputs, large: [file(matching + unmatched)] };
      const { summary } = await runInMemory(
        counted(large.semiJoin(medium, 'k', 'k')),
        given,
        SMALL,
      );
      expect(summary.joins).toMatchObject([{ strategy: 'filter' }]);
      expect(summary.passes.at(-2)?.counters['lisping.map_output_records']).toBeGreaterThan(6100);
    });
  });

  test('gives up a trial early, and tries again if the rows of a filter lie together', async () => {
    let calls = 0;
    const rows = table('b').filter(({ n }) => (calls++, n === 1));
    const joined = table('a').leftJoin(rows, 'k', 'k');
    const a = [file('2,1\n', 9000)];
    const clustered = file('1,1\n'.repeat(15) + '1,2\n'.repeat(1000));
    await runInMemory(counted(joined), { a, b: [clustered] }, SMALL);
    expect(calls).toBeLessThan(1015 + 15);
    expect(calls).toBeGreaterThan(1015);
    expect(await strategiesOf(joined, { a, b: [clustered] })).toEqual([
      'abandoned',
      'collected',
      'broadcast second',
    ]);
  });

  test('leaves room for the tables that its tasks already hold', async () => {
    const twice = table('a').semiJoin(table('b'), 'k', 'k').semiJoin(table('b'), 'n', 'n');
    const strategies = await strategiesOf(twice, { a: [many], b: [file('1,2\n', 20)] });
    expect(strategies.slice(-2)).toEqual(['broadcast second', 'filter second']);
  });

  test('in a loop does not repeat an abandoned trial', async () => {
    const looped = table('a').iterate(
      (rows) =>
        rows
          .filter(() => true)
          .semiJoin(
            rows.filter(() => true),
            'k',
            'k',
          ),
      { times: 3 },
    );
    const strategies = await strategiesOf(looped, { a: [many] });
    // Only the first round tries to broadcast a side. Each round stores one for its filter.
    expect(strategies).toEqual([
      'abandoned',
      'abandoned',
      ...Array(3).fill('collected'),
      ...Array(3).fill('filter second'),
    ]);
  });

  test('does not count the rows of an abandoned trial', async () => {
    const rows = table('b').filter((_, context) => (context.counter('rows'), true));
    const { summary } = await runInMemory(
      counted(table('a').join(rows, 'k', 'k')),
      { a: [few], b: [many] },
      SMALL,
    );
    expect(summary).toMatchObject({
      passes: [{ trial: 'abandoned' }, {}, {}],
      counters: { rows: 100 },
    });
  });

  test('whose result has two users counts its rows once', async () => {
    const joined = table('a')
      .join(table('b'), 'k', 'k')
      .filter((_, context) => (context.counter('pairs'), true));
    const program = outputs({ joined, counted: counted(joined) });
    const { summary } = await runInMemory(program, { a: [many], b: [few] }, SMALL);
    expect(summary).toMatchObject({ joins: [{ strategy: 'broadcast' }], counters: { pairs: 50 } });
  });

  test.each([false, true])(
    'rejects an invalid row without a key, with the optimizer: %s',
    async (optimize) => {
      const names: Record<number, string> = {};
      const named = table('a').map(({ k }) => ({ k: null as number | null, name: names[k]! }));
      const joined = named
        .join(table('b'), 'k', 'k', { broadcast: false })
        .groupBy(([{ name }]) => name);
      const run = runInMemory(
        joined.aggregate((a) => ({ n: a.count() })),
        { a: [few], b: [few] },
        { optimize },
      );
      await expect(run).rejects.toThrow('undefined is not allowed in a row');
    },
  );

  test('as a broadcast warns of the type of a key that equals an earlier one', async () => {
    const other = fromRows([{ k: 1 }, { k: decimal('1') }]);
    const { summary } = await runInMemory(
      fromRows([{ k: 0.1 }, { k: 1 }]).semiJoin(other, 'k', 'k'),
      {},
      OPTIMIZED,
    );
    expect(summary).toMatchObject({
      joins: [{ strategy: 'broadcast' }],
      warnings: [{ code: 'LISPING_W_JOIN_KEY_TYPES' }],
    });
  });

  test('spills the rows of a hot key, and keeps their order', async () => {
    const hot = file(Array.from({ length: 300 }, (_, n) => `1,${n}\n`).join(''));
    const joined = table('a').join(table('b'), 'k', 'k');
    const inputs = { a: [file('1,1\n1,2\n')], b: [hot] };
    const spilled = await runInMemory(joined, inputs, { memoryBytes: 1500 });
    expect(spilled.spilledRows).toBeGreaterThan(290);
    expect(spilled.parts).toEqual((await runInMemory(joined, inputs, { memoryBytes: 1e6 })).parts);
  });

  describe.each([
    ['shuffle', { optimize: true }],
    ['broadcast', OPTIMIZED],
  ])('as a %s', (strategy, options) => {
    const run = (program: unknown) => runInMemory(program, { a: [many], b: [few] }, options);
    const invalid = <T extends object>(row: T) => ({ ...row, bad: undefined as unknown as null });
    const isBad = ({ bad }: { readonly bad: null }): boolean => bad === null;

    test('rejects an invalid row before it', async () => {
      const joined = table('a').map(invalid).semiJoin(table('b'), 'k', 'k');
      await expect(run(counted(joined.filter(isBad)))).rejects.toThrow(
        'Invalid row in map(): undefined',
      );
    });

    test('rejects an invalid row after it', async () => {
      const joined = table('a').semiJoin(table('b'), 'k', 'k').map(invalid);
      await expect(run(joined.aggregate((a) => ({ n: a.count(isBad) })))).rejects.toThrow(
        'Invalid row in map(): undefined',
      );
    });

    test('gives rows in which no two Dates are one object', async () => {
      const day = new Date(0);
      const joined = table('a')
        .map(({ k }) => ({ k, from: day, to: day }))
        .semiJoin(table('b'), 'k', 'k');
      const { parts, summary } = await run(counted(joined.filter(({ from, to }) => from === to)));
      expect(summary.joins).toMatchObject([{ strategy }]);
      expect(parts).toEqual({ 'part-00000': '{"rows":0}\n' });
    });

    test('gives rows without a file', async () => {
      const files = table('a')
        .semiJoin(table('b'), 'k', 'k')
        .map((_, { input }) => input.file);
      await expect(run(files)).rejects.toThrow('map() uses context.input');
    });
  });
});

describe('a task whose program differs from the analyzed one', () => {
  const host = HOST_WITHOUT_FILES;
  const planned = compileProgram(
    table('t').map((row) => row.k),
    { ...host, analyzer },
  );
  const analysis = planned.facts.analysis ?? '';

  describe.each([false, true])('with another bundle: %s', (isRebundled) => {
    test.each([
      ['another column', table('t').map((row) => row.n)],
      ['another pattern', table('t').map(({ n }) => n)],
      ['another operator', table('t').filter((row) => row.k > 0)],
    ])('fails for %s', (_, program) => {
      expect(() => compileProgram(program, { ...host, analysis, isRebundled })).toThrow(
        'describes other datasets',
      );
    });
  });

  test('accepts the variables that another bundle has renamed', () => {
    const renamed = table('t').map((n) => n.k);
    expect(() => compileProgram(renamed, { ...host, analysis, isRebundled: true })).not.toThrow();
  });
});
