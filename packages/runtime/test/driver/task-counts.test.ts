// Tests each threshold and condition by which the driver chooses the splits, the reduce tasks and
// the samples of a dataset's passes, and the rounds of its loops. Sizes are in MiB.
import { createWarning, instructionsIn, LispingError, splitLength } from '@lisping/core';
import { outputs, read, type Dataset } from '@lisping/core/dataset';
import { DISCARDED, isDiscardable, stepsMax, type PassPlan } from '@lisping/runtime/driver';
import { csv, parquet } from '@lisping/core/formats';
import { describe, expect, test } from 'vitest';
import { PassCursor } from '../../src/driver/planning/pass-cursor.ts';
import { storedOutput } from '../../src/driver/planning/stored-outputs.ts';
import { BYTE, dryRun, MIB, table, type DryRunOptions, type Report } from './support/dry-run.ts';

const [t, u] = [table('t'), table('u')];
const schema = { k: 'int', n: 'int' } as const;
type Rows = Dataset<{ k: number; n: number }>;
/** A shuffle without a combiner, whose output is as large as its input. */
const grouped = (rows: Rows): Rows => rows.groupBy('k').flatMapGroups((_, all) => [...all]);
const totals = (rows: Rows): Rows => rows.groupBy('k').aggregate((a) => ({ n: a.count() }));
const counted = <T>(rows: Dataset<T>) => rows.aggregate((a) => ({ rows: a.count() }));
const inParquet = read('t', parquet({ schema }));
const inCsv = read('t', csv({ schema, header: true }));

type Inputs = Parameters<typeof dryRun>[1];
type Case<Expected> = [name: string, program: unknown, Inputs, DryRunOptions, Expected];

describe('reduce tasks', () => {
  const check = async (...[, program, inputs, options, expected]: Case<string>): Promise<void> => {
    const { plans } = await dryRun(program, inputs, options);
    expect(plans.map(({ role, reduces }) => `${role} ${reduces}`).join(', ')).toBe(expected);
  };
  const reporting = (report: Report): DryRunOptions => ({ report: () => report });

  test.each([
    [0, 1],
    [64, 1],
    [64 + BYTE, 2],
    [128 + BYTE, 4],
    [1024, 16],
    [4096, 16],
    [4096 + BYTE, 17],
  ])('an output of %d MiB has %d parts on any engine', async (mib, parts) => {
    for (const parallelism of [undefined, 64])
      await check('', grouped(t), { t: mib }, { parallelism }, `main ${parts}`);
  });

  // prettier-ignore
  test.each<Case<string>>([
    ['have 256 MiB each', counted(grouped(t)), { t: 512 }, {}, 'main 2, main 1'],
    ['have no more', counted(grouped(t)), { t: 512 + BYTE }, {}, 'main 3, main 1'],
    ['count all inputs', counted(grouped(t.union(u))), { t: [256, 256], u: 256 }, {}, 'main 3, main 1'],
    ['expect gzip to grow', counted(grouped(t)), { t: { mib: 512, path: 't.gz' } }, {}, 'main 8, main 1'],
    ['expect Parquet to grow', counted(grouped(inParquet)), { t: 512 }, {}, 'main 8, main 1'],
    ['expect a combiner to undo that', counted(totals(inParquet)), { t: 512 }, {}, 'main 2, main 1'],
    ['fill the slots', counted(grouped(t)), { t: 100 }, { parallelism: 8 }, 'main 8, main 1'],
    ['fill a slot only with 4 MiB', counted(grouped(t)), { t: 16 - BYTE }, { parallelism: 8 }, 'main 3, main 1'],
    ['follow --reduces', counted(grouped(t)), { t: 512 }, { settings: { reduces: 5 } }, 'main 5, main 1'],
    ['do not follow --parts', grouped(grouped(t)), { t: 512 }, { settings: { parts: 5 } }, 'main 2, main 5'],
    ['follow --reduces, and the output --parts', grouped(grouped(t)), { t: 1 }, { settings: { parts: 5, reduces: 3 } }, 'main 3, main 5'],
  ])('those of an intermediate pass %s', check);

  const twice = grouped(grouped(t));
  const shuffledJoin = grouped(t.semiJoin(u, 'k', 'k'));

  // prettier-ignore
  test.each<Case<string>>([
    ['keep the size of their input', twice, { t: 256 }, reporting({ rows: MIB }), 'main 1, main 4'],
    ['have at most 4,096 bytes each', twice, { t: 256 }, reporting({ rows: MIB / 32 }), 'main 1, main 2'],
    ['have at least 32 bytes each', twice, { t: 256 }, reporting({ rows: 16 * MIB }), 'main 1, main 8'],
    ['are not known from partial counters', twice, { t: 256 }, reporting({ rows: 1, result: { isPartial: true } }), 'main 1, main 4'],
    ['are not known for a shuffle join', shuffledJoin, { t: 255, u: 1 }, reporting({ rows: 1 }), 'main 1, main 4'],
    ['are not known for a broadcast join', shuffledJoin, { t: 255, u: 1 }, { taskMemoryBytes: MIB, ...reporting({ rows: 1, tableMib: 0.1 }) }, 'trial 0, main 4'],
    ['are not known for a stored broadcast join', grouped(t.semiJoin(u, 'k', 'k').cache()), { t: 255, u: 1 }, { taskMemoryBytes: MIB, ...reporting({ rows: 1, tableMib: 0.1 }) }, 'trial 0, stand-in 0, main 4'],
  ])('for the parts of an output, the rows of an earlier pass %s', check);

  // prettier-ignore
  test.each<Case<string>>([
    ['an aggregate into 16 parts', totals(t), { t: 4096 }, {}, 'main 16'],
    ['a larger aggregate', totals(t), { t: 4096 + BYTE }, {}, 'store 17, final-shuffle 1'],
    ['a larger aggregate with --parts', totals(t), { t: 8192 }, { settings: { parts: 20 } }, 'main 20'],
    ['a larger aggregate with --reduces', totals(t), { t: 8192 }, { settings: { reduces: 20 } }, 'main 20'],
    ['steps', t, { t: 8192 }, {}, 'main 0'],
    ['steps with --reduces', t, { t: 1 }, { settings: { reduces: 2 } }, 'main 0'],
    ['steps with --parts', t, { t: 1 }, { settings: { parts: 2 } }, 'stand-in 2'],
    ['a sort into one part', t.sortBy('n'), { t: 64 }, {}, 'main 1'],
    ['a sort into two parts', t.sortBy('n'), { t: 64 + BYTE }, {}, 'sample 1, main 2'],
    ['a sort with --reduces', t.sortBy('n'), { t: 1 }, { settings: { reduces: 2 } }, 'sample 1, main 2'],
    ['a limit with --parts', t.sortBy('n').limit(5), { t: 8192 }, { settings: { parts: 2 } }, 'main 1'],
  ])('an output gets an extra pass only if its parts need one: %s', check);

  test('a shuffle cannot have none', async () => {
    const running = dryRun(grouped(t), { t: 1 }, { settings: { reduces: 0 } });
    await expect(running).rejects.toThrow('Cannot use --reduces 0');
  });
});

test.each([
  ['all keys of a small input', 100 * BYTE, 2, { keys: 200, rate: 1, keyLength: 4096 }],
  ['100 keys for each part', 100, 512, { keys: 51_200, rate: 51_200 / MIB, keyLength: 1024 }],
  [
    'shorter keys from many tasks',
    100 * 1024,
    2,
    { keys: 200, rate: 200 / 2 ** 30, keyLength: 1310 },
  ],
  ['keys of at least 256 bytes', 100, 4096, { keys: 409_600, rate: 409_600 / MIB, keyLength: 256 }],
])('a sort samples %s', async (_, mib, parts, sampleSize) => {
  const { plans } = await dryRun(t.sortBy('n'), { t: mib }, { settings: { parts } });
  const sizes = plans.map(({ parameters }) => instructionsIn(parameters).sampleSize);
  expect(sizes).toEqual([sampleSize, undefined]);
});

describe('splits', () => {
  const mibOf = ({ splits }: PassPlan): number[] =>
    splits.map((split) => Math.round(splitLength(split) / MIB));
  const check = async (
    ...[, program, inputs, options, expected]: Case<number[]>
  ): Promise<void> => {
    const { plans } = await dryRun(program, inputs, options);
    expect(mibOf(plans[0]!)).toEqual(expected);
  };
  const inBlocks = { mib: 100, blockSize: 40 * MIB };
  const TWO_SLOTS = { parallelism: 2 };
  const PREVIEW = { ...TWO_SLOTS, request: { limit: 5 } };

  // prettier-ignore
  test.each<Case<number[]>>([
    ['are blocks, for one slot', grouped(t), { t: inBlocks }, {}, [40, 40, 20]],
    ['are blocks, for a format that divides itself', grouped(inParquet), { t: inBlocks }, {}, [40, 40, 20]],
    ['fill the slots', grouped(t), { t: inBlocks }, TWO_SLOTS, [50, 50]],
    ['fill the slots in equal waves', grouped(t), { t: 300 }, TWO_SLOTS, [75, 75, 75, 75]],
    ['have at least 4 MiB', grouped(t), { t: 8 - BYTE }, TWO_SLOTS, [8]],
    ['have at least what the engine wants', grouped(t), { t: 2 }, { ...TWO_SLOTS, taskBytesMin: MIB }, [1, 1]],
    ['follow --split-bytes', grouped(t), { t: 90 }, { ...TWO_SLOTS, settings: { splitBytes: 30 * MIB } }, [30, 30, 30]],
    ['divide no compressed file', grouped(t), { t: { mib: 100, path: 't.gz' } }, TWO_SLOTS, [100]],
    ['divide rows from memory', grouped(t), { t: { mib: 100, path: 't (rows in memory)' } }, TWO_SLOTS, [50, 50]],
    ['combine files of one input, longest first', grouped(t.union(u)), { t: [1, 2], u: [3, 4] }, {}, [7, 3]],
    ['count the cost of opening a file', grouped(t), { t: Array<number>(8).fill(0) }, TWO_SLOTS, [0, 0]],
    ['scan a CSV file for several slots', grouped(inCsv), { t: 100 }, TWO_SLOTS, [50, 50]],
    ['do not scan it for one slot', grouped(inCsv), { t: 100 }, { parallelism: 1, settings: { splitBytes: 50 * MIB } }, [100]],
    ['are the same in a preview', grouped(t), { t: 100 }, PREVIEW, [50, 50]],
  ])('before a shuffle, they %s', check);

  // prettier-ignore
  test.each<Case<number[]>>([
    ['ignore slots and blocks', t, { t: { mib: 48 - BYTE, blockSize: MIB } }, TWO_SLOTS, [48]],
    ['have at least 24 MiB', t, { t: 48 }, {}, [24, 24]],
    ['are two from 12 MiB of Parquet', inParquet, { t: 12 }, {}, [6, 6]],
    ['are one for less', inParquet, { t: 11 }, {}, [11]],
    ['are a power of two', t, { t: 90 }, {}, [45, 45]],
    ['share the cost of opening files', t, { t: Array<number>(12).fill(5) }, {}, [30, 30]],
    ['keep the order of the input', t.union(u), { t: 1, u: 2 }, {}, [1, 2]],
    ['follow --split-bytes', t, { t: 4 }, { settings: { splitBytes: 2 * MIB } }, [2, 2]],
    ['scan a CSV file, even for one slot', inCsv, { t: 48 }, { parallelism: 1 }, [24, 24]],
    ['scan a remote one, if no pass can be repeated', inCsv, { t: { mib: 48, location: 's3://bucket/t' } }, {}, [24, 24]],
    ['do not scan it for parts that are discarded', inCsv, { t: 48 }, { parallelism: 1, allowsOtherParts: true }, [48]],
    ['are whole files in a preview', t, { t: [200, 300] }, PREVIEW, [200, 300]],
  ])('if each writes a part, they %s', check);

  test('those of stored steps fill the slots, in the order of the input', async () => {
    await check('', counted(t.union(u).cache()), { t: 2, u: 18 }, TWO_SLOTS, [2, 10, 8]);
  });

  test('skip the empty parts of an earlier pass but one, and no empty input file', async () => {
    const options = { settings: { reduces: 3 }, report: () => ({ partMib: 0 }) };
    const { plans } = await dryRun(counted(grouped(t)), { t: [0, 0] }, options);
    expect(plans.map(({ files }) => files.length)).toEqual([2, 1]);
  });

  test('must not be too many, unless the file cannot be divided', async () => {
    const options = { settings: { splitBytes: 1 } };
    await expect(dryRun(t, { t: 10 }, options)).rejects.toThrow('10,485,760 map tasks');
    await check('', t, { t: { mib: 10, path: 't.gz' } }, options, [10]);
  });

  test('the limit of a preview applies only to the output', async () => {
    const { plans } = await dryRun(grouped(grouped(t)), { t: 1 }, PREVIEW);
    expect(plans.map(({ limit }) => limit)).toEqual([undefined, 5]);
  });
});

describe('a tentative pass', () => {
  const remote = (mib: number) => ({ mib, location: 's3://bucket/t' });
  const GUESSING = { parallelism: 2, taskBytesMin: MIB, runsTentativePasses: true };
  const show = ({ splits, isTentative }: PassPlan): string =>
    `${splits.length}${isTentative ? ' tentative' : ''}`;

  // prettier-ignore
  test.each<Case<string>>([
    ['a large one', grouped(inCsv), { t: remote(4 + BYTE) }, GUESSING, '2 tentative'],
    ['a small one', grouped(inCsv), { t: remote(4) }, GUESSING, '1'],
    ['one of several blocks', grouped(inCsv), { t: { ...remote(4), blockSize: MIB } }, GUESSING, '2 tentative'],
    ['one beyond --split-bytes', grouped(inCsv), { t: remote(2) }, { ...GUESSING, settings: { splitBytes: MIB } }, '2 tentative'],
    ['one that fits one task', grouped(inCsv), { t: remote(5) }, { ...GUESSING, taskBytesMin: 4 * MIB }, '1'],
    ['a local file', grouped(inCsv), { t: 100 }, GUESSING, '2'],
    ['another format', grouped(t), { t: remote(100) }, GUESSING, '2'],
    ['one whose tasks write parts', inCsv, { t: remote(100) }, { ...GUESSING, parallelism: 1 }, '4 tentative'],
    ['an engine that cannot repeat a pass', grouped(inCsv), { t: remote(100) }, { ...GUESSING, runsTentativePasses: false }, '1'],
    ['an engine with one slot', grouped(inCsv), { t: { ...remote(100), blockSize: MIB } }, { ...GUESSING, parallelism: 1 }, '1'],
  ])('divides only a large remote CSV file: %s', async (_, program, inputs, options, expected) => {
    expect((await dryRun(program, inputs, options)).plans.map(show)).toEqual([expected]);
  });

  test('is repeated as a new step, and only its own input is scanned', async () => {
    const other = read('u', csv({ schema, header: true }));
    const program = outputs({ a: grouped(inCsv), b: totals(inCsv), c: grouped(other) });
    const report = ({ step }: PassPlan): Report => (step === 0 ? { result: DISCARDED } : {});
    const { plans, summary } = await dryRun(
      program,
      { t: remote(100), u: remote(100) },
      { ...GUESSING, report },
    );
    expect(plans.map((plan) => `${plan.step}: ${show(plan)}`)).toEqual([
      '0: 2 tentative',
      '1: 2',
      '2: 2',
      '3: 2 tentative',
    ]);
    expect(summary.passes).toHaveLength(3);
  });

  test('is discarded only for the failure of a task', async () => {
    const plan = (await dryRun(grouped(inCsv), { t: remote(100) }, GUESSING)).plans[0]!;
    const failure = new LispingError('LISPING_E_RECORD', '');
    expect(isDiscardable(plan, failure)).toBe(true);
    expect(isDiscardable({ ...plan, isTentative: false }, failure)).toBe(false);
    expect(isDiscardable(plan, new Error('a bug'))).toBe(false);
    for (const code of [
      'LISPING_E_CANCELLED',
      'LISPING_E_OUTPUT_TAKEN',
      'LISPING_E_USAGE',
    ] as const)
      expect(isDiscardable(plan, new LispingError(code, '')), code).toBe(false);
  });
});

describe('a loop', () => {
  const converging = t.iterate(grouped, { maxIterations: 3, changes: (_, next) => totals(next) });

  /**
   * Returns the number of rounds, if the changes are empty from round `last` on. Until then, one of
   * two parts has some.
   */
  async function roundsUntil(last: number, request: DryRunOptions['request'] = {}) {
    const report = ({ pass, hasCombine, step }: PassPlan): Report => {
      if (!hasCombine) return {};
      const sizes = [0, (pass?.round ?? 0) < last ? 1 : 0];
      const parts = sizes.map((size) => ({
        file: { path: '', location: `/${step}`, size, version: '' },
      }));
      return { result: { parts } };
    };
    const { plans } = await dryRun(converging, { t: 1 }, { report, request });
    return Math.max(...plans.map(({ pass }) => pass?.round ?? 0));
  }

  test('ends with the first round without changes, which may be the last allowed', async () => {
    expect([await roundsUntil(1), await roundsUntil(3)]).toEqual([1, 3]);
    await expect(roundsUntil(4)).rejects.toThrow('has not converged after 3 rounds');
  });

  test('can be ended by the caller, without an error', async () => {
    expect(await roundsUntil(4, { endsLoop: ({ round }) => round === 2 })).toBe(2);
    expect(await roundsUntil(4, { endsLoop: ({ isLast }) => isLast })).toBe(3);
  });

  test('that converges early counts with all its rounds in the progress', async () => {
    const { program } = await dryRun(
      counted(converging),
      { t: 1 },
      { report: () => ({ partMib: 0 }) },
    );
    const cursor = new PassCursor(program.passes);
    const fractions: number[] = [];
    while (!cursor.isAtEnd) {
      fractions.push(cursor.fractionOfRun(0));
      await cursor.advance(storedOutput(0, { parts: [], counters: {} }));
    }
    expect(fractions).toEqual([0, 1 / 8, 2 / 8, 7 / 8]);
  });

  test('within another starts again from its initial rows, in each outer round', async () => {
    const nested = t.iterate((outer) => totals(outer).iterate(grouped, { times: 2 }), { times: 2 });
    const { plans, program } = await dryRun(counted(nested), { t: 1 });
    expect(plans.map(({ index }) => index)).toEqual([0, 1, 2, 2, 3, 1, 2, 2, 3, 4]);
    for (const { step, files } of plans.slice(1))
      expect(files[0]?.location).toBe(`/step-${step - 1}/0`);
    expect(stepsMax(program.passes)).toBe(plans.length);
  });
});

test.each<[string, unknown, number]>([
  ['a sort', t.sortBy('n'), 2],
  ['an aggregate', totals(t), 2],
  ['a join', t.join(u, 'k', 'k'), 7],
])('the most steps of a run include the auxiliary passes of %s', async (_, exported, steps) => {
  expect(stepsMax((await dryRun(exported, { t: 1, u: 1 })).program.passes)).toBe(steps);
});

test('the tasks are told which of their inputs the commit may replace', async () => {
  const output = {
    root: '',
    warnings: [],
    rewrittenInputs: ['u'],
    createCommitter: () => expect.unreachable(),
  };
  const { plans } = await dryRun(t.union(u), { t: 1, u: 1 }, { request: { output } });
  expect(instructionsIn(plans[0]!.parameters).rewrittenInputs).toEqual([1]);
});

test('--strict fails a run for a warning that only a pass has found', async () => {
  const warnings = [createWarning('LISPING_W_LOCALE', 'Careful')];
  const options = { settings: { strict: true }, report: () => ({ result: { warnings } }) };
  await expect(dryRun(t, { t: 1 }, options)).rejects.toMatchObject({ code: 'LISPING_E_STRICT' });
});
