import type { Mutant } from './hunting/build-mutant.ts';

export const mutant: Mutant = {
  rule: 'With a new version of a map its counters are replaced',
  edits: [
    {
      file: 'core/src/protocol/primary/apply.ts',
      anchor: 'checksumsDigest: digest, counters }',
      replacement: 'checksumsDigest: digest, counters: canonical?.counters ?? counters }',
    },
  ],
};
