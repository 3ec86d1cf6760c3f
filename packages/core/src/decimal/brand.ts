// Marks Decimals. A job's bundle and its host each have a copy of the class, so `instanceof` would fail.
export const DECIMAL_BRAND: symbol = Symbol.for('lisping.decimal');

export function hasDecimalBrand(value: unknown): value is { toString(): string } {
  return typeof value === 'object' && value !== null && DECIMAL_BRAND in value;
}
