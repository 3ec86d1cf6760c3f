// Decodes keys, from the encoding of key-format.ts.
//
// Equal keys have one encoding, which loses their numeric types and the order of their fields. A
// separate string, the key's form, restores both. For example, `$bff` decodes to 1, and with the
// form `1` to 1n.
import { digitsOf, fromDouble, fromScientific, type Decimal } from '../decimal/decimal.ts';
import { FIELD_ORDER, KEY_TAGS, NEGATIVE_END, NUMBER_DIGITS, NUMERIC_TYPES } from './key-format.ts';
import { END } from './row-format.ts';
import { dateAt } from './row.ts';
import { unescapeString } from './strings.ts';

const SIGN_BIT = 1 << 31;
const bits = new DataView(new ArrayBuffer(8));

/**
 * The inverse of `writeKey` and `keyFormOf`. -0 becomes 0. Without `form`, a numeric value gets the
 * first type that holds it: number, bigint or Decimal. The fields of a struct are then sorted by
 * name.
 */
export function decodeKey(text: string, form = ''): unknown {
  return new KeyReader(text, form).next();
}

const NO_FORM: readonly string[] = [''];

/**
 * A cursor over an encoded key. It is a class, because closures would be allocated for each of
 * millions of keys.
 */
class KeyReader {
  readonly #text: string;
  /** The numeric types, and then the order of each struct's fields. */
  readonly #form: readonly string[];
  #at = 0;
  #numerics = 0;
  #structs = 0;

  constructor(text: string, form: string) {
    this.#text = text;
    this.#form = form === '' ? NO_FORM : form.split(FIELD_ORDER);
  }

  next(): unknown {
    const text = this.#text;
    const tag = text.charCodeAt(this.#at++);
    if (tag === KEY_TAGS.array) return this.#nextItems();
    if (tag === KEY_TAGS.struct) {
      const order = this.#form[++this.#structs];
      return toStruct(this.#nextItems(), order);
    }
    const start = this.#at;
    let end = start;
    while (end < text.length && text.charCodeAt(end) !== END) end++;
    this.#at = end + 1;
    if (tag !== KEY_TAGS.number) return decodeScalar(tag, text.slice(start, end));
    if (this.#form === NO_FORM && end - start <= NUMBER_DIGITS)
      return decodeNumber(text, start, end);
    return decodeNumeric(text.slice(start, end), this.#form[0]?.[this.#numerics++]);
  }

  #nextItems(): unknown[] {
    const text = this.#text;
    const items: unknown[] = [];
    while (this.#at < text.length && text.charCodeAt(this.#at) !== END) items.push(this.next());
    this.#at++;
    return items;
  }
}

/** In `items`, each name is followed by its value. `order` is the struct's part of the form. */
function toStruct(items: readonly unknown[], order = ''): object {
  const positions =
    order === ''
      ? Array.from({ length: items.length / 2 }, (_, at) => at)
      : order.split(',').map(Number);
  return Object.fromEntries(positions.map((at) => [String(items[2 * at]), items[2 * at + 1]]));
}

function decodeScalar(tag: number, content: string): unknown {
  if (tag === KEY_TAGS.string) return unescapeString(content);
  if (tag === KEY_TAGS.null) return null;
  if (tag === KEY_TAGS.boolean) return content === '1';
  return dateAt(decodeNumber(content));
}

function decodeNumeric(content: string, type: string | undefined): number | bigint | Decimal {
  if (content.length <= NUMBER_DIGITS) {
    const value = decodeNumber(content);
    if (type === NUMERIC_TYPES.decimal) return fromDouble(value);
    return type === NUMERIC_TYPES.bigint ? BigInt(value) : value;
  }
  const exponent = decodeNumber(content.slice(NUMBER_DIGITS, 2 * NUMBER_DIGITS));
  const digits = content.slice(2 * NUMBER_DIGITS);
  const value = digits.endsWith(NEGATIVE_END)
    ? fromScientific({
        isNegative: true,
        digits: complement(digits.slice(0, -1)),
        exponent: -exponent,
      })
    : fromScientific({ isNegative: false, digits, exponent });
  return type === NUMERIC_TYPES.decimal || digitsOf(value).after > 0
    ? value
    : BigInt(value.toString());
}

/** Decodes the digits of a double. Those that are missing are zeros. */
function decodeNumber(text: string, start = 0, end = text.length): number {
  let high = 0;
  let low = 0;
  for (let at = 0; at < end - start; at++) {
    const code = text.charCodeAt(start + at);
    const digit = (code & 0xf) + (code >> 6) * 9; // '0' is 0x30, and 'a' is 0x61
    if (at < 8) high |= digit << (28 - 4 * at);
    else low |= digit << (60 - 4 * at);
  }
  const isPositive = high < 0;
  bits.setInt32(0, isPositive ? high ^ SIGN_BIT : ~high);
  bits.setInt32(4, isPositive ? low : ~low);
  const value = bits.getFloat64(0);
  // V8 would box an integer that it has read as a double, and change the hidden class of its row.
  return (value | 0) === value ? value | 0 : value;
}

function complement(digits: string): string {
  return digits.replaceAll(/\d/g, (digit) => String(9 - Number(digit)));
}
