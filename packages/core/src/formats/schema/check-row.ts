// Checks a row in memory against a schema, and gives its values the form that a reader would give
// them.
import { describeValue, InvalidValueError } from '@lisping/core';
import { findUnknown } from '../json/unknown.ts';
import type { Field } from '../types/column-type.ts';
import { createConverter, isRow, type Conversion } from '../types/convert.ts';
import { UNKNOWN_HINT, type UnknownOption } from './unknown-fields.ts';
import { refuseValue } from './write-row.ts';

type InputColumn = Field & { readonly optional: readonly string[] };

/**
 * The result checks all columns of `schema`, and keeps those that are `read`. It throws
 * `LISPING_E_VALUE`.
 */
export function createRowChecker(
  schema: readonly InputColumn[],
  read: readonly Field[],
  { unknown }: UnknownOption,
): (row: unknown) => unknown {
  // The columns of a schema share one list, which is read only once.
  const lists = new Set(schema.map((column) => column.optional));
  const optional = new Set([...lists].flat());
  const conversion: Conversion = {
    scalar:
      ({ type, path }) =>
      (value) => {
        if (type.fits(value)) return type.fromText(type.toText(value, path));
        // Database drivers give decimals and large integers as strings.
        return typeof value === 'string' ? type.fromText(value) : undefined;
      },
    refuse: (field, value) =>
      value === undefined ? refuseAbsence(field) : refuseValue(field, value),
    absent: (field) => (optional.has(field.path) ? null : refuseAbsence(field)),
  };
  const type = { kind: 'struct', name: 'struct', fields: schema } as const;
  const convert = createConverter({ name: '', path: '', type, isNullable: false }, conversion);
  return (row) => {
    const path = unknown === 'fail' ? findUnknown(row, schema) : undefined;
    if (path !== undefined)
      throw new InvalidValueError(`column "${path}" is unknown`, UNKNOWN_HINT);
    const checked = isRow(row) && convert(row);
    if (isRow(checked)) return Object.fromEntries(read.map(({ name }) => [name, checked[name]]));
    const hint = 'Pass an object with a property for each column.';
    throw new InvalidValueError(`the row is ${describeValue(row)}`, hint);
  };
}

function refuseAbsence({ path, isNullable }: Field): never {
  throw new InvalidValueError(
    `column "${path}" is missing`,
    isNullable ? 'Set it to null, or list it in `optional`.' : 'Add it to the row.',
  );
}
