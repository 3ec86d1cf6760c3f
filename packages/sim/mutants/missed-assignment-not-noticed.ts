import type { Mutant } from './hunting/build-mutant.ts';

export const mutant: Mutant = {
  rule: 'An assignment that three heartbeats do not name has not arrived',
  edits: [
    {
      file: 'core/src/protocol/primary/members.ts',
      anchor: `    else if (number >= live.heartbeatSeen + BEATS_TO_ARRIVE) revokeAndTell(state, live);
`,
      replacement: '',
    },
  ],
};
