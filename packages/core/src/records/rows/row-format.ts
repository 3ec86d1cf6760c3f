// The encoding of rows in shuffles, between passes and in broadcasts. It is UTF-8 without a byte
// below 0x10, so a row is a line that needs no escaping on any host. A value is a tag and its
// content. A digit is a character from 0x40 to 0x7f, and holds 6 bits.
//
//   ! " #  null, false, true            (  an array: its items, and END
//   $      0 to 2^18: 3 digits          )  an object: its values, END, and its shape (shapes.ts)
//   %      0 to 2^42: 7 digits          *  a Date: its time, as a number
//   &      any other number: 11 digits  +  a Decimal: its scale in digits, and an integer
//   '      a string (strings.ts)        ,  a bigint: an integer
//   /      the string of the row's key  -  bytes: their count as a number, and 4 digits for every 3
//
// An integer is a number if it is safe. Otherwise it is `.`, its lowest 42 bits as a number, and
// the integer of its other bits.
//
// The bytes of a row depend only on the row and on the program, never on what a task has written
// before. That lets them break ties alike on every host.
//
// JSON with column names took twice the space of the CSV that the rows came from, and most of the
// CPU time of a join or a sort. A binary encoding would be a quarter smaller than this one, but
// would need Hadoop's `rawbytes` protocol and a second path in every engine.
//
// Only the build that wrote a row may read it, so a run is resumed only with the same bundle. Ties
// put the integers from 0 to 2^42 in order, but not negative numbers, or Decimals of different
// scales.

export const END = 0x10;
export const NULL = 0x21;
export const FALSE = 0x22;
export const TRUE = 0x23;
export const SMALL = 0x24;
export const LARGE = 0x25;
export const DOUBLE = 0x26;
export const STRING = 0x27;
export const ARRAY = 0x28;
export const OBJECT = 0x29;
export const DATE = 0x2a;
export const DECIMAL = 0x2b;
export const BIGINT = 0x2c;
export const BYTES = 0x2d;
export const LIMB = 0x2e;
export const IN_KEY = 0x2f;

/** The limits of `SMALL` and `LARGE`. */
export const SMALL_LIMIT: number = 2 ** 18;
export const LARGE_LIMIT: number = 2 ** 42;
export const LIMB_BITS = 42n;
/** The number of values of a word, which is four digits. */
export const WORD_VALUES: number = 2 ** 24;

export const DIGIT_ZERO = 0x40;
/** A scale is the sum of its digits. Every digit but the last has this value. */
export const DIGIT_MAX = 63;

/** Spreads the lowest 24 bits of `n` over the four digits of a big-endian word. */
export function toDigits(n: number): number {
  const digits =
    ((n << 6) & 0x3f00_0000) | ((n << 4) & 0x3f_0000) | ((n << 2) & 0x3f00) | (n & 0x3f);
  return digits | 0x4040_4040;
}

/** The inverse of `toDigits`. */
export function fromDigits(word: number): number {
  return (
    ((word >> 6) & 0xfc_0000) | ((word >> 4) & 0x3_f000) | ((word >> 2) & 0xfc0) | (word & 0x3f)
  );
}

/** Returns the word of a tag and three digits, which hold the lowest 18 bits of `n`. */
export function toTagged(tag: number, n: number): number {
  return (tag << 24) | (toDigits(n) & 0xff_ffff);
}

/** Returns the 18 bits of a word of `toTagged`. */
export function fromTagged(word: number): number {
  return fromDigits(word) & (SMALL_LIMIT - 1);
}

/** Returns a function that gives the first values these names. A host may compile a faster one. */
export type CreateToObject = (names: readonly string[]) => (values: readonly unknown[]) => unknown;
