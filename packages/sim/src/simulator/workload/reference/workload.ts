/** The reference workload: a word count over 200 KB of prose in 200 splits, with 16 reduces. */
import { job, sum, type AnyJob, type InputBytes } from '@lisping/core';
import { referenceText } from './text.ts';

/** A job with its input and sizes, to be spread into the options of `simulate()`. */
export interface ReferenceWorkload {
  readonly job: AnyJob;
  readonly inputs: readonly InputBytes[];
  readonly splitBytes: number;
  readonly reduces: number;
}

const SPLITS = 200;
const SPLIT_BYTES = 1000;

/**
 * Returns the workload that `lisping sim` runs when it is given no job: a word count over 200 KB of
 * generated prose, with 200 maps and 16 reduces. Each call generates a fresh copy of the same text.
 *
 * @example
 * const { job, inputs, splitBytes, reduces } = referenceWorkload();
 */
export function referenceWorkload(): ReferenceWorkload {
  return {
    job: job({
      name: 'word-count',
      map(line, emit) {
        for (const word of line.split(/[^a-z]+/i)) if (word !== '') emit(word.toLowerCase(), 1);
      },
      combine: sum,
      reduce(word, counts, emit) {
        emit(word, sum(counts));
      },
    }),
    inputs: [{ path: 'reference.txt', bytes: referenceText(SPLITS * SPLIT_BYTES) }],
    splitBytes: SPLIT_BYTES,
    reduces: 16,
  };
}
