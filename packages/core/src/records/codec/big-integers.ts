// Finds the integers in JSON text that a JavaScript number cannot hold exactly, and the numbers
// that it cannot hold at all.
import { findJsonTokens, JSON_STRING_OR_NUMBER, replaceJsonTokens } from './json-tokens.ts';

/** The number of digits in 2^53. Every shorter integer is safe. */
const DIGITS_MIN = 16;
const BIG_EXPONENT = /\d[eE]\+?\d{3,}(?:[\s,\]}]|$)/;
const QUOTE = 0x22;
const POINT = 0x2e;

/** A fast filter: false means that `json` has no big integer. It samples every 16th character. */
export function mayHaveBigInteger(json: string): boolean {
  for (let at = DIGITS_MIN - 1; at < json.length; at += DIGITS_MIN) {
    if (!isDigit(json.charCodeAt(at))) continue;
    let start = at;
    while (start > 0 && isDigit(json.charCodeAt(start - 1))) start--;
    while (at < json.length && isDigit(json.charCodeAt(at))) at++;
    if (at - start < DIGITS_MIN) continue;
    const before = json.charCodeAt(start - 1);
    if (before !== QUOTE && before !== POINT) return true;
  }
  return false;
}

/**
 * Replaces each integer beyond ±(2^53 - 1) in `json`, which must be valid JSON. A fraction of zeros
 * is dropped.
 */
export function replaceBigIntegers(
  json: string,
  replace: (literal: string, offset: number) => string,
): string {
  return replaceJsonTokens(json, JSON_STRING_OR_NUMBER, (token, offset) => {
    const integer = /^(-?\d+)(?:\.0+)?$/.exec(token)?.[1];
    return integer === undefined || Number.isSafeInteger(Number(integer))
      ? token
      : replace(integer, offset);
  });
}

/** A fast filter: false means that only a number with a big integer part can overflow in `json`. */
export function mayHaveBigExponent(json: string): boolean {
  return BIG_EXPONENT.test(json);
}

/** Returns the first number in `json`, which must be valid JSON, that parses as ±Infinity. */
export function findInfinity(json: string): string | undefined {
  return findJsonTokens(json, JSON_STRING_OR_NUMBER).find(
    (token) => Math.abs(Number(token)) === Infinity,
  );
}

function isDigit(code: number): boolean {
  return code >= 0x30 && code <= 0x39;
}
