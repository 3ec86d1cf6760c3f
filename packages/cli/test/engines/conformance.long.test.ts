// The same plans give the same files, counters and warnings on every engine. The local engine is
// checked against answers that were worked out by hand.
import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { duckdb } from '@lisping/test-support/duckdb';
import { hadoopCluster, installLocalRunner, skipReason } from '@lisping/test-support/hadoop';
import { RUNS_ALL_CASES } from '@lisping/test-support/cases';
import { BIN, useSandbox, parseJson } from '../support/lisping.ts';
import { startLiveCluster } from '../support/live-cluster.ts';
import {
  DELETED_TRIPS,
  FAILED_EXPECTATION,
  tripsTable,
  INPUTS,
  inputsOf,
  PLANS,
  splitBytesOf,
  TRIPS,
  TYPED_COLUMNS,
} from './plans.ts';

type Plan = keyof typeof PLANS;
const ALL = Object.keys(PLANS) as Plan[];

const sandbox = useSandbox({ ...PLANS, ...INPUTS, 'failing.mjs': FAILED_EXPECTATION });

const TRIPS_FILE = 'in/trips.parquet';
let runs = 0;

/** `flags` starts with the command. */
function argumentsOf(plan: Plan, flags: readonly string[], inputs: string): string[] {
  return [
    ...flags.slice(0, 1),
    plan,
    ...Object.entries(inputsOf(plan)).map(([name, path]) => `--input=${name}=${inputs}/${path}`),
    '--reduces=2',
    `--split-bytes=${splitBytesOf(plan)}`,
    '--param=unused=1',
    '--env=ROUNDS=2',
    ...(plan === 'dataset.mjs' ? ['--file=bonus=in/refunds.txt'] : []),
    ...flags.slice(1),
  ];
}

/** Returns what must not depend on the engine. `flags` ends with the flag that takes a local output. */
async function outcomeOf(
  plan: Plan,
  flags: readonly string[],
  inputs = 'in',
  environment = {},
  checkPasses?: (passes: readonly Pass[]) => void,
) {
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

interface Pass {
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

type Outcome = Awaited<ReturnType<typeof outcomeOf>>;

const local = new Map<Plan, Outcome>();
beforeAll(async () => {
  await duckdb(`COPY (${TRIPS}) TO '${sandbox.file(TRIPS_FILE)}' (ROW_GROUP_SIZE 2048)`);
  const trips = readFileSync(sandbox.file(TRIPS_FILE));
  mkdirSync(sandbox.file('in/table/_delta_log'), { recursive: true });
  for (const [name, content] of Object.entries({
    ...tripsTable(trips.length),
    'trips.parquet': trips,
  }))
    writeFileSync(sandbox.file(`in/table/${name}`), content);
  for (const plan of ALL) local.set(plan, await outcomeOf(plan, ['run', '--output']));
}, 120_000);

/** The first run of each plan is the local one. */
const localOutput = (plan: Plan): string => sandbox.file(`local-${plan}`);

test('the local engine gives the right answers', async () => {
  const written = `'${localOutput('parquet.mjs')}/*/*.parquet'`;
  const columns = 'SELECT id, half, name FROM';
  expect(await duckdb(`${columns} ${written} ORDER BY id`)).toEqual(
    await duckdb(`${columns} (${TRIPS}) WHERE checked = 1`),
  );
  const grouped = `'${localOutput('types.mjs')}/*.parquet'`;
  const typed = Object.keys(TYPED_COLUMNS).map((name) => `"${name}", typeof("${name}")`);
  expect(await duckdb(`SELECT half, ${typed.join()}, total FROM ${grouped} ORDER BY half`)).toEqual(
    await duckdb(
      `SELECT half, ${typed.join()}, sum(price) FROM (${TRIPS}) GROUP BY ALL ORDER BY half`,
    ),
  );
  const empty = `'${localOutput('empty.mjs')}/part-00000.parquet'`;
  expect(await duckdb(`SELECT count(*), typeof(max(price)) FROM ${empty}`)).toEqual([
    ['0', 'DECIMAL(9,2)'],
  ]);
  expect(local.get('empty.mjs')!.passes[0]!.counters).toMatchObject({
    'batch file day path shop path': 1,
    'day second batch other shop path': 1,
  });
  expect(local.get('partitions.mjs')!.files).toEqual({
    _SUCCESS: '',
    'visits/part-00000': '235\n',
  });
  expect(local.get('partitions.mjs')!.passes[0]!.counters).toMatchObject({
    'lisping.map_input_records': 4,
    'a.csv': 5,
    'c.csv.gz': 30,
    'd.csv': 200,
    offsets: 4 + 2 + 2,
    'lisping.reduce_input_records': 2, // from one task for all files, and from the seed
  });
  const [onePass, diamond, dataset] = ALL.map((plan) => local.get(plan)!);
  expect(onePass!.files).toEqual({
    _SUCCESS: '',
    'half=1/part-00000': 'key,value\nann,oslo 99\nbob,bern 101\n',
    'half=1/part-00001': 'key,value\ncy,oslo 102\n',
    'half=2/rest/part-00001': 'key,value\npam,lima 103\ntom,rome 104\nzoe,bern 103\n',
  });
  expect(onePass!.passes[0]!.counters).toMatchObject({
    'lisping.map_input_records': 21,
    'refunds in the split at 0': 2,
  });
  const share = (key: string, total: number, pass = 2): string =>
    `${key},${total} in pass-${pass}/part-00000 of all\t612\n`;
  expect(diamond!.files).toEqual({
    _SUCCESS: '',
    'shares/half=1/part-00000': `key,value\n${share('all', 612, 3)}${share('bern', 204)}${share('lima', 103)}`,
    'shares/half=2/rest/part-00000': `key,value\n${share('oslo', 201)}${share('rome', 104)}`,
  });
  expect(diamond!.warnings).toEqual([
    { code: 'LISPING_W_MALFORMED_RECORD', count: 1, pass: { index: 0, name: 'join' } },
    { code: 'LISPING_W_UNUSED_OPTION', count: 1 },
  ]);
  const part = (city: string, task: number): string =>
    `day=1970-01-01/city=${city}%2F../part-0000${task}`;
  expect(dataset!.files).toEqual({
    _SUCCESS: '',
    [part('bern', 0)]: 'user,total\n,104\n',
    [part('bern', 1)]: 'user,total\ncy,100\n',
    [part('lima', 1)]: 'user,total\ntom,102\n',
    [part('oslo', 1)]: 'user,total\npam,101\n',
    [part('rome', 1)]: 'user,total\nzoe,103\n',
  });
});

test('the local engine names a rejected record by its file within the input', () => {
  const lines = Object.values(local.get('rejected.mjs')!.files).join('').split('\n').slice(0, -1);
  expect(lines.sort()).toEqual([
    '{"file":"day=1/a.jsonl","offset":144,"row":{"tags":1,"day":"1"},"reason":"A value is not iterable"}',
    '{"file":"day=1/a.jsonl","offset":155,"text":"{\\"tags","reason":"Invalid JSON"}',
    '{"file":"day=2/b.jsonl.gz","offset":12,"text":"{","reason":"Invalid JSON"}',
    '{"file":"orders.csv","offset":94,"text":"\\"truncated","reason":"Invalid CSV: a quoted field is not closed before the end of the line"}',
  ]);
});

test('the local engine abandons a trial, and broadcasts the other side', () => {
  const { files, passes } = local.get('joins.mjs')!;
  expect(passes).toMatchObject([
    { trial: 'abandoned' },
    { trial: 'collected' },
    { counters: { users: 6 } },
  ]);
  expect(Object.values(files).join('')).toContain('{"key":"oslo","total":1002}');
});

test('the local engine writes a small join without a shuffle, in the order of its input', () => {
  const { files = {}, passes = [] } = local.get('small-join.mjs') ?? {};
  expect(passes).toMatchObject([{ trial: 'collected' }, { trial: undefined }]);
  expect(passes[1]?.counters).not.toHaveProperty(['lisping.reduce_input_records']);
  const cities = ['oslo', 'bern', 'lima', 'rome', 'bern'];
  const lines = Object.values(files).join('').split('\n');
  expect(lines.slice(0, 5).sort()).toEqual(cities.map((city) => `ann,0,${city}`).sort());
});

test('the local engine filters a large side by the keys of the other, and keeps a quoted line break', () => {
  const { files = {}, passes = [] } = local.get('filtered.mjs') ?? {};
  expect(passes).toMatchObject([{ trial: 'collected' }, {}, { counters: {} }]);
  // Of 4,550 notes, only those of a user and the first of each task are shuffled.
  expect(passes[2]?.counters['lisping.map_output_records']).toBeLessThan(20);
  const text = Object.values(files).join('');
  expect(text).toContain(String.raw`{"id":"bob","note":"two lines:\nzoe,"}`);
  expect(text).toContain('{"id":"zoe","note":null}');
});

test('the local engine reads a table with its current columns, and without its deleted rows', async () => {
  expect(
    await duckdb(
      `SELECT trip, name, day::TEXT FROM '${localOutput('table.mjs')}/*.parquet' ORDER BY trip`,
    ),
  ).toEqual(
    await duckdb(
      `SELECT range, NULL, '2026-03-02' FROM range(3000) WHERE range NOT IN (7, ${DELETED_TRIPS.join()})`,
    ),
  );
});

test('the local engine keeps odd values through every kind of shuffle', () => {
  const text = Object.values(local.get('values.mjs')?.files ?? {}).join('');
  expect(text.split('\n')).toHaveLength(5 + 5 * 6 + 1);
  for (const shown of [
    String.raw`value: [ '\x00\t\n\r\x0E\x10\x11\\N' ], total: decimal('0')`,
    String.raw`price: decimal('0.33'), 'zoe\n': 'lone \ud800', total: decimal('1.98')`,
    `decimal('1${'0'.repeat(40)}.5')`,
    '-1180591620717411303424n',
    'value: [ -0 ]',
  ])
    expect(text).toContain(shown);
});

test('the local engine keeps each row of a lookup once', () => {
  const lines = Object.values(local.get('lookup.mjs')?.files ?? {})
    .join('')
    .split('\n');
  expect(lines).toHaveLength(12 + 1);
  expect(lines.filter((line) => line === '{"user":"ann","after":null}')).toHaveLength(2);
  expect(lines.filter((line) => line === '{"user":"bob","after":"ann"}')).toHaveLength(2);
});

test('the local engine reports the failures that an expectation tolerates', () => {
  expect(local.get('lookup.mjs')?.tolerated).toEqual([6]);
});

test.each(['run', 'sim'])('%s fails an expectation', async (command) => {
  await expectFailedRule([command, '--output=never']);
});

// The simulator rejects a job that depends on its attempt, so crashes end the attempts there.
test.each(ALL)('%s in the simulator', async (plan) => {
  const schedules = RUNS_ALL_CASES ? 20 : 5;
  const faults = [
    '--param=throws=no',
    '--fail-rate=0.5',
    `--schedules=${schedules}`,
    '--seed=plans',
  ];
  expect(await outcomeOf(plan, ['sim', ...faults, '--output'])).toEqual(local.get(plan));
});

/** These plans differ from others mainly inside their tasks, which a live cluster runs as the local engine does. */
const VARIATIONS: readonly Plan[] = ['small-join.mjs', 'values.mjs', 'types.mjs'];

test('the plans on a live cluster', async () => {
  const cluster = await startLiveCluster({ replicas: 2 });
  onTestFinished(() => cluster.stop());
  for (const plan of ALL.filter((each) => RUNS_ALL_CASES || !VARIATIONS.includes(each)))
    expect(await outcomeOf(plan, ['run', ...cluster.flags, '--output'])).toEqual(local.get(plan));
  await expectFailedRule(['run', ...cluster.flags, '--output=never']);
});

/** Kills a client as soon as YARN has accepted a pass in the second round of a loop. */
async function killInSecondRound(args: readonly string[], environment: object): Promise<void> {
  const env = { ...process.env, ...environment };
  const child = spawn(process.execPath, [BIN, ...args], { cwd: sandbox.path, env });
  let printed = '';
  child.stderr.on('data', (chunk: Buffer) => {
    printed += chunk.toString();
    if (/\(round 2\).*YARN accepted/s.test(printed)) child.kill('SIGKILL');
  });
  expect(await once(child, 'close'), printed).toEqual([null, 'SIGKILL']);
}

/**
 * Checks `filtered.mjs` on a file in HDFS: the outcome on YARN, and that of a local run. The tentative pass fails, so
 * one task reads the file. That changes the counters of the shuffle.
 */
async function checkRemoteCsv(onYarn: Outcome, inHdfs: string, env: object): Promise<void> {
  const onClient = await outcomeOf('filtered.mjs', ['run', '--workers=2', '--output'], inHdfs, env);
  const { files, parts, warnings = [] } = local.get('filtered.mjs') ?? {};
  for (const outcome of [onYarn, onClient]) {
    expect(outcome).toMatchObject({ files, parts, passes: [{ trial: 'collected' }, {}, {}] });
    expect(outcome.warnings).toEqual([{ code: 'LISPING_W_UNDIVIDED_CSV', count: 1 }, ...warnings]);
  }
}

interface HadoopRun {
  readonly plan: Plan;
  /** How a job is started. The local runner takes the place of YARN behind `--via cli`. */
  readonly route: 'the local runner' | 'YARN via http' | 'YARN via cli' | 'YARN with Kerberos';
  /** The passes that Hadoop runs. The client runs the others. */
  readonly passes: 'every pass' | 'every pass, resumed' | 'the first pass';
}

function runOf(plan: Plan, route: HadoopRun['route']): HadoopRun {
  // These two have many passes, and also show that the client can continue from Hadoop's output.
  const isLong = plan === 'dataset.mjs' || plan === 'values.mjs';
  return { plan, route, passes: isLong ? 'the first pass' : 'every pass' };
}

/** These plans need the error of a failed task, which only YARN reports. Both are joins of several passes. */
const WITH_FAILED_TASKS: readonly Plan[] = ['filtered.mjs', 'lookup.mjs'];

/** Plans that the local runner leaves out, since each resembles one that it runs. `soak fresh` runs them on YARN. */
const VARIATIONS_ON_HADOOP: readonly Plan[] = ['one-pass.mjs', 'small-join.mjs', 'parquet.mjs'];
const ON_LOCAL_RUNNER = ALL.filter(
  (plan) => !WITH_FAILED_TASKS.includes(plan) && !VARIATIONS_ON_HADOOP.includes(plan),
);

// Lisping's planning, mappers, reducers and commit are the same on the local runner, which is several times cheaper.
// YARN adds the submission over HTTP, Lisping's own split files, second attempts, Kerberos and resuming.
const ON_HADOOP: readonly HadoopRun[] = [
  ...ON_LOCAL_RUNNER.map((plan) => runOf(plan, 'the local runner')),
  { plan: 'dataset.mjs', route: 'YARN via http', passes: 'every pass, resumed' },
  runOf('one-pass.mjs', 'YARN with Kerberos'),
  ...(RUNS_ALL_CASES
    ? [...ALL.map((plan) => runOf(plan, 'YARN via http')), runOf('one-pass.mjs', 'YARN via cli')]
    : [runOf('lookup.mjs', 'YARN via http')]),
];

describe.each(ON_HADOOP)('$plan on $route, $passes', (run) => {
  test.skipIf(skipReason({ secure: run.route === 'YARN with Kerberos' }) !== null)(
    'equals a local run',
    { timeout: 900_000 },
    () => compareOnHadoop(run),
  );
});

/** Returns the cluster of a route, and the variables and the flags with which `lisping submit` takes that route. */
async function connect(route: HadoopRun['route']) {
  const cluster = await (route === 'YARN with Kerberos'
    ? hadoopCluster({ secure: true })
    : hadoopCluster());
  const env = {
    HADOOP_CONF_DIR: cluster.conf,
    HADOOP_HOME: dirname(dirname(cluster.command)),
    ...(cluster.env ?? { HADOOP_USER_NAME: cluster.user }),
  };
  if (route !== 'the local runner')
    return { cluster, env, flags: [route === 'YARN via cli' ? '--via=cli' : '--via=http'] };
  env.HADOOP_HOME = sandbox.file('local-runner');
  installLocalRunner(cluster, env.HADOOP_HOME);
  return { cluster, env, flags: ['--via=cli'] };
}

type Variables = Readonly<Record<string, string>>;

async function hdfs(env: Variables, ...args: string[]): Promise<void> {
  expect(await sandbox.lispingWithEnv(env, 'hdfs', ...args)).toMatchObject({ code: 0 });
}

const HDFS_HOME = `engines-${randomUUID()}`;
/** The variables that lead to each cluster that has the inputs, by its NameNode. */
const uploaded = new Map<string, Variables>();
afterAll(async () => {
  for (const env of uploaded.values()) await hdfs(env, 'rm', '--recursive', HDFS_HOME);
}, 120_000);

/** Copies the inputs to a cluster once, and returns their path there. */
async function uploadInputs(nameNode: string, env: Variables): Promise<string> {
  if (!uploaded.has(nameNode)) {
    await hdfs(env, 'mkdir', HDFS_HOME);
    await hdfs(env, 'put', 'in', HDFS_HOME);
    uploaded.set(nameNode, env);
  }
  return `${HDFS_HOME}/in`;
}

async function compareOnHadoop({ plan, route, passes: onHadoop }: HadoopRun): Promise<void> {
  const { cluster, env, flags: routeFlags } = await connect(route);
  const inputs = await uploadInputs(cluster.nameNode, env);
  const home = `${HDFS_HOME}/run-${runs++}`;
  const flags = ['submit', ...routeFlags, `--output=${home}/out`];
  // This plan fails its first attempt, and the local runner makes no second one.
  if (route === 'the local runner' && plan === 'diamond.mjs') flags.push('--param=throws=no');
  if (onHadoop !== 'the first pass') flags.push('--local-bytes=0');
  // The run below needs the output directory, so it also shows that this one has left nothing.
  if (plan === 'lookup.mjs') await expectFailedRule(flags, inputs, env);
  const isResumed = onHadoop === 'every pass, resumed';
  if (isResumed) {
    const args = argumentsOf(plan, flags, inputs);
    await killInSecondRound(args, env);
    const fresh = await sandbox.lispingWithEnv(env, ...args);
    // The hint does not repeat a command with `--env`, whose values may be secret.
    expect(fresh.stderr).toMatch(/`--resume`.*lisping hdfs rm/s);
    flags.push('--resume');
  }
  const checkPlaces = (passes: readonly Pass[]): void => {
    const lastReused = isResumed ? passes.findIndex(({ round }) => round === 2) : -1;
    expect(passes).toMatchObject(
      passes.map((_, step) => ({
        ranOn: onHadoop === 'the first pass' && step > 0 ? 'client' : 'yarn',
        reused: step <= lastReused,
      })),
    );
  };
  const outcome = await outcomeOf(plan, [...flags, '--fetch'], inputs, env, checkPlaces);
  if (plan === 'filtered.mjs')
    await checkRemoteCsv(outcome, `hdfs:///user/${cluster.user}/${inputs}`, env);
  else expect(outcome).toEqual(local.get(plan));
  // Neither the failed attempt nor an intermediate pass has left a file.
  const copy = `copy-${runs++}`;
  await hdfs(env, 'get', home, copy);
  expect(Object.keys(sandbox.readDirectory(copy))).toEqual(
    Object.keys(local.get(plan)!.files).map((name) => `out/${name}`),
  );
}
