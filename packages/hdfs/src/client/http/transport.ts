// Sends the requests of WebHDFS, with the headers that Hadoop's servers require.
import { checkServerIdentity, type ConnectionOptions } from 'node:tls';
import { HttpClient, type HttpRequest, type Uploaded } from '@lisping/http';
import { awaitResponse, type HttpResponse } from './exchange.ts';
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
  /** Sends a request without a body. */
  call(call: Call): Promise<HttpResponse>;
  /**
   * Sends a request with a body. A DataNode sends `100 Continue` before it asks the NameNode to
   * create the file, so only the response shows that the file exists.
   */
  upload(call: Call, source: ByteSource): Promise<Uploaded & { readonly response: HttpResponse }>;
  close(): void;
}

export function openTransport(retry: RetryConfig, tls: TlsOptions): Transport {
  const client = new HttpClient({ agent: tls });
  const toRequest = ({ method, server, target, credentials, signal }: Call): HttpRequest => ({
    method,
    server: { ...server, hostname: server.host },
    target,
    signal,
    timeouts: retry,
    tls: server.ownName === undefined ? undefined : acceptEitherName(server.ownName, server.host),
    headers: {
      'X-XSRF-HEADER': 'lisping', // required by clusters with CSRF protection, with any value
      // HttpFS requires this content type on a write, even when it only redirects.
      ...(method !== 'GET' && { 'Content-Type': 'application/octet-stream' }),
      ...credentials,
    },
  });
  return {
    call: (call) => awaitResponse(client.send(toRequest(call)), authorityOf(call.server)),
    upload: async (call, source) => {
      const request = toRequest(call);
      const { response, uploaded } = await client.begin({
        ...request,
        headers: { ...request.headers, Expect: '100-continue' },
        body: typeof source === 'function' ? openLater(source) : source,
      });
      return {
        ...(await uploaded),
        response: await awaitResponse(response, authorityOf(call.server)),
      };
    },
    close: () => client.close(),
  };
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
