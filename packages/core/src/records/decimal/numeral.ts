// The text of a decimal number, and the limit on its digits.
//
// Converting text to a bigint takes more than linear time: several seconds for ten million digits.
// So every reader of exact numbers asks `hasTooManyDigits` first.

/**
 * The most digits that a number in text may have. The largest decimal type has 76, and an RSA key
 * of 16,384 bits has 4,933.
 */
export const NUMBER_DIGITS_MAX = 10_000;

/**
 * Captures the sign, the digits before and after the point, and the exponent. The exponent is
 * short, so that a few characters cannot stand for a billion digits.
 */
export const NUMERAL: RegExp = /^([+-]?)(?=\.?\d)(\d*)(?:\.(\d*))?(?:e([+-]?\d{1,3}))?$/i;

const ZERO = 0x30;

/**
 * Returns true for a numeral with more than `NUMBER_DIGITS_MAX` digits. Zeros that only pad it do
 * not count, so `007.500` has two digits.
 */
export function hasTooManyDigits(text: string): boolean {
  if (text.length <= NUMBER_DIGITS_MAX) return false;
  const [, , before = '', after = ''] = NUMERAL.exec(text) ?? [];
  return before.replace(/^0+/, '').length + dropTrailingZeros(after).length > NUMBER_DIGITS_MAX;
}

/** Takes linear time, unlike `/0+$/`, which starts again at each zero. */
export function dropTrailingZeros(digits: string): string {
  let end = digits.length;
  while (end > 0 && digits.charCodeAt(end - 1) === ZERO) end--;
  return digits.slice(0, end);
}
