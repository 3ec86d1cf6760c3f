// Chooses the parts of a column to read, by matching its type in the file with its type in the
// schema.
//
// For example, a file has `struct<id:int,name:string>`, and the schema says
// `{ id: 'int', age: 'int?' }`. The result is a struct whose `id` is read and whose `age` is
// absent. The streams of `name` are never fetched.
import { shellCommand } from '@lisping/core';
import { matchFields } from '../binary/dialect.ts';
import { indexByName } from '../columnar/column-names.ts';
import type { DeclaredColumn } from '../schema/typed-values.ts';
import type { Field } from '../types/column-type.ts';
import type { OrcScalar, OrcStruct, OrcType } from './types.ts';
import { unsupportedError } from './unsupported.ts';

/**
 * A column, or something within a nested one. `field` is absent unless the schema has a type of the
 * same shape.
 */
export type Part = { readonly id: number; readonly field: Field | undefined } & (
  | { readonly kind: 'scalar'; readonly type: OrcScalar }
  | { readonly kind: 'list'; readonly item: Part }
  | { readonly kind: 'map'; readonly key: Part; readonly value: Part }
  | { readonly kind: 'struct'; readonly fields: ReadonlyMap<string, Part | AbsentPart> }
);

/** A nullable field of the schema that the file's struct lacks. */
export interface AbsentPart {
  readonly kind: 'absent';
  readonly read: () => null;
}

interface Column {
  readonly file: string;
  readonly name: string;
  readonly declared?: DeclaredColumn;
}

/** @throws `LISPING_E_INPUT_READ` if a union would have to be read. */
export function chooseParts(
  root: OrcStruct,
  columns: readonly Omit<Column, 'file'>[],
  file: string,
): Part[] {
  const findField = createFieldFinder(root);
  return columns.map((column) =>
    choosePart(findField(column.name), column.declared?.field, column.name, { ...column, file }),
  );
}

/** Returns the IDs of a part and of all parts within it. */
export function idsOf(part: Part | AbsentPart): number[] {
  switch (part.kind) {
    case 'absent':
      return [];
    case 'scalar':
      return [part.id];
    case 'list':
      return [part.id, ...idsOf(part.item)];
    case 'map':
      return [part.id, ...idsOf(part.key), ...idsOf(part.value)];
    case 'struct':
      return [part.id, ...[...part.fields.values()].flatMap(idsOf)];
  }
}

function choosePart(type: OrcType, field: Field | undefined, path: string, column: Column): Part {
  const { id } = type;
  if (type.kind === 'unsupported') {
    const hint = `Leave it out of the schema. ${shellCommand`lisping head ${column.file}`} prints a schema with all the other columns.`;
    throw unsupportedError(column.file, `its column "${path}" is ${type.name}`, hint);
  }
  if (type.kind === 'struct') return chooseFields(type, field, path, column);
  if (type.kind === 'list') {
    const list = field?.type.kind === 'list' ? field.type : undefined;
    const item = choosePart(type.item, list?.item, `${path}[]`, column);
    return { kind: 'list', id, field: list && field, item };
  }
  if (type.kind === 'map') {
    const map = field?.type.kind === 'map' ? field.type : undefined;
    const key = choosePart(type.key, map?.key, `${path}.key`, column);
    const value = choosePart(type.value, map?.value, `${path}.value`, column);
    return { kind: 'map', id, field: map && field, key, value };
  }
  return { kind: 'scalar', id, field: field?.type.kind === 'scalar' ? field : undefined, type };
}

function chooseFields(
  struct: OrcStruct,
  field: Field | undefined,
  path: string,
  column: Column,
): Part {
  const { id } = struct;
  const found = struct.fields.map(({ name }) => name);
  const findField = createFieldFinder(struct);
  const choose = (name: string, wanted?: Field): Part =>
    choosePart(findField(name), wanted, `${path}.${name}`, column);
  const fields = new Map<string, Part | AbsentPart>();
  if (field?.type.kind !== 'struct' || column.declared === undefined) {
    for (const name of found) fields.set(name, choose(name));
    return { kind: 'struct', id, field: undefined, fields };
  }
  const matches = matchFields(found, field.type, { file: column.file });
  const storedNames = new Map(matches.map((match, at) => [match, found[at]]));
  for (const wanted of field.type.fields) {
    const { name, isNullable } = wanted;
    const stored = storedNames.get(wanted);
    if (stored !== undefined) fields.set(name, choose(stored, wanted));
    else if (isNullable)
      fields.set(name, { kind: 'absent', read: column.declared.absentField(wanted, found) });
  }
  // A struct that lacks a required field does not fit, which each row with such a struct reports.
  const isComplete = fields.size === field.type.fields.length;
  return { kind: 'struct', id, field: isComplete ? field : undefined, fields };
}

function createFieldFinder({ fields }: OrcStruct): (name: string) => OrcType {
  const findPosition = indexByName(fields, ({ name }) => name);
  return (name) => fields[findPosition(name)]!.type;
}
