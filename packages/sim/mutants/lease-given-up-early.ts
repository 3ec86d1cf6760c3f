import type { Mutant } from './hunting/build-mutant.ts';

export const mutant: Mutant = {
  rule: 'Work goes on for as long as the lease lasts',
  edits: [
    {
      file: 'core/src/protocol/replica/membership.ts',
      anchor: 'from + state.options.timing.lease;',
      replacement: 'from + Math.floor(state.options.timing.lease / 2);',
    },
  ],
};
