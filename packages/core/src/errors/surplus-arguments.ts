// Rejects arguments that a function of the job API would otherwise ignore.
import { LispingError } from './lisping-error.ts';

/** @throws `LISPING_E_JOB_SHAPE` if the function `name` was given more than `most` arguments. */
export function rejectSurplusArguments(
  name: string,
  given: number,
  most: 0 | 1,
  hint = `${name}() has no options. Remove the extra arguments.`,
): void {
  if (given <= most) return;
  const expected = most === 0 ? 'no arguments' : 'one argument';
  throw new LispingError('LISPING_E_JOB_SHAPE', `${name}() takes ${expected}, got ${given}`, {
    hint,
  });
}

/** Like `rejectSurplusArguments` for a function such as `sum`, but allows `lists.map(sum)`. */
export function rejectSurplusValues(name: string, surplus: readonly unknown[]): void {
  if (surplus.length === 0 || (typeof surplus[0] === 'number' && Array.isArray(surplus[1]))) return;
  const hint = `${name}() has no options. Pass all values in one iterable, as in \`${name}([a, b])\`.`;
  rejectSurplusArguments(name, 1 + surplus.length, 1, hint);
}
