// Lets the sample of a sort read only a few rows of its Parquet files (ADR 96).
//
// A sample usually encodes and hashes every row, and keeps a few hundred. But in `table.sortBy('day')`, every row of the
// files reaches the sort, so any few of them are a fair sample. After a filter, they might all be dropped.
import { adaptParsers, type InputFormat, type SampleSize } from '@lisping/core';
import { isOneToOne } from '../logical/properties.ts';
import { branchesOf, mainNodeOf, type Branch, type Pass } from '../planner/pass.ts';

/** The driver only estimates the number of rows, so the reader takes many more than the sample should need. */
const ROWS_PER_KEY = 64;

/** Returns the size of the sample that is drawn from the rows of thinned readers. */
export function afterThinning(size: SampleSize): SampleSize {
  return { ...size, rate: Math.max(size.rate, 1 / ROWS_PER_KEY) };
}

/** Returns true for a sample that gets one row for each row of some Parquet files. The optimizer does not affect this. */
export function isThinnedSample(pass: Pass): boolean {
  return mainNodeOf(pass)?.kind === 'sample' && branchesOf(pass).every(passesEveryParquetRow);
}

function passesEveryParquetRow({ source, steps }: Branch): boolean {
  if (source.kind !== 'input' || source.node.kind !== 'read') return false;
  const { format, keeps } = source.node;
  return (
    format.name === 'parquet' && keeps === undefined && steps.every(({ node }) => isOneToOne(node))
  );
}

/** Returns a format that reads enough rows for the sample of the current task, or all rows if its size is unknown. */
export function thinned(format: InputFormat<unknown>): InputFormat<unknown> {
  return adaptParsers(format, ({ emit, context }) => {
    const size = context.sampleSize;
    if (size === undefined) return { emit, context };
    return { emit, context: { ...context, sampledShare: ROWS_PER_KEY * size.rate } };
  });
}
