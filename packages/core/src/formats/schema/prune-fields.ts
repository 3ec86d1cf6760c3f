// Removes the fields of a struct that a program cannot observe, so that a columnar reader need not
// decode them. For `(row) => row.geo.lat`, the column `geo: { lat, lon, city }` is read as
// `geo: { lat }`.
import { projectionAt, WHOLE, type Projection } from '@lisping/core';
import { childrenOf, type Field } from '../types/column-type.ts';

/** `parent` is what the program observes of the row, or of the struct that holds the field. */
export function pruneFields<F extends Field>(field: F, parent: Projection): F {
  const { type } = field;
  const observed = projectionAt(parent, field.name);
  if (type.kind !== 'struct' || observed === WHOLE) return field;
  const used = type.fields.filter(({ name }) => observed.has(name));
  // If the program names a field that does not exist, keep all fields so that an error can show
  // them.
  if (used.length < observed.size) return field;
  // One field is needed to tell whether the struct is null.
  const kept = used.length > 0 ? used : type.fields.slice(0, 1);
  const fields = kept.map((inner) => pruneFields(inner, observed));
  return { ...field, type: { ...type, fields, declared: type.declared ?? type.fields } };
}

/**
 * Returns the paths in a field that the program does not use. Some are read all the same, such as
 * every column with `malformed: 'skip'`.
 */
export function findUnusedPaths(field: Field, parent: Projection): string[] {
  if (parent === WHOLE) return [];
  if (!parent.has(field.name)) return listPaths(field);
  if (field.type.kind !== 'struct') return [];
  const used = projectionAt(parent, field.name);
  return field.type.fields.flatMap((inner) => findUnusedPaths(inner, used));
}

function listPaths(field: Field): string[] {
  return [field.path, ...childrenOf(field).flatMap(listPaths)];
}
