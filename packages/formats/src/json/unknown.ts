// Finds a property that a schema lacks, in parsed JSON or in a row in memory. For the schema
// `{ stops: [{ name: 'string' }] }`, the record `{"stops":[{"name":"Quay","zone":2}]}` gives
// `stops[].zone`.
import type { Field, MapType } from '../types/column-type.ts';
import { isRow } from '../types/convert.ts';
import { membersOf } from './numerals.ts';

/**
 * What a reader does with unknown properties. `schema` is complete, even if only some columns are
 * read.
 */
export type UnknownPolicy =
  { readonly kind: 'ignore' } | { readonly kind: 'fail'; readonly schema: readonly Field[] };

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
    const field = fields.find((each) => each.name === name);
    return field === undefined ? prefix + name : searchField(struct[name], field);
  });
}

function searchField(value: unknown, { type, path }: Field): string | undefined {
  switch (type.kind) {
    case 'scalar':
      return undefined;
    case 'struct':
      return findUnknown(value, type.fields, `${path}.`);
    case 'list':
      return searchItems(itemsOf(value), (item) => searchField(item, type.item));
    case 'map':
      return searchMap(value, type);
  }
}

function searchMap(map: unknown, type: MapType): string | undefined {
  return searchItems(isRow(map) ? membersOf(map) : itemsOf(map), (pair) => {
    const [key, value] = itemsOf(pair);
    return searchField(key, type.key) ?? searchField(value, type.value);
  });
}

function searchItems<T>(
  items: readonly T[],
  search: (item: T) => string | undefined,
): string | undefined {
  for (const item of items) {
    const path = search(item);
    if (path !== undefined) return path;
  }
  return undefined;
}

function itemsOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}
