// Turns the simulator's callbacks into progress messages.
import type { SimulationOptions } from '@lisping/sim';
import type { EngineOptions } from './engine.ts';
import type { SimProgress } from './messages.ts';

const PROGRESS_INTERVAL_MS = 50;
/** The figures in a message take time in proportion to the schedules, so the interval grows too. */
const INTERVAL_PER_SCHEDULE_MS = 0.02;
const LONG_SCHEDULE_MS = 1_000;

interface Reporters {
  readonly onPass: NonNullable<EngineOptions['onPass']>;
  readonly onSchedule: NonNullable<EngineOptions['onSchedule']>;
  readonly onTasks: NonNullable<SimulationOptions['onTasks']>;
  readonly onProperties: () => void;
}

/** Throttles progress messages, and adds task counts when a single schedule runs for long. */
export function progressReporters(
  progress: (progress: SimProgress) => void,
  schedules: number,
): Reporters {
  let lastSent = Number.NEGATIVE_INFINITY;
  let lastKind: SimProgress['kind'] | undefined;
  let scheduleBegan = performance.now();
  // The first message of a phase is never dropped: testing the job's properties may take long, and
  // a long schedule ends right after its last task count.
  const isDue = (kind: SimProgress['kind'], intervalMs = PROGRESS_INTERVAL_MS): boolean =>
    (kind !== 'tasks' && lastKind !== kind) || performance.now() - lastSent >= intervalMs;
  const send = (what: SimProgress): void => {
    lastSent = performance.now();
    lastKind = what.kind;
    progress(what);
  };
  return {
    onPass: (pass, total) => progress({ kind: 'pass', pass, total }),
    onSchedule: (done, figures) => {
      scheduleBegan = performance.now();
      const intervalMs = PROGRESS_INTERVAL_MS + done * INTERVAL_PER_SCHEDULE_MS;
      if (done === schedules || isDue('schedules', intervalMs))
        send({ kind: 'schedules', done, figures: figures() });
    },
    onProperties: () => {
      if (isDue('properties')) send({ kind: 'properties' });
    },
    onTasks: (tasks) => {
      if (performance.now() - scheduleBegan < LONG_SCHEDULE_MS) return;
      // The fault-free run has no schedule number. When it ends, the sequential reference run (the
      // oracle) starts.
      if (tasks.schedule === null && tasks.done === tasks.total) progress({ kind: 'oracle' });
      else if (isDue('tasks')) send({ kind: 'tasks', ...tasks });
    },
  };
}
