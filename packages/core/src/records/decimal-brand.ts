// Marks Decimals. A job's bundle and its host each have a copy of the class, so `instanceof` would
// fail.
export const DECIMAL_BRAND: symbol = Symbol.for('lisping.decimal');

/** Every object has `toString`, so the type needs `toNumber` to narrow anything. */
interface Branded {
  toString(): string;
  toNumber(): number;
}

export function hasDecimalBrand(value: unknown): value is Branded {
  return typeof value === 'object' && value !== null && DECIMAL_BRAND in value;
}
