// Sends requests to the REST catalog that the variable LISPING_CATALOG names.
import { text as readText } from 'node:stream/consumers';
import { errorCode, errorMessage, isLispingError, LispingError, shorten } from '@lisping/core';
import { Backoff, Transport } from '@lisping/storage/http';
import * as v from 'valibot';
import { stringifyExactJson, tryParseExactJson, type Schema } from '../metadata/json.ts';
import type { Variables } from '../metadata/trust.ts';
import {
  authorizationFor,
  withTableToken,
  type Authorization,
  type CatalogRequest,
} from './authorization.ts';

const TIMEOUT_MS = 60_000;
const THROTTLED = 429;
const UNAVAILABLE = 503;
const TRANSIENT = [THROTTLED, 500, 502, UNAVAILABLE, 504];
/** 419 is the protocol's status for an expired token. */
const UNAUTHENTICATED = [401, 419];
const FORBIDDEN = 403;
const MESSAGE_LENGTH_MAX = 300;

const Settings = v.nullish(
  v.object({
    uri: v.nullish(v.string()),
    prefix: v.nullish(v.string()),
    'namespace-separator': v.nullish(v.string()),
    'scan-planning-mode': v.nullish(v.string()),
  }),
  {},
);
const Config = v.object({ defaults: Settings, overrides: Settings });
const Token = v.object({ access_token: v.string() });
const ErrorReply = v.object({ error: v.object({ message: v.string() }) });

export interface Reply {
  readonly status: number;
  readonly isOk: boolean;
  readonly text: string;
  readonly retryAfter?: string | undefined;
  /** True if an earlier attempt got 503, and so may have taken effect, whatever this reply says. */
  readonly followsUnknownOutcome?: boolean;
}

type Exchange = (request: CatalogRequest) => Promise<Reply>;

const CATALOG_HINT =
  "That catalog must speak Iceberg's REST protocol. For a Hive metastore, set it to thrift://HOST:PORT, or unset it and set HIVE_CONF_DIR to a directory whose hive-site.xml has hive.metastore.uris.";

export class RestClient {
  /** The address of the catalog. */
  readonly server: URL;
  readonly #url: string;
  readonly #environment: Variables;
  readonly #backoff: Backoff;
  readonly #transport: Transport;
  readonly #exchange: Exchange;
  readonly #authorization: Authorization;
  /** The address to which requests go. The catalog's configuration may override its path. */
  #base: string;
  #config: v.InferOutput<typeof Config> | undefined;

  /** @throws `LISPING_E_CONFIG` if a variable is missing or invalid. */
  constructor(environment: Variables, exchange?: Exchange, backoff: Backoff = new Backoff()) {
    const url = parseUrl(environment, 'LISPING_CATALOG', CATALOG_HINT);
    this.server = url;
    this.#url = url.href.replace(/\/+$/, '');
    this.#base = this.#url;
    this.#environment = environment;
    this.#backoff = backoff;
    this.#transport = new Transport(TIMEOUT_MS, backoff);
    this.#exchange = exchange ?? createExchange(this.#transport);
    this.#authorization = authorizationFor(url, environment, (form) => this.#fetchToken(form));
  }

  /**
   * Returns the path of a namespace below `/v1/`. The catalog's configuration decides how it is
   * spelled.
   */
  async namespacePath(names: readonly string[]): Promise<string> {
    const prefix = await this.setting('prefix');
    const separator = (await this.setting('namespace-separator')) ?? '%1F';
    return `${prefix ? `${prefix}/` : ''}namespaces/${names.map(encodeURIComponent).join(separator)}`;
  }

  /** Returns a setting of the catalog's configuration, which the first call fetches. */
  async setting(
    name: 'prefix' | 'namespace-separator' | 'scan-planning-mode',
  ): Promise<string | undefined> {
    const { defaults, overrides } = (this.#config ??= await this.#fetchConfig());
    return overrides[name] ?? defaults[name] ?? undefined;
  }

  /**
   * Gets a path below `/v1/`, or posts `body` to it. A POST is repeated only if the catalog has
   * rejected its token, or has asked for a repetition.
   *
   * @throws `LISPING_E_NETWORK` if there is no reply.
   */
  async request(path: string, body?: object, tableToken?: string): Promise<Reply> {
    const request: CatalogRequest = {
      url: `${this.#base}/v1/${path}`,
      method: body === undefined ? 'GET' : 'POST',
      headers: { accept: 'application/json', ...(body && { 'content-type': 'application/json' }) },
      body: body && stringifyExactJson(body),
    };
    const authorization = tableToken
      ? withTableToken(this.#authorization, tableToken)
      : this.#authorization;
    const attempt = async (): Promise<Reply> => {
      const authorized = { ...request, headers: await authorization.headersFor(request) };
      return await (body ? this.#sendChange(authorized) : this.#sendWithRetries(authorized));
    };
    const first = await attempt();
    if (!UNAUTHENTICATED.includes(first.status) || !authorization.renew()) return first;
    const second = await attempt();
    return first.followsUnknownOutcome ? { ...second, followsUnknownOutcome: true } : second;
  }

  /** Returns the content of a successful reply. @throws the result of `errorOf` for any other. */
  parse<T>(schema: Schema<T>, reply: Reply): T {
    if (!reply.isOk) throw this.errorOf(reply);
    const result = v.safeParse(schema, tryParseExactJson(reply.text));
    if (result.success) return result.output;
    throw this.#error(
      'did not answer as an Iceberg REST catalog does',
      'LISPING_CATALOG, which must be the URL without /v1',
    );
  }

  /**
   * Converts an unsuccessful reply to an error, with secrets removed from the catalog's message.
   */
  errorOf(reply: Reply): LispingError {
    const json = tryParseExactJson(reply.text);
    const message = shorten(
      this.#withoutSecrets(v.is(ErrorReply, json) ? json.error.message : reply.text),
      MESSAGE_LENGTH_MAX,
    );
    if (TRANSIENT.includes(reply.status))
      return this.#outageError(`answered ${reply.status}: ${message}`);
    if (reply.status === FORBIDDEN || UNAUTHENTICATED.includes(reply.status))
      return this.#error(
        `denied access with ${reply.status}: ${message}`,
        this.#authorization.variables,
      );
    return this.#error(
      `answered ${reply.status}: ${message}`,
      'LISPING_CATALOG and LISPING_CATALOG_WAREHOUSE',
    );
  }

  /** Closes the connections, and ends any retries. */
  close(): void {
    this.#transport.close();
  }

  async #fetchConfig(): Promise<v.InferOutput<typeof Config>> {
    const warehouse = this.#environment['LISPING_CATALOG_WAREHOUSE'];
    const query = warehouse ? `?warehouse=${encodeURIComponent(warehouse)}` : '';
    const config = this.parse(Config, await this.request(`config${query}`));
    if (config.overrides.uri) this.#base = this.#checkOverride(config.overrides.uri);
    return config;
  }

  /**
   * Returns the address with which the catalog overrides ours (`getConfig` in the protocol), as
   * Nessie does for a branch. It must have the same origin, since it gets the user's token, and
   * since the catalog's host decides which locations a table may have.
   *
   * A catalog behind a gateway or a forwarded port reports its own address, such as
   * `http://nessie:19120/iceberg` for `https://gateway/lake/iceberg`. If our path ends with the
   * catalog's, the override only names the same API differently, and we keep our address.
   */
  #checkOverride(uri: string): string {
    const url = URL.parse(uri);
    const address = url && `${url.protocol}//${url.host}${url.pathname}`.replace(/\/+$/, '');
    if (address !== null && url?.origin === this.server.origin) return address;
    if (url !== null && this.#url.endsWith(url.pathname.replace(/\/+$/, ''))) return this.#url;
    const target =
      address === null
        ? 'an invalid URL'
        : `another server, ${shorten(this.#withoutSecrets(address), MESSAGE_LENGTH_MAX)}`;
    const message = `The catalog ${this.#url} overrides its uri with ${target}`;
    throw new LispingError('LISPING_E_CONFIG', message, {
      hint: "Lisping sends credentials only to the server that LISPING_CATALOG names. If you trust the other address, set LISPING_CATALOG to it. Otherwise, correct the base URI in the catalog's own settings.",
    });
  }

  async #fetchToken(form: string): Promise<string> {
    const isElsewhere = Boolean(this.#environment['LISPING_CATALOG_TOKEN_URL']);
    const url = isElsewhere
      ? parseUrl(this.#environment, 'LISPING_CATALOG_TOKEN_URL').href
      : `${this.#url}/v1/oauth/tokens`;
    const headers = { 'content-type': 'application/x-www-form-urlencoded' };
    const reply = await this.#sendWithRetries({ url, method: 'POST', headers, body: form });
    // OAuth answers wrong credentials or a wrong scope with 400.
    return this.parse(Token, reply.status === 400 ? { ...reply, status: 401 } : reply).access_token;
  }

  /**
   * Sends a request that changes the catalog. Like Iceberg's own client, it repeats the request
   * only after 429, and after a 503 with `Retry-After` (ExponentialHttpRequestRetryStrategy.java).
   */
  async #sendChange(request: CatalogRequest): Promise<Reply> {
    const pause = this.#backoff.begin();
    let followsUnknownOutcome = false;
    for (;;) {
      const reply = await this.#send(request);
      const isUnavailable = reply.status === UNAVAILABLE && reply.retryAfter !== undefined;
      const mayRepeat = reply.status === THROTTLED || isUnavailable;
      if (!mayRepeat || !(await pause(reply))) return { ...reply, followsUnknownOutcome };
      followsUnknownOutcome ||= isUnavailable;
    }
  }

  /** Sends a request that is safe to repeat. */
  async #sendWithRetries(request: CatalogRequest): Promise<Reply> {
    const pause = this.#backoff.begin();
    for (;;) {
      try {
        const reply = await this.#send(request);
        if (!TRANSIENT.includes(reply.status) || !(await pause(reply))) return reply;
      } catch (error) {
        if (errorCode(error) !== 'LISPING_E_NETWORK' || !(await pause({}))) throw error;
      }
    }
  }

  async #send(request: CatalogRequest): Promise<Reply> {
    try {
      return await this.#exchange(request);
    } catch (error) {
      if (isLispingError(error)) throw error;
      const reason = errorMessage(error);
      throw this.#outageError(`did not answer: ${this.#withoutSecrets(reason)}`);
    }
  }

  #withoutSecrets(text: string): string {
    return this.#authorization.secrets.reduce(
      (rest, secret) => rest.replaceAll(secret, '***'),
      text,
    );
  }

  #outageError(problem: string): LispingError {
    return new LispingError('LISPING_E_NETWORK', `The catalog ${this.#url} ${problem}`, {
      hint: 'Check LISPING_CATALOG and any proxy, and that the catalog is running.',
    });
  }

  #error(problem: string, variables: string): LispingError {
    return new LispingError('LISPING_E_CONFIG', `The catalog ${this.#url} ${problem}`, {
      hint: `Check ${variables}.`,
    });
  }
}

function createExchange(transport: Transport): Exchange {
  return async (request) => {
    // Some gateways refuse a request without a user agent.
    const headers = { 'user-agent': 'lisping', ...request.headers };
    const response = await transport.send(new URL(request.url), { ...request, headers });
    const status = response.statusCode ?? 0;
    return {
      status,
      isOk: status < 300,
      text: await readText(response),
      retryAfter: response.headers['retry-after'],
    };
  };
}

/**
 * Parses the URL in an environment variable. Its error does not quote the value, which may hold a
 * password.
 */
function parseUrl(environment: Variables, variable: string, furtherHint = ''): URL {
  const text = environment[variable]?.trim() ?? '';
  if (/^https?:\/\/[^@?#]+$/i.test(text) && URL.canParse(text)) return new URL(text);
  const message =
    text === '' ? `table:// needs a catalog, but ${variable} is not set` : `${variable} is invalid`;
  throw new LispingError('LISPING_E_CONFIG', message, {
    hint: `Set ${variable} to a URL such as https://HOST:PORT/PATH, without a user or a password. ${furtherHint}`.trim(),
  });
}
