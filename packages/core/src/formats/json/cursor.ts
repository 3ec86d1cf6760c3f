// Reads the tokens of a line of JSON (RFC 8259), for `scanner.ts`.
import { detach, parseJson } from '@lisping/core';
import {
  BACKSLASH,
  CLOSE_LIST,
  CLOSE_OBJECT,
  COLON,
  COMMA,
  isWhiteSpace,
  OPEN_LIST,
  OPEN_OBJECT,
  QUOTE,
  SPACE,
} from './characters.ts';
import { compactJson } from './embedded.ts';
import { Numeral } from './numerals.ts';

const MINUS = 0x2d;
const POINT = 0x2e;
const ZERO = 0x30;
const NINE = 0x39;
const UPPER_E = 0x45;
const LOWER_E = 0x65;
const LOWER_N = 0x6e;

const TRUE = codeUnitsOf('true');
const FALSE = codeUnitsOf('false');
const NULL = codeUnitsOf('null');
const NUMBER = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:e[+-]?\d+)?/iy;

/** A double holds every integer with up to this many digits. */
export const SHORT_DIGITS_MAX = 15;
/**
 * A substring keeps its parent in memory, and a job may keep a string. So a line of up to this
 * length is copied out of its block of input, and its strings share that copy. In a longer line,
 * each string is copied.
 */
const SHARED_LENGTH_MAX = 512;
/** Keeps a hostile line from overflowing the stack. */
const SKIPPED_DEPTH_MAX = 64;

export function codeUnitsOf(text: string): Uint16Array {
  return Uint16Array.from({ length: text.length }, (_, at) => text.charCodeAt(at));
}

/**
 * A position in a line. A `take…` method moves past its token if that comes next, and returns
 * whether it did. A `read…` method returns undefined if its value does not come next, or is
 * invalid, and may then have moved the cursor. All of them skip white space first, including the
 * line breaks in a record of `json()`.
 */
export class JsonCursor {
  #text = '';
  /**
   * The code units of the line, which are faster to read than a string. A 0 after them ends every
   * token.
   */
  #units = new Uint16Array(0);
  /** The memory of `#units`. */
  #buffer = Buffer.alloc(0);
  #at = 0;

  start(line: string): void {
    if (line.length >= this.#units.length) {
      this.#units = new Uint16Array(Math.max(line.length + 1, 2 * this.#units.length));
      this.#buffer = Buffer.from(this.#units.buffer);
    }
    // Like the Parquet reader, this assumes a little-endian machine.
    this.#buffer.write(line, 'utf16le');
    this.#units[line.length] = 0;
    this.#text = line.length <= SHARED_LENGTH_MAX ? detach(line) : line;
    this.#at = 0;
  }

  isAtEnd(): boolean {
    this.#peek();
    return this.#at === this.#text.length;
  }

  takeListStart(): boolean {
    return this.#take(OPEN_LIST);
  }

  takeListEnd(): boolean {
    return this.#take(CLOSE_LIST);
  }

  takeObjectStart(): boolean {
    return this.#take(OPEN_OBJECT);
  }

  takeObjectEnd(): boolean {
    return this.#take(CLOSE_OBJECT);
  }

  takeComma(): boolean {
    return this.#take(COMMA);
  }

  takeNull(): boolean {
    return this.#peek() === LOWER_N && this.takeExactly(NULL);
  }

  takeExactly(expected: Uint16Array): boolean {
    this.#peek();
    const units = this.#units;
    const start = this.#at;
    for (let at = 0; at < expected.length; at++)
      if (units[start + at] !== expected[at]) return false;
    this.#at = start + expected.length;
    return true;
  }

  /** Reads the name of a property, and its colon. */
  readName(): string | undefined {
    const name = this.#peek() === QUOTE ? this.#readString() : undefined;
    return this.#take(COLON) ? name : undefined;
  }

  /** Reads a string, a boolean or a number, in the form that `parseExactly` gives it. */
  readScalar(): string | boolean | Numeral | undefined {
    if (this.#peek() === QUOTE) return this.#readString();
    if (this.takeExactly(TRUE)) return true;
    if (this.takeExactly(FALSE)) return false;
    const start = this.#at;
    NUMBER.lastIndex = start;
    if (!NUMBER.test(this.#text)) return undefined;
    this.#at = NUMBER.lastIndex;
    return new Numeral(this.#text.slice(start, this.#at));
  }

  /**
   * Reads a number with few digits and no exponent, without creating its text: `-1.50` gives
   * `convert(-150, 2)`. If the result is undefined, the cursor stays before the value.
   */
  readShortNumber(convert: (unscaled: number, scale: number) => unknown): unknown {
    const isNegative = this.#peek() === MINUS;
    const units = this.#units;
    const start = isNegative ? this.#at + 1 : this.#at;
    let unscaled = 0;
    let end = start;
    for (; isDigit(units[end]!); end++) unscaled = 10 * unscaled + (units[end]! - ZERO);
    const wholeDigits = end - start;
    if (wholeDigits === 0 || (wholeDigits > 1 && units[start] === ZERO)) return undefined;

    let scale = 0;
    if (units[end] === POINT) {
      for (end++; isDigit(units[end]!); end++, scale++)
        unscaled = 10 * unscaled + (units[end]! - ZERO);
      if (scale === 0) return undefined;
    }
    const hasExponent = units[end] === LOWER_E || units[end] === UPPER_E;
    if (hasExponent || wholeDigits + scale > SHORT_DIGITS_MAX) return undefined;
    const value = convert(isNegative ? -unscaled : unscaled, scale);
    if (value !== undefined) this.#at = end;
    return value;
  }

  /**
   * Converts the code units of a string, without creating the string. `convert` must return
   * undefined if they contain a backslash. The cursor then stays before the string.
   */
  readCodeUnits(convert: (units: Uint16Array, start: number, end: number) => unknown): unknown {
    if (this.#peek() !== QUOTE) return undefined;
    const end = this.#text.indexOf('"', this.#at + 1);
    const value = end < 0 ? undefined : convert(this.#units, this.#at + 1, end);
    if (value !== undefined) this.#at = end + 1;
    return value;
  }

  /** Reads any value other than null as its text. */
  readEmbedded(): string | undefined {
    if (this.takeNull()) return undefined;
    const start = this.#at;
    return this.skipValue() ? detach(compactJson(this.#text.slice(start, this.#at))) : undefined;
  }

  /** Moves past any value. Returns false if it is invalid, or is nested very deeply. */
  skipValue(depth = 0): boolean {
    const isObject = this.takeObjectStart();
    if (!isObject && !this.takeListStart())
      return this.takeNull() || (this.readShortNumber(ignore) ?? this.readScalar()) !== undefined;
    if (depth === SKIPPED_DEPTH_MAX) return false;
    const close = isObject ? CLOSE_OBJECT : CLOSE_LIST;
    if (this.#take(close)) return true;
    do {
      if (isObject && this.readName() === undefined) return false;
      if (!this.skipValue(depth + 1)) return false;
    } while (this.takeComma());
    return this.#take(close);
  }

  /** Moves past white space, and returns the next code unit. */
  #peek(): number {
    let unit = this.#units[this.#at]!;
    while (isWhiteSpace(unit)) unit = this.#units[++this.#at]!;
    return unit;
  }

  #take(unit: number): boolean {
    if (this.#peek() !== unit) return false;
    this.#at++;
    return true;
  }

  /** The cursor must be at the opening quote. */
  #readString(): string | undefined {
    const units = this.#units;
    const start = this.#at;
    let hasEscape = false;
    let end = start + 1;
    for (let unit = units[end]!; unit !== QUOTE; unit = units[++end]!) {
      if (unit === BACKSLASH) {
        hasEscape = true;
        unit = units[++end]!;
      }
      if (unit < SPACE) return undefined;
    }
    this.#at = end + 1;
    if (!hasEscape) {
      const text = this.#text.slice(start + 1, end);
      return this.#text.length <= SHARED_LENGTH_MAX ? text : detach(text);
    }
    const unescaped = parseJson(this.#text.slice(start, end + 1));
    return typeof unescaped === 'string' ? unescaped : undefined;
  }
}

function isDigit(unit: number): boolean {
  return unit >= ZERO && unit <= NINE;
}

function ignore(): true {
  return true;
}
