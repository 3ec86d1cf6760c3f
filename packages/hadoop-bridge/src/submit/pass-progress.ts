// Reports what Hadoop says about a job as the driver's progress of a pass.
import type { JobProgress } from '../yarn/mapreduce-job.ts';
import type { PassEvents } from './launcher.ts';

const UNKNOWN = Object.freeze({ done: 0, total: 0 });

/**
 * Reports an application that waits in its queue, or has just left it. Its tasks are not known yet.
 */
export function reportQueueState(
  isQueued: boolean,
  { onProgress }: Pick<PassEvents, 'onProgress'>,
): void {
  onProgress({ phase: 'map', tasks: UNKNOWN, bytes: UNKNOWN, phaseFraction: 0, isQueued });
}

/** Reports the counts of tasks that the application master gives. */
export function reportProgress(
  { maps, reduces }: JobProgress,
  { onProgress }: Pick<PassEvents, 'onProgress'>,
): void {
  const phase = maps.done < maps.total || reduces.total === 0 ? 'map' : 'reduce';
  const { done, total, fraction } = phase === 'map' ? maps : reduces;
  onProgress({ phase, tasks: { done, total }, bytes: UNKNOWN, phaseFraction: fraction });
}

/** Reports the percentages that the `hadoop` command prints. It does not count the tasks. */
export function reportPercentages(
  map: number,
  reduce: number,
  { onProgress }: Pick<PassEvents, 'onProgress'>,
): void {
  const [phase, percent] = map < 100 ? (['map', map] as const) : (['reduce', reduce] as const);
  onProgress({ phase, tasks: UNKNOWN, bytes: UNKNOWN, phaseFraction: percent / 100 });
}
