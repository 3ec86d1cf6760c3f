// Tells which of the user's functions caused an error.
import type { JobFunction, LispingError } from '@lisping/core';

const IN_REDUCE: readonly JobFunction[] = ['reduceSetup', 'reduce', 'reduceCleanup'];

/** Whether `partition` threw, or returned an invalid partition. */
export function isFromPartition({ code, functionName }: LispingError): boolean {
  return code === 'LISPING_E_PARTITION' || functionName === 'partition';
}

/** Whether the user's code threw in a reduce task. */
export function isFromReduce(error: LispingError | null): boolean {
  if (error?.code !== 'LISPING_E_JOB_THREW') return false;
  const { functionName, record } = error;
  // The operators of a dataset name no function, and have a key only in a reduce task.
  return functionName === undefined ? record?.kind === 'key' : IN_REDUCE.includes(functionName);
}
