import type { Mutant } from './hunting/build-mutant.ts';

export const mutant: Mutant = {
  rule: 'Only the first copy of a page of the log asks for the next one',
  edits: [
    {
      file: 'core/src/protocol/replica/work.ts',
      anchor: ' && before !== null && cursor > before',
      replacement: ' && before !== null',
    },
  ],
};
