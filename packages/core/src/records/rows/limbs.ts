// Splits a huge BigInt, such as a bitset, into limbs of `LIMB_BITS`, and joins them again. Shifting
// it by one limb at a time would copy the whole number for each limb. A limb is exactly 14 octal
// digits, and V8 converts between a BigInt and octal text in linear time.
import { decodeUtf8 } from '../bytes/native-text.ts';
import { LIMB_BITS } from './row-format.ts';

const LIMB_DIGITS = Number(LIMB_BITS) / 3;
/** Half a limb fits in a 32-bit integer. */
const HALF_DIGITS = LIMB_DIGITS / 2;
const HALF_VALUES = 2 ** (3 * HALF_DIGITS);
/** Leaves more than a safe integer. */
const UPPER_LIMBS = 3;
const ZERO = 0x30;

/**
 * Calls `onLimb` with all but the highest few limbs of a huge value, starting with the lowest.
 * Returns the rest of the value, which has its sign.
 */
export function splitLowerLimbs(value: bigint, onLimb: (limb: number) => void): bigint {
  const text = value.toString(8);
  const count = Math.floor(text.length / LIMB_DIGITS) - UPPER_LIMBS;
  const bits = BigInt(count) * LIMB_BITS;
  // The limbs of a negative value are those of its two's complement.
  const digits =
    value > 0n
      ? text
      : BigInt.asUintN(Number(bits), value)
          .toString(8)
          .padStart(count * LIMB_DIGITS, '0');
  for (let limb = 1; limb <= count; limb++) {
    const start = digits.length - limb * LIMB_DIGITS;
    onLimb(parseHalf(digits, start) * HALF_VALUES + parseHalf(digits, start + HALF_DIGITS));
  }
  return value >> bits;
}

function parseHalf(digits: string, start: number): number {
  let half = 0;
  for (let at = start; at < start + HALF_DIGITS; at++)
    half = (half << 3) | (digits.charCodeAt(at) - ZERO);
  return half;
}

/** Returns the value of one or more limbs, which start with the lowest. */
export function joinLimbs(limbs: readonly number[]): bigint {
  const digits = new Uint8Array(limbs.length * LIMB_DIGITS);
  let end = digits.length;
  for (const limb of limbs) {
    const upper = Math.floor(limb / HALF_VALUES);
    printHalf(digits, end, limb - upper * HALF_VALUES);
    printHalf(digits, end - HALF_DIGITS, upper);
    end -= LIMB_DIGITS;
  }
  return BigInt(`0o${decodeUtf8(digits, 0, digits.length)}`);
}

function printHalf(digits: Uint8Array, end: number, half: number): void {
  for (let at = 0; at < HALF_DIGITS; at++) digits[end - 1 - at] = ZERO + ((half >> (3 * at)) & 7);
}
