// Guards the values that a run would lose when it replaces a file whose directory overrides one of
// the file's columns.
//
// For example, a row of `day=2026-03-01/a.csv` has the day 2026-02-28. Reading it gives March 1, as
// in Hive. An `--update` would write that row back, and February 28 would be gone for good. So such
// a run reads the file's value too, and stops if it differs from the directory's.
import {
  adaptParsers,
  deepEqual,
  describeValue,
  setProperty,
  type FormatContext,
  type InputFormat,
  type OnRecord,
} from '@lisping/core';
import { isScalar } from '../types/column-type.ts';
import type { Column } from './column.ts';
import { isOverridden, parsePartitionValue, typedConstantsBelow } from './partitions.ts';

/**
 * Returns true if a file's overridden values must be compared. The files of a table may repeat the
 * partition columns, but only the table's metadata defines them.
 */
export function comparesOverridden({ isRewrite, base }: FormatContext): boolean {
  return isRewrite === true && base?.table === undefined;
}

/**
 * Returns the column with which to read the file's own values, or undefined if they are not read.
 * It takes any value, since a malformed one must reach the comparison.
 */
export function toComparedColumn(
  column: Column,
  file: string,
  context: FormatContext,
): Column | undefined {
  if (!comparesOverridden(context) || !isScalar(column)) return undefined;
  if (!isOverridden(column, file, context.base)) return undefined;
  const { fromCodeUnits: _, fromString: __, ...type } = column.type;
  const fromText = (text: string): unknown => column.type.fromText(text) ?? text;
  const fromValue = (value: unknown): unknown =>
    column.type.fromValue(value) ?? parsePartitionValue(column, String(value)) ?? value;
  return { ...column, isNullable: true, type: { ...type, fromText, fromValue } };
}

/** Wraps a format that reads `toComparedColumn`, so that its rows get the directories' values. */
export function restoringOverridden(
  format: InputFormat<unknown>,
  columns: readonly Column[],
): InputFormat<unknown> {
  return adaptParsers(format, ({ emit, context }, file) => {
    if (!comparesOverridden(context)) return { emit, context };
    const constants = typedConstantsBelow(columns, { path: file, base: context.base });
    const restore: OnRecord<unknown> = (record, offset) => {
      const row = record as Record<string, unknown>; // a schema gives objects
      for (const [column, constant] of constants) {
        const stored = row[column];
        if (deepEqual(stored, constant)) continue;
        warnOfLoss({ file, column, stored, constant }, context);
        setProperty(row, column, constant instanceof Date ? new Date(constant) : constant);
      }
      emit(record, offset);
    };
    return { emit: constants.size === 0 ? emit : restore, context };
  });
}

interface Conflict {
  readonly file: string;
  readonly column: string;
  /** The value in the file. */
  readonly stored: unknown;
  /** The value that the directory gives. */
  readonly constant: unknown;
}

/** Warns of a stored value that differs from its directory's, unless it is null or empty. */
export function warnOfLoss(
  { file, column, stored, constant }: Conflict,
  context: FormatContext,
): void {
  if (stored === null || stored === undefined || stored === '') return;
  context.warn('LISPING_W_COLUMN_OVERRIDDEN', () => ({
    message: `Column "${column}" is ${describeValue(stored)} in a row of ${file}, but its directory says ${describeValue(constant)}. The run would replace the file, and lose that value`,
  }));
}
