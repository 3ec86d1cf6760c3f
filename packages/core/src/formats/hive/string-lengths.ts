// Gives strings the lengths of Hive's CHAR(n) and VARCHAR(n), which only the metastore knows. The
// formats differ: for a CHAR(4), ORC stores `ab` with two spaces, and Parquet without. Hive and
// Spark show both with the spaces.
import type { FileBase } from '@lisping/core';
import { findTableField } from '../schema/read-row.ts';
import type { Column } from '../schema/column.ts';
import { mapLeaves } from '../types/column-type.ts';
import { STRING } from '../types/strings.ts';

/** Returns undefined unless a table's type is a CHAR or a VARCHAR. */
export function parseStringLength(type: string): { length: number; isPadded: boolean } | undefined {
  const [, kind, digits] = /^(char|varchar)\((\d{1,9})\)$/.exec(type) ?? [];
  return kind === undefined ? undefined : { length: Number(digits), isPadded: kind === 'char' };
}

/**
 * Returns the function that cuts or pads a value of a table's type, or undefined if that type has
 * no length.
 */
export function createLengthEnforcer(type: string): ((text: string) => string) | undefined {
  const parsed = parseStringLength(type);
  if (parsed === undefined) return undefined;
  const { length, isPadded } = parsed;
  return (text) => {
    if (!isPadded && text.length <= length) return text;
    const codePoints = Array.from(text).slice(0, length);
    return codePoints.join('') + (isPadded ? ' '.repeat(length - codePoints.length) : '');
  };
}

/**
 * Returns a CHAR as Hive stores it in Parquet. Hive's filters miss a value that is stored with
 * trailing spaces.
 */
export function removePadding(text: string): string {
  let end = text.length;
  while (text[end - 1] === ' ') end--;
  return text.slice(0, end);
}

/** Returns a column whose strings are read with the lengths that they have in the file's table. */
export function withStringLengths(column: Column, base: FileBase | undefined): Column {
  return mapLeaves(column, (leaf) => {
    if (leaf.type !== STRING) return leaf.type;
    const enforce = createLengthEnforcer(findTableField({ ...column, ...leaf }, base)?.type ?? '');
    if (enforce === undefined) return STRING;
    return {
      ...STRING,
      fromText: enforce,
      fromValue(bytes) {
        const text = STRING.fromValue(bytes);
        return text === undefined ? undefined : enforce(text);
      },
    };
  });
}
