// Exact decimal numbers, for money and for the DECIMAL columns of SQL. A value is an integer and a
// scale. The integer is a number while that is exact, and a bigint beyond.
//
// For example, 19.99 is the integer 1999 with scale 2.
//
// Money in a double prints as `94205.60999999999`. Scaled bigints would make every program track
// scales, and strings would sort and add wrongly without an error. The class is our own, because
// the codecs must know it, and because Parquet, rows and sums use its integer directly. With a
// library, each of them went through text, which made a query ten times as slow.
import { EXAMPLE_RESULT } from '../analysis/analyzer.ts';
import { describeValue } from '../errors/describe.ts';
import { InvalidValueError } from '../errors/invalid-value.ts';
import { formatCount } from '../strings.ts';
import { DECIMAL_BRAND, hasDecimalBrand } from '../decimal-brand.ts';
import { dropTrailingZeros, hasTooManyDigits, NUMBER_DIGITS_MAX, NUMERAL } from './numeral.ts';

/**
 * What the methods of a `Decimal` take. A number must be a safe integer, since 0.1 is not exact.
 */
export type DecimalOperand = Decimal | string | bigint | number;

/** The digits of a Decimal as an integer. It is a bigint only if it is not a safe integer. */
export type Unscaled = number | bigint;

const PLACES_MAX = 1000;
const SAFE_MAX = Number.MAX_SAFE_INTEGER;
/** The powers of ten that are safe integers. */
const POWERS = Array.from({ length: 16 }, (_, exponent) => Number(`1e${exponent}`));

/**
 * A cache of parsed strings. Without it, a call such as `price.compare('0.05')` would parse its
 * text for each row.
 */
const constants = new Map<string, Decimal>();
const CONSTANTS_MAX = 256;
/**
 * The longest string that is cached. V8 may store a longer one as a slice, which would keep its
 * parent alive.
 */
const CONSTANT_LENGTH_MAX = 12;

// The static block of `Decimal` sets these three, to give the functions of this file access to its
// private members.
let create: (unscaled: Unscaled, scale: number) => Decimal;
let readUnscaled: (value: Decimal) => Unscaled;
let readScale: (value: Decimal) => number;

/**
 * An immutable, exact decimal number, which `decimal()` creates. It is a valid row value and key,
 * and compares by value there, so 1.10 equals 1.1. Rounding is half away from zero, as in SQL.
 *
 * Operators such as `<` and `+` throw. `===` compares objects, not values, so use `compare`.
 *
 * @throws `LISPING_E_VALUE` from any method, for an invalid operand or number of places.
 * @example
 * decimal('19.99').times(3).minus('0.97').toFixed(2); // '59.00'
 */
export class Decimal {
  static {
    create = (unscaled, scale) => new Decimal(unscaled, scale);
    readUnscaled = (value) => value.unscaled;
    readScale = (value) => value.scale;
    Object.defineProperty(Decimal.prototype, DECIMAL_BRAND, { value: true });
    // What `console.log` shows.
    Object.defineProperty(Decimal.prototype, Symbol.for('nodejs.util.inspect.custom'), {
      value(this: Decimal) {
        return `decimal('${this.toString()}')`;
      },
    });
  }

  /**
   * The value is `unscaled / 10^scale`, with the smallest scale that is not negative, so equal
   * values have equal fields. They are not `#` fields, which the deep equality of test frameworks
   * would ignore.
   */
  declare private readonly unscaled: Unscaled;
  declare private readonly scale: number;
  /**
   * A symbol makes `structuredClone` throw, where it would otherwise return an object that is no
   * Decimal.
   */
  declare private readonly brand: symbol; // oxlint-disable-line no-unused-private-class-members

  private constructor(unscaled: Unscaled, scale: number) {
    this.unscaled = unscaled;
    this.scale = scale;
    this.brand = DECIMAL_BRAND;
  }

  /** Returns the exact sum. */
  plus(other: DecimalOperand): Decimal {
    return add(this, decimal(other), 1);
  }

  /** Returns the exact difference. */
  minus(other: DecimalOperand): Decimal {
    return add(this, decimal(other), -1);
  }

  /** Returns the exact product. */
  times(other: DecimalOperand): Decimal {
    const { unscaled, scale } = decimal(other);
    if (typeof unscaled === 'number' && typeof this.unscaled === 'number') {
      const product = unscaled * this.unscaled;
      if (Math.abs(product) <= SAFE_MAX) return fromSafe(product, scale + this.scale);
    }
    return fromBigint(BigInt(unscaled) * BigInt(this.unscaled), scale + this.scale);
  }

  /**
   * Returns the quotient, rounded to `places` digits after the point. Dividing by zero is an error.
   */
  dividedBy(other: DecimalOperand, places: number): Decimal {
    const divisor = decimal(other);
    if (divisor.unscaled === 0)
      throw new InvalidValueError(
        'a Decimal is divided by zero',
        'Test the divisor with compare(0).',
      );
    const scale = Math.max(this.scale, divisor.scale);
    const dividend = bigintAtScale(this, scale + checkPlaces('dividedBy', places));
    return fromBigint(roundedQuotient(dividend, bigintAtScale(divisor, scale)), places);
  }

  /** Rounds to `places` digits after the point. */
  round(places: number): Decimal {
    const { unscaled } = this;
    const excess = this.scale - checkPlaces('round', places);
    if (excess <= 0) return this;
    const divisor = POWERS[excess];
    if (typeof unscaled === 'bigint' || divisor === undefined)
      return fromBigint(roundedQuotient(BigInt(unscaled), powerOfTen(excess)), places);
    const remainder = unscaled % divisor;
    const carry = 2 * Math.abs(remainder) >= divisor ? Math.sign(unscaled) : 0;
    return fromSafe((unscaled - remainder) / divisor + carry, places);
  }

  /**
   * Returns -1 if this value is smaller than `other`, 0 if they are equal, and 1 if it is larger.
   */
  compare(other: DecimalOperand): -1 | 0 | 1 {
    const that = decimal(other);
    const scale = Math.max(this.scale, that.scale);
    let difference = safeAtScale(this, scale) - safeAtScale(that, scale);
    if (Number.isNaN(difference))
      difference = Number(bigintAtScale(this, scale) - bigintAtScale(that, scale));
    if (difference === 0) return 0;
    return difference < 0 ? -1 : 1;
  }

  /** Rounds to `places` digits after the point, and prints all of them. */
  toFixed(places: number): string {
    const rounded = this.round(checkPlaces('toFixed', places));
    const point = rounded.scale === 0 && places > 0 ? '.' : '';
    return rounded.toString() + point + '0'.repeat(places - rounded.scale);
  }

  /** Returns the nearest number. */
  toNumber(): number {
    const { unscaled, scale } = this;
    const divisor = POWERS[scale];
    // The quotient of two exact numbers is rounded once.
    if (typeof unscaled === 'number' && divisor !== undefined) return unscaled / divisor;
    return Number(`${unscaled}e-${scale}`);
  }

  /** Prints every digit, without an exponent or trailing zeros. */
  toString(): string {
    const { unscaled, scale } = this;
    if (scale === 0) return String(unscaled);
    const digits = magnitudeDigits(unscaled).padStart(scale + 1, '0');
    return `${unscaled < 0 ? '-' : ''}${digits.slice(0, -scale)}.${digits.slice(-scale)}`;
  }

  /** Makes `JSON.stringify` write the digits as a string. */
  toJSON(): string {
    return this.toString();
  }

  /**
   * Allows a template literal and `String()`. An operator would compare or join text, so it throws.
   */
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
 * @throws `LISPING_E_VALUE` for anything else, such as the number 0.1, which is not exact, and for
 * a string of more than 10,000 digits.
 * @example
 * decimal('1.10').plus(2).toString(); // '3.1'
 */
export function decimal(value: DecimalOperand): Decimal {
  if (isDecimal(value)) return value;
  if (typeof value === 'bigint') return fromBigint(value, 0);
  if (typeof value === 'number' && Number.isSafeInteger(value)) return fromSafe(value, 0);
  const parsed = typeof value === 'string' ? parseConstant(value) : undefined;
  if (parsed !== undefined) return parsed;
  if (typeof value === 'string' && hasTooManyDigits(value)) {
    throw new InvalidValueError(
      `${describeValue(value)} exceeds the limit of ${formatCount(NUMBER_DIGITS_MAX)} digits for a number`,
      'Cut off the digits that you do not need, or keep it as a string.',
    );
  }
  throw new InvalidValueError(
    `${describeValue(value)} is not an exact decimal`,
    typeof value === 'number' && Math.abs(value) <= Number.MAX_SAFE_INTEGER
      ? `Write it as a string, as in '${value}'. Round a computed number first, with toFixed().`
      : "Pass a Decimal, a string such as '1.10', a bigint or a safe integer.",
  );
}

// This lets the analyzer recognize `decimal` under any name, and warn of `price === decimal(0)`.
Object.defineProperty(decimal, EXAMPLE_RESULT, { get: () => decimal(0) });

/** Also recognizes a Decimal of another copy of this module. */
export function isDecimal(value: unknown): value is Decimal {
  return value instanceof Decimal || hasDecimalBrand(value);
}

/** Returns undefined if the text is not a decimal number, or has too many digits. */
export function parseDecimal(text: string): Decimal | undefined {
  const match = NUMERAL.exec(text);
  if (match === null || hasTooManyDigits(text)) return undefined;
  const [, sign, before, padded = '', exponent = '0'] = match;
  const after = dropTrailingZeros(padded);
  return fromDigits(`${sign}${before || '0'}${after}`, after.length - Number(exponent));
}

function parseConstant(text: string): Decimal | undefined {
  const known = constants.get(text);
  if (known !== undefined) return known;
  const parsed = parseDecimal(text);
  if (parsed === undefined || text.length > CONSTANT_LENGTH_MAX) return parsed;
  if (constants.size === CONSTANTS_MAX) constants.clear();
  constants.set(text, parsed);
  return parsed;
}

/**
 * Returns `unscaled / 10^scale`. A number must be a safe integer, and the scale must not be
 * negative.
 */
export function fromUnscaled(unscaled: number | bigint, scale: number): Decimal {
  return typeof unscaled === 'number' ? fromSafe(unscaled, scale) : fromBigint(unscaled, scale);
}

/** Returns the integer that is `value * 10^scaleOf(value)`. */
export function unscaledOf(value: Decimal): Unscaled {
  return readUnscaled(value);
}

/** Returns the number of digits after the point, without trailing zeros. */
export function scaleOf(value: Decimal): number {
  return readScale(value);
}

/** Returns `value * 10^scale`, or NaN unless that is a safe integer. */
export function safeAtScale(value: Decimal, scale: number): number {
  const unscaled = readUnscaled(value);
  const shift = scale - readScale(value);
  if (typeof unscaled !== 'number' || shift < 0) return Number.NaN;
  const scaled = unscaled * (POWERS[shift] ?? Number.NaN);
  return Math.abs(scaled) <= SAFE_MAX ? scaled : Number.NaN;
}

/** Returns `value * 10^scale`. The scale must be at least that of the value. */
export function bigintAtScale(value: Decimal, scale: number): bigint {
  return BigInt(readUnscaled(value)) * powerOfTen(scale - readScale(value));
}

/** Returns a number with the sign of `value.toNumber() - value`. */
export function roundingErrorSign(value: Decimal): number {
  const unscaled = readUnscaled(value);
  const power = POWERS[readScale(value)];
  const nearest = value.toNumber();
  if (typeof unscaled === 'number' && power !== undefined)
    return nearest * power - unscaled + productError(nearest, power);
  return Number.isFinite(nearest) ? fromDouble(nearest).compare(value) : nearest;
}

/**
 * Returns what `a * b` loses by rounding (Dekker, A floating-point technique for extending the
 * available precision, 1971).
 */
function productError(a: number, b: number): number {
  const aHigh = highHalf(a);
  const bHigh = highHalf(b);
  const aLow = a - aHigh;
  const bLow = b - bHigh;
  return aHigh * bHigh - a * b + aHigh * bLow + aLow * bHigh + aLow * bLow;
}

/** Returns the first 26 bits of a double. */
function highHalf(value: number): number {
  const spread = value * (2 ** 27 + 1);
  return spread - (spread - value);
}

function add(a: Decimal, b: Decimal, sign: 1 | -1): Decimal {
  const scale = Math.max(readScale(a), readScale(b));
  const sum = safeAtScale(a, scale) + sign * safeAtScale(b, scale);
  if (Math.abs(sum) <= SAFE_MAX) return fromSafe(sum, scale);
  return fromBigint(bigintAtScale(a, scale) + BigInt(sign) * bigintAtScale(b, scale), scale);
}

/** Rounds half away from zero. */
function roundedQuotient(dividend: bigint, divisor: bigint): bigint {
  const half = dividend < 0n === divisor < 0n ? divisor : -divisor;
  return (2n * dividend + half) / (2n * divisor);
}

function powerOfTen(exponent: number): bigint {
  return BigInt(POWERS[exponent] ?? 10n ** BigInt(exponent));
}

/** `digits` may have a sign, and `scale` may be negative. */
function fromDigits(digits: string, scale: number): Decimal {
  if (scale < 0) return fromBigint(BigInt(digits) * powerOfTen(-scale), 0);
  const isSafe = digits.length < POWERS.length;
  return isSafe ? fromSafe(Number(digits), scale) : fromBigint(BigInt(digits), scale);
}

function fromSafe(unscaled: number, scale: number): Decimal {
  let digits = unscaled + 0; // there is no negative zero
  let smallest = scale;
  // A tenth of a safe integer is never rounded to an integer, and `%` is slow for doubles.
  for (; smallest > 0 && Number.isInteger(digits / 10); smallest--) digits /= 10;
  return create(digits, smallest);
}

function fromBigint(unscaled: bigint, scale: number): Decimal {
  const zeros = scale === 0 ? 0 : Math.min(scale, countTrailingZeros(unscaled));
  const digits = zeros === 0 ? unscaled : unscaled / powerOfTen(zeros);
  return create(digits >= -SAFE_MAX && digits <= SAFE_MAX ? Number(digits) : digits, scale - zeros);
}

/** Counts the zeros in the text, since dividing by ten for each would take quadratic time. */
function countTrailingZeros(integer: bigint): number {
  if (integer % 10n !== 0n) return 0;
  if (integer === 0n) return Infinity;
  const text = String(integer);
  return text.length - dropTrailingZeros(text).length;
}

function magnitudeDigits(unscaled: Unscaled): string {
  return String(unscaled < 0 ? -unscaled : unscaled);
}

/** Returns the exact value of a finite double, which for 0.1 has 55 digits after the point. */
export function fromDouble(value: number): Decimal {
  let integer = value;
  let halvings = 0;
  for (; !Number.isInteger(integer); halvings++) integer *= 2;
  return fromUnscaled(BigInt(integer) * 5n ** BigInt(halvings), halvings);
}

/** A value as `±d.ddd × 10^exponent`. Only the digits of 0 start or end with a zero. */
interface Scientific {
  readonly isNegative: boolean;
  readonly digits: string;
  readonly exponent: number;
}

export function fromScientific({ isNegative, digits, exponent }: Scientific): Decimal {
  return fromDigits((isNegative ? '-' : '') + digits, digits.length - 1 - exponent);
}

/** Counts the digits before and after the point, without leading or trailing zeros. */
export function digitsOf(value: Decimal): { before: number; after: number } {
  const unscaled = readUnscaled(value);
  const after = readScale(value);
  const length = unscaled === 0 ? 0 : magnitudeDigits(unscaled).length;
  return { before: Math.max(0, length - after), after };
}

function checkPlaces(method: string, places: number): number {
  if (Number.isInteger(places) && places >= 0 && places <= PLACES_MAX) return places;
  throw new InvalidValueError(
    `${method}() needs the number of digits after the point, got ${describeValue(places)}`,
    `Pass an integer from 0 to ${PLACES_MAX}.`,
  );
}
