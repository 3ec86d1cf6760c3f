import type { Mutant } from './hunting/build-mutant.ts';

export const mutant: Mutant = {
  rule: 'An assignment has time to arrive before it is missed',
  edits: [
    {
      file: 'core/src/protocol/primary/members.ts',
      anchor: 'const BEATS_TO_ARRIVE = 3;',
      replacement: 'const BEATS_TO_ARRIVE = 1;',
    },
  ],
};
