// The slow path of `exactSum`: rounds totals with parts of 2^1000 or more, using BigInt.
import { InvalidValueError } from '../errors/invalid-value.ts';

const EXPONENT_MIN = -1074; // the smallest positive double is 2^-1074
const MANTISSA_BITS = 53;

interface Parts {
  readonly low: readonly number[];
  readonly high: readonly number[];
}

/** Rounds `sum(low) + 2^shift * sum(high)` to the nearest double, ties to even. */
export function roundBig(parts: Parts, shift: number): number {
  let total = 0n; // in units of 2^-1074
  for (const part of parts.low) total += unitsOf(part);
  for (const part of parts.high) total += unitsOf(part) << BigInt(shift);
  const magnitude = total < 0n ? -total : total;
  const result = nearest(magnitude);
  if (!Number.isFinite(result)) {
    throw new InvalidValueError(
      'the total of exactSum() exceeds Number.MAX_VALUE',
      'Scale the values down before you add them.',
      'LISPING_E_SUM',
    );
  }
  return total < 0n ? -result : result;
}

/** Converts a finite double to an exact multiple of 2^-1074. */
function unitsOf(value: number): bigint {
  let exponent = 0;
  let mantissa = value;
  while (!Number.isInteger(mantissa)) {
    mantissa *= 2; // exact, because a non-integer is below 2^53
    exponent--;
  }
  return BigInt(mantissa) << BigInt(exponent - EXPONENT_MIN);
}

function nearest(units: bigint): number {
  const bits = units.toString(2).length;
  const dropped = Math.max(0, bits - MANTISSA_BITS);
  let mantissa = units >> BigInt(dropped);
  const rest = units - (mantissa << BigInt(dropped));
  const half = dropped === 0 ? 0n : 1n << BigInt(dropped - 1);
  if (dropped > 0 && (rest > half || (rest === half && (mantissa & 1n) === 1n))) mantissa += 1n;
  // Scale in two steps, so that no intermediate power of two overflows or underflows.
  const exponent = dropped + EXPONENT_MIN;
  const step = Math.trunc(exponent / 2);
  return Number(mantissa) * 2 ** step * 2 ** (exponent - step);
}
