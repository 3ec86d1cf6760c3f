import type { Mutant } from './hunting/build-mutant.ts';

export const mutant: Mutant = {
  rule: 'A part that the store refused is not reported',
  edits: [
    {
      file: 'core/src/protocol/replica/work.ts',
      anchor: "'taken':\n      return finish(state, run, { kind: 'gave-up', reason: 'store' });",
      replacement:
        "'taken':\n      return finish(state, run, { kind: 'stored', part, consumed, counters });",
    },
  ],
};
