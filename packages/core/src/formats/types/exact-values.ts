// The values of the types that JavaScript lacks, without rounding.
import { dateAt, LispingError } from '@lisping/core';
import { limitError } from '../limit-error.ts';
import { printDate, printMicroseconds } from './time-text.ts';

/**
 * A longer integer, as in a corrupt file, is read in halves, since shifting would take quadratic
 * time.
 */
const SHIFTED_BYTES_MAX = 64;
/**
 * Printing an integer takes more than linear time. This is about 157,000 digits, and PostgreSQL's
 * longest number has 147,455.
 */
const DECIMAL_BYTES_MAX = 64 * 1024;

/**
 * Returns `unscaled / 10^scale` as text. Bytes are a big-endian integer in two's complement.
 *
 * @throws `LISPING_E_LIMIT` if there are too many bytes.
 */
export function decimalText(unscaled: number | bigint | Uint8Array, scale: number): string {
  if (unscaled instanceof Uint8Array && unscaled.length > DECIMAL_BYTES_MAX) {
    const problem = `a decimal exceeds the limit of ${DECIMAL_BYTES_MAX / 1024} KiB`;
    throw limitError(problem, 'Leave the column out, or write it again as bytes.');
  }
  const n = unscaled instanceof Uint8Array ? bigintOf(unscaled) : unscaled;
  const digits = String(n < 0 ? -n : n).padStart(scale + 1, '0');
  const text = scale === 0 ? digits : `${digits.slice(0, -scale)}.${digits.slice(-scale)}`;
  return n < 0 ? `-${text}` : text;
}

/** Reads a big-endian integer in two's complement. */
export function bigintOf(bytes: Uint8Array): bigint {
  if (bytes.length > SHIFTED_BYTES_MAX) {
    const half = bytes.length >> 1;
    const lowBits = 8 * (bytes.length - half);
    const low = BigInt.asUintN(lowBits, bigintOf(bytes.subarray(half)));
    return (bigintOf(bytes.subarray(0, half)) << BigInt(lowBits)) | low;
  }
  let value = 0n;
  let group = 0;
  for (let at = 0; at < bytes.length; at++) {
    // Arithmetic on bigints is slow, so a number first collects six bytes. The first group may have
    // fewer.
    group = 256 * group + bytes[at]!;
    if ((bytes.length - 1 - at) % 6 > 0) continue;
    value = (value << 48n) | BigInt(group);
    group = 0;
  }
  return BigInt.asIntN(8 * bytes.length, value);
}

/** @throws `LISPING_E_RECORD` if a Date cannot hold this time. */
export function dateOf(milliseconds: number): Date {
  const date = dateAt(milliseconds);
  if (!Number.isNaN(date.getTime())) return date;
  throw dateRangeError();
}

export function dateRangeError(): LispingError {
  const hint = 'Leave the column out, or replace such values (as for infinity) with null.';
  return new LispingError('LISPING_E_RECORD', 'A time is outside the range of a Date', { hint });
}

/**
 * Returns the millisecond in which a time lies. `perMillisecond` is the number of its units in one.
 */
export function millisecondOf(time: bigint, perMillisecond: bigint): bigint {
  return (time < 0n ? time - perMillisecond + 1n : time) / perMillisecond;
}

/** Returns ISO 8601 for a time since 1970 in microseconds (6 digits) or nanoseconds (9 digits). */
export function timestampText(time: bigint, digits: 6 | 9): string {
  const nearest = Number(time);
  if (digits === 6 && Number.isSafeInteger(nearest)) return printMicroseconds(nearest);
  const unit = digits === 6 ? 1000n : 1_000_000n;
  const milliseconds = millisecondOf(time, unit);
  const rest = String(time - milliseconds * unit).padStart(digits - 3, '0');
  return `${printDate(dateOf(Number(milliseconds))).slice(0, -1)}${rest}Z`;
}

/** Like `timestampText`, but without the `Z`, which would claim that a local time is in UTC. */
export function localTimeText(time: bigint, digits: 6 | 9): string {
  return timestampText(time, digits).slice(0, -1);
}
