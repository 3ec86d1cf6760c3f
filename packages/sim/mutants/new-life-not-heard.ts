import type { Mutant } from './hunting/build-mutant.ts';

export const mutant: Mutant = {
  rule: 'The heartbeats of a new life are counted from the start',
  edits: [
    {
      file: 'core/src/protocol/primary/members.ts',
      anchor: 'replica.heartbeat = join.heartbeat;',
      replacement: 'replica.heartbeat = Math.max(replica.heartbeat, join.heartbeat);',
    },
  ],
};
