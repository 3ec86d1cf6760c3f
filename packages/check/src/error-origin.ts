// Tells which of the user's functions caused an error.
import { functionThatThrew, type LispingError, type RecordRef } from '@lisping/core';

/** Whether `partition` threw, or returned an invalid partition. */
export function isFromPartition(error: LispingError): boolean {
  return error.code === 'LISPING_E_PARTITION' || functionThatThrew(error) === 'partition';
}

/** Whether the user's code threw in a reduce task. */
export function isFromReduce(error: LispingError | null): boolean {
  if (error?.code !== 'LISPING_E_JOB_THREW') return false;
  // The errors of `reduceSetup` and `reduceCleanup` have no record.
  return (
    functionThatThrew(error)?.startsWith('reduce') === true ||
    (error.record !== undefined && isInReduce(error.record))
  );
}

/** Whether a position is a key of a reduce task, and not a record of a file. */
export function isInReduce({ input }: RecordRef): boolean {
  return /^reduce-\d+$/.test(input);
}
