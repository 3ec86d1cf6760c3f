// The error of a failed exchange. Each service turns it into one of its own errors.
import { errorCode, errorMessage } from '@lisping/core';

/** What a request had been waiting for when its time ran out. */
export interface Timeout {
  /** Completes "waiting for", as in `a connection`. */
  readonly awaited: string;
  readonly milliseconds: number;
}

export class HttpError extends Error {
  /** Node's code, such as ECONNREFUSED. */
  readonly code: string;
  /** If false, the server cannot have received the request. */
  readonly hasConnected: boolean;
  readonly timeout: Timeout | null;

  constructor(reason: Error | Timeout, hasConnected: boolean) {
    const cause = 'awaited' in reason ? undefined : reason;
    // With several addresses for one name, Node's own message is empty.
    const first: unknown = cause instanceof AggregateError ? cause.errors[0] : cause;
    super(cause === undefined ? 'timed out' : errorMessage(first), { cause });
    this.code = cause === undefined ? 'ETIMEDOUT' : errorCode(cause);
    this.hasConnected = hasConnected;
    this.timeout = 'awaited' in reason ? reason : null;
  }
}

/** Returns true if the error of a connection comes from the TLS handshake. */
export function isTlsFailure(error: unknown): boolean {
  return /CERT|SELF_SIGNED|UNABLE_TO_|ERR_TLS|ERR_SSL|EPROTO/.test(errorCode(error));
}
