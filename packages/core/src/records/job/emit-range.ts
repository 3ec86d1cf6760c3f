// Emits part of a byte record as a key without allocating a subarray, which would dominate the cost
// of a byte-scanning mapper. The engine attaches a range emitter to its `emit` function under a
// registered symbol, because a job file and its host may each load their own copy of this module.
import { describeValue } from '../errors/describe.ts';
import { InvalidValueError } from '../errors/invalid-value.ts';
import { surplusEmitError } from '../errors/surplus-arguments.ts';
import type { Emit } from './functions.ts';

const RANGE: unique symbol = Symbol.for('lisping.emitRange') as never; // cast to unique

type Range = (bytes: Uint8Array, start: number, end: number, value: unknown) => void;

interface RangeEmit {
  (key: unknown, value?: unknown): void;
  [RANGE]?: Range;
}

/**
 * Equivalent to `emit(bytes.subarray(start, end), value)`, but avoids allocating the key if the job
 * has `key: bytes()` and no `partition`. It also works with any other `emit`, such as a test stub.
 *
 * @throws `LISPING_E_KEY` unless `start` and `end` are integers with
 * `0 <= start <= end <= bytes.length`.
 * @example
 * job({
 *   input: bytes(),
 *   key: bytes(),
 *   map(line, emit: Emit<Uint8Array, number>) { emitRange(emit, line, 0, line.indexOf(0x20), 1); },
 * });
 */
export function emitRange<V>(
  emit: Emit<Uint8Array, V>,
  bytes: Uint8Array,
  start: number,
  end: number,
  value: V,
  surplus?: never,
): void {
  if (surplus !== undefined) throw surplusEmitError(surplus, 'emitRange');
  const range = (emit as RangeEmit)[RANGE]; // present on the engine's `emit`
  (range ?? subarrayFallback(emit as RangeEmit))(bytes, start, end, value);
}

function subarrayFallback(emit: RangeEmit): Range {
  return (bytes, start, end, value) => {
    if (!isValidRange(bytes, start, end)) throw invalidRangeError(bytes, start, end);
    emit(bytes.subarray(start, end), value);
  };
}

export function attachRangeEmitter(emit: RangeEmit, range: Range): void {
  emit[RANGE] = range;
}

/** Returns whether `bytes` is a Uint8Array that contains the range. */
export function isValidRange(bytes: unknown, start: number, end: number): boolean {
  if (!(bytes instanceof Uint8Array)) return false;
  return start >>> 0 === start && end >>> 0 === end && start <= end && end <= bytes.length;
}

export function invalidRangeError(bytes: unknown, start: number, end: number): InvalidValueError {
  return new InvalidValueError(
    bytes instanceof Uint8Array
      ? `the range from ${start} to ${end} is not within ${bytes.length} bytes`
      : `expected a Uint8Array, got ${describeValue(bytes)}`,
    'emitRange(emit, bytes, start, end, value) needs integers with 0 <= start <= end <= bytes.length.',
  );
}
