/**
 * Deliberate bugs in `primary/map-outputs.ts` for the simulator to find. Each edit replaces its
 * `anchor` text.
 */
import type { Mutant } from '../engine/mutant.ts';

const file = 'core/src/protocol/primary/map-outputs.ts';

export const mutants: readonly Mutant[] = [
  {
    name: 'second-output-loss-ignored',
    description: 'A map whose output is lost a second time is not re-executed',
    seenIn: 'SPARK-20230',
    edits: [
      {
        file,
        anchor: `appendLocation(state, task, null, attempt);
    enqueue(state, task);`,
        replacement: `appendLocation(state, task, null, attempt);
    if (task.nextNumber < 2) enqueue(state, task);`,
      },
    ],
  },
  {
    name: 'lost-output-not-recomputed',
    description: 'A map whose output is lost is not re-executed',
    seenIn: 'HADOOP-1874',
    edits: [
      {
        file,
        anchor: `appendLocation(state, task, null, attempt);
    enqueue(state, task);`,
        replacement: 'appendLocation(state, task, null, attempt);',
      },
    ],
  },
];
