// Converts the fields of a CSV row to the values of a schema.
import type { FormatContext } from '@lisping/core';
import { createToObject } from '../compile.ts';
import type { OnMalformed } from '../malformed.ts';
import { locateColumn, mismatchOf } from '../schema/read-row.ts';
import type { Column } from '../schema/schema.ts';
import { FROM_TEXT } from '../schema/text-values.ts';
import type { CheckedCsvOptions } from './options.ts';
import type { ScannedRecord } from './scanner.ts';
import { shortcutOf } from './shortcuts.ts';

/** Converts the rows of one file. */
export interface TypedRecords {
  /** Reports a field that does not fit its column. Returns undefined if the row is then skipped. */
  fromFields(fields: readonly string[], offset: number): Record<string, unknown> | undefined;
  /** Takes a row with all of the file's columns. Returns undefined if it is left to `fromFields`. */
  fromScanned(row: ScannedRecord): Record<string, unknown> | undefined;
}

/** `names` are the columns of the file, and `columns` those to read. */
export function createTypedRecords(
  { nulls, delimiter }: CheckedCsvOptions,
  {
    columns,
    names,
    input,
  }: { columns: readonly Column[]; names: readonly string[]; input: string },
  context: FormatContext,
  onMalformed: OnMalformed,
): TypedRecords {
  const readers = columns.map((column) => {
    const { index, constant } = locateColumn(column, { input, names }, context);
    const fromText = FROM_TEXT[column.type];
    const parse = (text: string): unknown =>
      column.isNullable && nulls.includes(text) ? null : fromText(text);
    return { column, index, constant, parse, shortcut: shortcutOf(column, nulls) };
  });
  const toObject = createToObject<unknown>(columns.map(({ name }) => name));
  const values: unknown[] = columns.map(() => null);
  return {
    fromFields(fields, offset) {
      for (let at = 0; at < readers.length; at++) {
        const { column, index, constant, parse } = readers[at]!;
        const text = index < 0 ? undefined : fields[index];
        const value = text === undefined ? constant : parse(text);
        if (value === undefined || (value === null && !column.isNullable)) {
          const record = { input, offset, text: fields.join(delimiter) };
          const mismatch = mismatchOf(column, text, record);
          const asNull = `If ${JSON.stringify(text)} means null, declare the column as '${column.type}?'${nulls.includes(text ?? '') ? '' : ', and list that text in `nulls`'}.`;
          onMalformed({
            ...mismatch,
            ...(text !== undefined && { hint: `${mismatch.hint} ${asNull}` }),
          });
          return undefined;
        }
        values[at] = value;
      }
      return toObject(values);
    },
    fromScanned(row) {
      for (let at = 0; at < readers.length; at++) {
        const { index, constant, parse, shortcut } = readers[at]!;
        let value = index < 0 ? constant : undefined;
        if (index >= 0) {
          if (shortcut !== null && !row.isQuoted(index))
            value = shortcut(row.bytes, row.start(index), row.end(index));
          value ??= parse(row.field(index));
          if (value === undefined) return undefined;
        }
        values[at] = value;
      }
      return toObject(values);
    },
  };
}
