// The error for a valid ORC file that uses a feature which the reader lacks. A corrupt file gets a
// plain `Error` instead.
import { LispingError } from '@lisping/core';

export const COPY_HINT =
  'In Hive, create an EXTERNAL table with the same columns and no properties, fill it with `INSERT INTO copy SELECT * FROM original`, and read that copy.';

/** `problem` is a clause, such as `it has encrypted columns`. */
export function unsupportedError(file: string, problem: string, hint: string): LispingError {
  const message = `Cannot read ${file}: ${problem}, which is not supported`;
  return new LispingError('LISPING_E_INPUT_READ', message, { hint });
}
