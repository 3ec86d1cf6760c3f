// Encodes rows, the typed values that one pass hands to the next, as one line of JSON. As in Transit
// (github.com/cognitect/transit-format), a value that JSON lacks becomes a string with a tag:
//
//   "~m86400000"  a Date      "~n12"  a bigint      "~zNaN"  NaN, an infinity or -0
//   "~b00ff"      bytes       "~~a"   the string "~a"
import { describeValue } from '../errors/describe.ts';
import { InvalidValueError } from '../errors/invalid-value.ts';
import type { BuiltInCodec } from './codec.ts';
import { DEPTH_MAX, isPlainArray, isPlainObject } from './json-check.ts';
import { stringCodec } from './string-codec.ts';

const TILDE = 0x7e;

/**
 * Encodes a string, number, bigint, boolean, Date, Uint8Array or null, or an array or plain object
 * of these. The result has no TAB or line break.
 *
 * @throws `LISPING_E_VALUE` for anything else.
 */
export function encodeRow(row: unknown): string {
  return JSON.stringify(tagged(row, 0));
}

/** The inverse of `encodeRow`. Properties keep their order. */
export function decodeRow(text: string): unknown {
  const parsed: unknown = JSON.parse(text);
  return text.includes('"~') ? untagged(parsed) : parsed;
}

/** The codec for rows. Their encoded bytes have no useful order. */
export const ROW_CODEC: BuiltInCodec<unknown> = stringCodec('row', encodeRow, decodeRow);

/** A quick test that does not look inside an array or an object. */
export function isRowLike(value: unknown): boolean {
  if (typeof value !== 'object')
    return value !== undefined && typeof value !== 'function' && typeof value !== 'symbol';
  return (
    value === null || Array.isArray(value) || Object.getPrototypeOf(value) === Object.prototype
  );
}

/** Returns `value` itself if nothing in it needs a tag. */
function tagged(value: unknown, depth: number): unknown {
  if (typeof value === 'string') return value.charCodeAt(0) === TILDE ? `~${value}` : value;
  if (typeof value === 'number') {
    if (Object.is(value, -0)) return '~z-0';
    return Number.isFinite(value) ? value : `~z${value}`;
  }
  if (typeof value === 'boolean' || value === null) return value;
  if (typeof value === 'bigint') return `~n${value}`;
  if (typeof value !== 'object' || depth === DEPTH_MAX) throw invalidRowError(value, depth);
  if (isDate(value)) return `~m${value.getTime()}`;
  if (value instanceof Uint8Array)
    return `~b${Array.from(value, (byte) => byte.toString(16).padStart(2, '0')).join('')}`;
  const isArray = Array.isArray(value);
  if (!(isArray ? isPlainArray(value) : isPlainObject(value))) throw invalidRowError(value, depth);
  const members = value as Record<string, unknown>; // an array's indexes are its keys
  let copy = members;
  for (const name of Object.keys(members)) {
    const member = members[name];
    const converted = tagged(member, depth + 1);
    if (converted === member) continue;
    if (copy === members) copy = (isArray ? value.slice() : { ...value }) as typeof members;
    copy[name] = converted;
  }
  return copy;
}

/** Changes a parsed value in place. */
function untagged(value: unknown): unknown {
  if (typeof value === 'object' && value !== null) {
    const members = value as Record<string, unknown>; // an array's indexes are its keys
    for (const name of Object.keys(members)) members[name] = untagged(members[name]);
  }
  if (typeof value !== 'string' || value.charCodeAt(0) !== TILDE) return value;
  const text = value.slice(2);
  if (value[1] === 'm') return dateAt(Number(text));
  if (value[1] === 'n') return BigInt(text);
  if (value[1] === 'z') return Number(text);
  if (value[1] === 'b')
    return Uint8Array.from(text.match(/../g) ?? [], (hex) => Number(`0x${hex}`));
  return value.slice(1);
}

export function dateAt(time: number): Date {
  // oxlint-disable-next-line no-restricted-globals -- this does not read the clock
  return new Date(time);
}

/** Also recognizes a Date of another realm. */
export function isDate(value: unknown): value is Date {
  return (
    typeof value === 'object' &&
    value !== null &&
    'getTime' in value &&
    Object.prototype.toString.call(value) === '[object Date]'
  );
}

function invalidRowError(value: unknown, depth: number): InvalidValueError {
  const what = Array.isArray(value) ? 'an array with holes or properties' : describeValue(value);
  return new InvalidValueError(
    depth === DEPTH_MAX ? 'the object is circular' : `${what} is not allowed in a row`,
    'Use strings, numbers, bigints, booleans, Dates and null, and arrays or plain objects of these.',
  );
}
