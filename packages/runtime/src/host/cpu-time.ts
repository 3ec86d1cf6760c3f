// Measures CPU time, so that the verdict of a test does not depend on the load of its machine.
import { performance } from 'node:perf_hooks'; // fake timers stop the global one

// Bound early, since `check` replaces the timer that a job sees.
const now = performance.now.bind(performance);

/** Returns the CPU time of this thread. The system advances it in steps of a few milliseconds. */
export function threadCpuMs(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1000;
}

/**
 * Returns how many times as long as on an idle machine a computation now takes. It keeps this
 * thread busy for `cpuMs` to find out. The CPU time of earlier work cannot tell, since it is just
 * as low for a thread that was blocked as for one that has waited for a core.
 */
export function measureSlowdown(cpuMs: number): number {
  const began = now();
  const cpuMsBefore = threadCpuMs();
  let usedMs = 0;
  while (usedMs < cpuMs) usedMs = threadCpuMs() - cpuMsBefore;
  return Math.max(1, (now() - began) / usedMs);
}
