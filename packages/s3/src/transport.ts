// Sends HTTP requests to S3 or to a REST catalog. It honors HTTPS_PROXY, HTTP_PROXY and NO_PROXY,
// as the AWS CLI does. It uses node:http instead of fetch, which would decompress an object that is
// stored with a Content-Encoding.
import http, { type IncomingMessage } from 'node:http';
import https from 'node:https';
import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { LispingError } from '@lisping/core';
import { getProxyForUrl } from 'proxy-from-env';
import type { Backoff } from './backoff.ts';

/** The default high-water mark is less than one socket read, so every chunk would pause. */
const SOCKETS = { keepAlive: true, highWaterMark: 256 * 1024 };
const FIRST_CONNECT_TIMEOUT_MS = 5000;

interface Message {
  readonly method: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: Uint8Array | string | null | undefined;
  readonly signal?: AbortSignal | undefined;
}

export class Transport {
  readonly #agentsByOrigin = new Map<string, http.Agent>();
  readonly #idleTimeoutMs: number;
  readonly #backoff: Backoff;

  /** `backoff` learns whether the server has been reached. */
  constructor(idleTimeoutMs: number, backoff: Backoff) {
    this.#backoff = backoff;
    this.#idleTimeoutMs = idleTimeoutMs;
  }

  /**
   * Makes one attempt. It follows no redirect, which could send the credentials to another host.
   */
  async send(url: URL, { method, headers, body, signal }: Message): Promise<IncomingMessage> {
    const agent = this.#agentsByOrigin.get(url.origin) ?? (await this.#addAgent(url));
    const module = url.protocol === 'https:' ? https : http;
    return await new Promise((resolve, reject) => {
      const options = { method, headers, agent, signal, timeout: this.#idleTimeoutMs };
      const sent = module.request(url, options, resolve).on('error', reject);
      const giveUp = (): void => {
        const error = Object.assign(new Error('timed out'), { code: 'ETIMEDOUT' });
        sent.destroy(error);
        reject(error);
      };
      // The idle timeout does not cover the wait for a proxy's tunnel, and is too long for an
      // address that may be wrong.
      const connectMs = this.#backoff.isUntried ? FIRST_CONNECT_TIMEOUT_MS : this.#idleTimeoutMs;
      const connectTimer = setTimeout(giveUp, connectMs).unref();
      const onConnected = (socket: Socket): void => {
        clearTimeout(connectTimer);
        // A connection to a proxy says nothing about the server, unless it carries TLS through a
        // tunnel.
        const isTunnel = url.protocol === 'https:' && socket instanceof TLSSocket;
        if (isTunnel || !('proxy' in agent)) this.#backoff.recordConnection();
      };
      sent.on('socket', (socket) => whenConnected(socket, () => onConnected(socket)));
      sent.on('response', (response) => {
        clearTimeout(connectTimer);
        this.#record(response);
      });
      sent.on('timeout', giveUp).on('close', () => clearTimeout(connectTimer));
      sent.end(body);
    });
  }

  close(): void {
    this.#backoff.close();
    for (const agent of this.#agentsByOrigin.values()) agent.destroy();
  }

  #record({ statusCode = 0, headers }: IncomingMessage): void {
    const isFromProxy = statusCode === 502 || statusCode === 504 || 'x-squid-error' in headers;
    if (statusCode < 500 && statusCode !== 429) this.#backoff.recordSuccess();
    else if (!isFromProxy) this.#backoff.recordConnection();
  }

  async #addAgent(url: URL): Promise<http.Agent> {
    const created = await createAgent(url);
    // A concurrent request may have added an agent meanwhile.
    const agent = this.#agentsByOrigin.get(url.origin) ?? created;
    this.#agentsByOrigin.set(url.origin, agent);
    return agent;
  }
}

/**
 * With TLS, a connection counts only after the handshake, since waiting does not fix a certificate.
 */
function whenConnected(socket: Socket, callback: () => void): void {
  if (socket instanceof TLSSocket && !socket.getPeerFinished())
    socket.once('secureConnect', callback);
  else if (socket.connecting) socket.once('connect', callback);
  else callback();
}

async function createAgent({ origin, protocol }: URL): Promise<http.Agent> {
  const proxy = getProxyForUrl(origin);
  const isSecure = protocol === 'https:';
  if (proxy === '') return isSecure ? new https.Agent(SOCKETS) : new http.Agent(SOCKETS);
  // The error does not quote the URL, which may hold a password.
  if (!/^https?:/i.test(proxy) || !URL.canParse(proxy))
    throw new LispingError('LISPING_E_CONFIG', `The proxy for ${origin} is invalid`, {
      hint: `Set ${isSecure ? 'HTTPS_PROXY' : 'HTTP_PROXY'} to a URL such as http://HOST:PORT.`,
    });
  if (isSecure) {
    const { HttpsProxyAgent } = await import('https-proxy-agent');
    return new HttpsProxyAgent(proxy, SOCKETS);
  }
  const { HttpProxyAgent } = await import('http-proxy-agent');
  return new HttpProxyAgent(proxy, SOCKETS);
}
