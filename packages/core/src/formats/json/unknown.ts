// Finds a property that a schema lacks, in parsed JSON or in a row in memory. For the schema
// `{ stops: [{ name: 'string' }] }`, the record `{"stops":[{"name":"Quay","zone":2}]}` gives
// `stops[].zone`. With `"Name"` in place of `"name"`, the property is also a misspelled field.
import { findByName, namesOf } from '../schema/name-index.ts';
import { foldName, groupUnmatched } from '../schema/names.ts';
import type { Field, StructType } from '../types/column-type.ts';
import { isRow } from '../types/convert.ts';
import { membersOf } from './numerals.ts';

/**
 * What a reader does with unknown properties. `schema` is complete, even if only some columns are
 * read.
 */
export type UnknownPolicy =
  { readonly kind: 'ignore' } | { readonly kind: 'fail'; readonly schema: readonly Field[] };

/**
 * A property that differs only in case or surrounding spaces from a field that its object lacks.
 */
export interface Misspelling {
  readonly field: Field;
  readonly key: string;
}

/** Searches one object, including those within it. `path` is that of its field. */
type SearchStruct<T> = (struct: unknown, type: StructType, path: string) => T | undefined;

/**
 * Returns the path of the first unknown property. It does not search a value of another shape than
 * its field's.
 */
export function findUnknown(
  struct: unknown,
  fields: readonly Field[],
  prefix = '',
): string | undefined {
  if (!isRow(struct)) return undefined;
  return searchItems(Object.keys(struct), (name) => {
    const field = findByName(fields, name);
    if (field === undefined) return prefix + name;
    return searchField(struct[name], field, (inner, type, path) =>
      findUnknown(inner, type.fields, `${path}.`),
    );
  });
}

/**
 * Returns the first misspelling of one of `fields`, at any depth. A property that has one of the
 * `declared` names is no misspelling.
 */
export function findMisspelling(
  struct: unknown,
  fields: readonly Field[],
  declared: readonly string[],
): Misspelling | undefined {
  if (!isRow(struct)) return undefined;
  let undeclared: ReadonlyMap<string, readonly string[]> | undefined;
  return searchItems(fields, (field) => {
    if (Object.hasOwn(struct, field.name))
      return searchField(struct[field.name], field, findInnerMisspelling);
    undeclared ??= groupUnmatched(Object.keys(struct), declared);
    const key = undeclared.get(foldName(field.name))?.[0];
    return key === undefined ? undefined : { field, key };
  });
}

function findInnerMisspelling(
  struct: unknown,
  { fields, declared = fields }: StructType,
): Misspelling | undefined {
  return findMisspelling(struct, fields, namesOf(declared));
}

/** Searches the outermost structs in the value of a field. */
export function searchField<T>(
  value: unknown,
  { type, path }: Field,
  search: SearchStruct<T>,
): T | undefined {
  switch (type.kind) {
    case 'scalar':
      return undefined;
    case 'struct':
      return search(value, type, path);
    case 'list':
      return searchItems(itemsOf(value), (item) => searchField(item, type.item, search));
    case 'map':
      return searchItems(isRow(value) ? membersOf(value) : itemsOf(value), (pair) => {
        const [key, item] = itemsOf(pair);
        return searchField(key, type.key, search) ?? searchField(item, type.value, search);
      });
  }
}

function searchItems<I, T>(items: readonly I[], search: (item: I) => T | undefined): T | undefined {
  for (const item of items) {
    const found = search(item);
    if (found !== undefined) return found;
  }
  return undefined;
}

function itemsOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}
