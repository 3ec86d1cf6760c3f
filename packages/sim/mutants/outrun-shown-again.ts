import type { Mutant } from './hunting/build-mutant.ts';

export const mutant: Mutant = {
  rule: 'Where a twin was faster once, the next one need not wait to see that again',
  edits: [
    {
      file: 'core/src/protocol/primary/placing.ts',
      anchor: '  for (const replica of state.outrun) {',
      replacement: '  for (const replica of [] as ReplicaRecord[]) {',
    },
  ],
};
