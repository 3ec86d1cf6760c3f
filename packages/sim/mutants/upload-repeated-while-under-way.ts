import type { Mutant } from './hunting/build-mutant.ts';

export const mutant: Mutant = {
  rule: 'An upload is not repeated while it is under way',
  edits: [
    {
      file: 'core/src/protocol/replica/work.ts',
      anchor: `  upload.retryAt = null;
`,
      replacement: '',
    },
  ],
};
