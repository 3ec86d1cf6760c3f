import type { Mutant } from './hunting/build-mutant.ts';

export const mutant: Mutant = {
  rule: 'A user is told of the end of a job, not of the outcome that is being carried out',
  edits: [
    {
      file: 'core/src/protocol/client/client.ts',
      anchor: 'if (!isFinal(status)) return;',
      replacement: "if (status === 'running') return;",
    },
  ],
};
