// The codec for integers as decimal text.
import { decodeUtf8 } from '../bytes/native-text.ts';
import { describeValue } from '../errors/describe.ts';
import { InvalidValueError } from '../errors/invalid-value.ts';
import { rejectCodecOptions } from '../errors/surplus-arguments.ts';
import { builtIn, type BuiltInCodec, type Wire } from './codec.ts';

/** Returns `value`, with -0 normalized to 0. Throws unless it is a safe integer. */
export function safeInteger(value: unknown): number {
  if (typeof value === 'number' && Number.isSafeInteger(value)) return value + 0;
  throw new InvalidValueError(
    `expected a safe integer, got ${describeValue(value)}`,
    'Integers must be within ±(2^53 - 1). Round the number, or use json() or text() as the codec.',
  );
}

/** Parses a safe integer in canonical decimal form. Throws on anything else. */
export function parseInteger(digits: string): number {
  const value = Number(digits);
  if (Number.isSafeInteger(value) && String(value) === digits) return value;
  throw new InvalidValueError(
    `cannot decode ${describeValue(digits)} as an integer`,
    undefined,
    'LISPING_E_CODEC',
  );
}

const wire: Wire = {
  name: 'int',
  missing: 'empty',
  write(out, value) {
    out.writeInteger(safeInteger(value));
  },
  read(bytes, start, end) {
    return parseInteger(decodeUtf8(bytes, start, end));
  },
};

const INT: BuiltInCodec<number> = builtIn(
  {
    encode: (value) => String(safeInteger(value)),
    decode: (bytes) => parseInteger(decodeUtf8(bytes)),
  },
  wire,
);

/**
 * A codec for safe integers, encoded as decimal text. Keys sort as text, so 10 comes before 9; use
 * `sortableInt()` for numeric order. With `sortValues`, values sort numerically. Emitting anything
 * else fails the task with `LISPING_E_KEY` or `LISPING_E_VALUE`.
 *
 * @example
 * job({ key: int(), map(line, emit) { emit(line.length, 1); } });
 */
export function int(...none: []): BuiltInCodec<number> {
  rejectCodecOptions('int', none);
  return INT;
}
