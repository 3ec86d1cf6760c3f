/**
 * Times the simulator on the reference workload. The baseline is the same event queue with an empty
 * handler.
 *
 *     npm run -s bench -- sim [seconds] [fail-rate]
 *
 * It runs in a thread with the same limits as that of `lisping sim`.
 */
import { cpus } from 'node:os';
import { isMainThread, Worker } from 'node:worker_threads';
import { SIMULATION_LIMITS } from '@lisping/sim';
import { emptyLoopRate, measure, type Timing } from './measure.ts';
import { run } from './reference.ts';

/** Formats events per wall-clock second and per CPU second. */
function rate(events: number, { wallSeconds, cpuSeconds }: Timing): string {
  const million = (seconds: number): string => (events / seconds / 1e6).toFixed(2);
  return `${million(wallSeconds)} M/s (${million(cpuSeconds)} M per second of CPU)`;
}

function line(what: string, figure: string | number): void {
  console.log(`  ${what.padEnd(32)}${figure}`);
}

/** Prints the throughput, along with the schedule size and memo hit rate that explain it. */
function reference(seconds: number, failRate: number, emptyPerSecond: number): void {
  run(60, failRate, 'warm');
  const one = measure(() => run(100, failRate, 'probe')).wallSeconds / 100;
  const schedules = Math.max(50, Math.round(seconds / one));
  let result = run(1, failRate, 'bench');
  const all = measure(() => {
    result = run(schedules, failRate, 'bench');
  });
  const { wallSeconds, cpuSeconds } = all;
  const { events, simulatedMicroseconds, memo } = result;
  const simulated = simulatedMicroseconds / 1e6;
  const hits = (100 * memo.hits) / (memo.hits + memo.misses);
  const title = `reference workload, fail-rate ${failRate}, ${schedules} schedules`;
  console.log(`\n${title}: ${result.verdict}`);
  line('events/s', rate(events, all));
  line(
    'of the empty loop',
    `${((100 * events) / cpuSeconds / emptyPerSecond).toFixed(1)} %, by CPU`,
  );
  line('schedules/s', (schedules / wallSeconds).toFixed(1));
  line('simulated : real', Math.round(simulated / wallSeconds));
  line('events per schedule', Math.round(events / schedules));
  line('simulated seconds per schedule', (simulated / schedules).toFixed(1));
  line('memo hits', `${hits.toFixed(2)} %`);
  line('wall', `${wallSeconds.toFixed(1)} s`);
  const each = ((1000 * cpuSeconds) / schedules).toFixed(2);
  line('CPU of all threads', `${cpuSeconds.toFixed(1)} s, ${each} ms per schedule`);
}

/** Prints the cost per event by cluster size. It should grow only logarithmically. */
function replicas(): void {
  console.log('\nthe same job without faults, by replicas');
  let least = 0;
  for (const [count, schedules] of [
    [50, 200],
    [500, 30],
    [5_000, 4],
  ] as const) {
    // Without faults the makespan is unused. Passing one skips the run that would measure it.
    run(1, 0, 'warm', count, 1);
    let events = 0;
    const { cpuSeconds } = measure(() => {
      ({ events } = run(schedules, 0, 'bench', count, 1));
    });
    const cost = (cpuSeconds * 1e9) / events;
    if (least === 0) least = cost;
    const each = `${Math.round(events / schedules)} events per schedule`;
    line(`${count} replicas`, `${Math.round(cost)} ns per event (${times(cost / least)}), ${each}`);
  }
}

const times = (ratio: number): string => `${ratio.toFixed(2)} times`;

function main(seconds: number, failRate: number): void {
  console.log(`${process.version}, ${cpus()[0]?.model ?? 'unknown'}, ${cpus().length} cores`);
  const empty = emptyLoopRate(100, 2e7);
  console.log(`empty handler, 100 pending      ${(empty / 1e6).toFixed(2)} M per second of CPU`);
  reference(seconds, failRate, empty);
  replicas();
}

if (isMainThread) {
  new Worker(new URL(import.meta.url), {
    argv: process.argv.slice(2),
    resourceLimits: SIMULATION_LIMITS,
  });
} else main(Number(process.argv[2] ?? 10), Number(process.argv[3] ?? 0.1));
