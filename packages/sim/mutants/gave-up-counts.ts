import type { Mutant } from './hunting/build-mutant.ts';

export const mutant: Mutant = {
  rule: 'An attempt that gave up for another reason than a full store does not count against its job',
  edits: [
    {
      file: 'core/src/protocol/primary/reports.ts',
      anchor: "      if (outcome.reason === 'store-full') task.storeFull++;",
      replacement: '      task.storeFull++;',
    },
  ],
};
