// Decodes keys, from the encoding of key-format.ts.
import { digitsOf, fromDouble, fromScientific, type Decimal } from '../decimal/decimal.ts';
import { FIELD_ORDER, KEY_TAGS, NEGATIVE_END, NUMBER_DIGITS, NUMERIC_TYPES } from './key-format.ts';
import { END } from './row-format.ts';
import { dateAt } from './row.ts';
import { unescapeString } from './strings.ts';

const END_CHAR = String.fromCharCode(END);
const SIGN_BIT = 1 << 31;
const bits = new DataView(new ArrayBuffer(8));

/**
 * The inverse of `writeKey` and `keyFormOf`. -0 becomes 0. Without `form`, a numeric value gets the first type
 * that holds it: number, bigint or Decimal. The fields of a struct are then sorted by name.
 */
export function decodeKey(text: string, form = ''): unknown {
  const [numericTypes = '', ...fieldOrders] = form === '' ? [] : form.split(FIELD_ORDER);
  let at = 0;
  let numerics = 0;
  let structs = 0;
  const nextItems = (): unknown[] => {
    const items: unknown[] = [];
    while (at < text.length && text[at] !== END_CHAR) items.push(next());
    at++;
    return items;
  };
  const next = (): unknown => {
    const tag = text.charCodeAt(at++);
    if (tag === KEY_TAGS.array) return nextItems();
    if (tag === KEY_TAGS.struct) {
      const order = fieldOrders[structs++];
      return toStruct(nextItems(), order);
    }
    const start = at;
    at = text.indexOf(END_CHAR, start) + 1 || text.length + 1;
    const content = text.slice(start, at - 1);
    if (tag !== KEY_TAGS.number) return decodeScalar(tag, content);
    return decodeNumeric(content, numericTypes[numerics++]);
  };
  return next();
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
function decodeNumber(content: string): number {
  let high = 0;
  let low = 0;
  for (let at = 0; at < content.length; at++) {
    const code = content.charCodeAt(at);
    const digit = (code & 0xf) + (code >> 6) * 9; // '0' is 0x30, and 'a' is 0x61
    if (at < 8) high |= digit << (28 - 4 * at);
    else low |= digit << (60 - 4 * at);
  }
  const isPositive = high < 0;
  bits.setInt32(0, isPositive ? high ^ SIGN_BIT : ~high);
  bits.setInt32(4, isPositive ? low : ~low);
  return bits.getFloat64(0);
}

function complement(digits: string): string {
  return digits.replaceAll(/\d/g, (digit) => String(9 - Number(digit)));
}
