// Sends requests to S3 or to a REST catalog, and tells their `Backoff` whether the server is up.
import type { IncomingMessage } from 'node:http';
import type { Backoff } from './backoff.ts';
import { HttpClient, type HttpRequest } from './client.ts';

/** The usual timeout is too long for an address that may be wrong. */
const FIRST_CONNECT_TIMEOUT_MS = 5000;

export class Transport {
  readonly #client = new HttpClient({ usesProxy: true });
  readonly #timeoutMs: number;
  readonly #backoff: Backoff;

  constructor(timeoutMs: number, backoff: Backoff) {
    this.#timeoutMs = timeoutMs;
    this.#backoff = backoff;
  }

  /** Makes one attempt. */
  async send(
    url: URL,
    { method, headers, body, signal }: Pick<HttpRequest, 'method' | 'headers' | 'body' | 'signal'>,
  ): Promise<IncomingMessage> {
    const backoff = this.#backoff;
    const timeouts = {
      connectTimeoutMs: backoff.isUntried ? FIRST_CONNECT_TIMEOUT_MS : this.#timeoutMs,
      responseTimeoutMs: this.#timeoutMs,
      idleTimeoutMs: this.#timeoutMs,
    };
    const address = { server: url, target: url.pathname + url.search };
    const onConnect = (): void => backoff.recordConnection();
    const response = await this.#client.send({
      ...address,
      method,
      headers,
      body,
      signal,
      timeouts,
      onConnect,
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
