// `npm run soak -- clusters [--secure] [NAME...]` repeats the runs on Hadoop that are listed in
// docs/reference/limits.md. A NAME is a key of SCENARIOS or a Hadoop version. Each run has a
// cluster of its own, and compares the bytes and counters of a word count with those of
// `lisping run`. A version and `default-memory` also run the dataset of join-case.ts. Versions
// before 3.4 need a JDK 8 in JAVA8_HOME. The NAME `three-workers` loads and updates a table
// instead: see on-three-workers.ts. The NAME `warehouse` loads a table of Hive by name: see
// on-warehouse.ts.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import {
  adminOf,
  clear,
  failOver,
  installSoftware,
  killNodeManager,
  onMaster,
  startCluster,
  stopCluster,
  type ClusterOptions,
  type HadoopCluster,
} from '@lisping/test-support/hadoop';
import { partsIn } from './case-runner.ts';
import { lisping, scratch, writeInput, type Printed } from './cluster-client.ts';
import { joinLikeLocalRun } from './join-case.ts';
import { loadWarehouse } from './on-warehouse.ts';

const THREE_WORKERS = 'three-workers';
const WAREHOUSE = 'warehouse';
const POLL_MS = 500;

interface Scenario {
  readonly cluster: Partial<ClusterOptions>;
  readonly maps: number;
  /** Hadoop properties for the job, as NAME=VALUE. */
  readonly properties?: readonly string[];
  /** Runs when about half of the maps are done. */
  readonly fault?: (cluster: HadoopCluster, application: Application) => Promise<unknown>;
  /** Runs after the word count, and throws if something is wrong. */
  readonly check?: (cluster: HadoopCluster, application: string) => Promise<void>;
}

const SCENARIOS: Readonly<Record<string, Scenario>> = {
  'dead-node': {
    cluster: { nodes: 2 },
    maps: 6,
    // One fits beside the master, two on the other node.
    properties: ['mapreduce.map.memory.mb=1024'],
    fault: (cluster, { amHostHttpAddress }) =>
      killNodeManager(
        cluster,
        cluster.nodeManagers.findIndex(
          (url) => new URL(url).port !== amHostHttpAddress.split(':')[1],
        ),
      ),
    check: mapsWereRepeated,
  },
  'default-memory': {
    cluster: { defaultMemory: true },
    maps: 1,
    check: (cluster) => joinLikeLocalRun('default-memory', cluster),
  },
  failover: { cluster: { ha: true }, maps: 6, fault: killActiveDaemons, check: failureIsExplained },
};

function onVersion(version: string): Scenario {
  assert.match(
    version,
    /^\d+(\.\d+){2}$/,
    `NAME is a version or one of ${[...Object.keys(SCENARIOS), THREE_WORKERS, WAREHOUSE].join(', ')}`,
  );
  const check = async (cluster: HadoopCluster): Promise<void> => {
    await joinLikeLocalRun(version, cluster);
    await failureIsExplained(cluster);
  };
  return { cluster: { version }, maps: 2, check };
}

/** The job throws on line 5 if the input has the word `poison`. */
const JOB = `import { job, sum } from 'lisping';
export default job({
  name: 'words',
  map(line, emit) {
    if (line === 'poison') throw new Error('poisoned');
    for (const word of line.split(' ')) emit(word, 1);
  },
  combine: sum,
  reduce: (word, counts, emit) => emit(word, sum(counts)),
});
`;

const TEXT = Array.from({ length: 20_000 }, (_, i) => `w${i % 997} é${i % 101} ${i}\n`).join('');

/** The fields of the ResourceManager's report that are used here. */
interface Application {
  /** In percent. The maps take it from 5 to 50. */
  readonly progress: number;
  readonly amHostHttpAddress: string;
}

async function countWords(name: string, scenario: Scenario, cluster: HadoopCluster): Promise<void> {
  await writeInput(cluster, 'text', TEXT);
  const splitBytes = String(Math.ceil(Buffer.byteLength(TEXT) / scenario.maps));
  const job = ['job.ts', '--input', 'text', '--split-bytes', splitBytes, '--reduces', '2'];
  const [here, there] = [join(scratch, `${name}-local`), join(scratch, `${name}-fetched`)];
  const local = await lisping(cluster, 'run', ...job, '--output', here);
  const properties = (scenario.properties ?? []).map((each) => `--property=${each}`);
  const submitting = lisping(
    cluster,
    'submit',
    ...job,
    ...properties,
    '--output=counts',
    '--fetch',
    there,
  );
  if (scenario.fault !== undefined)
    await scenario.fault(cluster, await halfway(cluster, submitting));
  const { error, counters, warnings, applications = [] } = await submitting;
  assert.equal(error, undefined);
  assert.deepEqual(partsIn(there).files, partsIn(here).files);
  assert.deepEqual({ counters, warnings }, { counters: local.counters, warnings: local.warnings });
  await scenario.check?.(cluster, applications[0] ?? '');
}

/** Waits until about half of the maps are done. */
async function halfway(cluster: HadoopCluster, submitting: Promise<Printed>): Promise<Application> {
  const admin = await adminOf(cluster);
  for (;;) {
    const text = await admin.request(`${cluster.resourceManager}/ws/v1/cluster/apps`);
    const { apps } = JSON.parse(text) as { apps?: { app?: Application[] } | null }; // YARN's API
    const [application] = apps?.app ?? [];
    if (application !== undefined && application.progress > 25 && application.progress < 50) {
      return application;
    }
    const ended = await Promise.race([submitting, sleep(POLL_MS, null)]);
    assert.equal(ended, null, `The job ended before the fault: ${JSON.stringify(ended)}`);
  }
}

/** The ResourceManager goes first, because the job cannot get containers until it is replaced. */
async function killActiveDaemons(cluster: HadoopCluster): Promise<void> {
  const resourceManager = await failOver(cluster, 'ResourceManager', { kill: true });
  await failOver(cluster, 'NameNode', { kill: true });
  const admin = await adminOf(cluster);
  const text = await admin.request(`${resourceManager}/ws/v1/cluster/apps`);
  assert.match(text, /"finalStatus":"UNDEFINED"/, 'The job ended before the second failover');
}

async function mapsWereRepeated(cluster: HadoopCluster, application: string): Promise<void> {
  const job = application.replace('application', 'job');
  const admin = await adminOf(cluster);
  const text = await admin.request(`${cluster.historyServer}/ws/v1/history/mapreduce/jobs/${job}`);
  assert.match(text, /"(killed|failed)MapAttempts":[1-9]/);
}

async function failureIsExplained(cluster: HadoopCluster): Promise<void> {
  await writeInput(cluster, 'poisoned', 'fine\npoison\n');
  const flags = ['--input=poisoned', '--output=none', '--property=mapreduce.map.maxattempts=1'];
  const { error } = await lisping(cluster, 'submit', 'job.ts', ...flags);
  assert.deepEqual(
    [error?.code, error?.where?.line, error?.record?.text],
    ['LISPING_E_JOB_THREW', 5, 'poison'],
    JSON.stringify(error),
  );
}

/**
 * Runs on-three-workers.ts as a process of its own, because it must be inside the cluster's private
 * network.
 */
async function runOnThreeWorkers(): Promise<void> {
  assert.ok(!secure, 'This case has no setup for Kerberos. Omit --secure');
  assert.ok(process.getuid?.() === 0, 'This case creates namespaces. Run it as root');
  await installSoftware(); // nothing can be downloaded from inside that network
  const script = fileURLToPath(new URL('on-three-workers.ts', import.meta.url));
  const [program = '', ...args] = onMaster([process.execPath, script], 3);
  // With this TMPDIR, the cluster's files are removed together with the scratch directory.
  const env = { ...process.env, TMPDIR: scratch };
  const master = spawn(program, args, { stdio: 'inherit', env });
  process.prependOnceListener('exit', () => master.kill('SIGKILL'));
  await once(master, 'exit');
  assert.ok(master.exitCode === 0, 'See the error above');
}

async function runScenario(name: string): Promise<void> {
  const scenario = SCENARIOS[name] ?? onVersion(name);
  const { cluster } = await startCluster({ secure, ...scenario.cluster });
  await countWords(name, scenario, cluster);
}

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { secure: { type: 'boolean', default: false } },
});
const { secure } = values;
process.env['LISPING_HADOOP_NAME'] = `soak ${process.pid}`;
for (const signal of ['SIGINT', 'SIGTERM'] as const) {
  process.once(signal, () => void clear(secure).finally(() => process.exit(130)));
}
writeFileSync(join(scratch, 'job.ts'), JOB);

const defaults = [
  ...Object.keys(SCENARIOS),
  '3.1.1',
  '3.3.6',
  '3.5.0',
  WAREHOUSE,
  ...(secure ? [] : [THREE_WORKERS]),
];
for (const name of positionals.length > 0 ? positionals : defaults) {
  try {
    if (name === THREE_WORKERS) await runOnThreeWorkers();
    else if (name === WAREHOUSE) await loadWarehouse(secure);
    else await runScenario(name);
    process.stdout.write(`${name}: equal\n`);
  } catch (error) {
    process.stdout.write(`${name}: FAILED: ${String(error)}\n`);
    process.exitCode = 1;
  } finally {
    await stopCluster(secure);
  }
}
