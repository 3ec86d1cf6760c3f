import type { Mutant } from './hunting/build-mutant.ts';

export const mutant: Mutant = {
  rule: 'A job that this epoch was given itself waits for no replica of the past',
  edits: [
    {
      file: 'core/src/protocol/primary/placing.ts',
      anchor: '  return state.awaited.size === 0 || job.submittedHere;',
      replacement: '  return state.awaited.size === 0;',
    },
  ],
};
