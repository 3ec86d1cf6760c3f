// Runs the plans of plans.ts on an engine, and compares files, counters and warnings with those of
// the local engine.
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { beforeAll, expect, onTestFinished } from 'vitest';
import { duckdb } from '../support/duckdb.ts';
import { useSandbox, parseJson } from '../support/lisping.ts';
import { startLiveCluster } from '../support/live-cluster.ts';
import { MONOREPO } from './monorepo.ts';
import {
  FAILED_EXPECTATION,
  tripsTable,
  INPUTS,
  inputsOf,
  PLANS,
  splitBytesOf,
  TRIPS,
} from './plans.ts';

export type Plan = keyof typeof PLANS;
export const ALL_PLANS = Object.keys(PLANS) as Plan[];

/**
 * The plans that run on every engine in the tier `long`: a graph, a loop, a join with a trial,
 * Parquet, divided CSV, and a monorepo.
 */
export const BASIC_PLANS: readonly Plan[] = [
  'diamond.mjs',
  'dataset.mjs',
  'joins.mjs',
  'parquet.mjs',
  'converted.mjs',
  'monorepo.mjs',
];

const TRIPS_FILE = 'in/trips.parquet';

export interface Pass {
  readonly name: string;
  readonly counters: Readonly<Record<string, number>>;
  readonly trial?: string;
  readonly round?: number;
  readonly ranOn?: string;
  readonly reused?: boolean;
}
interface Warning {
  readonly code: string;
  readonly count: number;
  readonly pass?: unknown;
}

/** What must not depend on the engine. */
export interface Outcome {
  readonly files: Readonly<Record<string, string>>;
  readonly parts: unknown;
  /** The failures that each expectation has tolerated. */
  readonly tolerated: readonly number[];
  readonly passes: readonly (Pick<Pass, 'name' | 'counters'> & {
    readonly trial: string | undefined;
  })[];
  readonly warnings: readonly Warning[];
}

/** `flags` starts with the command. */
export function argumentsOf(plan: Plan, flags: readonly string[], inputs: string): string[] {
  return [
    ...flags.slice(0, 1),
    plan,
    ...Object.entries(inputsOf(plan)).map(([name, path]) => `--input=${name}=${inputs}/${path}`),
    plan === 'skewed.mjs' ? '--reduces=8' : '--reduces=2',
    `--split-bytes=${splitBytesOf(plan)}`,
    '--param=unused=1',
    '--env=ROUNDS=2',
    ...(plan === 'dataset.mjs' ? ['--file=bonus=in/refunds.txt'] : []),
    ...(plan === 'partitions.mjs' ? ['--allow=LISPING_W_INPUT_SKIPPED'] : []),
    ...flags.slice(1),
  ];
}

/** Creates the inputs, and runs `plans` on the local engine, before the tests of a file. */
export function useConformance(plans: readonly Plan[]) {
  const sandbox = useSandbox({
    ...PLANS,
    ...INPUTS,
    ...MONOREPO,
    'failing.mjs': FAILED_EXPECTATION,
  });

  const local = new Map<Plan, Outcome>();
  let runs = 0;

  /** Runs a plan. `flags` ends with the flag that takes a local output. */
  async function outcomeOf(
    plan: Plan,
    flags: readonly string[],
    inputs = 'in',
    environment = {},
    checkPasses?: (passes: readonly Pass[]) => void,
  ): Promise<Outcome> {
    const output: string = local.has(plan) ? `out-${runs++}` : `local-${plan}`;
    const args = [...argumentsOf(plan, flags, inputs), output, '--json'];
    const result = await sandbox.lispingWithEnv(environment, ...args);
    expect(result, result.stdout).toMatchObject({ code: 0 });
    const json = parseJson(result) as {
      parts: unknown;
      passes: Pass[];
      operators: { failed?: number }[];
      warnings: Warning[];
    };
    checkPasses?.(json.passes);
    return {
      files: sandbox.readDirectory(output),
      parts: json.parts,
      tolerated: json.operators.flatMap(({ failed }) => failed ?? []),
      passes: json.passes.map(({ name, counters, trial }) => ({ name, counters, trial })),
      warnings: json.warnings.map(({ code, count, pass }) => ({ code, count, pass })),
    };
  }

  /** Runs `failing.mjs`, and checks its error. `flags` starts with the command. */
  async function expectFailedRule(
    flags: readonly string[],
    inputs = 'in',
    environment = {},
  ): Promise<void> {
    const args = argumentsOf('lookup.mjs', flags, inputs).with(1, 'failing.mjs');
    const result = await sandbox.lispingWithEnv(environment, ...args, '--json');
    const examples = ['ann', 'bob', 'cy', 'pam', 'tom'].map((user) =>
      JSON.stringify({ user, amount: 100 }),
    );
    const counted = '6 of 12 rows, which is more than 25%';
    expect(parseJson(result)).toMatchObject({
      error: {
        code: 'LISPING_E_EXPECTATION',
        message: `The expectation "small amounts" failed for ${counted}, such as:\n${examples.join('\n')}`,
        where: { file: 'failing.mjs', line: 6 },
      },
    });
    expect(result.code).toBe(1);
    expect(existsSync(sandbox.file('never'))).toBe(false);
  }

  beforeAll(async () => {
    await duckdb(`COPY (${TRIPS}) TO '${sandbox.file(TRIPS_FILE)}' (ROW_GROUP_SIZE 2048)`);
    const trips = readFileSync(sandbox.file(TRIPS_FILE));
    mkdirSync(sandbox.file('in/table/_delta_log'), { recursive: true });
    for (const [name, content] of Object.entries({
      ...tripsTable(trips.length),
      'trips.parquet': trips,
    }))
      writeFileSync(sandbox.file(`in/table/${name}`), content);
    for (const plan of plans) local.set(plan, await outcomeOf(plan, ['run', '--output']));
  });

  /** The simulator rejects a job that depends on its attempt, so crashes end the attempts there. */
  async function compareInSimulator(plan: Plan, schedules: number): Promise<void> {
    const faults = [
      '--param=throws=no',
      '--fail-rate=0.5',
      `--schedules=${schedules}`,
      '--seed=plans',
    ];
    expect(await outcomeOf(plan, ['sim', ...faults, '--output'])).toEqual(local.get(plan));
  }

  async function compareOnLiveCluster(selected: readonly Plan[]): Promise<void> {
    const cluster = await startLiveCluster({ replicas: 2 });
    onTestFinished(() => cluster.stop());
    for (const plan of selected)
      expect(await outcomeOf(plan, ['run', ...cluster.flags, '--output'])).toEqual(local.get(plan));
    await expectFailedRule(['run', ...cluster.flags, '--output=never']);
  }

  return { sandbox, local, outcomeOf, expectFailedRule, compareInSimulator, compareOnLiveCluster };
}
