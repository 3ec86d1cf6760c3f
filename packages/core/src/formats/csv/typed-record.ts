// Converts the fields of a CSV row to the values of a schema.
import { compile, COMPILED_COLUMNS_MAX, createToObject, objectLiteral } from '../compile.ts';
import type { MalformedRecord, OnMalformed } from '../malformed.ts';
import { mismatchOf } from '../schema/read-row.ts';
import { copyOfConstant, type ColumnSource } from '../schema/vectors.ts';
import { createTextParser } from '../types/spellings.ts';
import { suggestFix } from './field-hints.ts';
import { asCsvColumn, type CheckedCsvOptions, type CsvColumn } from './options.ts';
import { textOfRow } from './parser.ts';
import type { CsvFields } from './rows.ts';
import type { ScannedRecord } from './scanner.ts';
import { shortcutOf, type Shortcut } from './shortcuts.ts';

/** Converts the rows of one file. */
export interface TypedRecords {
  /** Reports a field that does not fit its column. Returns undefined if the row is then skipped. */
  fromFields(row: CsvFields, offset: number): Record<string, unknown> | undefined;
  /**
   * Takes a row with all of the file's columns. Returns undefined if it is left to `fromFields`.
   */
  fromScanned(row: ScannedRecord): Record<string, unknown> | undefined;
}

/** Reads one column. Both functions return undefined for a field that they do not accept. */
export interface FieldReader extends ColumnSource {
  readonly column: CsvColumn;
  readonly parse: (text: string, row: Omit<CsvFields, 'fields'>) => unknown;
  readonly shortcut: Shortcut | null;
}

export function createTypedRecords(
  options: CheckedCsvOptions,
  sources: readonly ColumnSource[],
  input: string,
  onMalformed: OnMalformed,
): TypedRecords {
  const readers = createFieldReaders(options, sources);
  const toObject = createToObject<unknown>(sources.map(({ column }) => column.name));
  const values: unknown[] = sources.map(() => null);
  return {
    fromFields(row, offset) {
      for (let at = 0; at < readers.length; at++) {
        const reader = readers[at]!;
        values[at] = readField(reader, row);
        if (values[at] !== undefined) continue;
        onMalformed(describeMisfit(reader, row, options, { input, offset }));
        return undefined;
      }
      return toObject(values);
    },
    // Without generated code, every row is left to `fromFields`.
    fromScanned: compileFromScanned(readers) ?? (() => undefined),
  };
}

/** Returns the value of a column in a row, or undefined if it does not fit. */
export function readField(
  { column, index, constant, parse }: FieldReader,
  row: CsvFields,
): unknown {
  const text = index < 0 ? undefined : row.fields[index];
  const value = text === undefined ? copyOfConstant(column, constant) : parse(text, row);
  return value === null && !column.isNullable ? undefined : value;
}

/** Describes a row for which `readField` has returned undefined. */
export function describeMisfit(
  { column, index }: FieldReader,
  row: CsvFields,
  options: CheckedCsvOptions,
  place: { readonly input: string; readonly offset: number },
): MalformedRecord {
  const text = row.fields[index];
  const mismatch = mismatchOf(column, text, { ...place, text: textOfRow(row, options) });
  if (text === undefined) return mismatch;
  const field = { text, spelling: row.spellings?.[index] ?? text, isQuoted: row.isQuoted(index) };
  return { ...mismatch, hint: suggestFix(column, field, options) ?? mismatch.hint };
}

export function createFieldReaders(
  options: CheckedCsvOptions,
  sources: readonly ColumnSource[],
): FieldReader[] {
  const { nulls, escape } = options;
  // A null that is spelled with an escape, such as `\N`, must not be read as text in a column that
  // forbids null. `NA` could be text there, but the text `\N` would be spelled `\\N`.
  const isEscapedNull = (spelling: string | undefined): boolean =>
    spelling !== undefined &&
    escape !== false &&
    spelling.includes(escape) &&
    nulls.includes(spelling);
  return sources.map((source): FieldReader => {
    const { index, constant } = source;
    const column = asCsvColumn(source.column);
    const { isText = false } = column.type;
    const fromText = createTextParser(column.type, options);
    const parse = (text: string, row: Omit<CsvFields, 'fields'>): unknown => {
      if (!column.isNullable)
        return isEscapedNull(row.spellings?.[index]) ? undefined : fromText(text);
      const isNull =
        nulls.includes(row.spellings?.[index] ?? text) && !(isText && row.isQuoted(index));
      return isNull ? null : fromText(text);
    };
    return { column, index, constant, parse, shortcut: shortcutOf(column, options) };
  });
}

/** Generates `fromScanned` with separate calls for each column, so that V8 can inline them. */
function compileFromScanned(
  readers: readonly FieldReader[],
): TypedRecords['fromScanned'] | undefined {
  if (readers.length > COMPILED_COLUMNS_MAX) return undefined;
  const statements = readers.map(({ index, shortcut }, at) => {
    if (index < 0) return `const value${at} = constant${at}();`;
    const fromBytes = `row.isQuoted(${index}) ? undefined : shortcut${at}(row.bytes, row.start(${index}), row.end(${index}))`;
    const fromText = `parse${at}(row.field(${index}), row)`;
    return `const value${at} = ${shortcut === null ? fromText : `(${fromBytes}) ?? ${fromText}`};
      if (value${at} === undefined) return undefined;`;
  });
  const parameters = readers.map((_, at) => `[shortcut${at}, parse${at}, constant${at}]`);
  const bind = compile<
    TypedRecords['fromScanned'],
    unknown
  >(`(([${parameters.join(', ')}]) => (row) => {
    ${statements.join('\n')}
    return ${objectLiteral(readers.map(({ column }, at) => [column.name, `value${at}`]))};
  })(values)`);
  return bind?.(
    readers.map(({ column, constant, parse, shortcut }) => [
      shortcut,
      parse,
      () => copyOfConstant(column, constant),
    ]),
  );
}
