// Walks an error's `cause` chain. The user's own error is usually the innermost one.

/** Limits the chain, which may be circular. */
const CAUSES_MAX = 8;

/**
 * Returns the error and its causes, outermost first, up to the first that is not an `Error`.
 *
 * @example
 * causesOf(new Error('outer', { cause: inner })).at(-1); // inner
 */
export function causesOf(error: unknown): Error[] {
  const chain: Error[] = [];
  let current = error;
  while (current instanceof Error && chain.length < CAUSES_MAX) {
    chain.push(current);
    current = current.cause;
  }
  return chain;
}
