// Lists the parts of JavaScript, Node and Lisping whose results depend only on their arguments.
// `Math.imul` is one, but `Math.random`, `Date.now` and `RegExp.$1` are not.
import crypto from 'node:crypto';
import { EXAMPLE_RESULT, exactSum, max, min, sum } from '@lisping/core';
import { nameOf } from './syntax.ts';
import { isCalled, isObjectOf, isWritten, type Use } from './uses.ts';

/** The globals that have no state, apart from `Math.random`. */
const STATELESS_GLOBALS = new Set(
  `undefined NaN Infinity isFinite isNaN parseFloat parseInt structuredClone console
  decodeURIComponent encodeURIComponent Array BigInt Boolean JSON Map Math Number Object Set String
  Symbol URL Error RangeError TypeError ArrayBuffer Buffer DataView TextDecoder TextEncoder
  BigInt64Array BigUint64Array Float32Array Float64Array Int8Array Int16Array Int32Array Uint8Array
  Uint8ClampedArray Uint16Array Uint32Array Float16Array Iterator`.split(/\s+/),
);

/** The members of `Temporal`, apart from the clock `Temporal.Now`. */
const TEMPORAL_CLASSES = new Set(
  `Duration Instant PlainDate PlainDateTime PlainMonthDay PlainTime PlainYearMonth
  ZonedDateTime`.split(/\s+/),
);

const HASH_FUNCTIONS = ['createHash', 'createHmac', 'hash'];

/** Returns true if this use of a global variable reads and changes no state. */
export function isStatelessGlobal(name: string, use: Use): boolean {
  const parent = use.outer?.node;
  if (isObjectOf(use)) {
    const member = nameOf(use.outer.node);
    if (member === undefined || isWritten(use.outer)) return false;
    if (name === 'Date') return member === 'UTC' || member === 'parse';
    if (name === 'Temporal') return TEMPORAL_CLASSES.has(member);
    if (!STATELESS_GLOBALS.has(name) || member === 'random') return false;
    // A property that is not there yet is the program's own.
    return member in Object(Reflect.get(globalThis, name));
  }
  if (name === 'Date' || name === 'RegExp') {
    if (parent?.type === 'BinaryExpression') return true;
    // Without an argument, `new Date()` reads the clock.
    return (
      parent?.type === 'NewExpression' && parent.callee === use.node && parent.arguments.length > 0
    );
  }
  // Under another name, `Math` could reach `random`.
  return STATELESS_GLOBALS.has(name) && name !== 'Math' && !isWritten(use);
}

/** Returns true for a call such as `crypto.createHash(…)`, where `value` is that of `crypto`. */
export function isStatelessModuleUse(value: unknown, use: Use): boolean {
  if (value !== crypto || !isObjectOf(use)) return false;
  return isCalled(use.outer) && HASH_FUNCTIONS.includes(nameOf(use.outer.node) ?? '');
}

/** Returns true for a known function without state, such as `imul` in `const { imul } = Math`. */
export function isStatelessFunction(value: unknown): boolean {
  if (typeof value !== 'function') return false;
  // Lisping's functions of values, such as `day` and `decimal`, have an example.
  if (EXAMPLE_RESULT in value) return true;
  // A bundle names its functions with `Object.defineProperty`.
  const known: unknown[] = [sum, exactSum, min, max, Object.defineProperty];
  if (known.includes(value) || HASH_FUNCTIONS.some((name) => Reflect.get(crypto, name) === value))
    return true;
  return value !== Math.random && Reflect.get(Math, value.name) === value;
}
