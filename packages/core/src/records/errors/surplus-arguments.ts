// Rejects arguments that a function of the job API would otherwise ignore.
import { describeValue } from './describe.ts';
import { assertKnownOptions } from './known-options.ts';
import { LispingError } from './lisping-error.ts';

/** @throws `LISPING_E_JOB_SHAPE` if the function `name` was given any `surplus` arguments. */
export function rejectSurplusArguments(
  name: string,
  surplus: readonly unknown[],
  hint: string,
): void {
  if (surplus.length === 0) return;
  const message = `${name}() got an extra argument: ${describeValue(surplus[0])}`;
  throw new LispingError('LISPING_E_JOB_SHAPE', message, { hint });
}

/** @throws `LISPING_E_JOB_SHAPE` if a codec without options was given any argument. */
export function rejectCodecOptions(name: string, surplus: readonly unknown[]): void {
  assertKnownOptions(name, surplus[0], { code: 'LISPING_E_JOB_SHAPE', names: [] });
  rejectSurplusArguments(name, surplus, `${name}() takes no options.`);
}

/** Like `rejectSurplusArguments` for a function such as `sum`, but allows `lists.map(sum)`. */
export function rejectSurplusValues(name: string, surplus: readonly unknown[]): void {
  if (surplus.length === 0 || (typeof surplus[0] === 'number' && Array.isArray(surplus[1]))) return;
  const hint = `${name}() takes no options. Pass all values in one iterable, as in \`${name}([a, b])\`.`;
  rejectSurplusArguments(name, surplus, hint);
}

/** The error for a call to `emit` with an argument after the value. */
export function surplusEmitError(surplus: unknown, name = 'emit'): LispingError {
  return new LispingError(
    'LISPING_E_VALUE',
    `${name}() takes a key and a value, but got an extra argument: ${describeValue(surplus)}`,
    {
      hint: 'Put several values in an array, as in `emit(key, [a, b])`. Replace `items.forEach(emit)`, which also passes the index and the array, with `for (const item of items) emit(item)`.',
    },
  );
}

/** The error for an extra argument to a method of `context`, such as `status(text)`. */
export function surplusContextError(signature: string, surplus: unknown): LispingError {
  const message = `context.${signature} got an extra argument: ${describeValue(surplus)}`;
  return new LispingError('LISPING_E_JOB_SHAPE', message, {
    hint: 'Remove the argument. Wrap a method that is a callback, as in `names.map((name) => context.file(name))`, because map() and forEach() also pass the index and the array.',
  });
}
