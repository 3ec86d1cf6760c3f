// Tells which of the user's functions caused an error.
import {
  errorAt,
  passAt,
  type CompiledPass,
  type ErrorCode,
  type JobFunction,
  type LispingError,
  type SourceRef,
} from '@lisping/core';
import type { Check } from './request.ts';
import type { PropertyResult } from './result.ts';

const IN_REDUCE: readonly JobFunction[] = ['reduceSetup', 'reduce', 'reduceCleanup'];

/**
 * The errors that the user's code causes, by throwing or by giving an invalid result. Others, such
 * as a lack of memory, may come from a limit of the check, and so prove nothing about the program.
 */
const PROGRAM_ERRORS: ReadonlySet<ErrorCode> = new Set([
  'LISPING_E_JOB_THREW',
  'LISPING_E_ROW',
  'LISPING_E_KEY',
  'LISPING_E_VALUE',
  'LISPING_E_CODEC',
  'LISPING_E_RECORD',
  'LISPING_E_LIMIT',
  'LISPING_E_SUM',
  'LISPING_E_COUNTER',
  'LISPING_E_PARTITION',
  'LISPING_E_EXPECTATION',
  'LISPING_E_LOOKUP',
  'LISPING_E_MERGE',
  'LISPING_E_COMBINE_KEY',
  'LISPING_E_COMBINE_RETURNED',
  'LISPING_E_FOLD_SHARED',
  'LISPING_E_VALUES_TWICE',
  'LISPING_E_ASYNC',
  'LISPING_E_TASK_DIED',
]);

/** Whether an error is the program's own, and not a limit of Lisping or of this machine. */
export function isFromProgram({ code }: LispingError): boolean {
  return PROGRAM_ERRORS.has(code);
}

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
