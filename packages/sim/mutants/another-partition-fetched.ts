import type { Mutant } from './hunting/build-mutant.ts';

export const mutant: Mutant = {
  rule: 'Every attempt at a reduce fetches the segments of its own partition',
  edits: [
    {
      file: 'core/src/protocol/replica/work.ts',
      anchor: 'partition: attempt.task',
      replacement: 'partition: attempt.number > 0 ? 0 : attempt.task',
    },
  ],
};
