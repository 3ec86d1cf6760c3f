import type { Mutant } from './hunting/build-mutant.ts';

export const mutant: Mutant = {
  rule: 'An output is another one when any of its partitions differs',
  edits: [
    {
      file: 'core/src/protocol/digest.ts',
      anchor: '  for (const checksum of checksums) {',
      replacement: '  for (const checksum of checksums.slice(0, 1)) {',
    },
  ],
};
