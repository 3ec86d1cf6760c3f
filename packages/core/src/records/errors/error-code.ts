// Reads the message of a thrown value, and the `code` that Node sets on its errors.
import { describeThrown } from './describe.ts';

/** Whether `error` has a code. It avoids `instanceof`, which fails for errors of another realm. */
export function hasErrorCode(error: unknown): error is { readonly code: unknown } {
  return typeof error === 'object' && error !== null && 'code' in error;
}

/** Returns the code of an error, such as `ENOENT`, or else its message. */
export function errorCode(error: unknown): string {
  if (hasErrorCode(error)) return String(error.code);
  return error instanceof Error ? error.message : describeThrown(error);
}

/** Returns the message of an error, or any other thrown value as a string. */
export function errorMessage(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
