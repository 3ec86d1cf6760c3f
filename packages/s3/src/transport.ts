// Sends HTTP requests to S3 or to a REST catalog. It honors HTTPS_PROXY, HTTP_PROXY and NO_PROXY, as the AWS CLI does.
// It uses node:http instead of fetch, which would decompress an object that is stored with a Content-Encoding.
import http, { type IncomingMessage } from 'node:http';
import https from 'node:https';
import { LispingError } from '@lisping/core';
import { getProxyForUrl } from 'proxy-from-env';

/** The default high-water mark is less than one socket read, so every chunk would pause. */
const SOCKETS = { keepAlive: true, highWaterMark: 256 * 1024 };

interface Message {
  readonly method: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: Uint8Array | string | null | undefined;
 readonly signal?: AbortSignal | undefined;
}

export class Transport {
  readonly #agentsByOrigin = new Map<string, http.Agent>();
  readonly #idleTimeoutMs: number;

  constructor(idleTimeoutMs: number) {
    this.#idleTimeoutMs = idleTimeoutMs;
  }

  /** Makes one attempt. It follows no redirect, which could send the credentials to another host. */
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
      // The request has no socket that could time out until a proxy has opened its tunnel.
      const tunnelTimer = setTimeout(giveUp, this.#idleTimeoutMs).unref();
      sent.on('socket', () => clearTimeout(tunnelTimer)).on('timeout', giveUp);
      sent.end(body);
    });
  }

  close(): void {
    for (const agent of this.#agentsByOrigin.values()) agent.destroy();
  }

  async #addAgent(url: URL): Promise<http.Agent> {
    const created = await createAgent(url);
    // A concurrent request may have added an agent meanwhile.
    const agent = this.#agentsByOrigin.get(url.origin) ?? created;
    this.#agentsByOrigin.set(url.origin, agent);
    return agent;
  }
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
