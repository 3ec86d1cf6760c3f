// Keeps what `JSON.parse` loses: the digits of numbers, and the order and the repetitions of names.
import { printsAs } from '../types/exact.ts';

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

/** The name of a property, which is text whatever the type of a map's keys. */
export class PropertyName extends Numeral {}

/** A string with the colon that makes it a name, or a number. */
const TOKEN = /("[^"\\]*(?:\\.[^"\\]*)*")(\s*:)?|-?\d[\d.eE+-]*/g;

type Member = readonly [name: string, value: unknown];
const writtenMembers = new WeakMap<object, readonly Member[]>();

/** Parses valid JSON. Each number becomes a `Numeral`, and `membersOf` gives each object as it was written. */
export function parseExactly(json: string): unknown {
  let names = 0;
  // `{"a": 1, "a": "x"}` becomes `{"0:a": "n1", "1:a": "sx"}`, which `JSON.parse` keeps whole.
  const tagged = json.replace(TOKEN, (token, text?: string, colon?: string) => {
    if (text === undefined) return `"n${token}"`;
    return colon === undefined ? `"s${text.slice(1)}` : `"${names++}:${text.slice(1)}:`;
  });
  return untag(JSON.parse(tagged));
}

function untag(value: unknown): unknown {
  if (typeof value === 'string')
    return value.startsWith('n') ? new Numeral(value.slice(1)) : value.slice(1);
  if (Array.isArray(value)) return value.map(untag);
  if (typeof value !== 'object' || value === null) return value;
  const members = Object.entries(value).map(([name, each]): Member => [
    name.slice(name.indexOf(':') + 1),
    untag(each),
  ]);
  const object = Object.fromEntries(members);
  writtenMembers.set(object, members);
  return object;
}

/** Returns the members of an object from `parseExactly` in their written order, with repeated names. */
export function membersOf(object: object): readonly Member[] {
  return writtenMembers.get(object) ?? Object.entries(object);
}

/** A double keeps any 15 digits, unless the number is tiny. */
const MAY_BE_ROUNDED = /[\d.]{16}|e-\d{3}/i;

/** Returns the numbers in valid JSON that would be printed with another value after `JSON.parse`. */
export function findRoundedNumbers(json: string): string[] {
  if (!MAY_BE_ROUNDED.test(json)) return [];
  const numerals = (json.match(TOKEN) ?? []).filter((token) => !token.startsWith('"'));
  return numerals.filter((numeral) => !printsAs(Number(numeral), numeral));
}
