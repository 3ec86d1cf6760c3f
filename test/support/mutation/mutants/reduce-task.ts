/**
 * Deliberate bugs in `task/reduce/reduce-task.ts` for the simulator to find. Each edit replaces its
 * `anchor` text.
 */
import type { Mutant } from '../engine/mutant.ts';

const file = 'core/src/records/task/reduce/reduce-task.ts';

export const mutants: readonly Mutant[] = [
  {
    name: 'partial-results-overwrite',
    description:
      'A reduce keeps only the last value of a key, so partial counts overwrite each other',
    edits: [
      {
        file,
        anchor: 'return pull;',
        replacement: `const last: unknown[] = [];
          for (let value = pull(); value !== NO_VALUE; value = pull()) last[0] = value;
          return () => (last.length > 0 ? last.pop() : NO_VALUE);`,
      },
    ],
  },
];
