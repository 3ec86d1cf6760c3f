// JSON with integers of 64 bits, such as snapshot ids, which `JSON.parse` would round. Everything
// that a table stores is untrusted, and passes a schema before it is used.
import { errorMessage, JSON_STRING_OR_NUMBER, replaceJsonTokens, shorten } from '@lisping/core';
import * as v from 'valibot';
import { corruptError } from '../errors.ts';
import { assertShallowJson } from './limits.ts';

const MAY_HAVE_UNSAFE_INTEGER = /\d{16}/;
const INTEGER = /^-?\d+$/;

export type Schema<T> = v.GenericSchema<unknown, T>;

/** The type of the values that have passed a schema. */
export type Parsed<S extends v.GenericSchema> = Readonly<v.InferOutput<S>>;

/** An integer of up to 64 bits, from `parseExactJson`, Avro or Parquet. */
export const Long: Schema<bigint> = v.pipe(
  v.union([v.bigint(), v.pipe(v.number(), v.safeInteger()), v.pipe(v.string(), v.regex(INTEGER))]),
  v.transform((value) => BigInt(value)),
);

/** A size, a position or a count. */
export const Count: Schema<number> = v.pipe(
  v.union([v.number(), v.bigint()]),
  v.transform((value) => Number(value)),
  v.safeInteger(),
  v.minValue(0),
);

/** Milliseconds since 1970, within the range of a Date. */
export const Time: Schema<number> = v.pipe(Count, v.maxValue(8.64e15));

/**
 * A JSON object, or a map of Parquet, which is a list of pairs. Unlike `v.record`, it keeps a key
 * such as "constructor".
 */
export function mapOf<T>(value: Schema<T>): Schema<ReadonlyMap<string, T>> {
  return v.pipe(
    v.custom<object>((input) => typeof input === 'object' && input !== null, 'Expected a map'),
    v.transform((input): unknown => (Array.isArray(input) ? input : Object.entries(input))),
    v.array(v.tuple([v.string(), value])),
    v.transform((pairs) => new Map(pairs)),
  );
}

/** @throws `LISPING_E_TABLE_FORMAT` that names `file`, if the value does not fit. */
export function validate<T>(schema: Schema<T>, value: unknown, file: string): T {
  const result = v.safeParse(schema, value, { abortEarly: true });
  if (result.success) return result.output;
  const [issue] = result.issues;
  const path = v.getDotPath(issue);
  throw corruptError(
    file,
    shorten(path === null ? issue.message : `${path}: ${issue.message}`, 300),
  );
}

/**
 * Parses and validates JSON from `file`.
 *
 * @throws `LISPING_E_TABLE_FORMAT`, or `LISPING_E_LIMIT` if it is too deep.
 */
export function parseJsonAs<T>(schema: Schema<T>, text: string, file: string): T {
  let value: unknown;
  try {
    value = parseExactJson(text);
  } catch (error) {
    throw corruptError(file, errorMessage(error), error);
  }
  assertShallowJson(value, file);
  return validate(schema, value, file);
}

/** Returns undefined if the text is not JSON. */
export function tryParseExactJson(text: string): unknown {
  try {
    return parseExactJson(text);
  } catch {
    return undefined;
  }
}

/** Like `JSON.parse`, but an integer that a number cannot hold becomes a string. */
export function parseExactJson(text: string): unknown {
  if (!MAY_HAVE_UNSAFE_INTEGER.test(text)) return JSON.parse(text);
  const quoteIfUnsafe = (token: string): string =>
    INTEGER.test(token) && !Number.isSafeInteger(Number(token)) ? `"${token}"` : token;
  return JSON.parse(replaceJsonTokens(text, JSON_STRING_OR_NUMBER, quoteIfUnsafe));
}

/** Like `JSON.stringify`, but it writes a bigint as a number, and a Map as an object. */
export function stringifyExactJson(value: unknown): string {
  if (typeof value === 'bigint') return String(value);
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map(stringifyExactJson).join()}]`;
  const entries: [unknown, unknown][] = value instanceof Map ? [...value] : Object.entries(value);
  const members = entries
    .filter(([, member]) => member !== undefined)
    .map(([name, member]) => `${JSON.stringify(name)}:${stringifyExactJson(member)}`);
  return `{${members.join()}}`;
}
