// Tests each threshold and condition by which the driver chooses the strategy of a join, on both of
// its sides. `planning/joins/chooser.ts` defines the terms. Sizes are in MiB. By default, a task
// has room for a table of 50.
import { instructionsIn, type JoinSide } from '@lisping/core';
import { read, type Dataset } from '@lisping/core/dataset';
import type { PassPlan } from '@lisping/runtime/driver';
import { csv } from '@lisping/core/formats';
import { describe, expect, test } from 'vitest';
import {
  BYTE,
  dryRun,
  MIB,
  sideOfTrial,
  table,
  type DryRunOptions,
  type Report,
} from './support/dry-run.ts';

const [a, b, c] = [table('a'), table('b'), table('c')];
const filtered = b.filter((row) => row.n > 0);
const counted = <T>(rows: Dataset<T>) => rows.aggregate((each) => ({ rows: each.count() }));
/** The size of a side that is too large for any trial. */
const HUGE = 8192;
const CHEAP_PASSES = { parallelism: 1 };

/**
 * The report of each trial, by its side, and of any other pass, by its role. A table is huge by
 * default.
 */
type Reports = Partial<Record<JoinSide | PassPlan['role'], Report>>;
type Options = DryRunOptions & { readonly reports?: Reports };
type Inputs = Parameters<typeof dryRun>[1];

function run(program: unknown, inputs: Inputs, { reports = {}, ...options }: Options = {}) {
  const report = (plan: PassPlan): Report | undefined =>
    plan.role === 'trial' ? { tableMib: 1e6, ...reports[sideOfTrial(plan)] } : reports[plan.role];
  return dryRun(program, inputs, { taskMemoryBytes: 100 * MIB, report, ...options });
}

/** Shows a trial with the quota of each task, such as `quick other 50`. */
function showTrial(plan: PassPlan): string {
  const { bytes = 0, rate } = instructionsIn(plan.parameters).quota ?? {};
  const inexact = rate === undefined ? 'full' : 'quick';
  return `${plan.hasReduce ? 'exact' : inexact} ${sideOfTrial(plan)} ${Math.round(bytes / MIB)}`;
}

/**
 * Shows the trials and merges of a run, and then its choices, such as
 * `full other 50 → broadcast second`.
 */
async function decisions(program: unknown, inputs: Inputs, options?: Options): Promise<string> {
  const { plans, summary } = await run(program, inputs, options);
  const passes = plans
    .filter(({ role }) => role === 'trial' || role === 'merge')
    .map((plan) => (plan.role === 'trial' ? showTrial(plan) : plan.role));
  const choices = summary.joins.map(({ strategy, loaded }) =>
    loaded === undefined ? strategy : `${strategy} ${loaded.dataset}`,
  );
  return `${passes.join(', ')} → ${choices.join(', ')}`.trim();
}

type Case = [name: string, program: Dataset<unknown>, Inputs, Options, expected: string];

describe('with the host limit', () => {
  const inner = a.join(b, 'k', 'k');
  const left = a.leftJoin(b, 'k', 'k');
  const semi = a.semiJoin(b, 'k', 'k');
  const leftOfFiltered = a.leftJoin(filtered, 'k', 'k');
  const small = { a: HUGE, b: 1 };
  const other = (report: Report): Options => ({ reports: { other: report } });
  const check = async (...[, program, inputs, options, expected]: Case): Promise<void> => {
    expect(await decisions(counted(program), inputs, options)).toBe(expected);
  };

  test.each<[string, Dataset<unknown>, Inputs, JoinSide]>([
    ['the smaller side', inner, { a: 10, b: 10 + BYTE }, 'left'],
    ['the other side, if both are equal', inner, { a: 10, b: 10 }, 'other'],
    ['the other side, if both are tiny', inner, { a: 0.1, b: 1 }, 'other'],
    ['the other side, if only that can be broadcast', left, { a: 10, b: 40 }, 'other'],
    ['a left side that is over 4 times smaller', left, { a: 10, b: 40 + BYTE }, 'left'],
  ])('the first trial is of %s', async (_, program, inputs, side) => {
    const { plans } = await run(counted(program), inputs);
    expect(sideOfTrial(plans[0]!)).toBe(side);
  });

  // prettier-ignore
  test.each<Case>([
    ['fills the limit', left, small, other({ tableMib: 50 }), 'full other 50 → broadcast second'],
    ['exceeds the limit', left, small, other({ tableMib: 50 + BYTE }), 'full other 50 → shuffle'],
    ['lacks the rows of a stopped task', left, small, other({ tableMib: 1, stoppedTasks: 1 }), 'full other 50 → shuffle'],
    ['has no reported size', left, small, other({ result: { counters: {} } }), 'full other 50 → shuffle'],
    ['is empty', left, small, other({ partMib: 0, result: { counters: {} } }), 'full other 50 → broadcast second'],
    ['has partial counters', left, small, other({ tableMib: 1, result: { isPartial: true } }), 'full other 50 → shuffle'],
    ['is the left side of an inner join', inner, { a: 10, b: 11 }, { reports: { left: { tableMib: 1 } } }, 'full left 50 → broadcast first'],
    ['is the left side of a semi join', semi, { a: 10, b: 10 }, { reports: { left: { tableMib: 1 } } }, 'full other 50, full left 50 → filter first'],
    ['has 32 parts', leftOfFiltered, { a: HUGE, b: Array<number>(32).fill(128) }, other({ tableMib: 1 }), 'full other 6 → broadcast second'],
    ['has 33 parts', leftOfFiltered, { a: HUGE, b: Array<number>(33).fill(128) }, other({ tableMib: 1 }), 'full other 6, merge → broadcast second'],
    ['has no part', left, { a: HUGE, b: [] }, {}, 'full other 50, merge → broadcast second'],
  ])('a side is broadcast only if all its rows fit: it %s', check);

  // prettier-ignore
  test.each<Case>([
    ['has 8 times the limit', left, { a: HUGE, b: 400 }, {}, 'full other 50 → shuffle'],
    ['has more', left, { a: HUGE, b: 400 + BYTE }, {}, '→ shuffle'],
    ['has more, and a filter', leftOfFiltered, { a: HUGE, b: 400 + BYTE }, {}, 'full other 50 → shuffle'],
    ['has more, and a map', a.leftJoin(b.map((row) => row), 'k', 'k'), { a: HUGE, b: 400 + BYTE }, {}, '→ shuffle'],
    ['is small, without the optimizer', left, small, { optimize: false }, '→ shuffle'],
    ['has a filter, on an engine of unknown memory', leftOfFiltered, small, { taskMemoryBytes: undefined }, '→ shuffle'],
    ['follows a trial without counters', inner, { a: 10, b: 10 }, other({ result: { isPartial: true } }), 'full other 50 → shuffle'],
  ])('a side gets a trial only if it may fit: it %s', check);

  const roomy = { taskMemoryBytes: 20_000 * MIB };

  // prettier-ignore
  test.each<Case>([
    ['4 tasks', left, { a: 512, b: 1 }, { ...roomy, ...other({ tableMib: 1 }) }, 'full other 10000 → broadcast second'],
    ['5 tasks', left, { a: 640, b: 1 }, { ...roomy, ...other({ tableMib: 1 }) }, 'full other 5120 → broadcast second'],
    ['12 tasks', left, { a: 1536, b: 1 }, { ...roomy, ...other({ tableMib: 1 }) }, 'full other 1536 → broadcast second'],
    ['256 tiny tasks', left, { a: 1, b: BYTE }, { settings: { splitBytes: 4096 }, ...other({ tableMib: 1 }) }, 'full other 1 → broadcast second'],
  ])('the limit falls with the number of tasks that build the table: %s', check);

  // prettier-ignore
  test.each<Case>([
    ['is half of the opposite side', semi, { a: 2000, b: 1000 }, other({ tableMib: 1600 }), 'full other 1600 → filter second'],
    ['is more than half', semi, { a: 2000 - BYTE, b: 1000 }, {}, '→ shuffle'],
    ['has a filter, and equals the opposite side', a.semiJoin(filtered, 'k', 'k'), { a: 2000, b: 2000 }, {}, 'full other 1600 → shuffle'],
    ['has a filter, and exceeds the opposite side', a.semiJoin(filtered, 'k', 'k'), { a: 2000 - BYTE, b: 2000 }, {}, '→ shuffle'],
    ['has 32 times the limit', semi, { a: HUGE, b: 1600 }, {}, 'full other 1600 → shuffle'],
    ['has more', semi, { a: HUGE, b: 1600 + BYTE }, {}, '→ shuffle'],
    ['would need a filter of over 16 MiB', semi, small, { taskMemoryBytes: 1000 * MIB }, 'full other 4096 → shuffle'],
    ['would drop rows that the join keeps', left, { a: 2000, b: 1000 }, {}, '→ shuffle'],
    ['turns out to fit a table', semi, small, other({ tableMib: 50 }), 'full other 1600 → broadcast second'],
    ['just exceeds a table', semi, small, other({ tableMib: 50 + BYTE }), 'full other 1600 → filter second'],
    ['has 33 parts', a.semiJoin(filtered, 'k', 'k'), { a: HUGE, b: Array<number>(33).fill(128) }, other({ tableMib: 51 }), 'full other 194 → filter second'],
    ['precedes a side that can be broadcast', inner, { a: 100, b: 10 }, { reports: { other: { tableMib: 51 }, left: { tableMib: 1 } } }, 'full other 1600, full left 50 → broadcast first'],
    ['precedes a side that cannot be broadcast', semi, { a: 100, b: 10 }, other({ tableMib: 51 }), 'full other 1600 → filter second'],
  ])('a side supplies a filter only if that pays: it %s', check);

  const stopping = (earlyTasks: number): Options => ({
    ...CHEAP_PASSES,
    ...other({ tableMib: 1, earlyTasks }),
  });
  const inTasks = (tasks: number): Inputs => ({ a: HUGE, b: Array<number>(tasks).fill(128) });

  // prettier-ignore
  test.each<Case>([
    ['no task stops early', leftOfFiltered, inTasks(3), stopping(0), 'quick other 50 → broadcast second'],
    ['all 3 tasks stop early', leftOfFiltered, inTasks(3), stopping(3), 'quick other 50 → shuffle'],
    ['3 of 4 tasks stop early', leftOfFiltered, inTasks(4), stopping(3), 'quick other 50, full other 50 → broadcast second'],
    ['both of 2 tasks stop early', leftOfFiltered, inTasks(2), stopping(2), 'quick other 50, full other 50 → broadcast second'],
    ['a task without a filter stops early', left, inTasks(2), stopping(1), 'quick other 50 → shuffle'],
  ])('a full trial follows a quick one only if that leaves a doubt: %s', check);

  test.each([
    [1, { bytes: 256 * MIB, rate: { afterBytes: 4 * MIB, perInputByte: 2 } }],
    [8, { bytes: 128 * MIB, rate: { afterBytes: 2 * MIB, perInputByte: 0.25 } }],
  ])('the %d tasks of a trial share 4 times the limit', async (tasks, quota) => {
    const options = { ...CHEAP_PASSES, taskMemoryBytes: 512 * MIB };
    const { plans } = await run(counted(left), inTasks(tasks), options);
    expect(instructionsIn(plans[0]!.parameters).quota).toEqual(quota);
  });

  const stored = b.distinct();
  const main = (report: Report): Options => ({ reports: { main: report } });
  /** 1,600 MiB, at 128 bytes for each row. */
  const FILTER_ROWS_MAX = 13_107_200;

  // prettier-ignore
  test.each<Case>([
    ['fills the limit', a.leftJoin(stored, 'k', 'k'), small, main({ tableMib: 50 }), '→ broadcast second'],
    ['exceeds the limit', a.leftJoin(stored, 'k', 'k'), small, main({ tableMib: 50 + BYTE }), '→ shuffle'],
    ['is not measured', a.leftJoin(stored, 'k', 'k'), small, {}, 'full other 50 → shuffle'],
    ['is only a part of the side', a.leftJoin(stored.union(b), 'k', 'k'), small, main({ tableMib: 1 }), 'full other 50 → shuffle'],
    ['passes a step', a.leftJoin(stored.cache().map((row) => row), 'k', 'k'), small, main({ tableMib: 1 }), 'full other 50 → shuffle'],
    ['fills a filter', a.semiJoin(stored, 'k', 'k'), small, main({ tableMib: 51, rows: FILTER_ROWS_MAX }), '→ filter second'],
    ['exceeds a filter', a.semiJoin(stored, 'k', 'k'), small, main({ tableMib: 51, rows: FILTER_ROWS_MAX + 1 }), '→ shuffle'],
    ['has no count of rows', a.semiJoin(stored, 'k', 'k'), small, main({ tableMib: 51, rows: 0 }), '→ shuffle'],
  ])('the output of an earlier pass needs no trial if its size is known: it %s', check);

  test('a later join in the same tasks gets the room that is left', async () => {
    const twice = counted(a.antiJoin(b, 'k', 'k').antiJoin(c, 'k', 'k'));
    const inputs = { ...small, c: 1 };
    expect(await decisions(twice, inputs, other({ tableMib: 20 }))).toBe(
      'full other 50, full other 30 → broadcast second, broadcast second',
    );
    const { plans } = await run(twice, inputs, other({ tableMib: 20 }));
    expect(plans.map(({ tableBytes }) => tableBytes)).toEqual([0, 0, 40 * MIB]);
  });

  test('the tasks of a filtered shuffle need the memory of the filter', async () => {
    const reports = { other: { tableMib: 51 }, filter: { partMib: 3 } };
    const { plans } = await run(counted(semi), small, { reports });
    expect(plans.map(({ role, tableBytes = 0 }) => `${role} ${tableBytes / MIB}`)).toEqual([
      'trial 0',
      'filter 0',
      'join-sample 0',
      'main 3',
      'main 0',
    ]);
  });

  test.each([
    [8, 2],
    [8 + BYTE, 1],
  ])('a loop repeats a trial only once its side has halved: from 16 to %d', async (mib, trials) => {
    const looped = b.iterate((rows) => a.antiJoin(rows, 'k', 'k'), { times: 2 });
    const report = ({ role, step, reduces }: PassPlan): Report => {
      if (role === 'trial') return { tableMib: 1e6 };
      return { partMib: [16, HUGE][step] ?? mib / (reduces || 1) };
    };
    const { plans } = await run(counted(looped), small, { report, settings: { reduces: 1 } });
    expect(plans.filter(({ role }) => role === 'trial')).toHaveLength(trials);
  });

  test('a loop does not repeat the failed trial for a filter', async () => {
    const looped = b.iterate((rows) => a.semiJoin(rows, 'k', 'k'), { times: 2 });
    const report = ({ role, step }: PassPlan): Report =>
      role === 'trial' ? { tableMib: 1e6 } : { partMib: step === 1 ? HUGE : 1000 };
    const options = { report, settings: { reduces: 1 } };
    const mapped = b.iterate(
      (rows) =>
        a.semiJoin(
          rows.map((row) => row),
          'k',
          'k',
        ),
      { times: 2 },
    );
    expect(await decisions(counted(mapped), small, options)).toBe(
      'full other 800 → shuffle, shuffle',
    );
    // The size of the stored rows is known, so they need no trial at all.
    expect(await decisions(counted(looped), small, options)).toBe('→ filter second, filter second');
  });

  test('a loop does not repeat the quick trial of a doubtful side whose table did not fit', async () => {
    const step = (rows: typeof b) => {
      const some = rows.filter((row) => row.n > 0);
      return a.semiJoin(some, 'k', 'k');
    };
    const report = (plan: PassPlan): Report => {
      if (plan.role !== 'trial') return { partMib: plan.step === 1 ? HUGE : 100 };
      const isForTable = instructionsIn(plan.parameters).quota?.bytes === 50 * MIB;
      return isForTable ? { tableMib: 1, earlyTasks: 1 } : { tableMib: 51 };
    };
    const options = { ...CHEAP_PASSES, report, settings: { reduces: 1 } };
    expect(await decisions(counted(b.iterate(step, { times: 2 })), small, options)).toBe(
      'quick other 50, quick other 1600, quick other 1600 → filter second, filter second',
    );
  });

  test('each round of a loop chooses anew, and reads what its own choice has stored', async () => {
    const looped = b.iterate((rows) => a.antiJoin(rows, 'k', 'k').distinct(), { times: 2 });
    const report = ({ index, step, role }: PassPlan): Report => {
      if (role === 'trial') return { tableMib: 1e6 };
      return step === 1 ? { partMib: HUGE } : { tableMib: index === 0 ? 1 : 1e6 };
    };
    const { plans, summary } = await run(counted(looped), small, { report });
    expect(summary.joins.map(({ strategy }) => strategy)).toEqual(['broadcast', 'shuffle']);
    const [join, distinct] = plans.slice(-3);
    expect(distinct?.files[0]?.location).toBe(`/step-${join?.step}/0`);
    expect(plans.map(({ broadcasts }) => broadcasts.length)).toEqual([0, 0, 1, 0, 0, 0]);
  });

  test.each<[string, Dataset<unknown>, Inputs, number | undefined]>([
    ['a table, after at least 1 MiB', left, small, MIB],
    ['a filter, after the size of a table', semi, { a: HUGE, b: 1000 }, 50 * MIB],
    ['an empty input, never', left, { a: HUGE, b: 0 }, undefined],
  ])('a quick trial predicts the size of %s', async (_, program, inputs, afterBytes) => {
    const { plans } = await run(counted(program), inputs, CHEAP_PASSES);
    expect(instructionsIn(plans[0]!.parameters).quota?.rate?.afterBytes).toBe(afterBytes);
  });

  test('the output of every trial is deleted', async () => {
    const reports = { other: { tableMib: 51 }, left: { tableMib: 1 } };
    expect((await run(counted(inner), { a: 100, b: 10 }, { reports })).deleted).toEqual([0, 1]);
    // The abandoned trial, the sample of the join's keys, and the join's own output.
    expect((await run(counted(left), small)).deleted).toEqual([0, 1, 2]);
  });

  test('an engine can end the run in a trial', async () => {
    const { plans, outputs } = await run(counted(left), small, other({ result: { parts: null } }));
    expect([plans.length, outputs]).toEqual([1, null]);
  });
});

describe('with the fixed limit', () => {
  const left = a.leftJoin(b, 'k', 'k');
  const first = a.antiJoin(b, 'k', 'k');
  const chain = first.antiJoin(c, 'k', 'k');
  const other = (tableMib: number, taskMib = 100): Options => ({
    reports: { other: { tableMib }, main: { partMib: HUGE } },
    taskMemoryBytes: taskMib * MIB,
  });
  const small = { a: HUGE, b: 1, c: 1 };

  // prettier-ignore
  test.each<Case>([
    ['a table of 64 MiB fits on a small host', left, small, other(64, 1), 'exact other 64 → broadcast second'],
    ['a larger one fits on no host', left, small, other(64 + BYTE, 1000), 'exact other 64 → shuffle'],
    ['an input of 512 MiB gets a trial', left, { a: HUGE, b: 512 }, {}, 'exact other 64 → shuffle'],
    ['a larger one does not', left, { a: HUGE, b: 512 + BYTE }, {}, '→ shuffle'],
    ['the smaller side comes first', a.join(b, 'k', 'k'), { a: 10, b: 11 }, {}, 'exact left 64, exact other 64 → shuffle'],
    ['a table that fits only this host supplies a filter', a.semiJoin(b, 'k', 'k'), small, other(65, 200), 'exact other 64, full other 3200 → filter second'],
    ['the joins of a chain share the limit', chain, small, other(32), 'exact other 32, exact other 32 → broadcast second, broadcast second'],
    ['only an earlier join of a chain may use the host limit', chain, small, other(33), 'exact other 32, exact other 50, exact other 32 → broadcast second, shuffle'],
    ['a host limit that is no larger gets no trial', chain, small, other(33, 64), 'exact other 32, exact other 32 → shuffle, shuffle'],
  ])('%s', async (_, program, inputs, options, expected) => {
    expect(await decisions(program, inputs, options)).toBe(expected);
  });

  test.each([
    ['a broadcast', 1],
    ['a shuffle', 1e6],
  ])(
    'a side that is the result of %s counts with the input of both its sides',
    async (_, tableMib) => {
      const report = ({ role, mainIndex }: PassPlan): Report =>
        role === 'trial' ? { tableMib: mainIndex === 0 ? tableMib : 1e6 } : {};
      const exactTrialsWith = async (mib: number): Promise<number> => {
        const { plans } = await run(
          c.leftJoin(first, 'k', 'k'),
          { a: 500, b: mib, c: HUGE },
          { report },
        );
        return plans.filter(({ role, hasReduce }) => role === 'trial' && hasReduce).length;
      };
      expect([await exactTrialsWith(12), await exactTrialsWith(12 + BYTE)]).toEqual([1, 0]);
    },
  );

  const quoted = read('a', csv({ schema: { k: 'int' }, header: true })).leftJoin(b, 'k', 'k');

  // prettier-ignore
  test.each<[string, Dataset<unknown>, Inputs, Options, hasShuffle: boolean]>([
    ['streams its input', left, small, other(1), false],
    ['is one of a chain of broadcasts', chain, small, other(1), false],
    ['must write a given number of parts', left, small, { ...other(1), settings: { parts: 2 } }, true],
    ['streams an earlier pass', a.distinct().leftJoin(b, 'k', 'k'), small, other(1), true],
    ['also streams an earlier pass', a.union(c.distinct()).leftJoin(b, 'k', 'k'), small, other(1), true],
    ['follows a broadcast within the host limit', chain, small, { report: ({ mainIndex }) => ({ tableMib: mainIndex === 0 ? 33 : 1 }) }, true],
    ['streams a CSV file of several splits', quoted, { a: 300, b: 1 }, other(1), false],
  ])('a broadcast is written at once only if every host has its order: it %s', async (_, program, inputs, options, hasShuffle) => {
    const { plans } = await run(program, inputs, options);
    expect(plans.at(-1)).toMatchObject({ role: 'stand-in', hasReduce: hasShuffle });
  });

  test('an ordered broadcast writes as many parts as the shuffle would', async () => {
    const inputs = { a: 200, b: 100, c: 0 };
    const partsWith = async (tableMib: number) =>
      (await run(a.union(c.distinct()).leftJoin(b, 'k', 'k'), inputs, other(tableMib))).plans.at(-1)
        ?.reduces;
    expect([await partsWith(1), await partsWith(1e6)]).toEqual([8, 8]);
  });
});
