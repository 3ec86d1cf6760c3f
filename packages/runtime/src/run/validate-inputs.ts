// Checks `--input` against the job's `source`.
import { LispingError, rejectInputsWithSource } from '@lisping/core';

/** @throws `LISPING_E_USAGE` unless the first job has either a `source` or inputs, but not both. */
export function validateInputs(
  first: Parameters<typeof rejectInputsWithSource>[0],
  inputs: readonly unknown[],
  command: string,
): void {
  const hasSource = first !== undefined && first.source !== null;
  rejectInputsWithSource(first, inputs.length);
  if (hasSource || inputs.length > 0) return;
  throw new LispingError('LISPING_E_USAGE', 'Missing required flag --input', {
    hint: `Pass the job's input files with \`--input PATH\`. See \`lisping ${command} --help\`.`,
  });
}
