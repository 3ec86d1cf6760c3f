// Applies timeouts to one HTTP request and classifies its errors, until the response headers
// arrive.
import type { ClientRequest, IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { errorCode } from '@lisping/core';
import { HdfsFailure, invalidResponse } from '../failure.ts';
import type { RetryConfig } from '../options.ts';

/** Status and headers of a response. The caller must read or destroy the body. */
export interface HttpResponse {
  /** The responding server, as `host:port`. */
  readonly from: string;
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: IncomingMessage;
}

export interface Exchange {
  /** Rejects with an HdfsFailure. */
  readonly response: Promise<HttpResponse>;
  /**
   * Restarts the timeout for the next phase: the server accepting bytes, the response, or the
   * caller's data source (which has no timeout).
   */
  enterPhase(next: Phase): void;
}

type Phase = 'bytes' | 'response' | 'source';

/** Starts the timeouts of a newly created request. The caller sends the request. */
export function beginExchange(request: ClientRequest, to: string, retry: RetryConfig): Exchange {
  let connected = false;
  let timer: NodeJS.Timeout | undefined;
  const waitFor = (what: string, ms: number): void => {
    clearTimeout(timer);
    timer = setTimeout(() => request.destroy(timeoutError(to, what, ms, connected)), ms);
  };
  let phase: Phase = 'response';
  const enterPhase = (next: Phase): void => {
    phase = next;
    if (!connected) return; // the connect timeout still applies
    if (next === 'bytes') waitFor('the server to accept data', retry.idleTimeoutMs);
    else if (next === 'response') waitFor('a response', retry.responseTimeoutMs);
    else clearTimeout(timer);
  };
  waitFor('a connection', retry.connectTimeoutMs);
  request.once('socket', (socket) => {
    const isUp = (): void => {
      connected = true;
      enterPhase(phase);
    };
    if (!socket.connecting) isUp();
    // A TLS socket is usable only at `secureConnect`, which follows `connect`.
    else socket.once('encrypted' in socket ? 'secureConnect' : 'connect', isUp);
  });
  const response = new Promise<HttpResponse>((resolve, reject) => {
    request.once('response', (body) => {
      clearTimeout(timer);
      resolve({ from: to, status: body.statusCode ?? 0, headers: body.headers, body });
    });
    // Not `once`: destroying a request that has already failed can emit another error.
    request.on('error', (error) => {
      clearTimeout(timer);
      reject(connectionError(error, to, connected));
    });
  });
  response.catch(() => undefined); // an upload awaits the response only after sending its body
  return { response, enterPhase };
}

function timeoutError(to: string, what: string, ms: number, indeterminate: boolean): HdfsFailure {
  const message = `Timed out after ${ms / 1000} s waiting for ${what} (${to})`;
  return new HdfsFailure('LISPING_E_NETWORK', message, { retryAction: 'retry', indeterminate });
}

function connectionError(error: Error, to: string, connected: boolean): HdfsFailure {
  if (error instanceof HdfsFailure) return error;
  const code = errorCode(error);
  if (code.startsWith('HPE_')) return invalidResponse(to, `not HTTP (${code})`);
  if (isTlsFailure(error)) return tlsError(error, to);
  const message = connected
    ? `Lost the connection to ${to} (${code})`
    : `Cannot connect to ${to} (${code})`;
  const details = { retryAction: 'retry', indeterminate: connected, cause: error } as const;
  return new HdfsFailure('LISPING_E_NETWORK', message, details);
}

export const TLS_HINT =
  "Check that the port serves HTTPS under this host name. The certificate of a private authority must be in the PEM file that NODE_EXTRA_CA_CERTS names, since Java's trust store is not read.";

/** Returns true if Node's error for a connection comes from the TLS handshake. */
export function isTlsFailure(error: unknown): boolean {
  return /CERT|SELF_SIGNED|UNABLE_TO_|ERR_TLS|ERR_SSL|EPROTO/.test(errorCode(error));
}

function tlsError(error: Error, to: string): HdfsFailure {
  return new HdfsFailure('LISPING_E_NETWORK', `TLS handshake with ${to} failed: ${error.message}`, {
    retryAction: 'fail',
    hint: TLS_HINT,
    cause: error,
  });
}
