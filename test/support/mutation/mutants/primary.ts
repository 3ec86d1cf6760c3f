/**
 * Deliberate bugs in `primary/primary.ts` for the simulator to find. Each edit replaces its
 * `anchor` text.
 */
import type { Mutant } from '../engine/mutant.ts';

const file = 'core/src/protocol/primary/primary.ts';

export const mutants: readonly Mutant[] = [
  {
    name: 'fetch-failure-unhandled',
    description: 'A fetch-failure report crashes the primary',
    seenIn: 'MAPREDUCE-4748',
    edits: [
      {
        file,
        anchor: 'return onFetchFailure(state, now, from, message);',
        replacement: "return assert(false, 'unexpected fetch failure');",
      },
    ],
  },
  {
    name: 'no-fencing-check-after-pause',
    description: 'A paused primary resumes its commit without checking for a newer epoch',
    seenIn: 'MAPREDUCE-4813',
    knownSurvivor: 'No invariant check observes this epoch check',
    edits: [{ file, anchor: "state.pauseCheck = 'required';", replacement: '' }],
  },
  {
    name: 'newer-epoch-ignored',
    description:
      'The primary handles a message from a newer epoch instead of checking for a successor',
    edits: [
      {
        file,
        anchor: 'if (message.epoch > state.epoch) return this.onNewerEpoch(now, from, message);',
        replacement: '',
      },
    ],
  },
  {
    name: 'stale-epoch-accepted',
    description: 'The primary accepts replica messages from an older epoch',
    seenIn: 'SPARK-24589',
    edits: [
      {
        file,
        anchor:
          'if (isFromReplica(message) && message.epoch < state.epoch) return sendEpochNotice(state, from);',
        replacement: '',
      },
    ],
  },
  {
    name: 'tasks-not-requeued-on-recovery',
    description: 'A new primary does not queue the unfinished tasks',
    edits: [
      { file, anchor: "if (job.status === 'running') this.enqueueAll(job);", replacement: '' },
    ],
  },
];
