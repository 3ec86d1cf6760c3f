import type { Mutant } from './hunting/build-mutant.ts';

export const mutant: Mutant = {
  rule: 'An answer that makes room on the page of reports brings the next report at once',
  edits: [
    {
      file: 'core/src/protocol/replica/endings.ts',
      anchor: '  reportNext(state, attempt);\n',
      replacement: '',
    },
  ],
};
