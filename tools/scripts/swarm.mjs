// Runs the protocol under the fault swarm on a range of clusters, and exits with 1 on a violation.
// The schedules depend on their number and on the seed, but not on the number of threads.
import { on } from 'node:events';
import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import { isMainThread, parentPort, Worker } from 'node:worker_threads';
import {
  EXCUSES,
  FAULT_KINDS,
  referenceWorkload,
  simulate,
  SIMULATION_LIMITS,
  swarmFaults,
  swarmKnobs,
} from '@lisping/sim';
import { CLUSTERS, optionsFor, withStragglersFromStart } from '@lisping/test-support/clusters';
import { Marks, MARKS, noMarks } from '@lisping/test-support/marks';
import { runCommandBatch } from './swarm-commands.mjs';

const USAGE = 'Usage: npm run -s swarm -- [SCHEDULES] [--seed TEXT] [--threads N]';

/**
 * A run of this many schedules also fails if a mark is never hit or a fault kind never injected.
 */
const FULL_COVERAGE_SCHEDULES = 20_000;
/** The most schedules that a worker runs per message. */
const BATCH = 100;

const [small] = CLUSTERS;
const reference = { ...referenceWorkload(), slots: 2, memo: true };

const command = (name, ...replicas) => ({ name, replicas, isCommand: true });

/**
 * Each cluster with its percentage of the schedules. The slowest come first, to balance the
 * threads. The commands take most of the time, since their schedules are far longer. The small
 * clusters reach rare states more cheaply, and count the marks and the excuses.
 */
const PLAN = [
  [1, command('word count', 200, 200)],
  [1, command('word count', 41, 199)],
  [3, command('word count', 11, 40)],
  [5, command('word count', 5, 10)],
  [5, command('word count', 2, 4)],
  [1, command('word count', 1, 1)],
  [4, command('dataset', 2, 12)],
  [0.25, { ...reference, name: 'reference, 200 replicas', replicas: 200, reduces: 64 }],
  [0.75, { ...reference, name: 'reference, 50 replicas', replicas: 50, reduces: 16 }],
  [4, { ...small, name: 'eight replicas', replicas: 8, reduces: 6, splitBytes: 90 }],
  [3, { ...small, name: 'one replica', replicas: 1, reduces: 1, splitBytes: 1 << 20 }],
  ...CLUSTERS.map((cluster) => [72 / CLUSTERS.length, cluster]),
];

function emptyTotals() {
  return { schedules: 0, events: 0, faults: {}, marks: noMarks(), excuses: {}, violations: [] };
}

function addCounts(totals, counts) {
  for (const [name, count] of Object.entries(counts)) totals[name] = (totals[name] ?? 0) + count;
}

/** Runs in a worker. A violation is recorded and the batch continues. */
async function runBatch({ planIndex, seed, schedules }) {
  const [, cluster] = PLAN[planIndex];
  if (cluster.isCommand) return await runCommandBatch(cluster, seed, schedules);
  const totals = emptyTotals();
  /** The excuses of the current schedule. Each counts once, however often it is needed. */
  const excuses = new Set();
  while (totals.schedules < schedules) {
    const result = simulate({
      ...optionsFor(cluster),
      seed: `${seed} ${cluster.name} ${totals.schedules}`,
      schedules: schedules - totals.schedules,
      faults: withStragglersFromStart(swarmFaults),
      knobs: swarmKnobs,
      observe: () => {
        excuses.clear();
        return [new Marks(totals.marks)];
      },
      onExcuse: (excuse) => {
        if (!excuses.has(excuse)) addCounts(totals.excuses, { [excuse]: 1 });
        excuses.add(excuse);
      },
    });
    totals.schedules += result.schedules;
    totals.events += result.events;
    addCounts(totals.faults, result.faults);
    // A run also stops at a job that fails legitimately, in which case all checks pass.
    if (result.checks.some(({ ok }) => !ok)) totals.violations.push(describe(cluster, result));
  }
  return totals;
}

function describe(cluster, { checks, failing: { seed, scenarios, knobs, faults } }) {
  return [
    `Violation on "${cluster.name}", seed ${JSON.stringify(seed)}`,
    ...checks.filter(({ ok }) => !ok).map(({ name, detail }) => `${name}: ${detail}`),
    `scenarios ${scenarios.join(', ') || 'none'}`,
    `knobs ${JSON.stringify(knobs)}`,
    `faults ${JSON.stringify(faults)}`,
  ].join('\n  ');
}

function planBatches(schedules, seed) {
  const batches = [];
  let [percent, planned] = [0, 0];
  for (const [planIndex, [share]] of PLAN.entries()) {
    percent += share;
    const end = Math.round((schedules * percent) / 100);
    while (planned < end) {
      const size = Math.min(BATCH, end - planned);
      batches.push({ planIndex, seed: `${seed} ${planned}`, schedules: size });
      planned += size;
    }
  }
  return batches;
}

/** Starts a worker that takes batches from the shared queue until it is empty. */
function runWorker(queue, onResult) {
  const worker = new Worker(new URL(import.meta.url), { resourceLimits: SIMULATION_LIMITS });
  return new Promise((resolve, reject) => {
    const next = () => {
      if (queue.length > 0) worker.postMessage(queue.shift());
      else worker.terminate().then(resolve, reject);
    };
    worker.on('error', reject);
    worker.on('message', (result) => {
      onResult(result);
      next();
    });
    next();
  });
}

const format = (number) => number.toLocaleString('en-US');

/** Prints a table of counts and returns the names whose count is zero. */
function printCounts(title, names, counts) {
  console.log(`\n${title}`);
  for (const name of names) console.log(`${format(counts[name] ?? 0).padStart(9)}  ${name}`);
  return names.filter((name) => !counts[name]);
}

async function main() {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      seed: { type: 'string', default: 'swarm' },
      threads: { type: 'string', default: String(availableParallelism()) },
    },
  });
  const [schedules, threads] = [Number(positionals[0] ?? 2000), Number(values.threads)];
  if (![schedules, threads].every((count) => Number.isSafeInteger(count) && count > 0)) {
    console.error(USAGE);
    process.exit(2);
  }

  const started = performance.now();
  const queue = planBatches(schedules, values.seed);
  const totals = emptyTotals();
  const onResult = (result) => {
    totals.schedules += result.schedules;
    totals.events += result.events;
    addCounts(totals.faults, result.faults);
    addCounts(totals.marks, result.marks);
    addCounts(totals.excuses, result.excuses);
    totals.violations.push(...result.violations);
    for (const violation of result.violations) console.log(`\n${violation}`);
  };
  const progress = setInterval(() => {
    console.error(`${format(totals.schedules)} of ${format(schedules)} schedules`);
  }, 60_000);
  await Promise.all(Array.from({ length: threads }, () => runWorker(queue, onResult)));
  clearInterval(progress);

  const unseen = [
    ...printCounts('Faults injected', FAULT_KINDS, totals.faults),
    ...printCounts('Marks hit', MARKS, totals.marks),
  ];
  printCounts('Schedules that needed an excuse', EXCUSES, totals.excuses);
  if (unseen.length > 0) console.log(`\nNever seen: ${unseen.join('; ')}`);
  const seconds = Math.round((performance.now() - started) / 1000);
  console.log(
    `\n${format(totals.schedules)} schedules (seed "${values.seed}"), ` +
      `${format(totals.events)} events, ${seconds} s, ${totals.violations.length} violations`,
  );
  const lacksCoverage = schedules >= FULL_COVERAGE_SCHEDULES && unseen.length > 0;
  if (totals.violations.length > 0 || lacksCoverage) process.exitCode = 1;
}

if (isMainThread) await main();
else
  for await (const [batch] of on(parentPort, 'message'))
    parentPort.postMessage(await runBatch(batch));
