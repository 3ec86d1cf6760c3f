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
        anchor: 'return failures >= state.timing.fetchFailuresPerSource;',
        replacement: 'return failures >= state.timing.fetchFailuresPerSource * 20;',
      },
    ],
  },
];
