// Explains which part of a value cannot be encoded as JSON. Runs only after the check has failed.
import { isDecimal } from '../decimal/decimal.ts';
import { describeValue, isRawJson } from '../errors/describe.ts';
import { InvalidValueError } from '../errors/invalid-value.ts';
import { isJson } from './json-check.ts';

/** Builds the error for a value that `isJson` rejected. */
export function jsonError(value: unknown): InvalidValueError {
  const names: string[] = [];
  isJson(value, 0, names);
  let path = '';
  let inner = value;
  for (const name of names.reverse()) {
    path += Array.isArray(inner) ? `[${name}]` : `${path === '' ? '' : '.'}${name}`;
    inner = Reflect.get(Object(inner), name);
  }
  const location = path === '' ? '' : ` at ${path}`;
  return new InvalidValueError(
    `JSON cannot represent ${describeProblem(inner)}${location}`,
    hintFor(inner),
  );
}

function describeProblem(value: unknown): string {
  if (Array.isArray(value)) return 'an array with holes, extra properties or a subclass';
  const description = describeValue(value);
  return description === 'an object'
    ? 'an object with hidden properties or a non-standard prototype'
    : description;
}

function hintFor(value: unknown): string {
  if (typeof value === 'bigint') return 'Convert it with `String(value)`.';
  if (isDecimal(value)) return 'Convert it with `value.toString()`, and back with `decimal()`.';
  if (isRawJson(value)) return 'Emit its text as a string, which keeps every digit.';
  if (value === undefined) return 'Omit the property, or use null.';
  if (typeof value === 'number') return 'Use null or a string for NaN and Infinity.';
  const kind = Object.prototype.toString.call(value);
  if (kind === '[object Date]') return 'Convert it with `value.toISOString()`.';
  // A Temporal value has no properties of its own, so spreading it would give `{}`.
  if (kind.startsWith('[object Temporal.')) return 'Convert it with `value.toString()`.';
  if (kind === '[object Promise]') {
    return 'Job functions must be synchronous. Compute the value before you emit it.';
  }
  if (value instanceof Uint8Array) return 'Set `value: bytes()` in the job.';
  if (Symbol.iterator in Object(value)) return 'Convert it with `[...value]`.';
  return 'Convert it to a plain object with `{ ...value }`.';
}
