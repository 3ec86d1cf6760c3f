// The case `three-workers` of on-clusters.ts, which starts this program on the master of a private
// network.
//
// Three hosts without Node each run a DataNode and a NodeManager. JSON events are loaded into a
// Delta Lake table in HDFS, and then corrected with `--update`. One worker loses power while it
// runs a task of the pass that writes the update's files. Each step also runs locally, on a copy of
// the table as it was before the step, and both runs must add and remove the same data files.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { adminOf, killWorker, startCluster } from '@lisping/test-support/hadoop';
import { lisping, scratch, writeInput, type Printed } from './cluster-client.ts';

const POLL_MS = 200;
const EVENTS = 12_000;
const EVENTS_PER_DAY = 4000;
const DAY_MS = 86_400_000;

const PROGRAMS = {
  'events.ts': `import { day, jsonLines, parquet, read } from 'lisping';
const fields = {
  id: 'int',
  at: 'timestamp',
  shipped: 'timestamp?',
  customer: { id: 'int', city: 'string' },
  items: [{ sku: 'string', price: 'decimal(9,2)' }],
} as const;
export const format = parquet({ schema: { ...fields, day: 'day' } });
export const events = read('events', jsonLines({ schema: fields }))
  .map((event) => ({ ...event, day: day(event.at) }));
`,
  'load.ts': `import { events, format } from './events.ts';
export default events.write(format, { partitionBy: ['day'] });
`,
  'update.ts': `import { read } from 'lisping';
import { events, format } from './events.ts';
export default read('table', format).merge(events, 'id', 'id').write(format, { partitionBy: ['day'] });
`,
};

/** Returns one line of JSON. The time of an event grows with its id. */
function formatEvent(id: number, isShipped: boolean): string {
  const at = Date.UTC(2026, 2, 1) + id * (DAY_MS / EVENTS_PER_DAY);
  const event = {
    id,
    at: new Date(at),
    shipped: isShipped ? new Date(at + DAY_MS) : null,
    customer: { id: id % 997, city: ['Zürich', '東京', 'tab\tand\nline'][id % 3] },
    items: Array.from({ length: id % 4 }, (_, i) => ({ sku: `s${id + i}`, price: id / 100 })),
  };
  return `${JSON.stringify(event)}\n`;
}

async function succeed(...args: string[]): Promise<Printed> {
  const printed = await lisping(cluster, ...args);
  assert.ok(printed.error === undefined, `${args.join(' ')}: ${JSON.stringify(printed.error)}`);
  return printed;
}

/** A line of a commit in a Delta Lake log, with the fields that are used here. */
interface Action {
  readonly add?: { path: string; size: number; partitionValues: object; stats: string };
  readonly remove?: { path: string };
}

/** The data files that a commit adds and removes. */
interface Commit {
  readonly added: readonly object[];
  readonly removed: readonly string[];
}

function readCommit(table: string, version: number): Commit {
  const log = join(scratch, table, '_delta_log', `${String(version).padStart(20, '0')}.json`);
  const lines = readFileSync(log, 'utf8').trim().split('\n');
  const actions = lines.map((line) => JSON.parse(line) as Action); // Delta Lake's protocol
  const added = actions
    .flatMap(({ add }) => add ?? [])
    .map(({ path, size, partitionValues, stats }) => {
      const bytes = readFileSync(join(scratch, table, decodeURIComponent(path)));
      const sha256 = createHash('sha256').update(bytes).digest('hex');
      // Each run writes into a directory with a random name.
      return { name: path.replace(/lisping-[^/]+\//, ''), size, partitionValues, stats, sha256 };
    });
  return { added, removed: actions.flatMap(({ remove }) => remove?.path ?? []) };
}

/**
 * Downloads the table to `fetched-VERSION`, and compares that version's commit with the local
 * table's.
 */
async function compareCommits(version: number): Promise<Commit> {
  await succeed('hdfs', 'get', 'table', `fetched-${version}`);
  const commit = readCommit(`fetched-${version}`, version);
  assert.deepEqual(commit, readCommit(`local-${version}`, version));
  report(
    `version ${version}: ${commit.added.length} files added, ${commit.removed.length} removed`,
  );
  return commit;
}

/** A task attempt whose Node process is running. */
interface RunningAttempt {
  readonly id: string;
  readonly task: string;
  readonly job: string;
  readonly host: string;
}

/**
 * Finds the running attempts among the workers' processes, which the master can see. Hadoop's own
 * reports would not do: they call an attempt running long before its Node has started.
 */
function findRunningAttempts(): RunningAttempt[] {
  return readdirSync('/proc').flatMap((pid) => {
    if (!readProcessFile(pid, 'cmdline')[0]?.endsWith('lisping-node/bin/node')) return [];
    const environment = readProcessFile(pid, 'environ');
    const variable = (name: string): string | undefined =>
      environment.find((entry) => entry.startsWith(`${name}=`))?.slice(name.length + 1);
    const id = variable('mapreduce_task_attempt_id');
    const task = variable('mapreduce_task_id');
    const job = variable('mapreduce_job_id');
    const host = variable('NM_HOST');
    return id && task && job && host ? [{ id, task, job, host }] : [];
  });
}

function readProcessFile(pid: string, name: 'cmdline' | 'environ'): string[] {
  try {
    return readFileSync(`/proc/${pid}/${name}`, 'utf8').split('\0');
  } catch {
    return []; // the entry is not a process, or the process has ended
  }
}

/** The fields of the ResourceManager's report that are used here. */
interface Application {
  readonly id: string;
  readonly amHostHttpAddress?: string;
}

/** Returns the cluster's applications, the oldest first. */
async function listApplications(): Promise<Application[]> {
  const text = await admin.request(`${cluster.resourceManager}/ws/v1/cluster/apps`);
  const { apps } = JSON.parse(text) as { apps: { app: Application[] } }; // YARN's API
  return apps.app.toSorted((a, b) => a.id.localeCompare(b.id));
}

/**
 * Waits for a reduce attempt of the cluster's `jobNumber`th job, kills its worker, and returns the
 * attempt. The host of the application master is spared, so that the job's history records what
 * became of the attempt.
 */
async function killBusyWorker(
  jobNumber: number,
  submitting: Promise<Printed>,
): Promise<RunningAttempt> {
  for (;;) {
    const application = (await listApplications())[jobNumber - 1];
    const attempt =
      application &&
      findRunningAttempts().find(
        ({ id, job, host }) =>
          job === application.id.replace('application', 'job') &&
          id.includes('_r_') &&
          !application.amHostHttpAddress?.startsWith(`${host}:`),
      );
    if (attempt !== undefined) {
      await killWorker(cluster, attempt.host);
      report(`killed ${attempt.host} during ${attempt.id}`);
      return attempt;
    }
    const ended = await Promise.race([submitting, sleep(POLL_MS, null)]);
    assert.ok(ended === null, `The run ended before the fault: ${JSON.stringify(ended)}`);
  }
}

async function assertRepeatedElsewhere({ job, task, host }: RunningAttempt): Promise<void> {
  const text = await admin.request(
    `${cluster.historyServer}/ws/v1/history/mapreduce/jobs/${job}/tasks/${task}/attempts`,
  );
  const { taskAttempts } = JSON.parse(text) as {
    // The history server's API.
    taskAttempts: { taskAttempt: { state: string; nodeHttpAddress: string }[] };
  };
  const isRepeated = taskAttempts.taskAttempt.some(
    ({ state, nodeHttpAddress }) =>
      state === 'SUCCEEDED' && !nodeHttpAddress.startsWith(`${host}:`),
  );
  assert.ok(isRepeated, `No other worker repeated the task: ${text}`);
}

function report(text: string): void {
  process.stderr.write(`${Math.round(process.uptime())} s: ${text}\n`);
}

// The cluster needs no shutdown: all processes of the hosts end with this one.
const { cluster } = await startCluster({ nodes: 3, separateHosts: true });
const admin = await adminOf(cluster);
report('the cluster is up');

for (const [name, text] of Object.entries(PROGRAMS)) writeFileSync(join(scratch, name), text);
const events = Array.from({ length: EVENTS }, (_, id) => formatEvent(id, id % 5 === 0));
await writeInput(cluster, 'events.jsonl', events.join(''));
// The changes leave the first day alone, correct the second and the third, and add a fourth.
const changes = Array.from({ length: EVENTS / 8 }, (_, i) =>
  formatEvent(EVENTS_PER_DAY + 8 * i, true),
);
await writeInput(cluster, 'changes.jsonl', changes.join(''));
const onYarn = ['--output=table', '--ship-node', '--local-bytes=0'];

const load = ['load.ts', '--input=events.jsonl', '--delta', '--split-bytes=600KiB', '--reduces=3'];
await succeed('run', ...load, '--output=local-0');
const { applications: loadJobs = [] } = await succeed('submit', ...load, ...onYarn);
const loaded = await compareCommits(0);

const update = ['update.ts', '--input=events=changes.jsonl', '--update', '--reduces=3'];
cpSync(join(scratch, 'fetched-0'), join(scratch, 'local-1'), { recursive: true });
const local = await succeed('run', ...update, '--input=table=local-1', '--output=local-1');
const updating = succeed('submit', ...update, '--input=table=table', ...onYarn);
const lastJob = loadJobs.length + (local.passes?.length ?? 1);
const victim = await killBusyWorker(lastJob, updating);
const { counters, warnings } = await updating;
const { removed } = await compareCommits(1);
assert.ok(removed.length > 0, 'The update replaced no file');
assert.ok(removed.length < loaded.added.length, 'The update kept no file');
assert.deepEqual({ counters, warnings }, { counters: local.counters, warnings: local.warnings });
await assertRepeatedElsewhere(victim);
