// Converts the fields of a CSV row to the values of a schema.
import type { FormatContext } from '@lisping/core';
import { createToObject } from '../compile.ts';
import type { OnMalformed } from '../malformed.ts';
import { locateColumn, mismatchOf } from '../schema/read-row.ts';
import { copyOfConstant } from '../schema/vectors.ts';
import { suggestFix } from './field-hints.ts';
import type { CheckedCsvOptions, CsvColumn } from './options.ts';
import { textOfRow } from './parser.ts';
import type { CsvFields } from './rows.ts';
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
  const { nulls, escape } = options;
  // Unlike `NA`, such a null cannot be text. The text `\N` is spelled `\\N`.
  const isEscapedNull = (spelling: string | undefined): boolean =>
    spelling !== undefined &&
    escape !== false &&
    spelling.includes(escape) &&
    nulls.includes(spelling);
  const readers = columns.map((column) => {
    const { index, constant } = locateColumn(column, { input, names }, context);
    const { fromText, isText = false } = column.type;
    const parse = (text: string, row: Omit<CsvFields, 'fields'>): unknown => {
      if (!column.isNullable)
        return isEscapedNull(row.spellings?.[index]) ? undefined : fromText(text);
      const isNull =
        nulls.includes(row.spellings?.[index] ?? text) && !(isText && row.isQuoted(index));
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
          const field =
            text === undefined
              ? null
              : { text, spelling: row.spellings?.[index] ?? text, isQuoted: row.isQuoted(index) };
          const hint = field && suggestFix(column, field, options);
          onMalformed({ ...mismatch, hint: hint ?? mismatch.hint });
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
