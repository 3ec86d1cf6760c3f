// The kinds of values that options have: what a public function accepts, and how a flag spells it.
import { usageError } from '@lisping/core';
import type { FlagForm, Kind, Rule, Syntax } from './option.ts';
import { parseServerUrls } from './server-url.ts';
import { parseSize } from './size.ts';

/** Describes the values that pass `test`, which must accept only values of the type `T`. */
export function rule<T>(
  test: (value: unknown) => boolean,
  expected: string,
  example: string,
): Rule<T> {
  return { accepts: (value): value is T => test(value), expected, example };
}

/** Describes a flag that is given at most once. */
export function once<T>(syntax: Syntax<T>, helpValue: string): FlagForm<T> {
  return { syntax, helpValue, toValue: (value: T) => value };
}

/** Describes a flag that gives a list, with one item each time. */
export function repeated<T>(syntax: Syntax<T>, helpValue: string): FlagForm<T[]> {
  return { syntax, helpValue, isRepeatable: true, toValue: (values: T[]) => values };
}

export const ANY_TEXT: Syntax<string> = { parse: (text) => text, expected: 'text' };

/** An empty value usually means that a shell variable is unset. */
export const NON_EMPTY: Syntax<string> = {
  parse: (text) => (text === '' ? undefined : text),
  expected: 'a non-empty value',
};

/** `HOST:PORT`, or `[IPV6]:PORT`. */
export const ADDRESS: Syntax<string> = {
  parse(text) {
    const port = /^(?:\[[\w:.%]+\]|[\w.-]+):(\d{1,5})$/.exec(text)?.[1];
    return Number(port) <= 65_535 ? text : undefined;
  },
  expected: 'HOST:PORT',
};

export function integerSyntax(min: number, max: number): Syntax<number> {
  return {
    parse: (text) =>
      /^\d+$/.test(text) && isBetween(Number(text), min, max) ? Number(text) : undefined,
    expected: `an integer from ${min} to ${max}`,
    range: { min, max },
  };
}

const SIZE: Syntax<number> = {
  parse: parseSize,
  expected: 'a positive size such as 4096, 64KB or 128MB',
};

export const SIZE_OR_ZERO: Syntax<number> = {
  parse: (text) => (text === '0' ? 0 : parseSize(text)),
  expected: '0, or a size such as 4096, 64KB or 128MB',
};

const MIB = 1024 * 1024;

/** An amount of memory in MiB, given as a plain number of MiB or as a size with a unit. */
export const MEMORY: Syntax<number> = {
  parse(text) {
    const bytes = parseSize(/\d$/.test(text) ? `${text}MiB` : text) ?? 0;
    return bytes >= MIB ? bytes / MIB : undefined;
  },
  expected: 'a number of MiB, or a size of at least 1MB such as 2GB',
};

const SECONDS_PER_UNIT: Readonly<Record<string, number>> = { ms: 0.001, s: 1, m: 60, h: 3600 };

/** A positive duration in seconds, given as a plain number of seconds or with a unit. */
export const DURATION: Syntax<number> = {
  parse(text) {
    const [, amount, unit = 's'] = /^(\d+(?:\.\d+)?)(ms|s|m|h)?$/.exec(text) ?? [];
    const seconds = Number(amount) * (SECONDS_PER_UNIT[unit] ?? 1);
    return seconds > 0 ? seconds : undefined;
  },
  expected: 'a duration such as 30s or 5m',
};

export const PROBABILITY: Syntax<number> = {
  // Number() alone would also accept the empty string, whitespace and hexadecimal.
  parse: (text) =>
    /^(\d+\.?\d*|\.\d+)(e-?\d+)?$/i.test(text) && Number(text) <= 1 ? Number(text) : undefined,
  expected: 'a number from 0 to 1',
};

export const boolean: Kind<boolean> = {
  ...rule((value) => typeof value === 'boolean', 'a boolean', 'true'),
  toValue: (value: boolean) => value,
};

export const callback: Rule<() => void> = rule(
  (value) => typeof value === 'function',
  'a function',
  'console.log',
);

export function text(expected: string, example: string, helpValue: string): Kind<string> {
  return { ...rule(isNonEmpty, expected, `'${example}'`), ...once(NON_EMPTY, helpValue) };
}

export function oneOf<const T extends string>(...words: [T, ...T[]]): Kind<T> {
  const expected = words.map((word) => `"${word}"`).join(' or ');
  return {
    ...rule((value) => words.some((word) => word === value), expected, `'${words[0]}'`),
    syntax: words,
    helpValue: words.join('|'),
    toValue: (word: T) => word,
  };
}

export function integer(min: number, max: number, example: number): Kind<number> {
  const range = max === Infinity ? `of at least ${min}` : `from ${min} to ${max}`;
  return {
    ...rule(
      (value) => Number.isSafeInteger(value) && isBetween(value, min, max),
      `an integer ${range}`,
      String(example),
    ),
    ...once(integerSyntax(min, max), 'N'),
  };
}

/** A positive number of bytes. A flag may give it with a unit. */
export function size(example: number): Kind<number> {
  return { ...integer(1, Infinity, example), ...once(SIZE, 'SIZE') };
}

/** Base URLs of HTTP servers, separated by commas. A flag may also be repeated. */
export function serverUrls(example: string): Kind<string> {
  const syntax = {
    parse: parseServerUrls,
    expected:
      'http://HOST:PORT of the server itself. A gateway with a path or a password, such as Knox, is not supported',
    isUrl: true,
  };
  return {
    ...rule(
      (value) => isNonEmpty(value) && parseServerUrls(value) !== undefined,
      'http://HOST:PORT, or several in one string, separated by commas',
      `'${example}'`,
    ),
    ...repeated(syntax, 'URL'),
    toValue: (urls: string[]) => urls.join(','),
  };
}

type Pair = readonly [name: string, value: string];

const PAIR: Syntax<Pair> = {
  parse(text) {
    const equals = text.indexOf('=');
    return equals < 1 ? undefined : [text.slice(0, equals), text.slice(equals + 1)];
  },
  expected: 'NAME=VALUE',
};

/** An object of strings. A flag gives one member each time, as `NAME=VALUE`. */
export function namedStrings(example: string): Kind<Record<string, string>> {
  return {
    ...rule(
      (value) => isObjectOf(value, (member) => typeof member === 'string'),
      'an object whose values are strings',
      example,
    ),
    ...repeated(PAIR, 'NAME=VALUE'),
    toValue(pairs: Pair[], flag) {
      const names = pairs.map(([name]) => name);
      const duplicate = names.find((name, index) => names.indexOf(name) < index);
      if (duplicate === undefined) return Object.fromEntries(pairs);
      throw usageError(`Duplicate --${flag} "${duplicate}"`, 'Pass each name only once.');
    },
  };
}

export function isNonEmpty(value: unknown): value is string {
  return typeof value === 'string' && value !== '';
}

export function isBetween(value: unknown, min: number, max: number): boolean {
  return typeof value === 'number' && value >= min && value <= max;
}

/** Returns true for an array whose items all pass `test`. A hole counts as `undefined`. */
export function isListOf(value: unknown, test: (item: unknown) => boolean): value is unknown[] {
  return Array.isArray(value) && value.values().every(test);
}

/** Returns true for an object whose members all pass `test`, but not for a `Map` or an array. */
export function isObjectOf(value: unknown, test: (member: unknown) => boolean): boolean {
  const isPlain = Object.prototype.toString.call(value) === '[object Object]';
  return isPlain && Object.values(value as object).every(test);
}
