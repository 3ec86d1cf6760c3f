// Sends single HTTP requests over pooled connections. It never retries, since only a service knows
// what is safe to repeat, and it follows no redirect, which could send credentials to another host.
import http, { type OutgoingHttpHeaders } from 'node:http';
import https from 'node:https';
import { TLSSocket, type ConnectionOptions } from 'node:tls';
import { LispingError } from '@lisping/core';
import { getProxyForUrl } from 'proxy-from-env';
import { beginExchange, type HttpResponse, type Timeouts } from './exchange.ts';
import { upload, type Uploaded } from './upload.ts';

/** The default high-water mark is less than one socket read, so every chunk would pause. */
const SOCKETS = { keepAlive: true, highWaterMark: 256 * 1024 };

/** A URL fits, but cannot hold the zone of an IPv6 address. */
interface Server {
  readonly protocol: string;
  /** An IPv6 address may be in brackets. */
  readonly hostname: string;
  readonly port: string | number;
}

export interface HttpRequest {
  readonly method: string;
  readonly server: Server;
  /** The encoded path and query. It is sent unmodified, whereas a URL would be normalized. */
  readonly target: string;
  readonly headers?: OutgoingHttpHeaders | undefined;
  /** If an iterable throws, the request fails with that error. */
  readonly body?: string | Parameters<typeof upload>[2] | null | undefined;
  readonly timeouts: Timeouts;
  /** Cancels the request and its response. */
  readonly signal?: AbortSignal | undefined;
  readonly tls?: ConnectionOptions | undefined;
  /** Called once the server itself, and not only a proxy, has accepted a connection. */
  readonly onConnect?: () => void;
}

interface ClientOptions {
  /** The options of direct connections. */
  readonly agent?: https.AgentOptions;
  /** Whether to honor HTTPS_PROXY, HTTP_PROXY and NO_PROXY, as the AWS CLI does. */
  readonly usesProxy?: boolean;
}

export class HttpClient {
  readonly #options: ClientOptions;
  /** By the protocol of the server, and the proxy. */
  readonly #agents = new Map<string, http.Agent>();

  constructor(options: ClientOptions = {}) {
    this.#options = options;
  }

  /** Resolves to a response of any status. @throws An `HttpError`, or the error of the body. */
  async send(request: HttpRequest): Promise<HttpResponse> {
    const { response, uploaded } = await this.begin(request);
    uploaded.catch(() => undefined); // the response has the same error
    return await response;
  }

  /** Like `send`, for a caller that must know how much of the body was sent. */
  async begin(
    request: HttpRequest,
  ): Promise<{ response: Promise<HttpResponse>; uploaded: Promise<Uploaded> }> {
    const { method, server, target, timeouts, signal, tls } = request;
    const body = typeof request.body === 'string' ? Buffer.from(request.body) : request.body;
    const isSecure = server.protocol === 'https:';
    const proxy = this.#options.usesProxy === true ? getProxyForUrl(originOf(server)) : '';
    const agent = await this.#agentFor(server, proxy);
    const length = body instanceof Uint8Array && { 'content-length': body.length };
    const headers = { ...length, ...request.headers };
    const host = server.hostname.replaceAll(/^\[|\]$/g, '');
    const options = { ...tls, method, path: target, headers, agent, signal };
    const outgoing = (isSecure ? https : http).request({ ...options, host, port: server.port });
    // Behind a proxy, only a TLS handshake through the tunnel shows that the server is there.
    const exchange = beginExchange(outgoing, timeouts, () => {
      if (proxy === '' || (outgoing.socket instanceof TLSSocket && isSecure)) request.onConnect?.();
    });
    const { response } = exchange;
    if (body !== undefined && body !== null)
      return { response, uploaded: upload(outgoing, exchange, body) };
    outgoing.end();
    return { response, uploaded: Promise.resolve({ sent: 0, isComplete: true }) };
  }

  /** Closes all connections. */
  close(): void {
    for (const agent of this.#agents.values()) agent.destroy();
  }

  async #agentFor(server: Server, proxy: string): Promise<http.Agent> {
    const key = server.protocol + proxy;
    const known = this.#agents.get(key);
    if (known !== undefined) return known;
    const { Agent } = server.protocol === 'https:' ? https : http;
    const created =
      proxy === ''
        ? new Agent({ ...SOCKETS, ...this.#options.agent })
        : await createProxyAgent(server, proxy);
    // A concurrent request may have added an agent meanwhile.
    const agent = this.#agents.get(key) ?? created;
    this.#agents.set(key, agent);
    return agent;
  }
}

function originOf({ protocol, hostname, port }: Server): string {
  return `${protocol}//${hostname}${port === '' ? '' : `:${port}`}`;
}

async function createProxyAgent(server: Server, proxy: string): Promise<http.Agent> {
  const isSecure = server.protocol === 'https:';
  // The error does not quote the URL, which may hold a password.
  if (!/^https?:/i.test(proxy) || !URL.canParse(proxy))
    throw new LispingError('LISPING_E_CONFIG', `The proxy for ${originOf(server)} is invalid`, {
      hint: `Set ${isSecure ? 'HTTPS_PROXY' : 'HTTP_PROXY'} to a URL such as http://HOST:PORT.`,
    });
  if (isSecure) {
    const { HttpsProxyAgent } = await import('https-proxy-agent');
    return new HttpsProxyAgent(proxy, SOCKETS);
  }
  const { HttpProxyAgent } = await import('http-proxy-agent');
  return new HttpProxyAgent(proxy, SOCKETS);
}
