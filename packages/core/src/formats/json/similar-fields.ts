// Finds the undeclared fields of a file that may be declared ones under a new name. With the schema
// `{ temp: 'number?' }`, the record `{"temperature":3}` has such a field. The driver decides
// whether that stops the run (runtime/src/driver/summary/renamed-fields.ts).
import { isLispingError, mayBeRenamed, type FileBase } from '@lisping/core';
import type { Column } from '../schema/column.ts';
import { includesName, namesOf } from '../schema/name-index.ts';
import { mayBeAbsent, MismatchError } from '../schema/read-row.ts';
import type { Field } from '../types/column-type.ts';
import { createConverter, isRow, type Conversion } from '../types/convert.ts';
import { searchField } from './unknown.ts';

/** By name: the values other than null of the undeclared properties of a row or a struct. */
type Undeclared = Map<string, unknown[]>;

/** A declared field, and the name of an undeclared one that resembles it. */
export interface FieldPair {
  readonly field: Field;
  readonly key: string;
}

export class SimilarFields {
  readonly #columns: readonly Column[];
  readonly #declared: readonly string[];
  readonly #conversion: Conversion;
  readonly #seen = new Set<Field>();
  /** By the fields of the row, and of each struct. */
  readonly #undeclared = new Map<readonly Field[], Undeclared>();

  /** `declared` are the names of all columns of the schema, including those that are not read. */
  constructor(columns: readonly Column[], declared: readonly string[], conversion: Conversion) {
    this.#columns = columns;
    this.#declared = declared;
    this.#conversion = conversion;
  }

  /** Notes the declared fields of a record. With `isSample`, it also keeps the other values. */
  add(record: unknown, isSample: boolean): void {
    const visit = (struct: unknown, fields: readonly Field[], names: readonly string[]): void => {
      if (!isRow(struct)) return;
      for (const field of fields) {
        if (!Object.hasOwn(struct, field.name)) continue;
        this.#seen.add(field);
        searchField(struct[field.name], field, (inner, type) =>
          visit(inner, type.fields, namesOf(type.declared ?? type.fields)),
        );
      }
      if (!isSample) return;
      const undeclared = this.#undeclared.getOrInsert(fields, new Map());
      for (const key of Object.keys(struct)) {
        if (struct[key] === null || includesName(names, key)) continue;
        undeclared.getOrInsert(key, []).push(struct[key]);
      }
    };
    visit(record, this.#columns, this.#declared);
  }

  has(field: Field): boolean {
    return this.#seen.has(field);
  }

  /**
   * Pairs the fields that allow null with each undeclared one whose name is similar, and whose
   * values all fit. It leaves out the fields that a file may lack.
   */
  find(base: FileBase | undefined, isWanted: (field: Field) => boolean): FieldPair[] {
    const optional = this.#columns[0]?.optional ?? [];
    const unused = this.#columns.flatMap((column) => column.unused ?? []);
    const isExpected = (field: Field): boolean =>
      field.isNullable && !mayBeAbsent({ ...field, optional, unused }, base);
    return [...this.#undeclared].flatMap(([fields, undeclared]) =>
      fields
        .filter((field) => isWanted(field) && isExpected(field))
        .flatMap((field) =>
          [...undeclared]
            .filter(([key, values]) => mayBeRenamed(field.name, key) && this.#fit(values, field))
            .map(([key]) => ({ field, key })),
        ),
    );
  }

  #fit(values: readonly unknown[], field: Field): boolean {
    const convert = createConverter(field, this.#conversion);
    try {
      for (const value of values) convert(value);
      return true;
    } catch (error) {
      if (error instanceof MismatchError || isLispingError(error)) return false;
      throw error;
    }
  }
}
