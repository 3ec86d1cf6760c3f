// The response to one request, and the failures of getting one.
import { errorCode } from '@lisping/core';
import { HttpError, isTlsFailure, type HttpResponse as AnyResponse } from '@lisping/http';
import { HdfsFailure, invalidResponse } from '../failure.ts';

export const TLS_HINT =
  "Check that the port serves HTTPS under this host name. The certificate of a private authority must be in the PEM file that NODE_EXTRA_CA_CERTS names, since Java's trust store is not read.";

export interface HttpResponse extends AnyResponse {
  /** The responding server, as `host:port`. */
  readonly from: string;
}

/** Awaits the response of the server `from`. @throws An `HdfsFailure` if none arrives. */
export async function awaitResponse(
  response: Promise<AnyResponse>,
  from: string,
): Promise<HttpResponse> {
  try {
    return { ...(await response), from };
  } catch (error) {
    throw error instanceof HttpError ? toFailure(error, from) : error;
  }
}

function toFailure(error: HttpError, to: string): HdfsFailure {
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

/** The failure of a body that has stalled, or has ended before its Content-Length. */
export function interruptedFailure(error: unknown, from: string): HdfsFailure {
  const timeout = error instanceof HttpError ? error.timeout : null;
  const message =
    timeout === null
      ? `The response from ${from} was truncated (${errorCode(error)})`
      : `Timed out after ${timeout.milliseconds / 1000} s waiting for data from ${from}`;
  const details = { retryAction: 'retry', indeterminate: true, cause: error } as const;
  return new HdfsFailure('LISPING_E_HDFS_INTERRUPTED', message, details);
}
