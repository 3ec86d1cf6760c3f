/**
 * Deliberate bugs in `replica/completion.ts` for the simulator to find. Each edit replaces its
 * `anchor` text.
 */
import type { Mutant } from '../engine/mutant.ts';

const file = 'core/src/protocol/replica/completion.ts';

export const mutants: readonly Mutant[] = [
  {
    name: 'finished-attempt-restarts',
    description: 'A duplicate assignment restarts an attempt that has already finished',
    edits: [
      {
        file,
        anchor: `removeRun(state, run);
  state.outputs.close(run.attempt);`,
        replacement: 'removeRun(state, run);',
      },
    ],
  },
  {
    name: 'attempt-directory-leaked',
    description: 'The working directory of a finished attempt is not deleted',
    edits: [
      {
        file,
        anchor:
          "if (outcome.kind !== 'mapped') state.effects.push({ kind: 'abandon', attempt: run.attempt });",
        replacement: '',
      },
    ],
  },
  {
    name: 'map-outputs-leaked',
    description: 'A replica keeps the map outputs of a finished job',
    edits: [
      {
        file,
        anchor: `state.effects.push({ kind: 'discard', attempt });
  }
}`,
        replacement: `}
}`,
      },
    ],
  },
];
