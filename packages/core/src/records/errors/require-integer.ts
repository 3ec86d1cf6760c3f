// Validates numeric options of the public API. JavaScript callers can pass anything, and a bad
// number could hang a run, lose data, or look like a protocol violation.
import { LispingError } from './lisping-error.ts';

/**
 * @throws `LISPING_E_USAGE` unless `value` is a safe integer of at least `minimum`.
 *
 * @example
 * requireInteger('replicas', 3, 1);
 */
export function requireInteger(name: string, value: number, minimum: number): void {
  if (Number.isSafeInteger(value) && value >= minimum) return;
  throw new LispingError(
    'LISPING_E_USAGE',
    `${name} must be an integer of at least ${minimum}, got ${value}`,
  );
}
