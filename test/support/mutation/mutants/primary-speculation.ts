/**
 * Deliberate bugs in `primary/speculation.ts` for the simulator to find. Each edit replaces its
 * `anchor` text.
 */
import type { Mutant } from '../engine/mutant.ts';

const file = 'core/src/protocol/primary/speculation.ts';

export const mutants: readonly Mutant[] = [
  {
    name: 'no-speculation',
    description: 'A straggler never gets a speculative attempt',
    seenIn: 'MAPREDUCE-3895',
    edits: [
      { file, anchor: '(live) => wouldBeOvertaken(state, now, live)', replacement: '() => false' },
    ],
  },
];
