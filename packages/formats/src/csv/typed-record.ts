// Converts the fields of a CSV row to the values of a schema.
import type { FormatContext } from '@lisping/core';
import { compile, createToObject, objectLiteral } from '../compile.ts';
import type { OnMalformed } from '../malformed.ts';
import { locateColumn, mismatchOf } from '../schema/read-row.ts';
import { copyOfConstant } from '../schema/vectors.ts';
import { suggestFix } from './field-hints.ts';
import type { CheckedCsvOptions, CsvColumn } from './options.ts';
import { textOfRow } from './parser.ts';
import type { CsvFields } from './rows.ts';
import type { ScannedRecord } from './scanner.ts';
import { shortcutOf, type Shortcut } from './shortcuts.ts';

/** Converts the rows of one file. */
export interface TypedRecords {
  /** Reports a field that does not fit its column. Returns undefined if the row is then skipped. */
  fromFields(row: CsvFields, offset: number): Record<string, unknown> | undefined;
  /** Takes a row with all of the file's columns. Returns undefined if it is left to `fromFields`. */
  fromScanned(row: ScannedRecord): Record<string, unknown> | undefined;
}

/** Reads one column. Both functions return undefined for a field that they do not accept. */
interface FieldReader {
  readonly column: CsvColumn;
  /** The position of the field, or -1 if the file lacks the column, which then has the value `constant`. */
  readonly index: number;
  readonly constant: unknown;
  readonly parse: (text: string, row: Omit<CsvFields, 'fields'>) => unknown;
  readonly shortcut: Shortcut | null;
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
  // A null that is spelled with an escape, such as `\N`, must not be read as text in a column that forbids null. `NA`
  // could be text there, but the text `\N` would be spelled `\\N`.
  const isEscapedNull = (spelling: string | undefined): boolean =>
    spelling !== undefined &&
    escape !== false &&
    spelling.includes(escape) &&
    nulls.includes(spelling);
  const readers = columns.map((column): FieldReader => {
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
    // Where Node forbids generated code, every row is left to `fromFields`.
    fromScanned: compileFromScanned(readers) ?? (() => undefined),
  };
}

/** Generates `fromScanned` with separate calls for each column, so that V8 can inline them. */
function compileFromScanned(
  readers: readonly FieldReader[],
): TypedRecords['fromScanned'] | undefined {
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
