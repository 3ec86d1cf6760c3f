// Removes the fields of a struct that a program cannot observe, so that a columnar reader need not
// decode them. For `(row) => row.geo.lat`, the column `geo: { lat, lon, city }` is read as
// `geo: { lat }`.
import { projectionAt, WHOLE, type Projection } from '@lisping/core';
import type { Field } from '../types/column-type.ts';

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
