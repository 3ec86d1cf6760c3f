// Records the call site in the user's program that created a node, so that errors about the node
// can point to it.
import {
  declarations,
  InvalidValueError,
  LispingError,
  withSite,
  type ErrorCode,
} from '@lisping/core';

/** One call of a dataset method. */
export interface MethodCall {
  /** The method, such as `filter`. */
  readonly method: string;
  /** The stack trace of the call. */
  readonly site: string;
  /**
   * Set if Lisping has written the method's function, as for `dropNulls()`. `lisping check` tests
   * and blames only the user's functions.
   */
  readonly isFunctionGenerated?: true;
}

/** Captures the stack trace of the dataset method that the user is calling. */
export function currentCall(method: string): MethodCall {
  const sites = declarations()?.sites ?? { known: [], next: 0 };
  const position = sites.next++;
  const site = sites.known[position] ?? new Error().stack ?? '';
  sites.known[position] = site;
  return { method, site };
}

/** Creates an error that points to the call site of a dataset method. */
export function callError(
  { site }: MethodCall,
  code: ErrorCode,
  message: string,
  details: { readonly hint?: string | undefined; readonly cause?: unknown } = {},
): LispingError {
  return withSite(new LispingError(code, message, details), site);
}

/**
 * Rewrites an `InvalidValueError` so that it names the method and its call site. Returns any other
 * error unchanged.
 */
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
