import type { Mutant } from './hunting/build-mutant.ts';

export const mutant: Mutant = {
  rule: 'A primary that stood still looks for a successor at its next tick',
  edits: [
    {
      file: 'core/src/protocol/primary/primary.ts',
      anchor: `state.lookedAt = Number.NEGATIVE_INFINITY;`,
      replacement: ``,
    },
  ],
};
