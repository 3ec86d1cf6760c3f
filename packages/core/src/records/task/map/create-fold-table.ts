// Chooses the fastest table that can hold the accumulators of a job's fold.
import { codecName } from '../../codec/wire.ts';
import { builtInFoldName } from '../../fold/fold.ts';
import type { AnyJob } from '../../job/any-job.ts';
import { AccumulatorTable } from './accumulator-table.ts';
import type { AnyFold, FoldTable, TaskState } from './fold-table.ts';
import { NumberTable } from './number-table.ts';
import type { PairEncoder } from './pair-encoder.ts';

/** Creates the table for a job's fold. All kinds give the same pairs and errors. */
export function createFoldTable(
  job: AnyJob,
  fold: AnyFold,
  encoder: PairEncoder,
  task: TaskState,
): FoldTable {
  const name = builtInFoldName(fold);
  const isNumeric =
    (name === 'sum' || name === 'min' || name === 'max') &&
    job.partition === null &&
    ['text', 'bytes'].includes(codecName(job.key)) &&
    codecName(job.value) === 'json';
  return isNumeric
    ? new NumberTable(name, fold, encoder, task)
    : new AccumulatorTable(job, fold, encoder, task);
}
