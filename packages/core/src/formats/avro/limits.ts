// The limits of Avro schemas and records. The bytes of a file do not bound their cost: a null takes
// no bytes, a type can contain itself, and 30 types that each use the previous one twice expand to
// a billion fields.
import { formatCount, type LispingError } from '@lisping/core';
import { limitError } from '../limit-error.ts';

/** The levels of records, arrays and maps in a column's type, as in Parquet and ORC. */
export const SCHEMA_DEPTH_MAX = 255;
/** The characters of a field's name, or of a type's name with its namespace. */
export const NAME_LENGTH_MAX = 10_000;
/** The levels of objects and arrays in a row, as for any other value in Lisping. */
export const VALUE_DEPTH_MAX = 2000;
/**
 * The items and nested fields of one record, which are in memory together. It is also the limit for
 * the values of a block that take no bytes, since their count never runs into the block's end.
 */
export const VALUES_MAX = 10_000_000;

export function schemaDepthError(): LispingError {
  const problem = `its schema is nested deeper than the limit of ${SCHEMA_DEPTH_MAX} levels`;
  return limitError(problem, 'Write it again with a flatter schema.');
}

export function nameLengthError(): LispingError {
  const problem = `a name in its schema exceeds the limit of ${formatCount(NAME_LENGTH_MAX)} characters`;
  return limitError(problem, 'Write it again with shorter names.');
}

export function valueDepthError(): LispingError {
  const problem = `a record is nested deeper than the limit of ${formatCount(VALUE_DEPTH_MAX)} levels`;
  return limitError(problem, 'Write it again with an array in place of the chain of records.');
}

export function recordValuesError(): LispingError {
  const problem = `a record exceeds the limit of ${formatCount(VALUES_MAX)} values`;
  return limitError(problem, 'Write it again, and divide such a record into several.');
}

export function emptyValuesError(): LispingError {
  const problem = `a block exceeds the limit of ${formatCount(VALUES_MAX)} values that take no bytes, such as those of the type "null"`;
  return limitError(problem, 'Write it again with smaller blocks, or without those values.');
}
