// Exact decimal numbers, for money and for the DECIMAL columns of SQL. big.js does the arithmetic.
import Big from 'big.js';
import { describeValue } from '../errors/describe.ts';
import { InvalidValueError } from '../errors/invalid-value.ts';
import { DECIMAL_BRAND, hasDecimalBrand } from './brand.ts';

/** What the methods of a `Decimal` take. A number must be a safe integer, since 0.1 is not exact. */
export type DecimalOperand = Decimal | string | bigint | number;

/** A constructor with its own settings, which a job that also uses big.js cannot change. */
const Exact = Big();
Exact.RM = Big.roundHalfUp;

/** The exponent is short, so that a few characters cannot stand for a billion digits. */
const SYNTAX = /^[+-]?(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d{1,3})?$/i;
const PLACES_MAX = 1000;

let fromBig: (value: Big) => Decimal;
let toBig: (value: Decimal) => Big;

/**
 * An immutable, exact decimal number, which `decimal()` creates. It is a valid row value and key, and
 * compares by value there, so 1.10 equals 1.1. Rounding is half away from zero, as in SQL.
 *
 * Operators such as `<` and `+` throw. `===` compares objects, not values, so use `compare`.
 *
 * @throws `LISPING_E_VALUE` from any method, for an invalid operand or number of places.
 * @example
 * decimal('19.99').times(3).minus('0.97').toFixed(2); // '59.00'
 */
export class Decimal {
  static {
    fromBig = (value) => new Decimal(value);
    toBig = (value) => value.big;
    Object.defineProperty(Decimal.prototype, DECIMAL_BRAND, { value: true });
    // What `console.log` shows.
    Object.defineProperty(Decimal.prototype, Symbol.for('nodejs.util.inspect.custom'), {
      value(this: Decimal) {
        return `decimal('${this.toString()}')`;
      },
    });
  }

  /** Not a `#` field, which the deep equality of test frameworks would ignore. */
  private readonly big: Big;

  private constructor(big: Big) {
    this.big = big.c[0] === 0 ? big.abs() : big; // there is no negative zero
  }

  /** Returns the exact sum. */
  plus(other: DecimalOperand): Decimal {
    return new Decimal(this.big.plus(decimal(other).big));
  }

  /** Returns the exact difference. */
  minus(other: DecimalOperand): Decimal {
    return new Decimal(this.big.minus(decimal(other).big));
  }

  /** Returns the exact product. */
  times(other: DecimalOperand): Decimal {
    return new Decimal(this.big.times(decimal(other).big));
  }

  /** Returns the quotient, rounded to `places` digits after the point. Dividing by zero is an error. */
  dividedBy(other: DecimalOperand, places: number): Decimal {
    const divisor = decimal(other).big;
    if (divisor.c[0] === 0)
      throw new InvalidValueError(
        'a Decimal is divided by zero',
        'Test the divisor with compare(0).',
      );
    Exact.DP = checkPlaces('dividedBy', places);
    return new Decimal(this.big.div(divisor));
  }

  /** Rounds to `places` digits after the point. */
  round(places: number): Decimal {
    return new Decimal(this.big.round(checkPlaces('round', places)));
  }

  /** Returns -1 if this value is smaller than `other`, 0 if they are equal, and 1 if it is larger. */
  compare(other: DecimalOperand): -1 | 0 | 1 {
    return this.big.cmp(decimal(other).big);
  }

  /** Rounds to `places` digits after the point, and prints all of them. */
  toFixed(places: number): string {
    return this.round(checkPlaces('toFixed', places)).big.toFixed(places);
  }

  /** Returns the nearest number. */
  toNumber(): number {
    return Number(this.big.toExponential());
  }

  /** Prints every digit, without an exponent or trailing zeros. */
  toString(): string {
    return this.big.toFixed();
  }

  /** Makes `JSON.stringify` write the digits as a string. */
  toJSON(): string {
    return this.toString();
  }

  /** Allows a template literal and `String()`. An operator would compare or join text, so it throws. */
  [Symbol.toPrimitive](hint: string): string {
    if (hint === 'string') return this.toString();
    throw new InvalidValueError(
      `the Decimal ${this.toString()} is used with an operator such as < or +, or with Number()`,
      'Use its methods, as in `a.plus(b)`, `a.compare(b) < 0`, `a.toNumber()` or `a.toString()`.',
    );
  }
}

/**
 * Creates a `Decimal` from a string of digits, a bigint or a safe integer.
 *
 * @throws `LISPING_E_VALUE` for anything else, such as the number 0.1, which is not exact.
 * @example
 * decimal('1.10').plus(2).toString(); // '3.1'
 */
export function decimal(value: DecimalOperand): Decimal {
  if (isDecimal(value)) return value;
  const isExact = typeof value === 'bigint' || Number.isSafeInteger(value);
  const parsed = isExact || typeof value === 'string' ? parseDecimal(String(value)) : undefined;
  if (parsed !== undefined) return parsed;
  throw new InvalidValueError(
    `${describeValue(value)} is not an exact decimal`,
    typeof value === 'number' && Math.abs(value) <= Number.MAX_SAFE_INTEGER
      ? `Write it as a string, as in '${value}'. Round a computed number first, with toFixed().`
      : "Pass a Decimal, a string such as '1.10', a bigint or a safe integer.",
  );
}

/** Also recognizes a Decimal of another copy of this module. */
export function isDecimal(value: unknown): value is Decimal {
  return hasDecimalBrand(value);
}

/** Returns undefined if the text is not a decimal number. */
export function parseDecimal(text: string): Decimal | undefined {
  if (!SYNTAX.test(text)) return undefined;
  return fromBig(new Exact(text.startsWith('+') ? text.slice(1) : text));
}

/** Returns `unscaled / 10^scale`. A number must be a safe integer. */
export function fromUnscaled(unscaled: number | bigint, scale: number): Decimal {
  return fromBig(new Exact(`${unscaled}e-${scale}`));
}

/** Returns the exact value of a finite double, which for 0.1 has 55 digits after the point. */
export function fromDouble(value: number): Decimal {
  let [integer, halvings] = [value, 0];
  for (; !Number.isInteger(integer); halvings++) integer *= 2;
  return fromUnscaled(BigInt(integer) * 5n ** BigInt(halvings), halvings);
}

/** A value as `±d.ddd × 10^exponent`. Only the digits of 0 start or end with a zero. */
export interface Scientific {
  readonly isNegative: boolean;
  readonly digits: string;
  readonly exponent: number;
}

export function toScientific(value: Decimal): Scientific {
  const { s: sign, c: digits, e: exponent } = toBig(value);
  return { isNegative: sign < 0, digits: digits.join(''), exponent };
}

export function fromScientific({ isNegative, digits, exponent }: Scientific): Decimal {
  return fromBig(new Exact(`${isNegative ? '-' : ''}0.${digits}e${exponent + 1}`));
}

/** Counts the digits before and after the point, without leading or trailing zeros. */
export function digitsOf(value: Decimal): { before: number; after: number } {
  const { c: digits, e: exponent } = toBig(value);
  if (digits[0] === 0) return { before: 0, after: 0 };
  return { before: Math.max(0, exponent + 1), after: Math.max(0, digits.length - exponent - 1) };
}

function checkPlaces(method: string, places: number): number {
  if (Number.isInteger(places) && places >= 0 && places <= PLACES_MAX) return places;
  throw new InvalidValueError(
    `${method}() needs the number of digits after the point, got ${describeValue(places)}`,
    `Pass an integer from 0 to ${PLACES_MAX}.`,
  );
}
