// Timing helpers for the simulator benchmarks.
import { EventQueue } from '@lisping/sim/kernel';

export interface Timing {
  readonly wallSeconds: number;
  /** The CPU time of all threads, including the garbage collector's. */
  readonly cpuSeconds: number;
}

export function measure<T>(work: () => T): Timing & { readonly result: T } {
  const cpu = process.cpuUsage();
  const start = performance.now();
  const result = work();
  const wallSeconds = (performance.now() - start) / 1000;
  const { user, system } = process.cpuUsage(cpu);
  return { wallSeconds, cpuSeconds: (user + system) / 1e6, result };
}

/** Mixes two integers into a deterministic unsigned 32-bit value. */
export function hash(a: number, b: number): number {
  let h = Math.imul(a + 1, 0x9e3779b1) ^ Math.imul(b + 1, 0x85ebca6b);
  h = Math.imul(h ^ (h >>> 15), 0xc2b2ae35);
  return (h ^ (h >>> 13)) >>> 0;
}

/**
 * Returns the events per CPU second of an event queue whose handler only schedules the next event.
 */
export function emptyLoopRate(pending: number, events: number): number {
  const queue = new EventQueue();
  for (let i = 0; i < pending; i++) queue.add(hash(i, 0) >>> 12, 1, i);
  const loop = (count: number): void => {
    for (let i = 0; i < count; i++) {
      const event = queue.take();
      if (event === null) return;
      const { node } = event;
      queue.release(event);
      queue.add(queue.now + (hash(i, node) >>> 12), 1, node);
    }
  };
  loop(events / 10); // Warm up.
  return events / measure(() => loop(events)).cpuSeconds;
}
