import type { Mutant } from './hunting/build-mutant.ts';

export const mutant: Mutant = {
  rule: 'A segment that was missing or damaged is asked for again, for the complaint may be lost',
  edits: [
    {
      file: 'core/src/protocol/replica/shuffle.ts',
      anchor: `push(want);
      this.want(source, want.map);`,
      replacement: `push(want);`,
    },
  ],
};
