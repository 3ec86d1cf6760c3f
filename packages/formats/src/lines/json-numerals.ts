// Keeps the digits of the numbers in JSON, which `JSON.parse` rounds to doubles.
import { quoteNumbers } from '@lisping/core';
import { isRow } from '../types/convert.ts';

/** A number as it is written. */
export class Numeral {
  static {
    // Keeps `isRow` from taking it for an object of the line.
    Object.defineProperty(Numeral.prototype, Symbol.toStringTag, { value: 'Numeral' });
  }

  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

/** Replaces each number in `value`, which was parsed from `json`, with a `Numeral`. */
export function withNumerals(value: unknown, json: string): unknown {
  return merge(value, JSON.parse(quoteNumbers(json)));
}

/** `quoted` has the same shape as `value`, and is changed in place. */
function merge(value: unknown, quoted: unknown): unknown {
  if (typeof value === 'number') return new Numeral(String(quoted));
  if (Array.isArray(value) && Array.isArray(quoted))
    return value.map((item, at) => merge(item, quoted[at]));
  if (isRow(value) && isRow(quoted))
    for (const name in quoted) quoted[name] = merge(value[name], quoted[name]);
  return quoted;
}
