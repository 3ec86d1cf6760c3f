// The options that choose between two readings of a text, and the values that prove a choice.
//
// For example, `04/03/2026` is a day in March or in April. `15/02/2026` in the same input proves
// `dateOrder: 'dmy'`, unless another value, such as `02/15/2026`, contradicts it.
import {
  DECIMAL_MARKS,
  hasTwoReadings,
  toPlainNumeral,
  toPlainSign,
  type DecimalMark,
} from '../types/number-spellings.ts';
import { DATE_ORDERS, toIsoParts, type DateOrder } from '../types/time-spellings.ts';
import { areCodes, areMostlyTyped } from './guess-spelled.ts';

export interface Choice<V extends string> {
  readonly option: 'decimalMark' | 'dateOrder';
  readonly values: readonly V[];
  /** Matches the texts whose reading may depend on the option. */
  readonly pattern: RegExp;
  /** Returns the usual spelling of a text, or undefined if this value does not allow the text. */
  read(text: string, value: V): string | undefined;
}

export interface Proof<V extends string> {
  readonly option: string;
  readonly value: V;
  readonly column: string;
  readonly text: string;
}

export const DECIMAL_MARK: Choice<DecimalMark> = {
  option: 'decimalMark',
  values: DECIMAL_MARKS,
  pattern: /^ {0,20}[+−-]?\d*[.,\s'’][\d.,\s'’]*\d(?:e[+-]?\d+)? *$/i,
  read: toPlainNumeral,
};

export const DATE_ORDER: Choice<DateOrder> = {
  option: 'dateOrder',
  values: DATE_ORDERS,
  pattern: /^\d\d?[-/.]\d\d?[-/.]\d{4}/,
  read(text, order) {
    // Dates with points never start with the month, so `7.13.2000` is a version.
    if (order === 'mdy' && /^\d\d?\.(?:1[3-9]|[23]\d)\./.test(text)) return undefined;
    const parts = toIsoParts(text, order);
    return parts && parts.day + parts.time;
  },
};

/** Returns the value of an option that a column proves, and no column contradicts. */
export function findProof<V extends string>(
  choice: Choice<V>,
  textsByName: ReadonlyMap<string, readonly string[]>,
): Proof<V> | undefined {
  const { option, values, pattern } = choice;
  const evidence = [...textsByName].flatMap(([column, all]) => {
    if (!areMostlyTyped(all) || areCodes(all)) return [];
    const texts = all.filter((text) => pattern.test(text));
    return values.flatMap((value) => {
      const fits = (text: string): boolean => choice.read(text, value) !== undefined;
      const text = texts.find((each) => fits(each) && listReadings(choice, each).length === 1);
      // Lists such as `1,2` and `1,2,3` prove nothing, since only some of them are numerals.
      return text === undefined
        ? []
        : [{ option, value, column, text, isProof: texts.every(fits) }];
    });
  });
  const isUnanimous = new Set(evidence.map(({ value }) => value)).size === 1;
  return isUnanimous ? evidence.find(({ isProof }) => isProof) : undefined;
}

/** Returns each value of the option that allows a text, with the usual spelling that it gives. */
export function listReadings<V extends string>(
  choice: Choice<V>,
  text: string,
): { value: V; reading: string }[] {
  return choice.values.flatMap((value) => {
    const reading = choice.read(text, value);
    return reading === undefined ? [] : [{ value, reading }];
  });
}

/** Returns true if the texts are numerals with either decimal mark, and the mark matters. */
export function haveTwoReadings(texts: readonly string[]): boolean {
  return (
    texts.some((text) => hasTwoReadings(toPlainSign(text))) &&
    texts.every((text) => listReadings(DECIMAL_MARK, text).length === 2)
  );
}

export function noteProof({ option, value, column, text }: Proof<string>): string {
  return `The call assumes \`${option}: '${value}'\`, because of ${text} in ${column}.`;
}
