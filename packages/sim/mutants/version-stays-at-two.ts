import type { Mutant } from './hunting/build-mutant.ts';

export const mutant: Mutant = {
  rule: 'Every change of the checksums of a map raises its version',
  edits: [
    {
      file: 'core/src/protocol/primary/reports.ts',
      anchor: 'const version = canonical.version + 1;',
      replacement: 'const version = 2;',
    },
  ],
};
