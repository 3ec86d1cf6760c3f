// The lossless JSON codec, which is the default for values.
import type { ByteWriter } from '../bytes/byte-writer.ts';
import { decodeUtf8 } from '../bytes/native-text.ts';
import { writePlain, writeUtf8 } from '../bytes/utf8-encode.ts';
import { InvalidValueError } from '../errors/invalid-value.ts';
import { rejectCodecOptions } from '../errors/surplus-arguments.ts';
import { builtIn, type BuiltInCodec, type Wire } from './codec.ts';
import { isJson } from './json-check.ts';
import { jsonError } from './json-error.ts';

const DIGITS_MAX = 15; // any 15-digit number is a safe integer
const QUOTE = 0x22;
const MINUS = 0x2d;
const ZERO = 0x30;
const BACKSLASH = 0x5c;

/** Like `JSON.stringify`, but throws if the value would not survive the round trip. */
export function encodeJson(value: unknown): string {
  if (!isJson(value)) throw jsonError(value);
  return JSON.stringify(value);
}

/** Sorts the properties of every object, so that equal keys have the same bytes. */
export function encodeJsonKey(key: unknown): string {
  if (!isJson(key)) throw jsonError(key);
  return JSON.stringify(key, (_name, value: unknown) =>
    typeof value !== 'object' || value === null || Array.isArray(value)
      ? value
      : Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1))),
  );
}

/**
 * Appends a value as JSON. Integers and plain strings, the most common values, skip `stringify`.
 */
export function writeJson(out: ByteWriter, value: unknown): void {
  if (typeof value === 'number' && Number.isSafeInteger(value)) {
    out.writeInteger(value);
    return;
  }
  if (typeof value === 'string') {
    out.writeByte(QUOTE);
    if (writePlain(out, value)) {
      out.writeByte(QUOTE);
      return;
    }
    out.length--;
  }
  writeUtf8(out, encodeJson(value));
}

/** Returns whether the range is a JSON string without escape sequences. */
function isPlainString(bytes: Uint8Array, start: number, end: number): boolean {
  if (end - start < 2 || bytes[start] !== QUOTE || bytes[end - 1] !== QUOTE) return false;
  for (let at = start + 1; at < end - 1; at++) {
    const byte = bytes[at]!;
    if (byte < 0x20 || byte === QUOTE || byte === BACKSLASH) return false;
  }
  return true;
}

/** Parses JSON. Integers and plain strings skip `JSON.parse`. */
function decodeJson(bytes: Uint8Array, start: number, end: number): unknown {
  if (end > start && end - start <= DIGITS_MAX) {
    const isNegative = end - start > 1 && bytes[start] === MINUS && bytes[start + 1] !== ZERO;
    let value = 0;
    let at = isNegative ? start + 1 : start;
    while (at < end) {
      const digit = bytes[at]! - ZERO;
      if (digit < 0 || digit > 9) break;
      value = value * 10 + digit;
      at++;
    }
    if (at === end) return isNegative ? -value : value;
  }
  if (isPlainString(bytes, start, end)) return decodeUtf8(bytes, start + 1, end - 1);
  return parseJson(decodeUtf8(bytes, start, end));
}

/** Like `JSON.parse`, but throws the error of a codec. */
export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (cause) {
    throw new InvalidValueError(
      'the encoded form is not valid JSON',
      undefined,
      'LISPING_E_CODEC',
      cause,
    );
  }
}

const wire: Wire = {
  name: 'json',
  missing: 'empty',
  write(out, value, role) {
    if (typeof value === 'object' && role === 'key') writeUtf8(out, encodeJsonKey(value));
    else writeJson(out, value);
  },
  read: (bytes, start, end) => decodeJson(bytes, start, end),
};

const JSON_CODEC: BuiltInCodec<unknown> = builtIn(
  {
    encode: encodeJson,
    decode: (bytes) => decodeJson(bytes, 0, bytes.length),
  },
  wire,
);

/**
 * A codec for JSON data: strings, finite numbers, booleans, null, arrays and plain objects. It is
 * the default for values. Anything that JSON would silently change, such as NaN, a Date, a Map or a
 * nested undefined, fails the task with `LISPING_E_KEY` or `LISPING_E_VALUE`.
 *
 * The properties of a key are sorted by name, so equal objects form one group. With
 * `output: json()`, key and value are printed as JSON, so the output can be parsed without loss.
 *
 * Keys sort by their JSON text. So do values with `sortValues`, except that their numbers sort by
 * value, also inside arrays and objects.
 *
 * @typeParam T - The type of the data. It is not checked at run time.
 *
 * @example
 * job({ value: json<{ stop: string }>(), map(line, emit) { emit(line, { stop: line }); } });
 */
export function json<T = unknown>(...none: []): BuiltInCodec<T> {
  rejectCodecOptions('json', none);
  return JSON_CODEC as BuiltInCodec<T>;
}
