// Tells which of the user's functions caused an error.
import {
  errorAt,
  passAt,
  type CompiledPass,
  type JobFunction,
  type LispingError,
  type SourceRef,
} from '@lisping/core';
import type { Check } from './request.ts';
import type { PropertyResult } from './result.ts';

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

/**
 * Returns the place of a pass in the user's source: its call of `job()`, or the operator that it is
 * named after. A failure that no single call causes, such as a difference between two runs, is
 * reported there.
 */
export function locatePass(
  pass: CompiledPass,
  locate: (error: unknown) => SourceRef | undefined,
): SourceRef | undefined {
  const { operators } = pass.links;
  const { site } = operators?.reduce[0] ?? operators?.inputs[0]?.at(-1) ?? pass;
  return site === undefined ? undefined : locate(errorAt(site));
}

/** Gives a failure or a warning the place of its pass, unless it has a more exact one. */
export function withPlace(result: PropertyResult, { compiled, locate }: Check): PropertyResult {
  if (result.status === 'passed' || result.status === 'skipped') return result;
  const where = result.where ?? locatePass(passAt(compiled, result.pass), locate);
  return { ...result, ...(where && { where }) };
}
