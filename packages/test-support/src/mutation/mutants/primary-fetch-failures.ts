/**
 * Deliberate bugs in `primary/fetch-failures.ts` for the simulator to find. Each edit replaces its
 * `anchor` text.
 */
import type { Mutant } from '../engine/mutant.ts';

const file = 'protocol/src/primary/fetch-failures.ts';

export const mutants: readonly Mutant[] = [
  {
    name: 'fetch-failure-limit-too-high',
    description: 'The primary tolerates 20 times as many fetch failures from one source',
    seenIn: 'MAPREDUCE-4772',
    edits: [
      {
        file,
        anchor: 'if (failures < fetchFailuresPerSource) return RETRY;',
        replacement: 'if (failures < fetchFailuresPerSource * 20) return RETRY;',
      },
    ],
  },
  {
    name: 'restarts-are-free',
    description: 'A remedy for a failed fetch spends no budget, so a stalled job never ends',
    edits: [
      {
        file,
        anchor: 'for (const each of restarted) spendRestart(stall.restarts, each);',
        replacement: '',
      },
    ],
  },
  {
    name: 'reader-never-blamed',
    description: 'The source of a failed fetch is blamed even if the reader reaches no replica',
    edits: [
      {
        file,
        anchor: "if (isReaderAtFault) return { kind: 'move-reduce', avoid: witnesses };",
        replacement: '',
      },
    ],
  },
  {
    name: 'repeated-fetch-is-progress',
    description: 'A reduce that fetches the same segments again ends the stall of its job',
    edits: [
      {
        file: 'protocol/src/primary/shuffle-stall.ts',
        anchor: 'if (advance(task.shuffle, now, position)) task.job.stall = null;',
        replacement: 'if (position > 0) task.job.stall = null;',
      },
    ],
  },
];
