// Speeds up the pass that samples keys for a sort, by letting its columnar readers skip most rows (ADR 96). We call such
// a reader, and such a sample, "thinned".
//
// A sort samples its keys to give each output part a range. That usually encodes and hashes every row, to keep a few
// hundred. But in `table.sortBy('day')`, every row of the files reaches the sort, so a small share of them is a fair
// sample. A sort after a filter is not thinned, since the filter might drop all of that share.
import { adaptParsers, type InputFormat, type SampleSize } from '@lisping/core';
import { isOneToOne } from '../logical/properties.ts';
import { branchesOf, mainNodeOf, type Branch, type Pass } from '../planner/pass.ts';

/** The rows to read for each key that the sample needs. It is generous, since the driver only estimates the rows. */
const ROWS_PER_KEY = 64;

/** Raises the sampling rate to make up for the rows that thinned readers have skipped. */
export function afterThinning(size: SampleSize): SampleSize {
  return { ...size, rate: Math.max(size.rate, 1 / ROWS_PER_KEY) };
}

/**
 * Returns true if a pass samples keys for a sort, reads only Parquet or ORC, and has no step that drops or adds rows. The
 * answer is the same with and without the optimizer.
 */
export function isThinnedSample(pass: Pass): boolean {
  return mainNodeOf(pass)?.kind === 'sample' && branchesOf(pass).every(passesEveryColumnarRow);
}

function passesEveryColumnarRow({ source, steps }: Branch): boolean {
  if (source.kind !== 'input' || source.node.kind !== 'read') return false;
  const { format, keeps } = source.node;
  const isColumnar = format.name === 'parquet' || format.name === 'orc';
  return isColumnar && keeps === undefined && steps.every(({ node }) => isOneToOne(node));
}

/** Returns a format that reads enough rows for the sample of the current task, or all rows if its size is unknown. */
export function thinned(format: InputFormat<unknown>): InputFormat<unknown> {
  return adaptParsers(format, ({ emit, context }) => {
    const size = context.sampleSize;
    if (size === undefined) return { emit, context };
    return { emit, context: { ...context, sampledShare: ROWS_PER_KEY * size.rate } };
  });
}
