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
        anchor: 'const isAtLimit = failures >= fetchFailuresPerSource;',
        replacement: 'const isAtLimit = failures >= fetchFailuresPerSource * 20;',
      },
    ],
  },
  {
    name: 'restarts-are-free',
    description: 'A remedy for a failed fetch spends no budget, so a stalled job never ends',
    edits: [
      {
        file,
        anchor: 'recordRestarts(state, now, restarted);',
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
        anchor: 'if (!advance(task.shuffle, now, position)) return;',
        replacement: 'if (position === 0) return;',
      },
    ],
  },
  {
    name: 'stuck-attempt-fails-job',
    description: 'A stuck attempt fails the job, although another attempt of its task is healthy',
    knownSurvivor: 'It needs a whole timeout without progress. A transcript covers it',
    edits: [{ file, anchor: 'if (!hasHealthyRival(live)) return', replacement: 'return' }],
  },
  {
    name: 'broken-link-never-expires',
    description: 'A replica is blamed for links that were broken long ago',
    knownSurvivor: 'The reduce only moves without need. A transcript covers it',
    edits: [
      {
        file: 'protocol/src/primary/broken-links.ts',
        anchor: '-Infinity) < shuffleTimeout;',
        replacement: '-Infinity) < Infinity;',
      },
    ],
  },
];
