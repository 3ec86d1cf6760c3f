import type { Mutant } from './hunting/build-mutant.ts';

export const mutant: Mutant = {
  rule: 'Every heartbeat repeats all reports without an answer, up to a page of them',
  edits: [
    {
      file: 'core/src/protocol/replica/endings.ts',
      anchor: 'Math.min(ended.length, state.options.timing.page)',
      replacement: 'Math.min(ended.length, 1)',
    },
  ],
};
