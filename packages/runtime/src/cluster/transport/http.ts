// The client side of the data plane: HTTP requests over pooled TLS connections.
import type { IncomingMessage } from 'node:http';
import { LispingError, parseJson } from '@lisping/core';
import * as http from '@lisping/storage/http';
import { errorCodeSchema } from '@lisping/core/protocol';
import * as v from 'valibot';
import { parseEndpoint } from './address.ts';
import { connectionError } from './errors.ts';
import type { Secret } from './secret.ts';
import { clientTlsOptions } from './tls.ts';

/** A transfer fails if no byte moves for this long. */
export const IDLE_TIMEOUT_MS = 30_000;
const JSON_BYTES_MAX = 32 * 1024 * 1024;

export interface HttpRequest extends Pick<
  http.HttpRequest,
  'method' | 'headers' | 'body' | 'signal'
> {
  readonly path: string;
  /** [default: 30 s] */
  readonly idleTimeoutMs?: number;
}

/** Sends requests to the nodes of one cluster. It never retries. */
export class HttpClient {
  readonly #client: http.HttpClient;

  constructor(secret: Secret) {
    const pool = { timeout: IDLE_TIMEOUT_MS, maxFreeSockets: 16, maxCachedSessions: 0 };
    this.#client = new http.HttpClient({
      agent: { ...clientTlsOptions(secret), ...pool },
    });
  }

  /**
   * Resolves to a successful response, whose body the caller must read or destroy.
   *
   * @throws The server's error, a {@link connectionError}, or the reason of `signal`.
   */
  async request(endpoint: string, options: HttpRequest): Promise<IncomingMessage> {
    const { path: target, idleTimeoutMs = IDLE_TIMEOUT_MS, ...request } = options;
    const { host: hostname, port } = parseEndpoint(endpoint);
    const server = { protocol: 'https:', hostname, port };
    const { status, body } = await this.#client
      .send({ ...request, server, target, timeouts: { idleTimeoutMs } })
      .catch((error: unknown) => {
        request.signal?.throwIfAborted();
        throw error instanceof http.HttpError ? connectionError(endpoint, error) : error;
      });
    if (status >= 300) throw await responseError(endpoint, body);
    return body;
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
    this.#client.close();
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
  return parseJson((await http.readAtMost(body, JSON_BYTES_MAX)) ?? '');
}
