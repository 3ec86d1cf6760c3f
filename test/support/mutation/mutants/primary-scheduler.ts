/**
 * Deliberate bugs in `primary/scheduler.ts` for the simulator to find. Each edit replaces its
 * `anchor` text.
 */
import type { Mutant } from '../engine/mutant.ts';

const file = 'core/src/protocol/primary/scheduler.ts';

export const mutants: readonly Mutant[] = [
  {
    name: 'attempt-ids-collide',
    description: 'All attempts of a task get the same number',
    seenIn: 'SPARK-8029',
    edits: [
      { file, anchor: 'number: task.nextNumber++,', replacement: 'number: task.nextNumber,' },
    ],
  },
  {
    name: 'reduce-before-output-setup',
    description: 'Reduces are scheduled before the output directories exist',
    edits: [
      {
        file,
        anchor: 'return job.reducesQueued > 0 && job.prepared;',
        replacement: 'return job.reducesQueued > 0;',
      },
    ],
  },
  {
    name: 'reduces-never-preempted',
    description: 'Waiting reduces keep every slot, so a lost map cannot be re-executed',
    edits: [
      {
        file,
        anchor: `killAttempt(state, youngest);
    return true;`,
        replacement: 'return false;',
      },
    ],
  },
];
