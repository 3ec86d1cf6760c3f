// Converts the fields of a CSV row to the values of a schema.
import type { FormatContext } from '@lisping/core';
import { createToObject } from '../compile.ts';
import type { OnMalformed } from '../malformed.ts';
import { locateColumn, mismatchOf } from '../schema/read-row.ts';
import { copyOfConstant } from '../schema/vectors.ts';
import type { CheckedCsvOptions, CsvColumn } from './options.ts';
import { textOfRow, type CsvFields } from './parser.ts';
import type { ScannedRecord } from './scanner.ts';
import { shortcutOf } from './shortcuts.ts';

/** Converts the rows of one file. */
export interface TypedRecords {
  /** Reports a field that does not fit its column. Returns undefined if the row is then skipped. */
  fromFields(row: CsvFields, offset: number): Record<string, unknown> | undefined;
  /** Takes a row with all of the file's columns. Returns undefined if it is left to `fromFields`. */
  fromScanned(row: ScannedRecord): Record<string, unknown> | undefined;
}

/** `names` are the columns of the file, and `columns` those to read. */
export function createTypedRecords(
  options: CheckedCsvOptions,
  {
    columns,
    names,
    input,
  }: { columns: readonly CsvColumn[]; names: readonly string[]; input: string },
  context: FormatContext,
  onMalformed: OnMalformed,
): TypedRecords {
  const { nulls } = options;
  const readers = columns.map((column) => {
    const { index, constant } = locateColumn(column, { input, names }, context);
    const { fromText, isText = false } = column.type;
    const parse = (text: string, row: Pick<CsvFields, 'isQuoted'>): unknown => {
      const isNull = column.isNullable && nulls.includes(text) && !(isText && row.isQuoted(index));
      return isNull ? null : fromText(text);
    };
    return { column, index, constant, parse, shortcut: shortcutOf(column, nulls) };
  });
  const toObject = createToObject<unknown>(columns.map(({ name }) => name));
  const values: unknown[] = columns.map(() => null);
  return {
    fromFields(row, offset) {
      const { fields } = row;
      for (let at = 0; at < readers.length; at++) {
        const { column, index, constant, parse } = readers[at]!;
        const text = index < 0 ? undefined : fields[index];
        const value = text === undefined ? copyOfConstant(column, constant) : parse(text, row);
        if (value === undefined || (value === null && !column.isNullable)) {
          const record = { input, offset, text: textOfRow(row, options) };
          const mismatch = mismatchOf(column, text, record);
          const asNull = `If ${JSON.stringify(text)} means null, declare the column as '${column.type.name}?'${nulls.includes(text ?? '') ? '' : ', and list that text in `nulls`'}.`;
          onMalformed({
            ...mismatch,
            // A field with a digit is meant as a value.
            ...(text !== undefined && !/\d/.test(text) && { hint: `${mismatch.hint} ${asNull}` }),
          });
          return undefined;
        }
        values[at] = value;
      }
      return toObject(values);
    },
    fromScanned(row) {
      for (let at = 0; at < readers.length; at++) {
        const { column, index, constant, parse, shortcut } = readers[at]!;
        let value = index < 0 ? copyOfConstant(column, constant) : undefined;
        if (index >= 0) {
          if (shortcut !== null && !row.isQuoted(index))
            value = shortcut(row.bytes, row.start(index), row.end(index));
          value ??= parse(row.field(index), row);
          if (value === undefined) return undefined;
        }
        values[at] = value;
      }
      return toObject(values);
    },
  };
}
