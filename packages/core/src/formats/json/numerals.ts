// Keeps what `JSON.parse` loses: the digits of numbers, and the order and the repetitions of names.
import { findJsonTokens, JSON_STRING_OR_NUMBER } from '@lisping/core';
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

/** A string, a bracket, a number or a literal. */
const TOKEN = /["[\]{}]|[\w.+-]+/g;

type Member = readonly [name: string, value: unknown];
const writtenMembers = new WeakMap<object, readonly Member[]>();

/**
 * Parses valid JSON. Each number becomes a `Numeral`, and `membersOf` gives each object as it was
 * written.
 */
export function parseExactly(json: string): unknown {
  // An explicit stack allows any depth. The items of an object are its names and values in turn.
  const enclosing: unknown[][] = [];
  let items: unknown[] = [];
  for (const token of findJsonTokens(json, TOKEN)) {
    if (token === '[' || token === '{') {
      enclosing.push(items);
      items = [];
    } else if (token === ']' || token === '}') {
      const closed = token === ']' ? items : createObject(items);
      items = enclosing.pop() ?? [];
      items.push(closed);
    } else {
      items.push(/^[-\d]/.test(token) ? new Numeral(token) : JSON.parse(token));
    }
  }
  return items[0];
}

function createObject(items: readonly unknown[]): object {
  const members: Member[] = [];
  for (let at = 0; at < items.length; at += 2) members.push([String(items[at]), items[at + 1]]);
  const object = Object.fromEntries(members);
  writtenMembers.set(object, members);
  return object;
}

/**
 * Returns the members of an object from `parseExactly` in their written order, with repeated names.
 */
export function membersOf(object: object): readonly Member[] {
  return writtenMembers.get(object) ?? Object.entries(object);
}

/** A double keeps any 15 digits, unless the number is tiny. */
const MAY_BE_ROUNDED = /[\d.]{16}|e-\d{3}/i;

/**
 * Returns the numbers in valid JSON that would be printed with another value after `JSON.parse`.
 */
export function findRoundedNumbers(json: string): string[] {
  if (!MAY_BE_ROUNDED.test(json)) return [];
  const numerals = findJsonTokens(json, JSON_STRING_OR_NUMBER).filter(
    (token) => !token.startsWith('"'),
  );
  return numerals.filter((numeral) => !printsAs(Number(numeral), numeral));
}
