// Sends JSON requests to YARN's web servers and the history server, without retries.
import type { IncomingHttpHeaders } from 'node:http';
import { unescape } from 'node:querystring';
import { buffer } from 'node:stream/consumers';
import { errorCode, errorMessage, isLispingError, LispingError, parseJson } from '@lisping/core';
import { redactUrl, sendAuthenticated } from '@lisping/storage/hdfs';
import { HttpClient, HttpError, isTlsFailure, TLS_HINT } from '@lisping/storage/http';
import * as v from 'valibot';

const TIMEOUT_MS = 30_000;
/** It closes an unused connection before Hadoop does, and so needs no `close`. */
const client = new HttpClient({ agent: { timeout: 5000 } });

/** A web server of the cluster, and the user to call it as. */
export interface Service {
  /** Names the server in error messages. */
  readonly name: string;
  /** `http://host:port` */
  readonly url: string;
  /** Sent as `user.name`, because a cluster may reject anonymous requests. */
  readonly user: string;
  /** Replaces the general hint for a server that does not answer. */
  readonly unreachableHint?: string;
}

export interface RestCall {
  readonly method?: 'GET' | 'POST' | 'PUT';
  /** Encoded, with a leading slash. */
  readonly path: string;
  readonly body?: object;
  /** Default: `application/json`. */
  readonly accept?: string;
}

export interface RestResponse {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
  readonly location: string | null;
}

/** @throws LISPING_E_NETWORK if there is no HTTP response, LISPING_E_CONFIG for an invalid URL. */
export async function request(service: Service, call: RestCall): Promise<RestResponse> {
  const { name, url, user } = service;
  const address = URL.parse(url + call.path);
  if (address === null) {
    throw new LispingError('LISPING_E_CONFIG', `Invalid ${name} URL "${redactUrl(url)}"`, {
      hint: `Use the ${name}'s web address, in the form http://HOST:PORT.`,
    });
  }
  address.searchParams.set('user.name', user);
  try {
    return await sendAuthenticated(address, (headers) => exchange(address, call, headers));
  } catch (error) {
    if (isLispingError(error)) throw error;
    const reason = reasonOf(error);
    if (reason.startsWith('HPE_')) {
      const message = `The server at ${redactUrl(url)} does not speak HTTP (${reason})`;
      throw new LispingError('LISPING_E_NETWORK', message, {
        hint: `Use the ${name}'s web port, not its RPC port.`,
        cause: error,
      });
    }
    const message = `Cannot connect to the ${name} at ${redactUrl(url)} (${reason})`;
    const hint =
      service.unreachableHint ??
      `Check its web address, that the ${name} is running, and that no firewall blocks it.`;
    throw new LispingError('LISPING_E_NETWORK', message, {
      hint: isTlsFailure(error) ? TLS_HINT : hint,
      cause: error,
    });
  }
}

async function exchange(
  url: URL,
  { method = 'GET', body, accept = 'application/json' }: RestCall,
  credentials: Readonly<Record<string, string>>,
): Promise<RestResponse> {
  const response = await client.send({
    method,
    server: url,
    target: url.pathname + url.search,
    headers: {
      ...basicAuthorization(url),
      ...credentials,
      Accept: accept,
      'X-XSRF-HEADER': 'lisping', // required by clusters with CSRF protection
      ...(body && { 'Content-Type': 'application/json' }),
    },
    body: body && JSON.stringify(body),
    timeouts: { idleTimeoutMs: TIMEOUT_MS },
  });
  const { status, headers } = response;
  const text = String(await buffer(response.body));
  return { status, headers, text, location: headers.location ?? null };
}

/** Returns the header for the user and the password in a URL, which a reverse proxy may ask for. */
function basicAuthorization({ username, password }: URL): { Authorization?: string } {
  if (username === '' && password === '') return {};
  const login = Buffer.from(unescape(`${username}:${password}`));
  return { Authorization: `Basic ${login.toString('base64')}` };
}

/** Parses a JSON response. Returns null if it does not match the schema. */
export function parseResponse<T>(
  schema: v.GenericSchema<unknown, T>,
  { text }: RestResponse,
): T | null {
  const parsed = v.safeParse(schema, parseJson(text));
  return parsed.success ? parsed.output : null;
}

/** The message of an error response on one line: Hadoop's exception, or the start of the body. */
export function errorText(response: RestResponse): string {
  const remote = parseResponse(REMOTE, response);
  const text = remote === null ? response.text : remote.RemoteException.message;
  const line = text.replaceAll(/\s+/g, ' ').trim();
  return line.length > 300 ? `${line.slice(0, 300)}…` : line;
}

const REMOTE = v.object({ RemoteException: v.object({ message: v.string() }) });

/** Node's error code, such as ECONNREFUSED, or a description of a timeout or a TLS failure. */
export function reasonOf(error: unknown): string {
  if (isTlsFailure(error)) return `TLS handshake failed: ${errorMessage(error).trim()}`;
  const hasTimedOut = error instanceof HttpError && error.timeout !== null;
  return hasTimedOut ? `no response within ${TIMEOUT_MS / 1000} s` : errorCode(error);
}
