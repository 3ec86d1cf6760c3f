// Sends requests to S3 or to a REST catalog, and tells their `Backoff` whether the server is up.
import type { IncomingMessage } from 'node:http';
import { errorMessage, LispingError } from '@lisping/core';
import type { Backoff } from './backoff.ts';
import { HttpClient, type HttpRequest } from './client.ts';
import { isRefusedCertificate, TLS_HINT } from './errors.ts';

/** The usual timeout is too long for an address that may be wrong. */
const FIRST_CONNECT_TIMEOUT_MS = 5000;

type Message = Pick<HttpRequest, 'method' | 'headers' | 'body' | 'signal'>;

export class Transport {
  readonly #client = new HttpClient({ usesProxy: true });
  readonly #timeoutMs: number;
  readonly #backoff: Backoff;

  constructor(timeoutMs: number, backoff: Backoff) {
    this.#timeoutMs = timeoutMs;
    this.#backoff = backoff;
  }

  /** Makes one attempt. @throws `LISPING_E_NETWORK` if Node refuses the certificate. */
  async send(server: URL, { method, headers, body, signal }: Message): Promise<IncomingMessage> {
    const backoff = this.#backoff;
    const connectTimeoutMs = backoff.isUntried ? FIRST_CONNECT_TIMEOUT_MS : this.#timeoutMs;
    const request = { method, server, target: server.pathname + server.search, headers, body };
    const timeouts = { connectTimeoutMs, idleTimeoutMs: this.#timeoutMs };
    const onConnect = (): void => backoff.recordConnection();
    const response = await this.#client
      .send({ ...request, signal, timeouts, onConnect })
      .catch((cause: unknown) => {
        if (!isRefusedCertificate(cause)) throw cause;
        const message = `TLS handshake with ${server.host} failed: ${errorMessage(cause)}`;
        throw new LispingError('LISPING_E_NETWORK', message, { hint: TLS_HINT, cause });
      });
    const { status } = response;
    const isFromProxy = status === 502 || status === 504 || 'x-squid-error' in response.headers;
    if (status < 500 && status !== 429) backoff.recordSuccess();
    else if (!isFromProxy) backoff.recordConnection();
    return response.body;
  }

  close(): void {
    this.#backoff.close();
    this.#client.close();
  }
}
