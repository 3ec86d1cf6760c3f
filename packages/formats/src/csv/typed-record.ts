// Converts the fields of a CSV row to the values of a schema.
import type { FormatContext } from '@lisping/core';
import { createToObject } from '../compile.ts';
import type { OnMalformed } from '../malformed.ts';
import { locateColumn, mismatchOf } from '../schema/read-row.ts';
import type { Column } from '../schema/schema.ts';
import { FROM_TEXT } from '../schema/text-values.ts';
import type { CheckedCsvOptions } from './options.ts';

/** Returns undefined for a row that is skipped as malformed. */
export type ToRecord = (
  fields: readonly string[],
  offset: number,
) => Record<string, unknown> | undefined;

/** `names` are the columns of the file, and `columns` those to read. */
export function createToTypedRecord(
  { nulls, delimiter }: CheckedCsvOptions,
  {
    columns,
    names,
    input,
  }: { columns: readonly Column[]; names: readonly string[]; input: string },
  context: FormatContext,
  onMalformed: OnMalformed,
): ToRecord {
  const readers = columns.map((column) => {
    const { index, constant } = locateColumn(column, { input, names }, context);
    return { column, index, constant, parse: FROM_TEXT[column.type] };
  });
  const toObject = createToObject<unknown>(columns.map(({ name }) => name));
  const values: unknown[] = columns.map(() => null);
  return (fields, offset) => {
    for (let at = 0; at < readers.length; at++) {
      const { column, index, constant, parse } = readers[at]!;
      const text = index < 0 ? undefined : fields[index];
      const isNull = text === undefined || (column.isNullable && nulls.includes(text));
      const value = isNull ? constant : parse(text);
      if (value === undefined || (value === null && !column.isNullable)) {
        const record = { input, offset, text: fields.join(delimiter) };
        const mismatch = mismatchOf(column, text, record);
        const asNull = `If ${JSON.stringify(text)} means null, declare the column as '${column.type}?'${nulls.includes(text ?? '') ? '' : ', and list that text in `nulls`'}.`;
        onMalformed({ ...mismatch, ...(!isNull && { hint: `${mismatch.hint} ${asNull}` }) });
        return undefined;
      }
      values[at] = value;
    }
    return toObject(values);
  };
}
