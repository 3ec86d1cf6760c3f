import type { Mutant } from './hunting/build-mutant.ts';

export const mutant: Mutant = {
  rule: 'An upload that was not answered is repeated after a while',
  edits: [
    {
      file: 'core/src/protocol/replica/work.ts',
      anchor: 'phase.upload.retryAt = now + state.options.timing.storeRetry;',
      replacement: 'phase.upload.retryAt = now;',
    },
  ],
};
