// Fits the parts of a nested column to its type in a schema, so that the assembly builds the job's
// values directly.
//
// For example, a file has a struct with `id` and `name`, and the schema says
// `{ id: 'int', age: 'int?' }`. The result is a struct whose `id` has been converted and checked a
// page at a time, whose `age` is absent, and which has no `name`.
//
// Each function returns null if some value may not fit. The reader then converts row by row, which
// reports the error.
import { isLispingError } from '@lisping/core';
import type { DeclaredColumn } from '../../schema/typed-values.ts';
import type { Field, ScalarType, StructType } from '../../types/column-type.ts';
import { DATE } from '../../types/times.ts';
import { kindOf } from '../values.ts';
import { vectorValues } from '../vectors.ts';
import type { Part, ScalarPart, StructPart } from './assembly.ts';

export function fitToSchema(stored: Part, column: DeclaredColumn): Part | null {
  return fitPart(stored, column.field, column);
}

function fitPart(part: Part, field: Field, column: DeclaredColumn): Part | null {
  const { type } = field;
  switch (part.kind) {
    case 'scalar':
      return type.kind === 'scalar' ? fitScalar(part, type) : null;
    case 'optional': {
      const present = field.isNullable ? fitPart(part.present, field, column) : null;
      return present && { ...part, present };
    }
    case 'list': {
      const item = fitItem(part.item, field, column);
      return item && { ...part, item };
    }
    case 'struct':
      return type.kind === 'struct' ? fitStruct(part, type, column) : null;
    case 'absent':
      return fitsDefault(part.read, field) ? part : null;
    case 'pair':
      return null;
  }
}

function fitScalar(part: ScalarPart, type: ScalarType): Part | null {
  const converted = new Map<unknown, ArrayLike<unknown>>();
  const pages = [];
  for (const page of part.leaf.pages) {
    // A dictionary is converted once, for all its pages.
    const values = converted.get(page.values) ?? vectorValues(part.leaf.element, type, page.values);
    if (values === null) return null;
    converted.set(page.values, values);
    pages.push({ values, indexes: page.indexes });
  }
  return { ...part, pages, convert: type.pageForm?.fromPage };
}

/** Fits the item of a list or a map. */
function fitItem(item: Part, { type }: Field, column: DeclaredColumn): Part | null {
  if (type.kind === 'list') return fitPart(item, type.item, column);
  if (type.kind !== 'map' || item.kind !== 'pair') return null;
  const key = fitPart(item.key, type.key, column);
  const value = fitPart(item.value, type.value, column);
  return key && value && { kind: 'pair', key, value };
}

function fitStruct(struct: StructPart, type: StructType, column: DeclaredColumn): Part | null {
  // The warning must be that of the row-by-row conversion, which lists an object's keys. There, "0"
  // comes before "a".
  const found = Object.keys(Object.fromEntries(struct.fields));
  const absent = (field: Field): Part | null =>
    field.isNullable ? { kind: 'absent', read: column.absentField(field, found) } : null;
  const fields = new Map<string, Part>();
  for (const field of type.fields) {
    const stored = struct.fields.get(field.name);
    const part = stored === undefined ? absent(field) : fitPart(stored, field, column);
    if (part === null) return null;
    fields.set(field.name, part);
  }
  for (const [name, part] of struct.fields)
    if (!fields.has(name) && hasInvalidTime(part)) return null;
  return { ...struct, fields };
}

/** Returns true if the value of a field that the file lacks has the field's type already. */
function fitsDefault(read: () => unknown, { type, isNullable }: Field): boolean {
  try {
    const value = read();
    return value === null ? isNullable : type.kind === 'scalar' && type.fits(value);
  } catch (error) {
    if (isLispingError(error)) return false;
    throw error;
  }
}

/** Looks for a time outside the range of a Date, which is an error in any field that is decoded. */
function hasInvalidTime(part: Part): boolean {
  switch (part.kind) {
    case 'scalar':
      return (
        /^(DATE|TIMESTAMP|INT96)/.test(kindOf(part.leaf.element)) && fitScalar(part, DATE) === null
      );
    case 'optional':
      return hasInvalidTime(part.present);
    case 'list':
      return hasInvalidTime(part.item);
    case 'pair':
      return hasInvalidTime(part.key) || hasInvalidTime(part.value);
    case 'struct':
      return [...part.fields.values()].some(hasInvalidTime);
    case 'absent':
      return false;
  }
}
