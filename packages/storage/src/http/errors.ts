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

export const TLS_HINT =
  "Check that the port serves HTTPS under this host name. The certificate of a private authority must be in the PEM file that NODE_EXTRA_CA_CERTS names, since Java's trust store is not read. The server's administrator must replace a certificate that has expired or is too weak, such as one with an RSA key of less than 2,048 bits.";

/**
 * Returns true if Node has refused a certificate. The pattern covers the "X509 certificate error
 * codes" of `node:tls`. Any other reason, such as a weak key, has the code UNSPECIFIED.
 */
export function isRefusedCertificate(error: unknown): boolean {
  return /CERT|CRL|^UNABLE_TO_|^(INVALID_(CA|PURPOSE)|PATH_LENGTH_EXCEEDED|HOSTNAME_MISMATCH|UNSPECIFIED)$/.test(
    errorCode(error),
  );
}

/** Returns true if the error of a connection comes from the TLS handshake. */
export function isTlsFailure(error: unknown): boolean {
  return isRefusedCertificate(error) || /ERR_TLS|ERR_SSL|EPROTO/.test(errorCode(error));
}
