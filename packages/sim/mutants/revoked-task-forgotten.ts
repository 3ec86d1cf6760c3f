import type { Mutant } from './hunting/build-mutant.ts';

export const mutant: Mutant = {
  rule: 'The task of a revoked attempt waits again',
  edits: [
    {
      file: 'core/src/protocol/primary/attempts.ts',
      anchor: '  enqueue(state, live.task);\n',
      replacement: '',
    },
  ],
};
