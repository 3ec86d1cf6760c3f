import type { Mutant } from './hunting/build-mutant.ts';

export const mutant: Mutant = {
  rule: 'Uploads stop with the lease',
  edits: [
    {
      file: 'core/src/protocol/replica/membership.ts',
      anchor:
        "  for (const run of state.runs) finish(state, run, { kind: 'gave-up', reason: 'lease' });",
      replacement: `  for (const run of state.runs) {
    if (run.phase.kind !== 'uploading') finish(state, run, { kind: 'gave-up', reason: 'lease' });
  }`,
    },
  ],
};
