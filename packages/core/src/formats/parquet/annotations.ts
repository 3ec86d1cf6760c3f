// Removes an annotation, which is a logical or a converted type, from a leaf whose physical type it
// cannot describe. For example, an INT32 that is marked as a UUID is read as a plain INT32, as
// Arrow does. The rest of the reader can then choose a conversion by the annotation alone.
import type { SchemaElement } from 'hyparquet';
import { kindOf, type ColumnElement } from './values.ts';

/**
 * The results of `kindOf` that each physical type can hold. They are those of LogicalTypes.md in
 * apache/parquet-format, and a few more whose meaning is certain, such as a short integer in INT64.
 */
const KINDS: Readonly<Record<string, RegExp>> = {
  INT32: /^(INTEGER|INT_\d+|UINT_(8|16|32)|DECIMAL|DATE|TIME(_\w+)?)$/,
  INT64: /^(INTEGER|INT_\d+|UINT_(8|16|64)|DECIMAL|TIME(_\w+)?|TIMESTAMP_\w+)$/,
  BYTE_ARRAY: /^(STRING|UTF8|ENUM|JSON|BSON|DECIMAL|GEOMETRY|GEOGRAPHY)$/,
  FIXED_LEN_BYTE_ARRAY: /^(STRING|UTF8|ENUM|JSON|BSON|DECIMAL)$/,
};
/** The further kinds of a FIXED_LEN_BYTE_ARRAY, by its length. */
const FIXED_KINDS: Readonly<Record<number, RegExp>> = {
  2: /^FLOAT16$/,
  12: /^(INTERVAL|TIMESTAMP_\w+)$/,
  16: /^UUID$/,
};

export function withoutInvalidAnnotation(element: SchemaElement): ColumnElement {
  const { type, type_length: length = 0 } = element;
  const kind = kindOf(element);
  if (type === undefined || kind === type || kind === 'NULL' || KINDS[type]?.test(kind))
    return element;
  if (type === 'FIXED_LEN_BYTE_ARRAY' && FIXED_KINDS[length]?.test(kind)) return element;
  // A converted type may still be valid without the logical type.
  const { logical_type: logical, converted_type: converted, ...plain } = element;
  const rest = logical && converted ? { ...plain, converted_type: converted } : plain;
  return { ...withoutInvalidAnnotation(rest), invalidAnnotation: kind };
}
