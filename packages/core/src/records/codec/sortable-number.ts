// An order-preserving codec for doubles: the IEEE 754 bits as 16 hexadecimal digits, with the sign
// bit of a positive number flipped, and all bits of a negative one.
//   -1 400fffffffffffff   0 8000000000000000   1 bff0000000000000
import { describeValue } from '../errors/describe.ts';
import { InvalidValueError } from '../errors/invalid-value.ts';
import { rejectCodecOptions } from '../errors/surplus-arguments.ts';
import { stringCodec } from './string-codec.ts';
import type { BuiltInCodec } from './codec.ts';

const SIGN = 0x8000_0000;
const bits = new DataView(new ArrayBuffer(8));

export function encodeSortableNumber(value: unknown): string {
  if (typeof value !== 'number' || Number.isNaN(value)) {
    throw new InvalidValueError(
      `expected a number, got ${describeValue(value)}`,
      'Convert it with Number(), and skip the record if the result is NaN.',
    );
  }
  bits.setFloat64(0, value + 0); // -0 and 0 are the same key
  const high = bits.getUint32(0);
  const low = bits.getUint32(4);
  return value < 0 ? hex(~high) + hex(~low) : hex(high ^ SIGN) + hex(low);
}

const HEX = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, '0'));

function hex(word: number): string {
  return (
    HEX[word >>> 24]! + HEX[(word >>> 16) & 255]! + HEX[(word >>> 8) & 255]! + HEX[word & 255]!
  );
}

export function decodeSortableNumber(encoded: string): number {
  if (!/^[0-9a-f]{16}$/.test(encoded)) {
    throw new InvalidValueError(
      `cannot decode ${describeValue(encoded)} as a sortable number`,
      undefined,
      'LISPING_E_CODEC',
    );
  }
  const high = Number.parseInt(encoded.slice(0, 8), 16);
  const low = Number.parseInt(encoded.slice(8), 16);
  bits.setUint32(0, high < SIGN ? ~high : high ^ SIGN);
  bits.setUint32(4, high < SIGN ? ~low : low);
  return bits.getFloat64(0);
}

const SORTABLE_NUMBER = stringCodec('sortableNumber', encodeSortableNumber, decodeSortableNumber);

/**
 * A codec for numbers, including fractions and infinities, that sort numerically: -1.5, 9.5, 10.25.
 * -0 becomes 0. Emitting NaN or another type fails the task with `LISPING_E_KEY` or
 * `LISPING_E_VALUE`.
 *
 * @example
 * job({ key: sortableNumber(), map(line, emit) { emit(Number(line), 1); } });
 */
export function sortableNumber(...none: []): BuiltInCodec<number> {
  rejectCodecOptions('sortableNumber', none);
  return SORTABLE_NUMBER;
}
