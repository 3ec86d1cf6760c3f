// Authenticates requests to Hadoop's web servers with SPNEGO (RFC 4559). A server answers a valid
// token with a cookie, which authenticates all later requests of this process to the same origin.
import type { IncomingHttpHeaders } from 'node:http';
import { cookiesFromCurl } from './curl.ts';
import { withToken } from './gssapi.ts';
import { isKerberosError, kerberosError, rejectedError } from './kerberos-error.ts';

type Headers = Readonly<Record<string, string>>;

interface Response {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
}

/** The `hadoop.auth` cookie of each origin. Cookies are secrets. */
const cookies = new Map<string, string>();

/** The negotiation in progress with each origin. It rejects only with LISPING_E_KERBEROS. */
const negotiations = new Map<string, Promise<void>>();

/**
 * Sends a request to `url`, and repeats it with a Kerberos ticket if the server asks for one.
 * `send` must add the given headers and must not follow redirects. `discard` releases a response
 * that is not returned.
 *
 * @throws LISPING_E_KERBEROS, and the errors of `send`.
 */
export async function sendAuthenticated<R extends Response>(
  url: URL,
  send: (headers: Headers) => Promise<R>,
  discard: (response: R) => void = () => undefined,
): Promise<R> {
  const { origin } = url;
  for (;;) {
    const cookie = cookies.get(origin);
    const response = await send(cookieHeader(url));
    const isChallenge = /\bNegotiate\b/i.test(response.headers['www-authenticate'] ?? '');
    if (response.status !== 401 || !isChallenge) return response;
    discard(response);
    // Concurrent requests share one negotiation.
    await negotiations.get(origin);
    if (cookies.get(origin) === cookie) break;
  }
  const response = negotiate(url, send, discard);
  const negotiation = response.then(
    () => undefined,
    (error: unknown) => {
      if (isKerberosError(error)) throw error;
    },
  );
  negotiations.set(origin, negotiation);
  await negotiation.finally(() => negotiations.delete(origin));
  return await response;
}

async function negotiate<R extends Response>(
  url: URL,
  send: (headers: Headers) => Promise<R>,
  discard: (response: R) => void,
): Promise<R> {
  const negotiated = await withToken(url, async (token, verify) => {
    const response = await send({ Authorization: `Negotiate ${token}` });
    const { status, headers } = response;
    const reply = /\bNegotiate +([\w+/=]+)/i.exec(headers['www-authenticate'] ?? '')?.[1];
    if (status !== 401 && reply !== undefined && (await verify(reply))) {
      keepCookie(url, headers['set-cookie'] ?? []);
      return response;
    }
    if (status >= 500) return response; // a proxy's error, which the caller may retry
    discard(response);
    throw status === 401 || status === 403 ? rejectedError(url) : unverifiedError(url);
  });
  if (negotiated !== null) return negotiated;
  keepCookie(url, await cookiesFromCurl(url));
  return await send(cookieHeader(url));
}

function unverifiedError(url: URL): Error {
  return kerberosError(
    url,
    `it did not prove that it is HTTP/${url.hostname}`,
    'Check the address, and that no proxy removes the WWW-Authenticate header from responses.',
  );
}

/** Hadoop also sends an empty cookie, to delete an invalid one. */
function keepCookie({ origin }: URL, setCookie: readonly string[]): void {
  for (const header of setCookie) {
    const cookie = /^hadoop\.auth="?[^";][^;]*/.exec(header)?.[0];
    if (cookie !== undefined) cookies.set(origin, cookie);
  }
}

/** The Cookie header for `url`. Empty unless this process has authenticated to its origin. */
export function cookieHeader({ origin }: URL): Headers {
  const cookie = cookies.get(origin);
  return cookie === undefined ? {} : { Cookie: cookie };
}

/**
 * The Kerberos principal as which this process has authenticated to the origin of `url`, or by
 * default to any server. Null if it has not.
 */
export function principalAt(url?: string): string | null {
  const [origin = ''] = url === undefined ? cookies.keys() : [URL.parse(url)?.origin];
  return /&p=([^&]+)/.exec(cookies.get(origin) ?? '')?.[1] ?? null;
}
