// Names the place of a value that a row or a key cannot hold, such as `agent.vendor`. The encoders
// do not track where they are, which would slow down every row. Instead, the row is searched for
// the value after an encoder has failed.
import { projectionAt, WHOLE, type Projection } from '../analysis/projection.ts';
import { isRawJson } from '../errors/describe.ts';
import { InvalidValueError } from '../errors/invalid-value.ts';
import { DEPTH_MAX } from '../links.ts';

/** An error about one value, to which `withPath` can add the value's place. */
export class RefusedValueError extends InvalidValueError {
  readonly #value: unknown;
  readonly #reason: string;

  constructor(value: unknown, reason: string, hint: string | undefined, path = '') {
    super(path === '' ? reason : `${reason}, at ${path}`, hint);
    this.#value = value;
    this.#reason = reason;
  }

  /** Returns the error with the path from `root`, which replaces any earlier path. */
  within(root: unknown, projection: Projection): RefusedValueError {
    const path = findPath(this.#value, root, projection, new Set(), 0);
    if (path === null) return this;
    return new RefusedValueError(this.#value, this.#reason, this.hint, path.replace(/^\./, ''));
  }
}

/**
 * Adds the path within the projected part of `root` to a `RefusedValueError`. Returns any other
 * error unchanged.
 */
export function withPath(error: unknown, root: unknown, projection: Projection = WHOLE): unknown {
  return error instanceof RefusedValueError ? error.within(root, projection) : error;
}

/**
 * Returns how to replace a value that neither a row nor a key can hold, if there is one usual way.
 */
export function remedyFor(value: unknown): string | undefined {
  if (value === undefined)
    return 'Use null for a missing value: add `?? null` where it is computed. If it should not be missing, check the spelling of the name that it is read from.';
  if (isRawJson(value)) return 'To keep every digit, use `BigInt(text)` or `decimal(text)`.';
  const kind = Object.prototype.toString.call(value);
  if (kind === '[object Promise]') return 'Compute the value synchronously, without `async`.';
  if (kind === '[object Set]' || kind === '[object Map]') return 'Convert it with `[...value]`.';
  return undefined;
}

/** `searched` has the objects that need no further search, since they have been entered. */
function findPath(
  wanted: unknown,
  value: unknown,
  projection: Projection,
  searched: Set<object>,
  depth: number,
): string | null {
  if (Object.is(value, wanted)) return '';
  if (typeof value !== 'object' || value === null) return null;
  if (ArrayBuffer.isView(value) || searched.has(value) || depth === DEPTH_MAX) return null;
  if (projection === WHOLE) searched.add(value);
  const names = Array.isArray(value)
    ? value.keys()
    : Object.keys(value).filter((name) => projection === WHOLE || projection.has(name));
  for (const name of names) {
    const inner: unknown = Reflect.get(value, name);
    const rest = findPath(wanted, inner, projectionAt(projection, name), searched, depth + 1);
    if (rest !== null) return printStep(name) + rest;
  }
  return null;
}

function printStep(name: string | number): string {
  const isIdentifier = typeof name === 'string' && /^[\p{L}_$][\p{L}\d_$]*$/u.test(name);
  return isIdentifier ? `.${name}` : `[${JSON.stringify(name)}]`;
}
