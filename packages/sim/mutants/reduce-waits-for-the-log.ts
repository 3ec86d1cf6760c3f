import type { Mutant } from './hunting/build-mutant.ts';

export const mutant: Mutant = {
  rule: 'A reduce that begins asks at once where its segments lie',
  edits: [
    {
      file: 'core/src/protocol/replica/work.ts',
      anchor: `  send(state, {
    kind: 'locate',
    epoch: state.epoch,
    incarnation: state.options.incarnation,
    job: attempt.job,
    cursor: 0,
  });
`,
      replacement: '',
    },
  ],
};
