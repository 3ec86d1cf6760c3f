import type { Mutant } from './hunting/build-mutant.ts';

export const mutant: Mutant = {
  rule: 'A heartbeat asks for the log of every job of which a reduce waits',
  edits: [
    {
      file: 'core/src/protocol/replica/membership.ts',
      anchor: `if (other < 0) cursors.push({ job, cursor });`,
      replacement: `if (other < 0) continue;`,
    },
  ],
};
