// What the formats know about the type of a column (ADR 62). Each scalar type is one object, which
// holds all its conversions. A format may add a shortcut, but that must give the same values.
import type { SchemaElement } from 'hyparquet-writer';

export type ColumnType = ScalarType | ListType | StructType | MapType;

/** A column, or a part of a nested one. */
export interface Field<T extends ColumnType = ColumnType> {
  readonly name: string;
  /** Names it in errors, as in `geo.lat` or `tags[]`. */
  readonly path: string;
  readonly type: T;
  readonly isNullable: boolean;
  /** The field id to write to a Parquet file, if its table finds columns by id. */
  readonly id?: number | undefined;
}

interface ListType {
  readonly kind: 'list';
  readonly name: 'list';
  readonly item: Field;
}

export interface StructType {
  readonly kind: 'struct';
  readonly name: 'struct';
  readonly fields: readonly Field[];
  /** All fields of the declaration, if `fields` has been pruned. */
  readonly declared?: readonly Field[];
}

export interface MapType {
  readonly kind: 'map';
  readonly name: 'map';
  readonly key: Field;
  readonly value: Field;
}

/**
 * A value of one of Parquet's physical types. An integer is a number if it is safe, and may be a
 * bigint if its type has more than 32 bits. A FIXED_LEN_BYTE_ARRAY is the unscaled integer of a
 * decimal.
 */
export type PhysicalValue = boolean | number | bigint | string | Uint8Array;

/** Text as UTF-8 or UTF-16. Both have the same code units for ASCII. */
export type CodeUnits = Uint8Array | Uint16Array;

/**
 * A type whose values are `T`. No method is given null. One that reads returns undefined if the
 * value does not fit. One that writes takes a value that `fits`, and the path of its field for
 * errors.
 */
export interface ScalarType<T = unknown> {
  readonly kind: 'scalar';
  /** As a schema spells it. */
  readonly name: string;
  /**
   * Whether a filter may skip a file by the minimum and maximum that a lake table records for such
   * a column. That requires `<` to order the values exactly as the table does.
   */
  readonly canSkipByRange: boolean;
  /** Sentences for the error about a value that does not fit: in the input, or from a job. */
  readonly hints?: { readonly read: string; readonly write: string };
  /** Whether a job may write this value. */
  fits(this: void, value: unknown): boolean;
  /** Reads a field of CSV, a string of JSON, or the name of a directory. */
  fromText(this: void, text: string): T | undefined;
  /**
   * A shortcut for `fromText`, which saves creating the text. It reads the usual spellings that
   * start with a digit, and returns undefined for all others.
   */
  fromCodeUnits?(this: void, units: CodeUnits, start: number, end: number): T | undefined;
  /** Reads a value other than a string from Parquet, Avro or JSON. */
  fromValue(this: void, value: unknown): T | undefined;
  /**
   * Reads a string from Parquet or Avro, which may stand for a decimal or a time.
   * [default: `fromText`]
   */
  fromString?(this: void, text: string): T | undefined;
  /** @throws `LISPING_E_VALUE` if `fromText` could not read the value back. */
  toText(this: void, value: T, path: string): string;
  /**
   * How JSON holds the text. A bigint and a decimal are bare too, but other writers often quote
   * them. Any number may be quoted in the input. A decimal is read from its digits, never from a
   * double. An embedded text is itself JSON.
   */
  readonly json: 'quoted' | 'bare' | 'bigint' | 'decimal' | 'embedded';
  /**
   * Whether any text, such as `NA`, could be a value. CSV then tells it from null by its quotes.
   */
  readonly isText?: true;
  /** Whether it takes the nearest value to a fraction. */
  readonly roundsFractions?: true;
  /**
   * Present if `fromText` rounds some texts. `alternative` names the types that do not, for hints.
   */
  readonly rounding?: { readonly alternative: string; isExact(value: T, text: string): boolean };
  /**
   * Marks a variant of a type that throws rather than round, for a run that replaces its input
   * (exact.ts). A format must give it every digit of a value, and so may take no shortcut that
   * rounds.
   */
  readonly refusesRounding?: true;
  readonly parquet: {
    readonly element: Omit<SchemaElement, 'name'>;
    /**
     * Converts a value to the element's type.
     *
     * @throws `LISPING_E_VALUE` if Parquet cannot hold it.
     */
    store(this: void, value: T, path: string): PhysicalValue;
    /**
     * Does the work of `fits` and `store` at once for the usual values, and returns NaN for all
     * others.
     */
    tryStore?(this: void, value: unknown): number;
  };
  /**
   * Present if a page that has been read holds values in another form, from which each row gets its
   * own. That is necessary if values are mutable, and faster if the form is a number.
   */
  readonly pageForm?: {
    toPage(this: void, value: T): unknown;
    fromPage(this: void, held: never): T;
  };
}

export function isScalar<F extends Field>(field: F): field is F & Field<ScalarType> {
  return field.type.kind === 'scalar';
}

/** Returns the fields directly within a field. */
export function childrenOf({ type }: Field): readonly Field[] {
  switch (type.kind) {
    case 'scalar':
      return [];
    case 'list':
      return [type.item];
    case 'struct':
      return type.fields;
    case 'map':
      return [type.key, type.value];
  }
}

/** Returns a copy of a field in which each scalar has the type that `replace` gives it. */
export function mapLeaves<F extends Field>(
  field: F,
  replace: (leaf: Field<ScalarType>) => ScalarType,
): F {
  const inner = (part: Field): Field => mapLeaves(part, replace);
  const { type } = field;
  switch (type.kind) {
    case 'scalar':
      return { ...field, type: replace({ ...field, type }) };
    case 'list':
      return { ...field, type: { ...type, item: inner(type.item) } };
    case 'struct':
      return { ...field, type: { ...type, fields: type.fields.map(inner) } };
    case 'map':
      return { ...field, type: { ...type, key: inner(type.key), value: inner(type.value) } };
  }
}
