// Fits the files that a program writes to the table that they are added to.
import {
  assert,
  isDate,
  type PartitionField,
  type PartitionTransform,
  type TableColumn,
  type TableTarget,
} from '@lisping/core';
import { createPartitionNamer } from './partitions.ts';
import type { OutputColumns } from './write-row.ts';
import type { Field, ScalarType } from '../types/column-type.ts';
import { DATE, TIMESTAMP } from '../types/times.ts';

/**
 * The type `date`, stored in microseconds, because a lake table has no type for instants in
 * milliseconds.
 */
const DATE_IN_MICROSECONDS: ScalarType<Date> = {
  ...DATE,
  parquet: {
    element: TIMESTAMP.parquet.element,
    store: (value) => BigInt(value.getTime()) * 1000n,
  },
};

/** How a kind of table matches and stores the fields of a program. */
interface FitRules {
  readonly findColumn: (columns: readonly TableColumn[], name: string) => TableColumn | undefined;
  readonly fitScalar: (type: ScalarType, column: TableColumn) => ScalarType;
  /** Returns the fields of a struct in the order in which they are stored. */
  readonly orderFields: (fields: Field[], struct: TableColumn) => Field[];
}

const LAKE_RULES: FitRules = {
  findColumn: (columns, name) => columns.find((column) => column.name === name),
  fitScalar: (type) => (type === DATE ? DATE_IN_MICROSECONDS : type),
  orderFields: (fields) => fields,
};

/**
 * Returns the columns that a table's files hold, with its field ids. The committer has checked
 * their types.
 */
export function fitToTable(fields: readonly Field[], { columns }: TableTarget): OutputColumns {
  const isStored = ({ name }: Field): boolean => columns.some((column) => column.name === name);
  return {
    columns: fields.filter(isStored).map((field) => fitField(field, columns, LAKE_RULES)),
    inPath: fields.filter((field) => !isStored(field)).map(({ name }) => name),
  };
}

/**
 * Fits a field to its column. The parts of a list or a map have the same names in a schema and in a
 * table.
 */
export function fitField(field: Field, columns: readonly TableColumn[], rules: FitRules): Field {
  const column = rules.findColumn(columns, field.name);
  assert(column !== undefined, 'the table has every field that is written');
  const fit = (part: Field): Field => fitField(part, column.children ?? [], rules);
  const withType = (type: Field['type']): Field => ({ ...field, type, id: column.id });
  const { type } = field;
  switch (type.kind) {
    case 'scalar':
      return withType(rules.fitScalar(type, column));
    case 'list':
      return withType({ ...type, item: fit(type.item) });
    case 'map':
      return withType({ ...type, key: fit(type.key), value: fit(type.value) });
    case 'struct':
      return withType({ ...type, fields: rules.orderFields(type.fields.map(fit), column) });
  }
}

/** How much of a time's text in ISO 8601 names each period. */
const PERIOD_LENGTHS = { year: 4, month: 7, day: 10, hour: 13 } as const;

/**
 * Returns the period of a time as Iceberg spells it: `2026`, `2026-03`, `2026-03-02` or
 * `2026-03-02-08`.
 */
export function periodOf(time: string, transform: Exclude<PartitionTransform, 'identity'>): string {
  return time.slice(0, PERIOD_LENGTHS[transform]).replace('T', '-');
}

/** Computes one level of a table's partitions. */
interface Partitioner {
  /** Returns the partition's value for a value of its column. */
  readonly valueOf: (value: unknown) => unknown;
  /** Names the directory of a result of `valueOf`. */
  readonly nameOf: (value: unknown) => string;
}

/**
 * `type` is that of the field's column in the program's schema. A lake table's directories are
 * ASCII, since Spark's VACUUM takes a live file for an orphan, and deletes it, if its path in a
 * Delta Lake log has escaped UTF-8.
 */
export function partitionerOf(
  { name, transform }: PartitionField,
  type: string | undefined,
  alphabet: TableTarget['alphabet'] = 'ascii',
): Partitioner {
  if (transform === 'identity')
    return { valueOf: (value) => value, nameOf: createPartitionNamer({ name, type }, alphabet) };
  return {
    valueOf(value) {
      const text = isDate(value) ? TIMESTAMP.fromValue(value) : value;
      // The writer of the file refuses any value that is not a time.
      return typeof text === 'string' && text !== '' ? periodOf(text, transform) : null;
    },
    nameOf: createPartitionNamer({ name, type: 'string?' }, alphabet),
  };
}
