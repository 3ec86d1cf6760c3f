// The rows of JSON Lines: reading them with a schema, and writing them.
import { describeValue, encodeRow, InvalidValueError, isDate } from '@lisping/core';
import type { FormatContext, OutputFormat } from '@lisping/core';
import { createToObject } from '../compile.ts';
import type { OnMalformed } from '../malformed.ts';
import { mismatchOf, partitionValue, reportMissing } from '../schema/read-row.ts';
import type { Column } from '../schema/schema.ts';
import { FROM_TEXT } from '../schema/text-values.ts';
import { createValuesOf, isRow } from '../schema/write-row.ts';

/** `exact` is the same field, with its digits as a string if it is an integer beyond 2^53. */
type FromJson = (field: unknown, exact: unknown) => unknown;

const FROM_JSON: Readonly<Record<Column['type'], FromJson>> = {
  string: (field) => (typeof field === 'string' ? field : undefined),
  int: (field) => (Number.isSafeInteger(field) ? Number(field) + 0 : undefined),
  number: (field) => (Number.isFinite(field) ? field : undefined),
  bigint: (_, exact) =>
    typeof exact === 'string' || Number.isSafeInteger(exact)
      ? FROM_TEXT.bigint(String(exact))
      : undefined,
  boolean: (field) => (typeof field === 'boolean' ? field : undefined),
  date: (field) => (typeof field === 'string' ? FROM_TEXT.date(field) : undefined),
};

export interface JsonRowReader {
  /** Returns undefined for a line that is skipped as malformed. */
  read(value: unknown, exact: unknown, text: string, offset: number): unknown;
  /** Reports the columns that no object has had. `searched` describes the lines so far. */
  reportMissing(searched: string): void;
}

/** A line without one of the properties has a null there, unless the file's path gives a value. */
export function createJsonRowReader(
  columns: readonly Column[],
  input: string,
  context: FormatContext,
  onMalformed: OnMalformed,
): JsonRowReader {
  const constants = columns.map((column) => partitionValue(column, input));
  const isFound = constants.map((constant) => constant !== undefined);
  const toObject = createToObject<unknown>(columns.map(({ name }) => name));
  let firstNames: string[] | undefined;
  return {
    read(object, exact, text, offset) {
      if (!isRow(object) || !isRow(exact)) {
        const message = `Expected a JSON object in ${input} at byte ${offset}`;
        return onMalformed({
          message,
          record: { input, offset, text },
          hint: 'With a schema, each line must be an object.',
        });
      }
      firstNames ??= Object.keys(object);
      let invalid: [Column, unknown] | undefined;
      const values = columns.map((column, at) => {
        const { name, type, isNullable } = column;
        const isPresent = Object.hasOwn(object, name);
        isFound[at] ||= isPresent;
        const field = isPresent ? object[name] : null;
        let value: unknown = isPresent ? null : (constants[at] ?? null);
        if (field !== null) value = FROM_JSON[type](field, exact[name]);
        if (value === undefined || (value === null && !isNullable))
          invalid ??= [column, isPresent ? asWritten(field, exact[name]) : undefined];
        return value;
      });
      return invalid
        ? onMalformed(mismatchOf(...invalid, { input, offset, text }))
        : toObject(values);
    },
    reportMissing(searched) {
      for (const column of columns.filter((_, at) => !isFound[at]))
        if (firstNames !== undefined) reportMissing(column, searched, firstNames, context);
    },
  };
}

/** Returns a field as an error shows it: a large integer with all its digits. */
function asWritten(field: unknown, exact: unknown): unknown {
  return typeof field === 'number' && typeof exact === 'string' ? BigInt(exact) : field;
}

/** Without columns, a line is the key, or `[key, value]` if there is a value. */
export function jsonOutput(columns: readonly Column[] | null): OutputFormat {
  const rowOf = columns === null ? untypedRow : createTypedRow(columns);
  const format = (key: unknown, value: unknown): string => {
    const row = rowOf(key, value);
    // This validates the row, and is its JSON unless something needed a tag.
    const encoded = encodeRow(row);
    return `${encoded.includes('"~') ? jsonOf(row) : encoded}\n`;
  };
  return { builtIn: 'jsonLines', openOutput: () => ({ header: '', format }) };
}

function untypedRow(key: unknown, value: unknown): unknown {
  return value === undefined ? key : [key, value];
}

function createTypedRow(columns: readonly Column[]): (key: unknown, value: unknown) => unknown {
  const valuesOf = createValuesOf(columns);
  const toObject = createToObject<unknown>(columns.map(({ name }) => name));
  return (key, value) => toObject(valuesOf(key, value));
}

function jsonOf(value: unknown): string {
  if (typeof value === 'bigint') return String(value);
  if (Array.isArray(value)) return `[${value.map(jsonOf).join(',')}]`;
  if (isRow(value)) {
    const members = Object.entries(value).map(
      ([name, each]) => `${JSON.stringify(name)}:${jsonOf(each)}`,
    );
    return `{${members.join(',')}}`;
  }
  const number = isDate(value) ? value.getTime() : value;
  if (typeof number === 'number' ? Number.isFinite(number) : !(value instanceof Uint8Array))
    return JSON.stringify(value);
  const what = isDate(value) ? 'an invalid Date' : describeValue(value);
  throw new InvalidValueError(`JSON cannot hold ${what}`, 'Replace it with null or a string.');
}
