// Assertions. They stay on in production, and a failure is reported as a bug in Lisping.
import { LispingError } from './lisping-error.ts';

/** Throws `LISPING_E_INTERNAL` unless `condition` holds. `invariant` states what must be true. */
export function assert(condition: boolean, invariant: string): asserts condition {
  if (!condition) throw new LispingError('LISPING_E_INTERNAL', `Assertion failed: ${invariant}`);
}

/** Marks the `default` case of an exhaustive switch. */
export function unreachable(value: never): never {
  throw new LispingError('LISPING_E_INTERNAL', `Unhandled case: ${JSON.stringify(value)}`);
}
