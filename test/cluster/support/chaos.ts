// Runs a job on real processes while injecting faults. A seed determines the faults and the points
// in the job at which they start, but not the interleaving of the processes.
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { readStatus } from '@lisping/runtime/cluster';
import type { ClusterStatus } from '@lisping/core/protocol';
import * as fc from 'fast-check';
import { beforeAll, expect, test } from 'vitest';
import { lispingBuild } from '../../../packages/cli/src/version.ts';
import { FaultyCluster, LEASE_SECONDS, REPLICAS, type Fault } from './faulty-cluster.ts';
import { jobFile } from '../../support/jobs.ts';
import { createSandbox, useSandbox, parseJson, type Sandbox } from '../../support/lisping.ts';

const POLL_MS = 100;
/** A fault that a job outran, or did not run into, is injected earlier into the next job. */
const MAX_JOBS = 5;

/** It sleeps instead of computing. Its output shows any lost, repeated or reordered record. */
const FILES = {
  'job.ts': jobFile(
    `map(line, emit, context) {
       sleep(context, 150);
       context.counter('lines');
       for (let key = 0; key < 300; key++) emit('k' + key, line + ':' + key + '.'.repeat(40));
     },
     reduce(key, values, emit, context) { sleep(context, 10); emit(key, [...values].join()); },`,
    `const sleep = (context, ms) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms * Number(context.parameter('sleep', '1')));`,
  ),
  'in.txt': Array.from({ length: 45 }, (_, line) => `line ${1000 + line}\n`).join(''),
};
/** Nine maps of five lines each. */
const RUN = 'run job.ts --input in.txt --split-bytes 50 --reduces 3 --json'.split(' ');

/** A run takes three consecutive entries and a random one, so any five runs in a row cover all. */
const FAULTS: readonly Fault[] = [
  { kind: 'kill', target: 'replica' },
  { kind: 'pause', target: 'primary' },
  { kind: 'slow', target: 'shuffle' },
  { kind: 'kill', target: 'primary' },
  { kind: 'cut', target: 'uplink' },
  { kind: 'disk-full', target: 'replica' },
  { kind: 'wipe', target: 'replica' },
  { kind: 'truncate', target: 'shuffle' },
  { kind: 'cut', target: 'client' },
  { kind: 'pause', target: 'replica' },
  { kind: 'disk-full', target: 'primary' },
  { kind: 'slow', target: 'uplink' },
  { kind: 'stall', target: 'uplink' },
  { kind: 'truncate', target: 'uplink' },
  { kind: 'stall', target: 'shuffle' },
];

interface PlannedFault {
  readonly fault: Fault;
  readonly replica: number;
  /** The job's progress at which the fault starts. The maps are the first 50%. */
  readonly percent: number;
  /** From the fault's first effect. Some faults are shorter than the lease, and some expire it. */
  readonly durationMs: number;
}

async function planFaults(seed: number): Promise<PlannedFault[]> {
  const planned = fc.record({
    fault: fc.constantFrom(...FAULTS),
    replica: fc.nat(REPLICAS - 1),
    percent: fc.nat(90),
    durationMs: fc.integer({ min: 200, max: 2000 * LEASE_SECONDS }),
  });
  return (await fc.sample(fc.noBias(planned), { seed, numRuns: 4 })).map((each, index) => {
    const fault = index < 3 ? FAULTS[(3 * seed + index) % FAULTS.length]! : each.fault;
    // A fault that hits only transfers or writes must start while the job still has them ahead.
    const isEarly = fault.target === 'shuffle' || fault.kind === 'disk-full';
    return { ...each, fault, percent: isEarly ? each.percent >> 2 : each.percent };
  });
}

function hashFiles(sandbox: Sandbox, directory: string): string[] {
  return readdirSync(sandbox.file(directory)).map((name) => {
    const bytes = readFileSync(sandbox.file(`${directory}/${name}`));
    return `${name} ${createHash('sha256').update(bytes).digest('hex')}`;
  });
}

/** What a run without faults gives. */
interface Expected {
  readonly files: string[];
  readonly counters: unknown;
}

async function runLocally(sandbox: Sandbox): Promise<Expected> {
  const result = await sandbox.lisping(...RUN, '--output', 'out', '--param', 'sleep=0');
  expect(result.code, result.stdout).toBe(0);
  return { files: hashFiles(sandbox, 'out'), counters: parseJson(result)['counters'] };
}

class ChaosRun {
  readonly sandbox = createSandbox(FILES);
  readonly cluster: FaultyCluster;
  /** The timeline that a failed test prints. */
  readonly log: string[] = [];
  /** Nodes with an active fault. A node has one at a time. */
  readonly #busy = new Set<string>();
  readonly #expected: Expected;
  #isStopped = false;
  #client: ReturnType<Sandbox['start']> | undefined;

  constructor(expected: Expected, hasSmallDisks: boolean) {
    this.#expected = expected;
    this.cluster = new FaultyCluster(this.sandbox, { hasSmallDisks });
  }

  /** Runs and checks one job. Returns the faults that had no effect on it. */
  async runJob(output: string, faults: readonly PlannedFault[]): Promise<PlannedFault[]> {
    const flags = ['--on', this.cluster.address, '--secret-file', 'secret', '--output', output];
    const client = (this.#client = this.sandbox.start(...RUN, ...flags));
    const isRunning = (): boolean =>
      (client.process.exitCode ?? client.process.signalCode) === null;
    const waiting = new Set(faults);
    const injections = new Map<PlannedFault, Promise<boolean>>();
    while (isRunning()) {
      const status = waiting.size === 0 ? null : await this.status();
      for (const planned of waiting) {
        if (status === null || !this.#isDue(planned, status)) continue;
        waiting.delete(planned);
        injections.set(planned, this.#inject(planned, isRunning));
        // Injecting makes the status outdated.
        break;
      }
      if (existsSync(this.sandbox.file(output))) {
        expect(hashFiles(this.sandbox, output)).toEqual(this.#expected.files);
      }
      // A fault that fails to inject or heal fails the test at once.
      const tick = sleep(POLL_MS);
      await Promise.race([tick, Promise.all([tick, ...injections.values()])]);
    }
    const missed: PlannedFault[] = [];
    for (const planned of faults) if (!(await injections.get(planned))) missed.push(planned);

    const result = await client.result;
    this.#note('job ended', { code: result.code, stderr: result.stderr });
    const hasFullDisk = [...injections.keys()].some(({ fault }) => fault.kind === 'disk-full');
    if (result.code !== 0 && hasFullDisk) {
      expect(parseJson(result)).toMatchObject({ error: { code: 'LISPING_E_DISK_FULL' } });
      expect(existsSync(this.sandbox.file(output))).toBe(false);
    } else {
      expect(result.code, result.stdout).toBe(0);
      expect(hashFiles(this.sandbox, output)).toEqual(this.#expected.files);
      expect(parseJson(result)['counters']).toEqual(this.#expected.counters);
    }
    expect(readdirSync(this.sandbox.path).filter((name) => name.startsWith('.'))).toEqual([]);
    return missed.map((planned) => ({ ...planned, percent: planned.percent >> 1 }));
  }

  /** Bypasses the proxies. Returns null while the primary is down. */
  status(): Promise<ClusterStatus | null> {
    const [on, secretFile] = [this.cluster.primary.address, this.sandbox.file('secret')];
    return readStatus({ on, secretFile, version: lispingBuild() }).catch(() => null);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#client?.process.kill('SIGKILL');
    await this.cluster.stop();
    this.sandbox.remove();
  }

  /** A fault is due if the job runs, and a targeted replica takes part in it. */
  #isDue(planned: PlannedFault, { jobs, replicas }: ClusterStatus): boolean {
    const job = jobs.find(({ status }) => status === 'running');
    const node = nodeOf(planned);
    if (job === undefined || this.#busy.has(node)) return false;
    if (50 * (job.progress.mapProgress + job.progress.reduceProgress) < planned.percent)
      return false;
    const { address } = this.cluster.replicas[planned.replica]!.shuffle;
    return (
      !node.startsWith('replica') ||
      replicas.some((it) => it.endpoint === address && it.running + it.mapOutputs > 0)
    );
  }

  /** Resolves once the fault is healed, to whether it had an effect before the job ended. */
  async #inject(planned: PlannedFault, isRunning: () => boolean): Promise<boolean> {
    this.#busy.add(nodeOf(planned));
    this.#note('inject', planned);
    const active = await this.cluster.inject(planned.fault, planned.replica);
    while (isRunning() && !active.hasEffect()) await sleep(POLL_MS);
    const hadEffect = isRunning();
    if (hadEffect) await sleep(planned.durationMs);
    // After a failed test, healing would leave a daemon running.
    if (!this.#isStopped) await active.heal();
    this.#note('healed', { ...planned, hadEffect });
    this.#busy.delete(nodeOf(planned));
    return hadEffect;
  }

  #note(event: string, fields: object): void {
    this.log.push(`${new Date().toISOString()} TEST ${event} ${JSON.stringify(fields)}`);
  }
}

function nodeOf({ fault: { target }, replica }: PlannedFault): string {
  return target === 'primary' || target === 'client' ? target : `replica-${replica}`;
}

/** Returns the logs of the test and of all daemons, in the order of time. */
function timelineOf({ cluster, log }: ChaosRun): string {
  const logs = cluster.daemons.flatMap(({ events }, index) =>
    events.map(
      ({ time, ...event }) =>
        `${String(time)} ${index === 0 ? 'primary' : `replica-${index - 1}`} ${JSON.stringify(event)}`,
    ),
  );
  return [...log, ...logs].sort((a, b) => a.slice(0, 24).localeCompare(b.slice(0, 24))).join('\n');
}

async function survive(
  run: ChaosRun,
  planned: readonly PlannedFault[],
  signal: AbortSignal,
): Promise<void> {
  await run.cluster.start();
  let faults = planned;
  for (let job = 0; job < MAX_JOBS && faults.length > 0; job++) {
    faults = await run.runJob(`out-${job}`, faults);
  }
  expect(faults, 'faults without effect').toEqual([]);

  // The cluster recovers: every replica is back, and no attempt or map output is left.
  const idle = async (): Promise<number | undefined> =>
    (await run.status())?.replicas.filter((it) => it.state === 'idle' && it.mapOutputs === 0)
      .length;
  while ((await idle()) !== REPLICAS) await sleep(POLL_MS, null, { signal });
}

/** Declares one test for each seed. Each has a cluster of its own, and they run concurrently. */
export async function testChaos(seeds: readonly number[]): Promise<void> {
  const local = useSandbox(FILES);
  let expected: Expected;
  beforeAll(async () => {
    expected = await runLocally(local);
  });

  for (const seed of seeds) {
    const faults = await planFaults(seed);
    const fillsDisk = faults.some(({ fault }) => fault.kind === 'disk-full');
    test(
      `seed ${seed}: the output is that of a local run`,
      { concurrent: true, tags: fillsDisk ? ['needs-mount'] : [] },
      async ({ onTestFailed, onTestFinished, signal }) => {
        const run = new ChaosRun(expected, fillsDisk);
        onTestFinished(() => run.stop());
        onTestFailed(() => {
          const repeat = `LISPING_TIERS=full FC_SEED=${seed} FC_RUNS=1 npm test -- chaos`;
          process.stderr.write(`\n${timelineOf(run)}\nRepeat with: ${repeat}\n`);
        });
        await survive(run, faults, signal);
      },
    );
  }
}
