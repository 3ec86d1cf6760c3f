import type { Mutant } from './hunting/build-mutant.ts';

export const mutant: Mutant = {
  rule: 'No reduce makes room for a map that may not be placed yet',
  edits: [
    {
      file: 'core/src/protocol/primary/placing.ts',
      anchor: 'job.liveReduces === 0 || !mayPlace(state, job)) continue;',
      replacement: 'job.liveReduces === 0) continue;',
    },
  ],
};
