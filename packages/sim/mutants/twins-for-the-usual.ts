import type { Mutant } from './hunting/build-mutant.ts';

export const mutant: Mutant = {
  rule: 'A task is slow when it takes half as long again as others, and not after the least time',
  edits: [
    {
      file: 'core/src/protocol/primary/placing.ts',
      anchor:
        '  return Math.max(speculationDelay, Math.floor((typical * speculationPercent) / 100));',
      replacement: '  return Math.min(speculationDelay, Math.floor(typical * speculationPercent));',
    },
  ],
};
