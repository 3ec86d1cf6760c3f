import type { Mutant } from './hunting/build-mutant.ts';

export const mutant: Mutant = {
  rule: 'A replica that was lost is a member again when it has said what it holds',
  edits: [
    {
      file: 'core/src/protocol/primary/members.ts',
      anchor: "if (!known || replica.status === 'lost') {",
      replacement: 'if (!known) {',
    },
  ],
};
