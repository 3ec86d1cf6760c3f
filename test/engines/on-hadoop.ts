// Runs plans on Hadoop, and compares them with the local engine. Lisping's planning, mappers,
// reducers and commit are the same on the local runner, which is several times cheaper than YARN.
import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { dirname } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { hadoopCluster, installLocalRunner } from '../support/hadoop/index.ts';
import { BIN } from '../support/lisping.ts';
import { argumentsOf, useConformance, type Pass, type Plan } from './conformance.ts';

interface HadoopRun {
  readonly plan: Plan;
  /** How a job is started. The local runner takes the place of YARN behind `--via cli`. */
  readonly route: 'the local runner' | 'YARN via http' | 'YARN with Kerberos';
  /** The passes that Hadoop runs. The client runs the others. */
  readonly passes: 'every pass' | 'every pass, resumed' | 'the first pass';
}

export function runOf(plan: Plan, route: HadoopRun['route']): HadoopRun {
  // These two have many passes, and also show that the client can continue from Hadoop's output.
  const isLong = plan === 'dataset.mjs' || plan === 'values.mjs';
  return { plan, route, passes: isLong ? 'the first pass' : 'every pass' };
}

/** These plans need the error of a failed task, which only YARN reports. */
export const WITH_FAILED_TASKS: readonly Plan[] = ['filtered.mjs', 'converted.mjs', 'lookup.mjs'];

/**
 * The plans that `.ci/run` runs on the local runner. Between them, they have each way in which a
 * pass reads, shuffles and writes on Hadoop. The tier `full` runs the others.
 */
export const HADOOP_PLANS: readonly Plan[] = [
  'one-pass.mjs',
  'dataset.mjs',
  'joins.mjs',
  'values.mjs',
  'parquet.mjs',
  'partitions.mjs',
  'table.mjs',
  'monorepo.mjs',
];

/** These plans fail their first attempt, unless a parameter prevents it. */
const FAILING_ONCE: readonly Plan[] = ['one-pass.mjs', 'diamond.mjs'];

type Variables = Readonly<Record<string, string>>;

/** Defines a test for each run. */
export function testOnHadoop(runs: readonly HadoopRun[]): void {
  const { sandbox, local, outcomeOf, expectFailedRule } = useConformance([
    ...new Set(runs.map(({ plan }) => plan)),
  ]);

  test.each(runs)(
    '$plan on $route, $passes, equals a local run',
    { timeout: 1_800_000 },
    compareOnHadoop,
  );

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
   * Returns the cluster of a route, and the variables and the flags with which `lisping submit`
   * takes that route.
   */
  async function connect(route: HadoopRun['route']) {
    const cluster = await (route === 'YARN with Kerberos'
      ? hadoopCluster({ secure: true })
      : hadoopCluster());
    const env = {
      HADOOP_CONF_DIR: cluster.conf,
      HADOOP_HOME: dirname(dirname(cluster.command)),
      ...(cluster.env ?? { HADOOP_USER_NAME: cluster.user }),
    };
    if (route !== 'the local runner') return { cluster, env, flags: ['--via=http'] };
    env.HADOOP_HOME = sandbox.file('local-runner');
    installLocalRunner(cluster, env.HADOOP_HOME);
    return { cluster, env, flags: ['--via=cli'] };
  }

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
    const home = `${HDFS_HOME}/run-${randomUUID()}`;
    const flags = ['submit', ...routeFlags, `--output=${home}/out`];
    // The local runner makes no second attempt.
    if (route === 'the local runner' && FAILING_ONCE.includes(plan))
      flags.push('--param=throws=no');
    if (onHadoop !== 'the first pass') flags.push('--local-bytes=0');
    // The run below needs the output directory, so it also shows that this one has left nothing.
    if (plan === 'lookup.mjs') await expectFailedRule(flags, inputs, env);
    const isResumed = onHadoop === 'every pass, resumed';
    if (isResumed) {
      // The plan reads the clock, and so is not resumed by default.
      flags.push('--resume');
      await killInSecondRound(argumentsOf(plan, flags, inputs), env);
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
    expect(outcome).toEqual(local.get(plan));
    // On a CSV file in HDFS, the local engine also discards a tentative pass.
    if (plan === 'filtered.mjs' || plan === 'converted.mjs') {
      const inHdfs = `hdfs:///user/${cluster.user}/${inputs}`;
      const onClient = await outcomeOf(plan, ['run', '--workers=2', '--output'], inHdfs, env);
      expect(onClient).toEqual(local.get(plan));
    }
    // Neither the failed attempt nor an intermediate pass has left a file.
    const copy = `copy-${randomUUID()}`;
    await hdfs(env, 'get', home, copy);
    expect(Object.keys(sandbox.readDirectory(copy))).toEqual(
      Object.keys(local.get(plan)!.files).map((name) => `out/${name}`),
    );
  }
}
