// Sends single HTTP requests over pooled connections. It never retries, since only a service knows
// what is safe to repeat, and it follows no redirect, which could send credentials to another host.
//
// The client is built on `node:http`. `fetch` does not fit: it rejects the unsolicited
// `100 Continue` of a DataNode, blocks some port numbers, and decompresses an object that is stored
// with a `Content-Encoding`. The library `got` has none of these faults, but was slower to start
// and to send small requests, and every task on Hadoop would pay for that.
//
// Only S3 and the REST catalog use a proxy, since a company's proxy rarely reaches its own cluster.
import http, { type IncomingHttpHeaders, type IncomingMessage } from 'node:http';
import https from 'node:https';
import { TLSSocket, type ConnectionOptions } from 'node:tls';
import { LispingError } from '@lisping/core';
import { awaitResponse, type Timeouts } from './exchange.ts';
import { findProxy, type Server } from './proxy.ts';
import { upload, type Body } from './upload.ts';

/** The default high-water mark is less than one socket read, so every chunk would pause. */
const SOCKETS = { keepAlive: true, highWaterMark: 256 * 1024 };

export interface HttpRequest {
  readonly method: string;
  readonly server: Server;
  /** The encoded path and query. It is sent unmodified, whereas a URL would be normalized. */
  readonly target: string;
  readonly headers?: http.OutgoingHttpHeaders | undefined;
  /** If an iterable throws, the request fails with that error. */
  readonly body?: string | Body | null | undefined;
  readonly timeouts: Timeouts;
  /** Cancels the request and its response. */
  readonly signal?: AbortSignal | undefined;
  readonly tls?: ConnectionOptions | undefined;
  /** Called once the server itself, and not only a proxy, has accepted a connection. */
  readonly onConnect?: () => void;
}

/** The caller must read or destroy the body. It throws if it stalls or is cut off. */
export interface HttpResponse {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: IncomingMessage;
  /** The bytes of the request's body, or null if the response has arrived before the last one. */
  readonly sent: number | null;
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
    const { method, server, target, timeouts, signal, tls } = request;
    const body = typeof request.body === 'string' ? Buffer.from(request.body) : request.body;
    const isSecure = server.protocol === 'https:';
    const proxy = this.#options.usesProxy === true ? findProxy(server) : '';
    const agent = await this.#agentFor(server, proxy);
    const length = body instanceof Uint8Array && { 'content-length': body.length };
    const headers = { ...length, ...request.headers };
    const host = server.hostname.replaceAll(/^\[|\]$/g, '');
    // Without `protocol`, a proxy's agent cannot find its idle tunnels, and opens one per request.
    const address = { protocol: server.protocol, host, port: server.port };
    const options = { ...tls, ...address, method, path: target, headers, agent, signal };
    const outgoing = (isSecure ? https : http).request(options);
    // Behind a proxy, only a TLS handshake through the tunnel shows that the server is there.
    const responded = awaitResponse(outgoing, timeouts, () => {
      if (proxy === '' || (outgoing.socket instanceof TLSSocket && isSecure)) request.onConnect?.();
    });
    let sent = 0;
    const uploaded = upload(outgoing, body ?? [], (bytes) => (sent += bytes));
    // A partial body must not look complete to the server, and its connection cannot be reused.
    uploaded.catch(() => outgoing.destroy());
    const reply = await Promise.race([responded, uploaded.then(() => responded)]);
    const isComplete = outgoing.writableEnded || sent === headers['content-length'];
    reply.once('close', () => outgoing.writableFinished || outgoing.destroy());
    return {
      status: reply.statusCode ?? 0,
      headers: reply.headers,
      body: reply,
      sent: isComplete ? sent : null,
    };
  }

  /** Closes all connections. */
  close(): void {
    for (const agent of this.#agents.values()) agent.destroy();
  }

  async #agentFor(server: Server, proxy: string): Promise<http.Agent> {
    const key = server.protocol + proxy;
    const { Agent } = server.protocol === 'https:' ? https : http;
    if (!this.#agents.has(key)) {
      const options = { ...SOCKETS, ...this.#options.agent };
      const created = proxy === '' ? new Agent(options) : await createProxyAgent(server, proxy);
      // A concurrent request may have added an agent meanwhile.
      if (!this.#agents.has(key)) this.#agents.set(key, created);
    }
    return this.#agents.get(key)!;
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
