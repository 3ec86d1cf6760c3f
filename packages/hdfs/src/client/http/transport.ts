// Sends single HTTP requests, without following redirects or retrying. It uses node:http instead of
// fetch: a DataNode answers a write with an unsolicited `100 Continue`, which undici treats as a
// broken connection.
import http, { type ClientRequest } from 'node:http';
import https from 'node:https';
import { checkServerIdentity, type ConnectionOptions } from 'node:tls';
import { beginExchange, type HttpResponse } from './exchange.ts';
import type { ByteSource } from '../hdfs.ts';
import type { RetryConfig, TlsOptions } from '../options.ts';
import { authorityOf, type Server } from './server.ts';
import { upload, type Uploaded } from './upload.ts';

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
  /** Sends a request with a body. */
  upload(call: Call, source: ByteSource): Promise<Uploaded>;
  close(): void;
}

/**
 * The default high-water mark, 16 KiB, is less than one socket read, so every chunk would pause.
 */
const SOCKETS = { keepAlive: true, highWaterMark: 256 * 1024 };

export function openTransport(retry: RetryConfig, tls: TlsOptions): Transport {
  const agents = {
    'http:': new http.Agent(SOCKETS),
    'https:': new https.Agent({ ...SOCKETS, ...tls }),
  };
  const begin = (
    { method, server, target, credentials, signal }: Call,
    more: Record<string, string>,
  ): ClientRequest =>
    (server.protocol === 'https:' ? https : http).request({
      agent: agents[server.protocol],
      method,
      host: server.host.replace(/^\[|\]$/g, ''),
      port: server.port,
      ...(server.ownName === undefined ? {} : acceptEitherName(server.ownName, server.host)),
      path: target,
      signal,
      // Clusters with CSRF protection require this header. Its value does not matter.
      headers: { 'X-XSRF-HEADER': 'lisping', ...credentials, ...more },
    });
  return {
    call: async (call) => {
      // HttpFS requires this content type on a write, even when it only redirects.
      const request = begin(call, call.method === 'GET' ? {} : { 'Content-Type': OCTETS });
      const exchange = beginExchange(request, authorityOf(call.server), retry);
      request.end();
      return await exchange.response;
    },
    upload: async (call, source) => {
      const length =
        source instanceof Uint8Array ? { 'Content-Length': String(source.length) } : {};
      const headers = { 'Content-Type': OCTETS, Expect: '100-continue', ...length };
      const request = begin(call, headers);
      const exchange = beginExchange(request, authorityOf(call.server), retry);
      return await upload(request, exchange, source);
    },
    close: () => {
      for (const agent of Object.values(agents)) agent.destroy();
    },
  };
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

const OCTETS = 'application/octet-stream';
