// Finds the columns and nested fields of a schema that no record of a file has. Their names may be
// misspelled.
import type { FormatContext } from '@lisping/core';
import { reportMissing } from '../schema/read-row.ts';
import type { Column } from '../schema/column.ts';
import { childrenOf, type Field } from '../types/column-type.ts';
import { isRow } from '../types/convert.ts';

/**
 * Tracks which columns and nested fields the records of a file have had. Within structs, it tracks
 * only the fields that allow null, because a record that lacks any other field is reported as
 * malformed anyway.
 */
export class MissingFields {
  readonly #columns: readonly Column[];
  /** The columns and fields that no record has had so far. */
  readonly #unseen: Set<Field>;
  /** The names in the first record. */
  #firstNames: readonly string[] | undefined;
  /**
   * By field: the paths in the first struct that lacked it. A struct that is always null says
   * nothing of its fields.
   */
  readonly #foundInstead = new Map<Field, readonly string[]>();

  /**
   * `inPath` are the columns to which the file's path gives a value. A field for which `mayLack`
   * returns true is not tracked, which saves parsing each line twice in search of it.
   */
  constructor(
    columns: readonly Column[],
    inPath: readonly Field[],
    mayLack: (field: Column) => boolean = () => false,
  ) {
    this.#columns = columns;
    const expected = columns.filter(
      (column) => !inPath.includes(column) && !(column.isNullable && mayLack(column)),
    );
    const nested = columns.flatMap((column) =>
      nullableFieldsIn(column).filter((field) => !mayLack({ ...field, optional: column.optional })),
    );
    this.#unseen = new Set([...expected, ...nested]);
  }

  get hasUnseen(): boolean {
    return this.#unseen.size > 0;
  }

  /** The paths of the columns and fields that all records so far have lacked. */
  get paths(): string[] {
    if (this.#firstNames === undefined) return [];
    const lacked = [...this.#columns, ...this.#foundInstead.keys()];
    return lacked.filter((field) => this.#unseen.has(field)).map(({ path }) => path);
  }

  /** Records the fields that a line has. */
  add(record: unknown): void {
    if (!this.hasUnseen || !isRow(record)) return;
    this.#firstNames ??= Object.keys(record);
    for (const column of this.#columns) {
      if (Object.hasOwn(record, column.name)) this.#unseen.delete(column);
      this.#visit(record[column.name], column);
    }
  }

  /**
   * Reports each column and field that all records so far have lacked. `searched` describes those
   * lines.
   */
  report(searched: string, context: FormatContext): void {
    if (this.#firstNames === undefined) return;
    for (const column of this.#columns) {
      // In `tryRead()`, each line that lacks a required column has been rejected.
      const isRejected = !column.isNullable && context.reject !== undefined;
      if (this.#unseen.has(column) && !isRejected)
        reportMissing(column, searched, this.#firstNames, context);
    }
    for (const column of this.#columns)
      for (const field of nullableFieldsIn(column)) {
        const found = this.#foundInstead.get(field);
        if (found !== undefined && this.#unseen.has(field))
          reportMissing({ ...field, optional: column.optional }, searched, found, context);
      }
  }

  #visit(value: unknown, { type, path }: Field): void {
    if (type.kind === 'list' && Array.isArray(value)) {
      for (const item of value) this.#visit(item, type.item);
    } else if (type.kind === 'map') {
      for (const each of mapValuesOf(value)) this.#visit(each, type.value);
    } else if (type.kind === 'struct' && isRow(value)) {
      this.#visitStruct(value, path, type.fields);
    }
  }

  #visitStruct(struct: Record<string, unknown>, path: string, fields: readonly Field[]): void {
    let paths: readonly string[] | undefined;
    for (const field of fields) {
      if (Object.hasOwn(struct, field.name)) {
        this.#unseen.delete(field);
        this.#visit(struct[field.name], field);
      } else if (!this.#foundInstead.has(field)) {
        paths ??= Object.keys(struct).map((name) => `${path}.${name}`);
        this.#foundInstead.set(field, paths);
      }
    }
  }
}

function nullableFieldsIn(field: Field): Field[] {
  const children = childrenOf(field);
  const own = field.type.kind === 'struct' ? children.filter(({ isNullable }) => isNullable) : [];
  return [...own, ...children.flatMap(nullableFieldsIn)];
}

/** Returns the values of a map, which JSON holds as an object or as a list of pairs. */
export function mapValuesOf(map: unknown): unknown[] {
  if (isRow(map)) return Object.values(map);
  const items: readonly unknown[] = Array.isArray(map) ? map : [];
  const pairs: readonly unknown[][] = items.filter((item) => Array.isArray(item));
  return pairs.map(([, value = null]) => value);
}
