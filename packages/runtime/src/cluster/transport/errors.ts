// Classifies the errors of Node's network calls.
import { errorCode, errorMessage, isLispingError, LispingError } from '@lisping/core';

/** The TLS alerts with which OpenSSL versions reject a different pre-shared key. */
const WRONG_KEY = /alert (illegal parameter|decrypt error)/;
/** A server that answers with a certificate has not proved that it knows the secret. */
const CERTIFICATE = /CERT|UNABLE_TO_VERIFY/;

/**
 * Converts the failure of a connection to `endpoint` into LISPING_E_CLUSTER_SECRET or
 * LISPING_E_CLUSTER_UNREACHABLE.
 */
export function connectionError(endpoint: string, cause: unknown): LispingError {
  if (isLispingError(cause)) return cause;
  const text = errorMessage(cause);
  const code = errorCode(cause);
  if (WRONG_KEY.test(text) || CERTIFICATE.test(code)) {
    const message = `The server at ${endpoint} does not have the same secret`;
    return new LispingError('LISPING_E_CLUSTER_SECRET', message, { cause });
  }
  const reason = /^(EPROTO|ERR_SSL)/.test(code)
    ? 'it is not a Lisping node'
    : code.replace('ETIMEDOUT', 'timed out');
  const message = `Cannot reach ${endpoint} (${reason})`;
  return new LispingError('LISPING_E_CLUSTER_UNREACHABLE', message, { cause });
}

/**
 * Returns whether a request to a node that has authenticated before is worth retrying. That
 * includes a wrong secret, which any process can claim while it holds the node's port.
 */
export function isTransient(error: unknown): boolean {
  return ['LISPING_E_CLUSTER_UNREACHABLE', 'LISPING_E_CLUSTER_SECRET'].includes(errorCode(error));
}
