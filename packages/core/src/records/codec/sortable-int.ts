// An order-preserving codec for integers. The first letter encodes the sign and the digit count:
// a..p for 1..16 digits, or Y..J for negative numbers, whose digits are in nines' complement.
//   -10 X89   -9 Y0   -1 Y8   0 a0   9 a9   10 b10
import { describeValue } from '../errors/describe.ts';
import { InvalidValueError } from '../errors/invalid-value.ts';
import { rejectCodecOptions } from '../errors/surplus-arguments.ts';
import { stringCodec } from './string-codec.ts';
import type { BuiltInCodec } from './codec.ts';
import { parseInteger, safeInteger } from './int.ts';

const BEFORE_A = 0x60;
const AFTER_Y = 0x5a;

function encodeSortable(value: unknown): string {
  const number = safeInteger(value);
  const digits = String(Math.abs(number));
  if (number >= 0) return String.fromCharCode(BEFORE_A + digits.length) + digits;
  return String.fromCharCode(AFTER_Y - digits.length) + complement(digits);
}

function decodeSortable(encoded: string): number {
  const negative = encoded.charCodeAt(0) < BEFORE_A;
  const digits = encoded.slice(1);
  const number = parseInteger(negative ? complement(digits) : digits);
  const value = negative ? 0 - number : number;
  if (encodeSortable(value) !== encoded) {
    throw new InvalidValueError(
      `cannot decode ${describeValue(encoded)} as a sortable integer`,
      undefined,
      'LISPING_E_CODEC',
    );
  }
  return value;
}

/** Returns the nines' complement, so that larger magnitudes sort first. */
function complement(digits: string): string {
  let result = '';
  for (let i = 0; i < digits.length; i++) result += String(9 - Number(digits[i]));
  return result;
}

const SORTABLE_INT = stringCodec('sortableInt', encodeSortable, decodeSortable);

/**
 * A codec for safe integers that sort numerically: -1, 0, 9, 10. Use it for numeric keys, or for
 * numeric values with `sortValues`. Emitting anything else fails the task with `LISPING_E_KEY` or
 * `LISPING_E_VALUE`.
 *
 * @example
 * job({
 *   sortValues: true,
 *   value: sortableInt(),
 *   map(line, emit) { emit('lengths', line.length); },
 *   reduce(key, lengths, emit) { emit(key, [...lengths]); },
 * });
 */
export function sortableInt(...none: []): BuiltInCodec<number> {
  rejectCodecOptions('sortableInt', none);
  return SORTABLE_INT;
}
