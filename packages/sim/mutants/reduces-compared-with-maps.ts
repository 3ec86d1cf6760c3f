import type { Mutant } from './hunting/build-mutant.ts';

export const mutant: Mutant = {
  rule: 'A reduce is slow beside other reduces, and not beside maps',
  edits: [
    {
      file: 'core/src/protocol/primary/placing.ts',
      anchor: '  return reduces === 0 ? typicalMap(job) : reduceSum / reduces;',
      replacement: '  return reduces < 0 ? reduceSum : typicalMap(job);',
    },
  ],
};
