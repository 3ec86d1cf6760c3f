// Turns the simulator's callbacks into progress messages.
import type { SimulationOptions } from '@lisping/sim';
import type { SimProgress } from './messages.ts';

const PROGRESS_INTERVAL_MS = 50;
const LONG_SCHEDULE_MS = 1_000;

/** Throttles progress messages, and adds task counts when a single schedule runs for long. */
export function progressReporters(progress: (progress: SimProgress) => void): Required<
  Pick<SimulationOptions, 'onSchedule' | 'onTasks'>
> & {
  readonly onProperty: (progress: SimProgress) => void;
} {
  let lastSent = Number.NEGATIVE_INFINITY;
  let scheduleBegan = performance.now();
  const send = (now: number, what: SimProgress): void => {
    if (now - lastSent < PROGRESS_INTERVAL_MS) return;
    lastSent = now;
    progress(what);
  };
  return {
    onSchedule: (done) => {
      scheduleBegan = performance.now();
      send(scheduleBegan, { kind: 'schedules', done });
      return true; // On Ctrl-C the main thread terminates this worker.
    },
    // The start of a long step is never dropped.
    onProperty: (what) =>
      what.kind === 'shrinking' ? send(performance.now(), what) : progress(what),
    onTasks: (tasks) => {
      const now = performance.now();
      if (now - scheduleBegan < LONG_SCHEDULE_MS) return;
      if (tasks.schedule === null && tasks.done === tasks.total) progress({ kind: 'oracle' });
      else send(now, { kind: 'tasks', ...tasks });
    },
  };
}
