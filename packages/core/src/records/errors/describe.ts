// Formats arbitrary user values for error messages.
import { decodeUtf8 } from '../bytes/native-text.ts';
import { hasDecimalBrand } from '../decimal-brand.ts';
import { allParts, isTangled, type PartsOf } from '../links.ts';

/** Enough bytes to fill the excerpt of a record that an error shows. */
const DECODED_BYTES_MAX = 1000;
const SHOWN_BYTES_MAX = 16;
/** Limits the message of a thrown error, which may quote a huge record. */
const MESSAGE_LENGTH_MAX = 1000;

/**
 * Returns a short description of a value, such as `"abc"`, `NaN`, `a Date` or `undefined`.
 *
 * @example
 * describeValue(new Map()); // 'a Map'
 */
export function describeValue(value: unknown): string {
  switch (typeof value) {
    case 'string':
      return JSON.stringify(excerpt(value));
    case 'bigint':
      return `the BigInt ${value}n`;
    case 'symbol':
      return 'a symbol';
    case 'function':
      return describeFunction(value);
    case 'object':
      return hasDecimalBrand(value)
        ? `the Decimal ${excerpt(String(value))}`
        : describeObject(value);
    case 'number':
      return Object.is(value, -0) ? '-0' : String(value);
    case 'boolean':
    case 'undefined':
      return String(value);
  }
}

function excerpt(text: string): string {
  return text.length > 60 ? `${text.slice(0, 60)}…` : text;
}

function describeFunction(value: object): string {
  switch (Object.prototype.toString.call(value)) {
    case '[object AsyncFunction]':
      return 'an async function';
    case '[object GeneratorFunction]':
    case '[object AsyncGeneratorFunction]':
      return 'a generator';
    default:
      return 'a function';
  }
}

function describeObject(value: object | null): string {
  if (value === null) return 'null';
  if (Array.isArray(value)) return 'an array';
  if (isRawJson(value)) return 'a result of JSON.rawJSON()';
  const name = constructorName(value);
  if (name === undefined || name === 'Object') return 'an object';
  // The U of `Uint8Array` and `URL` is spoken as "you".
  return /^(?!Uint|Ur[il]|Use|U[A-Z])[AEIOU]/.test(name) ? `an ${name}` : `a ${name}`;
}

/** Returns true for a result of `JSON.rawJSON()`. The first test is the faster one. */
export function isRawJson(value: unknown): boolean {
  return typeof value === 'object' && value !== null && 'rawJSON' in value && JSON.isRawJSON(value);
}

function constructorName(value: object): string | undefined {
  try {
    const name: unknown = value.constructor.name;
    return typeof name === 'string' && name !== '' ? name : undefined;
  } catch {
    return undefined; // no prototype, or a proxy that throws
  }
}

/**
 * Formats a record: a string as it is, bytes as lossy UTF-8, and anything else as JSON. A record
 * without such a text, such as a circular one, is only described.
 */
export function recordText(record: unknown): string {
  if (typeof record === 'string') return record;
  if (record instanceof Uint8Array)
    return decodeUtf8(record, 0, Math.min(record.length, DECODED_BYTES_MAX));
  try {
    if (isTangled(record, printedParts)) return describeValue(record);
    return JSON.stringify(record, withTypes) ?? describeValue(record);
  } catch {
    return describeValue(record);
  }
}

const printedParts: PartsOf = (object) => ('toJSON' in object ? null : allParts(object));

/** Shows the values that JSON would refuse, or make look like another type. */
function withTypes(this: Record<string, unknown>, key: string, value: unknown): unknown {
  const original = this[key]; // before its `toJSON`
  if (original instanceof Uint8Array) return describeBytes(original);
  if (hasDecimalBrand(original)) return `decimal(${String(value)})`;
  if (typeof value === 'number' && !Number.isFinite(value)) return String(value);
  return typeof value === 'bigint' ? `${value}n` : value;
}

/** Returns the length and the first bytes, as in `3 bytes: 01ff00`. */
function describeBytes(bytes: Uint8Array): string {
  if (bytes.length === 0) return '0 bytes';
  const shown = bytes.subarray(0, SHOWN_BYTES_MAX).toHex();
  return `${bytes.length} bytes: ${shown}${bytes.length > SHOWN_BYTES_MAX ? '…' : ''}`;
}

/**
 * Describes something that user code threw, in at most about 1,000 characters.
 *
 * @example
 * describeThrown(new TypeError('oops')); // 'TypeError: oops'
 * describeThrown({ code: 7 }); // '{"code":7}'
 */
export function describeThrown(thrown: unknown): string {
  const description = describeValue(thrown);
  const nonError = description === 'an object' ? recordText(thrown) : description;
  const text = thrown instanceof Error ? `${thrown.name}: ${thrown.message}` : nonError;
  return text.length <= MESSAGE_LENGTH_MAX ? text : `${text.slice(0, MESSAGE_LENGTH_MAX)}…`;
}
