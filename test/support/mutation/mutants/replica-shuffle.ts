/**
 * Deliberate bugs in `replica/shuffle.ts` for the simulator to find. Each edit replaces its
 * `anchor` text.
 */
import type { Mutant } from '../engine/mutant.ts';

const file = 'core/src/protocol/replica/shuffle.ts';

export const mutants: readonly Mutant[] = [
  {
    name: 'reduce-starts-early',
    description: 'A reduce starts while one segment is still missing',
    edits: [
      {
        file,
        anchor: 'return this.fetchedCount === this.maps && !this.isBehind;',
        replacement: 'return this.fetchedCount >= this.maps - 1 && !this.isBehind;',
      },
      {
        file: 'core/src/protocol/replica/attempts.ts',
        anchor: 'assert(sources.length === task.maps,',
        replacement: 'assert(true,',
      },
    ],
  },
  {
    name: 'superseded-segment-kept',
    description: 'A reducer keeps a segment of a superseded map output version',
    edits: [{ file, anchor: 'entry.version > verified.version', replacement: 'false' }],
  },
  {
    name: 'overtaking-page-forgotten',
    description: 'A reduce forgets that it has seen a later page of the location log',
    knownSurvivor: 'It needs reordered pages as a shuffle completes. A transcript covers it',
    edits: [
      {
        file,
        anchor: 'Math.max(this.minLogLength, page.more ? end + 1 : end)',
        replacement: 'page.more ? end + 1 : end',
      },
    ],
  },
];
