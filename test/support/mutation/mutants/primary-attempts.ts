/**
 * Deliberate bugs in `primary/attempts.ts` for the simulator to find. Each edit replaces its
 * `anchor` text.
 */
import type { Mutant } from '../engine/mutant.ts';

const file = 'core/src/protocol/primary/attempts.ts';

export const mutants: readonly Mutant[] = [
  {
    name: 'replica-oversubscribed',
    description: 'The primary assigns one more attempt than the replica has slots',
    edits: [
      {
        file,
        anchor: 'replica.busySlots < replica.slots',
        replacement: 'replica.busySlots <= replica.slots',
      },
    ],
  },
  {
    name: 'slot-freed-twice',
    description: 'The slot of an attempt can be released twice',
    edits: [
      {
        file,
        anchor: `if (live.ended) return;
  live.ended = true;`,
        replacement: 'live.ended = true;',
      },
    ],
  },
  {
    name: 'finished-task-requeued',
    description: 'A finished task is queued again when its losing attempt ends',
    seenIn: 'SPARK-14915',
    edits: [
      {
        file,
        anchor: 'task.live.length > 0 || task.pendingCommit !== null || isDone(task)) return;',
        replacement: 'task.live.length > 0 || task.pendingCommit !== null) return;',
      },
    ],
  },
  {
    name: 'revoked-task-not-requeued',
    description: 'The task of a revoked attempt is not queued again',
    edits: [{ file, anchor: 'enqueue(state, live.task);', replacement: '' }],
  },
];
