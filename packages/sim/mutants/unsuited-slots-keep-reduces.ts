import type { Mutant } from './hunting/build-mutant.ts';

export const mutant: Mutant = {
  rule: 'Reduces make room for a twin also while a slot is free where no twin goes',
  edits: [
    {
      file: 'core/src/protocol/primary/placing.ts',
      anchor: 'const mayYield = now - startedAt > patience;',
      replacement: 'const mayYield = now - startedAt > patience && state.offers.length === 0;',
    },
  ],
};
