/**
 * Deliberate bugs in `replica/replica.ts` for the simulator to find. Each edit replaces its
 * `anchor` text.
 */
import type { Mutant } from '../engine/mutant.ts';

const file = 'core/src/protocol/replica/replica.ts';

export const mutants: readonly Mutant[] = [
  {
    name: 'recovered-outputs-ignored',
    description: 'A restarted replica ignores the map outputs on its disk',
    seenIn: 'YARN-3194',
    edits: [
      {
        file,
        anchor: 'for (const output of state.options.outputs) {',
        replacement: 'for (const output of []) {',
      },
    ],
  },
  {
    name: 'stale-primary-obeyed',
    description: 'A replica obeys a primary of an older epoch',
    edits: [{ file, anchor: 'if (message.epoch < state.epoch) {', replacement: 'if (false) {' }],
  },
];
