// The limit on the fields of a CSV record. A field takes far more memory than its delimiter, so a
// line of commas within the limit on bytes could still take gigabytes.
import { formatCount } from '@lisping/core';

export const FIELDS_MAX = 1_000_000;

/** A record with too many fields. Like a syntax error, it makes the record malformed. */
export class WidthError extends Error {}

/** @throws WidthError if a record has at least `count` fields, and that is too many. */
export function assertWidth(count: number): void {
  if (count > FIELDS_MAX)
    throw new WidthError(`the record exceeds the limit of ${formatCount(FIELDS_MAX)} fields`);
}

/** Splits a record without quotes or escapes. @throws WidthError if it has too many fields. */
export function splitFields(text: string, delimiter: string): string[] {
  const fields = text.split(delimiter, FIELDS_MAX + 1);
  assertWidth(fields.length);
  return fields;
}
