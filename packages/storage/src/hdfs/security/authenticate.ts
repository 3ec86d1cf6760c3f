// Authenticates requests to Hadoop's web servers with SPNEGO (RFC 4559). A server answers a valid
// token with a cookie, which authenticates all later requests of the session to the same origin.
import { AsyncLocalStorage } from 'node:async_hooks';
import type { IncomingHttpHeaders } from 'node:http';
import { cookiesFromCurl } from './curl.ts';
import { withToken } from './gssapi.ts';
import { isKerberosError, kerberosError, rejectedError } from './kerberos-error.ts';

type Headers = Readonly<Record<string, string>>;

interface Response {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
}

/** The authentication state of one user. */
class Session {
  /** Locates the ticket cache and the Kerberos configuration. */
  readonly environment: NodeJS.ProcessEnv;
  /** The `hadoop.auth` cookie of each origin. Cookies are secrets. */
  readonly cookies = new Map<string, string>();
  /** The negotiation in progress with each origin. It rejects only with LISPING_E_KERBEROS. */
  readonly negotiations = new Map<string, Promise<void>>();

  constructor(environment: NodeJS.ProcessEnv) {
    this.environment = environment;
  }
}

const sessions = new AsyncLocalStorage<Session>();
/**
 * The session of requests outside `withKerberosSession`. It suffices for the command line, where a
 * process has one user.
 */
const processSession = new Session(process.env);
const currentSession = (): Session => sessions.getStore() ?? processSession;

/**
 * Runs `action` so that its requests authenticate with the ticket cache of `environment`, and share
 * no cookie with earlier or concurrent calls, which may belong to another user.
 */
export function withKerberosSession<T>(environment: NodeJS.ProcessEnv, action: () => T): T {
  return sessions.run(new Session(environment), action);
}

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
  const { cookies, negotiations } = currentSession();
  const sentCookie = cookies.get(origin);
  const challenge = await send(cookieHeader(url));
  if (!asksForTicket(challenge)) return challenge;
  discard(challenge);

  // Concurrent requests share one negotiation. If another request got a cookie meanwhile, use it.
  await negotiations.get(origin);
  const hasNewCookie = cookies.get(origin) !== sentCookie;
  if (hasNewCookie) return await sendAuthenticated(url, send, discard);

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

function asksForTicket({ status, headers }: Response): boolean {
  return status === 401 && /\bNegotiate\b/i.test(headers['www-authenticate'] ?? '');
}

async function negotiate<R extends Response>(
  url: URL,
  send: (headers: Headers) => Promise<R>,
  discard: (response: R) => void,
): Promise<R> {
  const { environment } = currentSession();
  const negotiated = await withToken(url, environment, async (token, verify) => {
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
  keepCookie(url, await cookiesFromCurl(url, environment));
  return await send(cookieHeader(url));
}

function unverifiedError(url: URL): Error {
  return kerberosError(
    url,
    `it did not prove that it is HTTP/${url.hostname}`,
    'Check the address, and that no proxy removes the WWW-Authenticate header from responses.',
  );
}

/**
 * Stores the authentication cookie of a response in the session. It ignores an empty one, which
 * Hadoop sends to delete an invalid cookie.
 */
function keepCookie({ origin }: URL, setCookie: readonly string[]): void {
  for (const header of setCookie) {
    const cookie = /^hadoop\.auth="?[^";][^;]*/.exec(header)?.[0];
    if (cookie !== undefined) currentSession().cookies.set(origin, cookie);
  }
}

/** The Cookie header for `url`. Empty unless this session has authenticated to its origin. */
export function cookieHeader({ origin }: URL): Headers {
  const cookie = currentSession().cookies.get(origin);
  return cookie === undefined ? {} : { Cookie: cookie };
}

/**
 * The Kerberos principal as which this session has authenticated to the origin of `url`, or null.
 */
export function principalAt(url: string): string | null {
  return principalIn(currentSession().cookies.get(URL.parse(url)?.origin ?? ''));
}

/** The Kerberos principal as which this session has authenticated to any server, or null. */
export function sessionPrincipal(): string | null {
  const [cookie] = currentSession().cookies.values();
  return principalIn(cookie);
}

function principalIn(cookie = ''): string | null {
  return /&p=([^&]+)/.exec(cookie)?.[1] ?? null;
}
