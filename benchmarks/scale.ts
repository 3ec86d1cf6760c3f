/**
 * Times a workload model with 10,000 replicas, a million tasks and one simulated hour. The baseline
 * is the same event queue with an empty handler.
 *
 *     npm run -s bench -- scale [replicas] [jobs]
 */
import { cpus } from 'node:os';
import type {
  ModelJob,
  ModelWorkload,
} from '../packages/sim/test/simulator/support/model/model.ts';
import { simulateModel } from '../packages/sim/test/simulator/support/model/simulate-model.ts';
import { emptyLoopRate, hash, measure } from './measure.ts';

const HOUR = 3600e6;
const MAPS = 998;
const REDUCES = 2;
const SLOTS = 2;

/**
 * Spreads job arrivals evenly over the hour. Tasks take 20 to 60 s, which keeps the slots about
 * half busy at 10 replicas per job.
 */
function workloadOf(count: number): ModelWorkload {
  const last = HOUR - 150e6;
  const jobs: ModelJob[] = [];
  for (let number = 0; number < count; number++) {
    const durations = (salt: number, tasks: number): number[] =>
      Array.from({ length: tasks }, (_, task) => 20e6 + (hash(number, task + salt) % 40e6));
    jobs.push({
      id: `job-${number}`,
      after: Math.floor((last * number) / Math.max(1, count - 1)),
      maps: { count: MAPS, durations: durations(0, MAPS) },
      reduces: { count: REDUCES, durations: durations(MAPS, REDUCES) },
      inputBytes: MAPS * 128 * 1024 * 1024,
      shuffleBytes: MAPS * 256 * 1024,
      outputBytes: 64 * 1024 * 1024,
    });
  }
  return { name: `${count} jobs`, jobs };
}

const replicas = Number(process.argv[2] ?? 10_000);
const jobs = Number(process.argv[3] ?? 1_000);
const million = (value: number): string => `${(value / 1e6).toFixed(2)} M`;

console.log(`${process.version}, ${cpus()[0]?.model ?? 'unknown'}, ${cpus().length} cores`);
const empty = emptyLoopRate(30_000, 5e6);
const workload = workloadOf(jobs);
const {
  wallSeconds: wall,
  cpuSeconds: cpu,
  result,
} = measure(() =>
  simulateModel({
    workload,
    replicas,
    slots: SLOTS,
    failRate: 0,
    seed: 'scale',
    schedules: 1,
    keepGoing: false,
    faults: null,
    timing: {
      heartbeatInterval: 10e6,
      leaseDuration: 30e6,
      suspectTimeout: 25e6,
      expiryTimeout: 40e6,
      clientPollInterval: 20e6,
    },
  }),
);
const peak = process.resourceUsage().maxRSS / 1024;
const { events, model, tasks, simulatedMicroseconds, verdict, checks } = result;
const attempts = tasks.map.attempts + tasks.reduce.attempts;
const minutes = (time: number): string => (time / 60e6).toFixed(1);

console.log(
  `\n${replicas} replicas of ${SLOTS} slots, ${jobs} jobs of ${MAPS} maps and ${REDUCES} reduces, heartbeat 10 s: ${verdict}`,
);
console.log(`  simulated                     ${minutes(simulatedMicroseconds)} minutes`);
console.log(`  wall                          ${wall.toFixed(1)} s`);
console.log(`  CPU of all threads            ${cpu.toFixed(1)} s`);
console.log(`  peak RSS                      ${peak.toFixed(0)} MB`);
console.log(`  events                        ${million(events)}`);
console.log(`  events/s                      ${million(events / wall)}/s`);
console.log(`  events per second of CPU      ${million(events / cpu)}/s`);
console.log(`  empty handler, 30,000 pending ${million(empty)}/s`);
console.log(`  of the empty loop             ${((100 * events) / cpu / empty).toFixed(1)} %`);
console.log(`  task attempts                 ${attempts}`);
console.log(`  slot utilization              ${(100 * model.slotUtilization).toFixed(1)} %`);
console.log(
  `  job latency, median and max   ${minutes(model.latency.p50)} and ${minutes(model.latency.max)} minutes`,
);
for (const { name, ok, detail } of checks) {
  if (!ok) console.log(`  VIOLATED ${name}: ${detail ?? ''}`);
}
process.exitCode = verdict === 'passed' ? 0 : 1;
