// Shows the progress of a submission, for `lisping submit` and `lisping doctor`.
import type { SubmitOptions } from '../api/submit/options.ts';
import { phaseLabel } from './run/progress.ts';
import type { Progress } from './terminal/progress.ts';

/** Returns the callbacks that show a submission on the terminal. */
export function showSubmission(progress: Progress): Pick<SubmitOptions, 'onProgress' | 'onNotice'> {
  return {
    onNotice: progress.note,
    onProgress({ pass, phase, tasks, fraction }) {
      const label = phaseLabel({ pass, phase });
      if (tasks.total > 0) progress.update({ label, ...tasks });
      else
        progress.update({ label, done: Math.round(100 * fraction), total: 100, unit: 'percent' });
    },
  };
}
