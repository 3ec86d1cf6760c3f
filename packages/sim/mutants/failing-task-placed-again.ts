import type { Mutant } from './hunting/build-mutant.ts';

export const mutant: Mutant = {
  rule: 'While a failure is being written down its task is not given away again',
  edits: [
    {
      file: 'core/src/protocol/primary/attempts.ts',
      anchor: 'if (task.failuresDeciding > 0) return;',
      replacement: '',
    },
  ],
};
