// The `unknown` option, which decides whether a record may have a column or a field that its schema
// lacks.
import { shorten } from '@lisping/core';
import type { MalformedRecord } from '../malformed.ts';
import { assertChoice, optionError } from '../options.ts';

/** The option of the text formats that have a schema. */
export interface UnknownOption {
  /**
   * What to do with a column, or a field of a struct, that the schema lacks. With `'fail'`, its
   * record is malformed, even if the value is null. It needs a `schema`, and has no effect on
   * output. [default: `'ignore'`]
   */
  readonly unknown?: 'ignore' | 'fail';
}

/**
 * Returns true for `unknown: 'fail'`.
 *
 * @throws `LISPING_E_FORMAT` if the option is invalid, or lacks a schema.
 */
export function refusesUnknown(
  format: string,
  { unknown = 'ignore', schema }: UnknownOption & { readonly schema?: unknown },
): boolean {
  assertChoice(format, 'unknown', unknown, ['ignore', 'fail']);
  if (unknown === 'ignore') return false;
  if (schema !== undefined) return true;
  const hint = 'Add a schema, which `lisping head` prints, or remove `unknown`.';
  throw optionError(format, '"unknown" needs a "schema"', hint);
}

export const UNKNOWN_HINT = "Add it to the schema. To drop it instead, remove `unknown: 'fail'`.";

/** Describes a record with an unknown column, given by its path or by its number. */
export function describeUnknown(
  column: string | number,
  record: MalformedRecord['record'],
): MalformedRecord {
  return {
    problem: `Unknown column ${shorten(JSON.stringify(column), 200)}`,
    hint: UNKNOWN_HINT,
    record,
  };
}
