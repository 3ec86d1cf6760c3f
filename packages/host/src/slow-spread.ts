// Works around a slowdown of Node 20. There, each result of `{ ...row, extra }` gets a hidden class
// of its own, which takes 2 µs and slows down all code that reads it. Once such an expression has
// seen an object in dictionary mode, V8 uses its general path for good, which takes 0.3 µs. Node 22
// is faster than either.
import { isProxy } from 'node:util/types';
import { NODE_MAJOR } from './environment.ts';

const FIRST = Symbol('first');
const SECOND = Symbol('second');
/**
 * How deep to follow arrays. A join yields the pair `[left, right]`, and several joins yield nested
 * pairs.
 */
const DEPTH_MAX = 4;

/**
 * Converts a row to dictionary mode, so that a spread of it switches to the general path. Undefined
 * from Node 22 on.
 */
export const warmUpSpread: ((row: unknown) => void) | undefined =
  NODE_MAJOR < 22 ? toDictionaryMode : undefined;

/**
 * V8 converts an object when it loses a property other than its last. No program can observe that.
 */
function toDictionaryMode(row: unknown, depth = 0): void {
  if (typeof row !== 'object' || row === null || isProxy(row) || depth > DEPTH_MAX) return;
  if (Array.isArray(row)) {
    for (const side of row.slice(0, 2)) toDictionaryMode(side, depth + 1);
    return;
  }
  for (const key of [FIRST, SECOND]) Reflect.defineProperty(row, key, { configurable: true });
  for (const key of [FIRST, SECOND]) Reflect.deleteProperty(row, key);
}
