// Sends the requests of WebHDFS, with the headers that Hadoop's servers require.
import { checkServerIdentity, type ConnectionOptions } from 'node:tls';
import { HttpClient, HttpError } from '@lisping/storage/http';
import { connectionFailure, type HttpResponse } from './exchange.ts';
import type { ByteSource } from '../hdfs.ts';
import type { RetryConfig, TlsOptions } from '../options.ts';
import { authorityOf, type Server } from './server.ts';

/** A request. `target` is the encoded path and query, and is sent unmodified. */
export interface Call {
  readonly method: 'GET' | 'PUT' | 'POST' | 'DELETE';
  readonly server: Server;
  readonly target: string;
  /** The headers that authenticate the request. */
  readonly credentials?: Readonly<Record<string, string>>;
  /** Cancels the request and its response. */
  readonly signal?: AbortSignal;
}

export interface Transport {
  /**
   * Sends a request. With a `source`, a DataNode sends `100 Continue` before it asks the NameNode
   * to create the file, so only the response shows that the file exists.
   */
  call(call: Call, source?: ByteSource): Promise<HttpResponse>;
  close(): void;
}

export function openTransport(retry: RetryConfig, tls: TlsOptions): Transport {
  const client = new HttpClient({ agent: tls });
  const call: Transport['call'] = async ({ server, credentials, ...request }, source) => {
    const { host: hostname, ownName } = server;
    const from = authorityOf(server);
    const headers = {
      'X-XSRF-HEADER': 'lisping', // required by clusters with CSRF protection, with any value
      // HttpFS requires this content type on a write, even when it only redirects.
      ...(request.method !== 'GET' && { 'Content-Type': 'application/octet-stream' }),
      ...(source && { Expect: '100-continue' }),
      ...credentials,
    };
    const body = typeof source === 'function' ? openLater(source) : source;
    const message = { ...request, server: { ...server, hostname }, headers, body, timeouts: retry };
    const names = ownName === undefined ? undefined : acceptEitherName(ownName, hostname);
    try {
      return { ...(await client.send({ ...message, tls: names })), from };
    } catch (error) {
      throw error instanceof HttpError ? connectionFailure(error, from) : error;
    }
  };
  return { call, close: () => client.close() };
}

/** Opens a source only once the server is ready for it. */
async function* openLater(open: Exclude<ByteSource, Uint8Array>): AsyncGenerator<Uint8Array> {
  yield* open();
}

/**
 * Returns the TLS options for a server whose advertised name, `ownName`, the user has mapped to
 * `host`. Its certificate may have either name.
 */
function acceptEitherName(ownName: string, host: string): ConnectionOptions {
  return {
    servername: ownName,
    checkServerIdentity: (_name, certificate) =>
      checkServerIdentity(host, certificate) && checkServerIdentity(ownName, certificate),
  };
}
