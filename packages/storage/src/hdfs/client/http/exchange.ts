// The response to one request, and the failures of getting one.
import {
  isTlsFailure,
  TLS_HINT,
  type HttpError,
  type HttpResponse as AnyResponse,
} from '@lisping/storage/http';
import { HdfsFailure, invalidResponse } from '../failure.ts';

export interface HttpResponse extends AnyResponse {
  /** The responding server, as `host:port`. */
  readonly from: string;
}

/** The failure of a request to the server `to` that has got no response. */
export function connectionFailure(error: HttpError, to: string): HdfsFailure {
  const { code, hasConnected, timeout } = error;
  if (code.startsWith('HPE_')) return invalidResponse(to, `not HTTP (${code})`);
  if (isTlsFailure(error)) {
    const message = `TLS handshake with ${to} failed: ${error.message}`;
    return new HdfsFailure('LISPING_E_NETWORK', message, {
      retryAction: 'fail',
      hint: TLS_HINT,
      cause: error,
    });
  }
  const problem = hasConnected ? 'Lost the connection to' : 'Cannot connect to';
  const message =
    timeout === null
      ? `${problem} ${to} (${code})`
      : `Timed out after ${timeout.milliseconds / 1000} s waiting for ${timeout.awaited} (${to})`;
  const details = { retryAction: 'retry', indeterminate: hasConnected, cause: error } as const;
  return new HdfsFailure('LISPING_E_NETWORK', message, details);
}
