// Rewrites a numeral with a decimal comma or with groups of digits, such as `1.299,50`, as the
// plain numeral that the numeric types read: `1299.50`.

export type DecimalMark = '.' | ',';

export const DECIMAL_MARKS: readonly DecimalMark[] = [',', '.'];

const UNGROUPED: Readonly<Record<DecimalMark, RegExp>> = {
  '.': /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?$/i,
  ',': /^[+-]?(?:\d+(?:,\d*)?|,\d+)(?:e[+-]?\d+)?$/i,
};

/**
 * One separator divides all groups. The first group does not start with 0, and there is no
 * exponent, so that neither `0.125` nor `1.200E+03` is taken for a grouped numeral. The limit on
 * the groups keeps a long field from overflowing the stack of the regular expression.
 */
const GROUPED: Readonly<Record<DecimalMark, RegExp>> = {
  '.': /^[+-]?[1-9]\d{0,2}([,'’ \u00a0\u202f])\d{3}(?:\1\d{3}){0,101}(?:\.\d+)?$/,
  ',': /^[+-]?[1-9]\d{0,2}([.'’ \u00a0\u202f])\d{3}(?:\1\d{3}){0,101}(?:,\d+)?$/,
};

const MINUS_SIGN = 0x2212;
const TWO_READINGS = /^[+-]?[1-9]\d{0,2}[.,]\d{3}$/;
const ZERO_FRACTION = /^([+-]?\d+)\.0+$/;

/** Replaces the typographic minus sign of `−8.4` with a hyphen. */
export function toPlainSign(text: string): string {
  return text.charCodeAt(0) === MINUS_SIGN ? `-${text.slice(1)}` : text;
}

/**
 * Returns undefined if the text is not a numeral with this decimal mark. It may be padded, as in
 * Excel's accounting format.
 */
export function toPlainNumeral(text: string, mark: DecimalMark): string | undefined {
  if (UNGROUPED[mark].test(text)) return text.replace(',', '.');
  const separator = GROUPED[mark].exec(text)?.[1];
  if (separator !== undefined) return text.replaceAll(separator, '').replace(',', '.');
  const bare = toPlainSign(text.trim());
  return bare === text ? undefined : toPlainNumeral(bare, mark);
}

/** Returns true for a numeral such as `1.200` or `1,200`, which is either 1200 or 1.2. */
export function hasTwoReadings(text: string): boolean {
  return TWO_READINGS.test(text);
}

/**
 * Returns true for a plain numeral such as `9007199254740992.0`. The fraction shows that its writer
 * held it as a double, which rounds integers from 2^53 on.
 */
export function mayBeRoundedInteger(numeral: string): boolean {
  return ZERO_FRACTION.test(numeral) && !Number.isSafeInteger(Number(numeral));
}

/** Turns a plain numeral such as `5.0` into `5`, unless it may have been rounded. */
export function dropZeroFraction(numeral: string): string {
  return mayBeRoundedInteger(numeral) ? numeral : numeral.replace(ZERO_FRACTION, '$1');
}
