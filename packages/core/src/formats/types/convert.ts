// Walks a value along its type, to read or to write it. A format supplies the conversion of
// scalars.
import { isDecimal, isRawJson } from '@lisping/core';
import { createFromGetters } from '../compile.ts';
import type { Field, MapType, ScalarType, StructType } from './column-type.ts';

export type Convert = (value: unknown) => unknown;
export type Pairs = readonly (readonly unknown[])[];

export interface Conversion {
  /** The result gets no null, and returns undefined for a value that does not fit. */
  scalar(this: void, field: Field<ScalarType>): Convert;
  /** Reports a value that does not fit. Undefined is the value of a field that a struct lacks. */
  refuse(field: Field, value: unknown): never;
  /**
   * Gives the value of a field that allows null, in a struct that lacks it. Without this, that is
   * refused.
   */
  absent?(field: Field, struct: object): null;
  /**
   * Converts a struct, given the converters of its fields.
   * [default: to an object with those fields]
   */
  struct?(field: Field<StructType>, converters: readonly Convert[]): Convert;
  /**
   * Checks the pairs of a map, whose keys and values all fit, before and after their conversion.
   */
  checkMap?(field: Field<MapType>, pairs: Pairs, converted: Pairs): void;
  /** Turns an object into the pairs of a map. Without this, only pairs are a map. */
  pairsOf?(field: Field<MapType>, object: object): unknown[];
}

/** The converted value shares no array or object with the given one. */
export function createConverter(field: Field, conversion: Conversion): Convert {
  const convert = presentConverter(field, conversion);
  return (value) => {
    if (value === null && field.isNullable) return null;
    const isPresent = value !== null && value !== undefined;
    return (isPresent ? convert(value) : undefined) ?? conversion.refuse(field, value);
  };
}

function presentConverter(field: Field, conversion: Conversion): Convert {
  const { type } = field;
  switch (type.kind) {
    case 'scalar':
      return conversion.scalar({ ...field, type });
    case 'list':
      return listConverter(createConverter(type.item, conversion));
    case 'struct':
      return structConverter({ ...field, type }, conversion);
    case 'map':
      return mapConverter({ ...field, type }, conversion);
  }
}

function listConverter(convertItem: Convert): Convert {
  return (value) => {
    if (!Array.isArray(value)) return undefined;
    // `map` would skip the holes of a sparse array, and `Array.from` with a function is slow.
    const given: readonly unknown[] = value;
    const items = [...given];
    for (let at = 0; at < items.length; at++) items[at] = convertItem(items[at]);
    return items;
  };
}

function structConverter(struct: Field<StructType>, conversion: Conversion): Convert {
  const { fields } = struct.type;
  if (conversion.struct !== undefined) {
    const converters = fields.map((field) => createConverter(field, conversion));
    return conversion.struct(struct, converters);
  }
  const getters = fields.map((field) => {
    const convert = createConverter(field, conversion);
    const absent = (object: object): unknown =>
      field.isNullable ? conversion.absent?.(field, object) : undefined;
    return (object: Record<string, unknown>) =>
      convert(Object.hasOwn(object, field.name) ? object[field.name] : absent(object));
  });
  const toStruct = createFromGetters(
    fields.map(({ name }) => name),
    getters,
  );
  return (value) => (isRow(value) ? toStruct(value) : undefined);
}

function mapConverter(map: Field<MapType>, conversion: Conversion): Convert {
  const convertKey = createConverter(map.type.key, conversion);
  const convertValue = createConverter(map.type.value, conversion);
  return (value) => {
    const pairs = isRow(value) ? conversion.pairsOf?.(map, value) : value;
    if (!arePairs(pairs)) return undefined;
    const converted = pairs.map((pair) => [convertKey(pair[0]), convertValue(pair[1])]);
    conversion.checkMap?.(map, pairs, converted);
    return converted;
  };
}

function arePairs(value: unknown): value is (readonly unknown[])[] {
  const isPair = (item: unknown): boolean => Array.isArray(item) && item.length === 2;
  // `every` would skip holes.
  return Array.isArray(value) && value.findIndex((item) => !isPair(item)) < 0;
}

/** Whether a value has named fields, unlike an array, a Date, a Decimal or raw JSON. */
export function isRow(value: unknown): value is Record<string, unknown> {
  return (
    Object.prototype.toString.call(value) === '[object Object]' &&
    !isDecimal(value) &&
    !isRawJson(value)
  );
}

/** Returns a sentence for hints, which says what fits a field. It may be empty. */
export function formOf({ type, isNullable }: Field, direction: 'read' | 'write'): string {
  switch (type.kind) {
    case 'scalar':
      // Text would read a null as an empty string if the suggested type did not allow null.
      return (type.hints?.[direction] ?? '').replace("'string'", isNullable ? "'string?'" : '$&');
    case 'list':
      return 'A list is an array.';
    case 'struct':
      return 'A struct is an object.';
    case 'map':
      return 'A map is an array of [key, value] pairs.';
  }
}

/** Returns the hint for a null in a field that does not allow it. */
export function allowNullHint({ type }: Field): string {
  return type.kind === 'scalar'
    ? `To allow null, declare it as '${type.name}?'.`
    : 'To allow null, put its type in nullable().';
}
