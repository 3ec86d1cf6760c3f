// Fits the files of `hive()` to a table in a metastore. The files get all of the table's columns,
// in its order, since Impala finds columns by position. A type that schemas lack, such as TINYINT,
// is written as a wider one. Its values are checked, since readers would silently wrap or cut one
// that is too large.
import {
  assert,
  describeValue,
  InvalidValueError,
  withOverrides,
  type OutputFormat,
  type TableColumn,
  type TableTarget,
} from '@lisping/core';
import { positionIgnoringCase } from '../schema/name-index.ts';
import type { OutputColumns } from '../schema/write-row.ts';
import { nameInTable, toDeclaration } from '../tables/columns.ts';
import { fitField } from '../schema/table-target.ts';
import type { Field, ScalarType } from '../types/column-type.ts';
import { isRow } from '../types/convert.ts';
import { parseColumn } from '../types/declaration.ts';
import { parseStringLength, removePadding } from './string-lengths.ts';

/** A type of Hive that holds only some values of the type `writtenAs`. */
interface Limit {
  readonly writtenAs: 'int32' | 'string';
  /** Checks a value, or its text. @throws `LISPING_E_VALUE` */
  check(value: unknown, path: string): void;
}

/** Returns the limit of a `TableColumn`'s type, if it has one. */
export function findLimit(type: string): Limit | undefined {
  if (type === 'byte') return createRangeLimit('TINYINT', 127);
  if (type === 'short') return createRangeLimit('SMALLINT', 32_767);
  const length = parseStringLength(type)?.length;
  return length === undefined ? undefined : createLengthLimit(type.toUpperCase(), length);
}

function createRangeLimit(type: string, max: number): Limit {
  const min = -max - 1;
  return {
    writtenAs: 'int32',
    check(value, path) {
      if (Number(value) < min || Number(value) > max)
        throw limitError(value, path, `${type} holds only ${min} to ${max}`);
    },
  };
}

function createLengthLimit(type: string, max: number): Limit {
  return {
    writtenAs: 'string',
    check(value, path) {
      const text = String(value);
      // Hive counts code points.
      if (text.length > max && Array.from(text).length > max)
        throw limitError(value, path, `${type} is too short for it`);
    },
  };
}

function limitError(value: unknown, path: string, reason: string): InvalidValueError {
  return new InvalidValueError(
    `column "${path}" has the value ${describeValue(value)}, but the table's ${reason}`,
    'Replace the value in map(), or widen the column with `ALTER TABLE`.',
  );
}

/** Finds a column by its name, in any case. */
export function findByName<C extends { readonly name: string }>(
  columns: readonly C[],
  name: string,
): C | undefined {
  return columns[positionIgnoringCase(columns, name)];
}

/**
 * Returns the format that writes rows with these `fields` to a table. The driver has checked their
 * names and types.
 */
export function fitToHiveTable(
  fields: readonly Field[],
  target: TableTarget,
  createFormat: (output: OutputColumns) => OutputFormat,
): OutputFormat {
  const inPath = target.partitions.map(({ column }) => column);
  const stored = fields.filter(({ name }) => !inPath.includes(name));
  const columns = target.columns.flatMap((column) => {
    const field = findByName(stored, column.name);
    if (field === undefined) return declareOmitted(column);
    return fitField(field, [column], {
      findColumn: findByName,
      fitScalar: applyLimit,
      orderFields,
    });
  });
  const format = createFormat({ columns, inPath });
  if (columns.every(({ name }, at) => name === stored[at]?.name)) return format;
  const omitted = columns.filter(({ name }) => findByName(stored, name) === undefined);
  return withNulls(format, omitted);
}

/**
 * Returns the field for a column that the program leaves out, or none if no schema has its type.
 */
function declareOmitted(column: TableColumn): Field[] {
  const declaration = toDeclaration(column);
  if (declaration === null) return [];
  return [
    parseColumn(column.name, declaration, (problem) => {
      throw new Error(problem);
    }),
  ];
}

function orderFields(fields: Field[], { children = [] }: TableColumn): Field[] {
  return children.flatMap(({ name }) => findByName(fields, name) ?? []);
}

function applyLimit(type: ScalarType, column: TableColumn): ScalarType {
  const limit = findLimit(column.type);
  if (limit === undefined) return type;
  assert(nameInTable(type) === limit.writtenAs, 'the driver has checked the type');
  const { element, store } = type.parquet;
  const isChar = parseStringLength(column.type)?.isPadded === true;
  return {
    ...type,
    parquet: {
      element,
      store(value, path) {
        const stored = isChar ? removePadding(String(value)) : value;
        limit.check(stored, path);
        return store(stored, path);
      },
    },
  };
}

/**
 * Returns a format that adds the `omitted` columns to each row. An array is no row, since the
 * columns have moved.
 */
function withNulls(format: OutputFormat, omitted: readonly Field[]): OutputFormat {
  const nulls = Object.fromEntries(omitted.map(({ name }) => [name, null]));
  const complete = (row: unknown): object => {
    if (isRow(row)) return omitted.length === 0 ? row : { ...nulls, ...row };
    throw new InvalidValueError(
      `${describeValue(row)} does not name its columns`,
      "Write objects, or give the schema all of the table's columns, in its order.",
    );
  };
  return withOverrides(format, {
    openOutput(warn) {
      const part = format.openOutput(warn);
      return withOverrides(part, { format: (row) => part.format(complete(row), undefined) });
    },
  });
}
