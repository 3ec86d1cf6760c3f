// The types `string` and `bytes`.
import { InvalidValueError, isValidUtf8 } from '@lisping/core';
import type { ScalarType } from './column-type.ts';

export const STRING: ScalarType<string> = {
  kind: 'scalar',
  name: 'string',
  canSkipByRange: false,
  fits: (value) => typeof value === 'string',
  fromText: (text) => text,
  // Old writers do not mark their strings.
  fromValue: (value) =>
    value instanceof Uint8Array && isValidUtf8(value, 0, value.length)
      ? Buffer.from(value).toString()
      : undefined,
  toText: (value) => value,
  json: 'quoted',
  isText: true,
  parquet: {
    element: { type: 'BYTE_ARRAY', converted_type: 'UTF8', logical_type: { type: 'STRING' } },
    store: checkWellFormed,
  },
};

/** @throws `LISPING_E_VALUE` if UTF-8 cannot encode the string. */
export function checkWellFormed(value: string, path: string): string {
  if (value.isWellFormed()) return value;
  const problem = `column "${path}" has a lone surrogate, which UTF-8 cannot encode`;
  throw new InvalidValueError(problem, 'Call toWellFormed() on the string to replace it.');
}

/** `slice` would not copy a Buffer. */
const copyOf = (bytes: Uint8Array): Uint8Array => new Uint8Array(bytes);

export const BYTES: ScalarType<Uint8Array> = {
  kind: 'scalar',
  name: 'bytes',
  canSkipByRange: false,
  hints: { read: 'Bytes are Base64 in text.', write: 'Bytes are a Uint8Array.' },
  fits: (value) => value instanceof Uint8Array,
  fromText(text) {
    // The decoder skips invalid characters, so the result is checked.
    const bytes = Buffer.from(text, 'base64');
    const encoded = bytes.toString('base64');
    return text === encoded || text === encoded.replace(/=+$/, '') ? copyOf(bytes) : undefined;
  },
  fromValue: (value) => (value instanceof Uint8Array ? value : undefined),
  fromString: (text) => copyOf(Buffer.from(text)),
  toText: (value) => Buffer.from(value).toString('base64'),
  json: 'quoted',
  isText: true,
  parquet: { element: { type: 'BYTE_ARRAY' }, store: (value) => value },
  pageForm: { toPage: (value) => value, fromPage: copyOf },
};
