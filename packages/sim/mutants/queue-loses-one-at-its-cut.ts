import type { Mutant } from './hunting/build-mutant.ts';

export const mutant: Mutant = {
  rule: 'A long queue loses nothing when what was taken out is cut off',
  edits: [
    {
      file: 'core/src/protocol/primary/queue.ts',
      anchor: 'this.items = this.items.slice(this.head);',
      replacement: 'this.items = this.items.slice(this.head + 1);',
    },
  ],
};
