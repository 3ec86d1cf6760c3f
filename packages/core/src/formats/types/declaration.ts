// How a schema declares a type. A declaration is plain data, so `lisping head --json` can print it.
import type { Decimal, Untyped } from '@lisping/core';
import type { ColumnType, Field, ScalarType } from './column-type.ts';
import { decimalType, isValidDecimalType } from './decimal.ts';
import { JSON_TEXT } from './json.ts';
import { BIGINT, BOOLEAN, FLOAT32, INT, INT32, NUMBER } from './numbers.ts';
import { BYTES, STRING } from './strings.ts';
import { DATE, DATETIME, DAY, TIMESTAMP } from './times.ts';

/** The scalar types other than decimals, and the values that a job gets for them. */
interface ScalarValues {
  string: string;
  /** A safe integer. */
  int: number;
  int32: number;
  /** NaN and infinities are valid only in Parquet, ORC and Avro. */
  number: number;
  float32: number;
  /** Bare digits in text formats, including JSON. */
  bigint: bigint;
  /** `true` or `false`, in any case. */
  boolean: boolean;
  /** ISO 8601, to the millisecond. Without an offset, the time is UTC. */
  date: Date;
  /** `'2026-03-02'` */
  day: string;
  /** `'2026-03-02T08:30:00.000001Z'` */
  timestamp: string;
  /** `'2026-03-02T08:30:00.000001'` */
  datetime: string;
  /** Base64 in text formats. */
  bytes: Uint8Array;
  /** The text of a JSON value of any shape, with all its digits: `'{"id":1.0}'`. */
  json: string;
}

/** The names of the scalar types without parameters, which are all but the decimals. */
export type SimpleScalarName = keyof ScalarValues;

export type ScalarName = keyof ScalarValues | `decimal(${number},${number})`;

/**
 * The type of a column: the name of a scalar type, `[item]` for a list, an object for a struct, or
 * the result of `mapOf` or `nullable`. A `?` after a name allows null.
 *
 * @example
 * const stops = [{ name: 'string', fare: 'decimal(6,2)?' }] as const satisfies Declaration;
 */
export type Declaration =
  | ScalarName
  | `${ScalarName}?`
  | readonly [item: Declaration]
  | readonly ['nullable', Declaration]
  | readonly ['map', key: Declaration, value: Declaration]
  | { readonly [field: string]: Declaration };

/** The values of a declared type. */
export type ValueOf<D> = Declaration extends D
  ? Untyped
  : D extends string
    ? ScalarValueOf<D>
    : D extends readonly ['map', infer K, infer V]
      ? [key: ValueOf<K>, value: ValueOf<V>][]
      : D extends readonly ['nullable', infer Inner]
        ? ValueOf<Inner> | null
        : D extends readonly [infer Item]
          ? ValueOf<Item>[]
          : { -readonly [F in keyof D]: ValueOf<D[F]> } & {};

type ScalarValueOf<D> = D extends `${infer Name}?`
  ? ScalarValueOf<Name> | null
  : D extends keyof ScalarValues
    ? ScalarValues[D]
    : Decimal;

/**
 * Declares a map, whose value is an array of `[key, value]` pairs. Keys are distinct, and not null.
 *
 * @example
 * parquet({ schema: { votes: mapOf('string', 'int') } }); // { votes: [['yes', 7], ['no', 2]] }
 */
export function mapOf<const K extends Declaration, const V extends Declaration>(
  key: K,
  value: V,
): readonly ['map', K, V] {
  return ['map', key, value];
}

/**
 * Allows null in place of a list, a struct or a map, as `?` does for a scalar type.
 *
 * @example
 * parquet({ schema: { tags: nullable(['string']) } }); // { tags: ['new'] } or { tags: null }
 */
export function nullable<const D extends Declaration>(type: D): readonly ['nullable', D] {
  return ['nullable', type];
}

const SCALARS: { readonly [Name in keyof ScalarValues]: ScalarType<ScalarValues[Name]> } = {
  string: STRING,
  int: INT,
  int32: INT32,
  bigint: BIGINT,
  number: NUMBER,
  float32: FLOAT32,
  boolean: BOOLEAN,
  day: DAY,
  timestamp: TIMESTAMP,
  datetime: DATETIME,
  date: DATE,
  bytes: BYTES,
  json: JSON_TEXT,
};

export const SCALAR_NAMES: readonly string[] = Object.keys(SCALARS);
/**
 * The deepest nesting of a column. A list or a map takes two levels in Parquet, whose readers stop
 * at 255.
 */
const DEPTH_MAX = 100;

/**
 * Returns a map from the name of a type to one of its properties. The record must name every type,
 * so the compiler reports each call when a type is added. A type whose entry is null lacks the
 * property, and is not in the map.
 */
export function byTypeName<Name extends SimpleScalarName, Property>(
  properties: Readonly<Record<Name, Property | null>>,
): ReadonlyMap<string, Property> {
  const byName = new Map<string, Property>();
  for (const [name, property] of Object.entries<Property | null>(properties))
    if (property !== null) byName.set(name, property);
  return byName;
}

/** Parses a declaration such as `'int?'`. Returns undefined if there is no such type. */
export function parseScalar(
  declared: string,
  name: string,
  path: string = name,
): Field<ScalarType> | undefined {
  const isNullable = declared.endsWith('?');
  const type = scalarTypeOf(isNullable ? declared.slice(0, -1) : declared);
  return type && { name, path, type, isNullable };
}

function scalarTypeOf(name: string): ScalarType | undefined {
  const digits = /^decimal\((\d+), ?(\d+)\)$/.exec(name);
  if (digits === null) return Object.values<ScalarType>(SCALARS).find((type) => type.name === name);
  const precision = Number(digits[1]);
  const scale = Number(digits[2]);
  return isValidDecimalType(precision, scale) ? decimalType(precision, scale) : undefined;
}

/**
 * Parses the declaration of a column. `invalid` gets a clause that names the path and the problem.
 */
export function parseColumn(
  column: string,
  declaration: unknown,
  invalid: (problem: string) => never,
): Field {
  const parse = (declared: unknown, name: string, path: string, depth: number): Field => {
    const unknownType = (): never => invalid(`column "${path}" has an unknown type`);
    if (depth > DEPTH_MAX) return invalid(`column "${column}" is nested too deeply`);
    if (typeof declared === 'string') return parseScalar(declared, name, path) ?? unknownType();
    if (typeof declared !== 'object' || declared === null) return unknownType();
    const required = (type: ColumnType): Field => ({ name, path, type, isNullable: false });
    const child = (inner: unknown, innerName: string, step = `.${innerName}`): Field =>
      parse(inner, innerName, path + step, depth + 1);

    if (!Array.isArray(declared)) {
      const fields = Object.entries(declared).map(([field, inner]) => child(inner, field));
      if (fields.length === 0) return invalid(`the struct "${path}" has no fields`);
      return required({ kind: 'struct', name: 'struct', fields });
    }
    const items: readonly unknown[] = declared;
    const [first, second, third] = items;
    if (declared.length === 1)
      return required({ kind: 'list', name: 'list', item: child(first, 'element', '[]') });
    if (declared.length === 2 && first === 'nullable')
      return { ...parse(second, name, path, depth), isNullable: true };
    if (declared.length !== 3 || first !== 'map') return unknownType();
    const key = child(second, 'key');
    if (key.isNullable) return invalid(`the keys of the map "${path}" must not allow null`);
    return required({ kind: 'map', name: 'map', key, value: child(third, 'value') });
  };
  return parse(declaration, column, column, 0);
}

/** Returns the declarations from which `parseColumn` gives these columns. */
export function declareColumns(columns: readonly Field[]): [name: string, Declaration][] {
  return columns.map((column) => [column.name, declareField(column)]);
}

function declareField({ type, isNullable }: Field): Declaration {
  return orNull(declareType(type), isNullable);
}

function declareType(type: ColumnType): Declaration {
  switch (type.kind) {
    case 'scalar':
      return type.name as ScalarName;
    case 'list':
      return [declareField(type.item)];
    case 'map':
      return mapOf(declareField(type.key), declareField(type.value));
    case 'struct':
      return Object.fromEntries(type.fields.map((field) => [field.name, declareField(field)]));
  }
}

/** Returns the declaration, allowing null if `isNullable`. */
export function orNull(declared: Declaration, isNullable: boolean): Declaration {
  if (!isNullable) return declared;
  if (typeof declared === 'string')
    return declared.endsWith('?') ? declared : `${declared as ScalarName}?`;
  const allowsNull = declared.length === 2 && declared[0] === 'nullable';
  return allowsNull ? declared : nullable(declared);
}
