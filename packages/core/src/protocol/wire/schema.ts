// The building blocks of the schemas, and the type that ties a schema to a type of core.
import { shorten } from '@lisping/core';
import * as v from 'valibot';

/** `T` with every property required and read-only, at every depth. */
type Normalized<T> = T extends string | number
  ? T
  : { readonly [Key in keyof T]-?: Normalized<T[Key]> };

/**
 * A valibot schema that describes exactly `T`. Valibot's own types are covariant, so they accept a
 * schema that omits an optional property or a member of a union. The phantom `exact` does not.
 */
export type Schema<T> = v.GenericSchema<unknown, T> & Exact<Normalized<T>>;
interface Exact<in out T> {
  readonly exact?: (value: T) => T;
}

/** Makes the compiler compare `schema` in both directions with the type that it is declared as. */
export function exact<T>(schema: v.GenericSchema<unknown, T>): Schema<T> {
  return schema;
}

/**
 * More than any page or number of slots, yet few enough for the state machines' quadratic loops.
 */
const MAX_ITEMS = 4096;
const MAX_DICTIONARY_ENTRIES = 100_000;

/** A safe integer from `min` to `max`, inclusive. */
export function integer(min: number, max: number = Number.MAX_SAFE_INTEGER): Schema<number> {
  return v.pipe(v.number(), v.safeInteger(), v.minValue(min), v.maxValue(max));
}

/** A string of at most `maxLength` UTF-16 code units. */
export function text(maxLength: number): Schema<string> {
  return v.pipe(v.string(), v.maxLength(maxLength));
}

/** Text for people to read. It is truncated, because rejecting it would lose its message. */
export function prose(maxLength: number): Schema<string> {
  return v.pipe(
    v.string(),
    v.transform((value) => shorten(value, maxLength)),
  );
}

/** An array of bounded length. */
export function list<T>(
  item: v.GenericSchema<unknown, T>,
  maxLength: number = MAX_ITEMS,
): v.GenericSchema<unknown, T[]> {
  return v.pipe(v.array(item), v.maxLength(maxLength));
}

/**
 * An object whose keys a user chose. Unlike `v.record`, it keeps the keys `__proto__`, `prototype`
 * and `constructor`, as ordinary own properties.
 */
export function dictionary<T>(
  value: v.GenericSchema<unknown, T>,
): v.GenericSchema<unknown, Record<string, T>> {
  return v.pipe(
    v.custom<object>(
      (input) => typeof input === 'object' && input !== null && !Array.isArray(input),
    ),
    v.transform((input): unknown => Object.entries(input)),
    list(v.tuple([v.string(), value]), MAX_DICTIONARY_ENTRIES),
    v.transform((entries) => Object.fromEntries(entries)),
  );
}

/**
 * One of several objects, told apart by their `kind`. It is `v.variant`, except that it looks the
 * kind up instead of trying each option in turn, which took a quarter of the time of decoding.
 */
export function byKind<const Options extends readonly KindSchema[]>(
  options: Options,
): v.GenericSchema<unknown, v.InferOutput<Options[number]>> {
  const schemas = new Map<unknown, Options[number]>(
    options.map((option) => [option.entries.kind.literal, option]),
  );
  const unknownKind = v.never();
  return v.lazy((input) => schemas.get(Reflect.get(Object(input), 'kind')) ?? unknownKind);
}

type KindSchema = v.GenericSchema & {
  readonly entries: { readonly kind: { readonly literal: string } };
};
