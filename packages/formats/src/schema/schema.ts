// Schemas: the names and types of a table's columns, for any format.
import { LispingError, type InputFormat, type OutputFormat } from '@lisping/core';
import { optionError } from '../options.ts';

/** The types of columns, and the values that a job gets for them. */
export interface ColumnTypes {
  string: string;
  /** A safe integer. */
  int: number;
  /** A finite number. */
  number: number;
  /** Bare digits in text formats, including JSON. */
  bigint: bigint;
  /** `true` or `false`, in any case. */
  boolean: boolean;
  /** ISO 8601, to the millisecond. Without an offset, the time is UTC. */
  date: Date;
}

/**
 * The columns that a job reads or writes, in this order. Others are skipped. A `?` allows null.
 *
 * A column that a file lacks is taken from the `column=value` directories of its path.
 *
 * @example
 * const schema = { day: 'date', shop: 'string?', amount: 'number' } satisfies Schema;
 */
export type Schema = Readonly<Record<string, keyof ColumnTypes | `${keyof ColumnTypes}?`>>;

/** The type of the rows that have a schema. */
export type RowOf<S extends Schema> = {
  -readonly [C in keyof S]: S[C] extends `${infer T extends keyof ColumnTypes}?`
    ? ColumnTypes[T] | null
    : ColumnTypes[S[C] & keyof ColumnTypes];
} & {}; // `& {}` makes errors show the plain row

/** A format that reads and writes the rows of a schema. */
export type Table<S extends Schema> = InputFormat<RowOf<S>> & OutputFormat<RowOf<S>>;

/** The options of every format that has a schema. */
export interface SchemaOptions<S extends Schema = Schema> {
  /** The names and types of the columns. */
  readonly schema: S;
  /** The `?` columns that a file may lack without a warning. */
  readonly optional?: readonly (keyof S & string)[];
}

export interface Column {
  readonly name: string;
  readonly type: keyof ColumnTypes;
  readonly isNullable: boolean;
  readonly isOptional: boolean;
}

const TYPE = /^(string|int|number|bigint|boolean|date)(\??)$/;

/** Returns null if the options have no schema. @throws `LISPING_E_FORMAT` if it is invalid. */
export function columnsOf(format: string, options: Partial<SchemaOptions>): Column[] | null {
  const { schema, optional = [] } = options;
  if (schema === undefined && options.optional === undefined) return null;
  const hint =
    "Write it as in `schema: { id: 'int', name: 'string?' }`. The types are string, int, number, bigint, boolean and date, and ? allows null.";
  const entries = typeof schema === 'object' ? Object.entries(schema ?? {}) : [];
  if (entries.length === 0) throw optionError(format, '"schema" must name some columns', hint);
  const columns = entries.map(([name, declared]): Column => {
    const [, type, mark] = TYPE.exec(typeof declared === 'string' ? declared : '') ?? [];
    if (type === undefined) throw optionError(format, `column "${name}" has an unknown type`, hint);
    const isOptional = Array.isArray(optional) && optional.includes(name);
    return { name, type: type as Column['type'], isNullable: mark === '?', isOptional };
  });
  const allowed = columns.filter(({ isNullable }) => isNullable).map(({ name }) => name);
  if (Array.isArray(optional) && optional.every((name: string) => allowed.includes(name)))
    return columns;
  throw optionError(
    format,
    '"optional" must list columns that allow null',
    'Add ? to their types.',
  );
}

/** Builds a format with a schema from the functions that read and write any of its columns. */
export function tableOf(
  format: string,
  columns: readonly Column[],
  reader: (columns: readonly Column[]) => InputFormat<unknown>,
  writer: (columns: readonly Column[]) => OutputFormat,
): InputFormat<unknown> & OutputFormat {
  return { ...inputOf(format, columns, reader), ...outputOf(columns, writer) };
}

/** The input half of `tableOf`. */
export function inputOf(
  format: string,
  columns: readonly Column[],
  reader: (columns: readonly Column[]) => InputFormat<unknown>,
): InputFormat<unknown> {
  const find = (name: string): Column => {
    const column = columns.find((each) => each.name === name);
    if (column !== undefined) return column;
    const hint = `The columns are: ${columns.map((each) => each.name).join(', ')}.`;
    const message = `Cannot select "${name}": the schema of ${format}() has no such column`;
    throw new LispingError('LISPING_E_FORMAT', message, { hint });
  };
  return { ...reader(columns), select: (names) => inputOf(format, names.map(find), reader) };
}

/** The output half of `tableOf`. */
export function outputOf(
  columns: readonly Column[],
  writer: (columns: readonly Column[]) => OutputFormat,
): OutputFormat {
  return {
    ...writer(columns),
    typeOf: (column) => columns.find(({ name }) => name === column)?.type,
    without: (names) => writer(columns.filter(({ name }) => !names.includes(name))),
  };
}
