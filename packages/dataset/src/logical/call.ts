// The place in the user's program that a node comes from. Errors about the node point there.
import { InvalidValueError, LispingError, withSite, type ErrorCode } from '@lisping/core';

/** One call of a dataset method. */
export interface MethodCall {
  /** The method, such as `filter`. */
  readonly method: string;
  /** The stack trace of the call. */
  readonly site: string;
}

/** Records the call that is in progress. */
export function currentCall(method: string): MethodCall {
  return { method, site: new Error().stack ?? '' };
}

export function callError(
  { site }: MethodCall,
  code: ErrorCode,
  message: string,
  details: { readonly hint?: string | undefined; readonly cause?: unknown } = {},
): LispingError {
  return withSite(new LispingError(code, message, details), site);
}

/** Restates an error about a key, a row or a value. Other errors already name their call. */
export function restateInvalid(
  call: MethodCall,
  what: 'key' | 'row' | 'value',
  error: unknown,
): unknown {
  if (!(error instanceof InvalidValueError)) return error;
  const code = ({ key: 'LISPING_E_KEY', row: 'LISPING_E_ROW', value: error.code } as const)[what];
  const message = `Invalid ${what} in ${call.method}(): ${error.problem}`;
  return callError(call, code, message, { hint: error.hint });
}
