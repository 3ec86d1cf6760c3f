import type { Mutant } from './hunting/build-mutant.ts';

export const mutant: Mutant = {
  rule: 'A copy of an earlier page says nothing about the end of the log',
  edits: [
    {
      file: 'core/src/protocol/replica/shuffle.ts',
      anchor: 'if (page.from + page.entries.length === this.cursor) this.isBehind',
      replacement: 'this.isBehind',
    },
  ],
};
