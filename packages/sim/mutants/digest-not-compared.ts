import { mutant as abandonedSourceBelievedAgain } from './abandoned-source-believed-again.ts';
import type { Mutant } from './hunting/build-mutant.ts';

/** Then a replica keeps what its primary has given up, and does not know that. */
const first = abandonedSourceBelievedAgain.edits;

export const mutant: Mutant = {
  rule: 'A replica whose outputs are not those the primary believes in is asked for a snapshot',
  secondLine: { first, promise: 'scoreboard-is-true' },
  edits: [
    ...first,
    {
      file: 'core/src/protocol/primary/members.ts',
      anchor: '  const stale = !digestAgrees(replica, message, state.timing.page);',
      replacement: '  const stale = false && !digestAgrees(replica, message, state.timing.page);',
    },
  ],
};
