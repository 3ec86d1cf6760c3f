// The client side of the data plane: HTTP requests over pooled TLS connections.
import type { IncomingMessage, OutgoingHttpHeaders } from 'node:http';
import { Agent, request } from 'node:https';
import { Readable } from 'node:stream';
import { LispingError, parseJson } from '@lisping/core';
import { errorCodeSchema } from '@lisping/protocol';
import * as v from 'valibot';
import { parseEndpoint } from './address.ts';
import { connectionError } from './errors.ts';
import type { Secret } from './secret.ts';
import { clientTlsOptions } from './tls.ts';

/** A transfer fails if no byte moves for this long. */
export const IDLE_TIMEOUT_MS = 30_000;
const JSON_BYTES_MAX = 32 * 1024 * 1024;

export interface HttpRequest {
  readonly method: string;
  readonly path: string;
  readonly headers?: OutgoingHttpHeaders;
  /** If an iterable throws, the request fails with that error. */
  readonly body?: string | Uint8Array | AsyncIterable<Uint8Array>;
  readonly signal?: AbortSignal | undefined;
  /** [default: 30 s] */
  readonly idleTimeoutMs?: number;
}

/** Sends requests to the nodes of one cluster. It never retries. */
export class HttpClient {
  readonly #agent: Agent;

  constructor(secret: Secret) {
    this.#agent = new Agent({
      ...clientTlsOptions(secret),
      keepAlive: true,
      noDelay: true,
      timeout: IDLE_TIMEOUT_MS,
      maxFreeSockets: 16,
      maxCachedSessions: 0,
    });
  }

  /**
   * Resolves to a successful response, whose body the caller must read or destroy.
   *
   * @throws The server's error, a {@link connectionError}, or the reason of `signal`.
   */
  request(endpoint: string, options: HttpRequest): Promise<IncomingMessage> {
    const { body, signal, idleTimeoutMs = IDLE_TIMEOUT_MS, ...head } = options;
    return new Promise((resolve, reject) => {
      const outgoing = request({
        ...parseEndpoint(endpoint),
        ...head,
        agent: this.#agent,
        timeout: idleTimeoutMs,
        signal,
      });
      outgoing.on('timeout', () => outgoing.destroy(new Error('timed out')));
      outgoing.on('error', (error) => {
        reject(signal?.aborted === true ? signal.reason : connectionError(endpoint, error));
      });
      outgoing.on('response', (response) => {
        if ((response.statusCode ?? 0) < 300) return resolve(response);
        void responseError(endpoint, response)
          .then(reject)
          .finally(() => outgoing.writableEnded || outgoing.destroy());
      });
      if (typeof body !== 'object' || body instanceof Uint8Array) return void outgoing.end(body);
      const source = Readable.from(body, { objectMode: false }).on('error', (error) => {
        reject(error);
        outgoing.destroy();
      });
      source.pipe(outgoing.on('close', () => source.destroy()));
    });
  }

  /** Sends a request and validates its JSON response. */
  async json<T>(
    endpoint: string,
    options: HttpRequest,
    schema: v.GenericSchema<unknown, T>,
  ): Promise<T> {
    const response = await this.request(endpoint, options);
    try {
      return v.parse(schema, await readJson(response));
    } catch (error) {
      options.signal?.throwIfAborted();
      throw connectionError(endpoint, error);
    }
  }

  /** Closes all connections. */
  close(): void {
    this.#agent.destroy();
  }
}

const errorSchema = v.object({ code: errorCodeSchema, message: v.string(), hint: v.string() });

/** Reads the error in an unsuccessful response. */
export async function responseError(
  endpoint: string,
  response: IncomingMessage,
): Promise<LispingError> {
  const body = await readJson(response).catch(() => undefined);
  if (v.is(errorSchema, body))
    return new LispingError(body.code, body.message, { hint: body.hint });
  return connectionError(endpoint, `HTTP status ${response.statusCode}`);
}

/** Reads a JSON body. Resolves to undefined if it is malformed or too large. */
export async function readJson(body: AsyncIterable<Uint8Array>): Promise<unknown> {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of body) {
    bytes += chunk.length;
    if (bytes > JSON_BYTES_MAX) return undefined;
    chunks.push(chunk);
  }
  return parseJson(Buffer.concat(chunks).toString());
}
