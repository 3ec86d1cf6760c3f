import type { Mutant } from './hunting/build-mutant.ts';

export const mutant: Mutant = {
  rule: 'A straggler gets a twin',
  standsFor: 'MAPREDUCE-3895',
  row: 47,
  edits: [
    {
      file: 'core/src/protocol/primary/placing.ts',
      anchor: '  if (typical === 0) return [];',
      replacement: '  if (typical >= 0) return [];',
    },
  ],
};
