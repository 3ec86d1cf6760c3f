// Shows the progress of a submission, for `lisping submit` and `lisping doctor`.
import { formatCount } from '@lisping/core';
import type { SubmitOptions } from '../api/submit/options.ts';
import { phaseLabel } from './run/progress.ts';
import type { Progress } from './terminal/progress.ts';

/** Returns the callbacks that show a submission on the terminal. */
export function showSubmission(progress: Progress): Pick<SubmitOptions, 'onProgress' | 'onNotice'> {
  return {
    onNotice: progress.note,
    onProgress({ pass, phase, tasks, fraction, isQueued, application }) {
      if (isQueued === true) {
        const label = `Waiting for YARN to start ${application}`;
        return progress.update({ label, done: fraction, total: 1, unit: 'none' });
      }
      const label = phaseLabel({ pass, phase });
      // The `hadoop` command does not report its tasks.
      const details =
        tasks.total > 0 ? [`${formatCount(tasks.done)}/${formatCount(tasks.total)} tasks`] : [];
      // Stay at 99% until all tasks are done. A task may run long after reading its input, and a
      // log omits updates of 100%.
      const percent = Math.min(Math.round(100 * fraction), tasks.done < tasks.total ? 99 : 100);
      progress.update({ label, done: percent, total: 100, unit: 'percent', details });
    },
  };
}
