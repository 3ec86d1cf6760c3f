// Converts the values of a binary format to the rows of a schema.
import { isDate, isValidUtf8, recordText, type FormatContext } from '@lisping/core';
import { createToObject } from '../compile.ts';
import type { OnMalformed } from '../malformed.ts';
import { locateColumn, mismatchOf, type FileColumns } from './read-row.ts';
import type { Column } from './schema.ts';
import { FROM_TEXT } from './text-values.ts';
import { createToRows, type ToRows } from './vectors.ts';

/** Undefined means that the value does not fit. A string is parsed as it would be in CSV. */
const FROM_VALUE: Readonly<Record<Column['type'], (value: unknown) => unknown>> = {
  string: (value) =>
    value instanceof Uint8Array && isValidUtf8(value, 0, value.length)
      ? Buffer.from(value).toString()
      : undefined,
  int(value) {
    const number = typeof value === 'bigint' ? Number(value) : value;
    return Number.isSafeInteger(number) ? Number(number) + 0 : undefined;
  },
  number: (value) =>
    typeof value === 'bigint' || Number.isFinite(value) ? Number(value) : undefined,
  bigint: (value) =>
    typeof value === 'bigint' || Number.isSafeInteger(value) ? BigInt(value as bigint) : undefined,
  boolean: (value) => (typeof value === 'boolean' ? value : undefined),
  date: (value) => (value instanceof Date || isDate(value) ? value : undefined),
};

/** Converts a value other than null to a type. Undefined means that it does not fit. */
export function convertValue(type: Column['type'], value: unknown): unknown {
  return typeof value === 'string' ? FROM_TEXT[type](value) : FROM_VALUE[type](value);
}

/** `fields` are the values of `names`. Returns undefined for a row that is skipped as malformed. */
export type ToRow = (fields: readonly unknown[], offset: number) => object | undefined;

/** @throws `LISPING_E_RECORD` if a required column is neither in the file nor in its path. */
export function createRowBuilders(
  columns: readonly Column[],
  file: FileColumns,
  context: FormatContext,
  onMalformed: OnMalformed,
): { toRow: ToRow; toRows: ToRows } {
  const { input, names } = file;
  const readers = columns.map((column) => {
    const { index, constant } = locateColumn(column, file, context);
    const [parse, convert] = [FROM_TEXT[column.type], FROM_VALUE[column.type]];
    return { column, index, constant, parse, convert };
  });
  const toObject = createToObject<unknown>(columns.map(({ name }) => name));
  const values: unknown[] = columns.map(() => null);
  const toRow: ToRow = (fields, offset) => {
    for (let at = 0; at < readers.length; at++) {
      const { column, index, constant, parse, convert } = readers[at]!;
      const field = index < 0 ? null : fields[index];
      const value =
        field === null ? constant : typeof field === 'string' ? parse(field) : convert(field);
      if (value === undefined || (value === null && !column.isNullable)) {
        const text = recordText(createToObject(names)(fields));
        onMalformed(mismatchOf(column, field, { input, offset, text }));
        return undefined;
      }
      values[at] = value;
    }
    return toObject(values);
  };
  return { toRow, toRows: createToRows(readers) };
}
