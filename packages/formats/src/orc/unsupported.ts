// The error for a valid ORC file that uses a feature which the reader lacks. A corrupt file gets a plain `Error` instead.
import { LispingError } from '@lisping/core';

export const COPY_HINT =
  'Copy the table with Hive or Spark, as in `CREATE TABLE copy STORED AS PARQUET AS SELECT * FROM original`, and read the copy.';

/** `problem` is a clause, such as `it has encrypted columns`. */
export function unsupportedError(file: string, problem: string, hint: string): LispingError {
  const message = `Cannot read ${file}: ${problem}, which is not supported`;
  return new LispingError('LISPING_E_INPUT_READ', message, { hint });
}
