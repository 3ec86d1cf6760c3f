// Authorizes the requests to a REST catalog: with a bearer token, with OAuth's client credentials,
// or with AWS Signature Version 4. No error here may quote a secret.
import { LispingError } from '@lisping/core';
import type { Variables } from '../metadata/trust.ts';

export interface CatalogRequest {
  readonly url: string;
  readonly method: 'GET' | 'POST';
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string | undefined;
}

export interface Authorization {
  /** The variables that a user must check if access is denied. */
  readonly variables: string;
  /** Every secret that has been used so far, to be removed from the catalog's messages. */
  readonly secrets: string[];
  /** True if requests have a signature, in place of which no token may be sent. */
  readonly isSigned?: boolean;
  /** Returns the headers with which to send a request. */
  headersFor(request: CatalogRequest): Promise<CatalogRequest['headers']>;
  /**
   * Forgets a token that the catalog has rejected. Returns true if another attempt would have a new
   * one.
   */
  renew(): boolean;
}

/** Captures the service and the region of a catalog that AWS runs. */
const AWS_HOST = /^(glue|s3tables)\.([\w-]+)\.amazonaws\.com$/;
/**
 * Matches a token that is safe in a header. We test this first, since Node's own error would quote
 * the token.
 */
const HEADER_VALUE = /^[!-~]+$/;

/**
 * Chooses how to authorize requests. It takes the first that applies: a fixed token, OAuth's client
 * credentials, a signature if AWS runs the catalog, or nothing. `fetchToken` posts a form to
 * OAuth's endpoint, and returns the token.
 */
export function authorizationFor(
  catalog: URL,
  environment: Variables,
  fetchToken: (form: string) => Promise<string>,
): Authorization {
  const token = environment['LISPING_CATALOG_TOKEN']?.trim();
  const credential = environment['LISPING_CATALOG_CREDENTIAL']?.trim();
  const [, service, region] = AWS_HOST.exec(catalog.hostname) ?? [];
  if (token) return withToken(token);
  if (credential)
    return withClientCredentials(
      credential,
      environment['LISPING_CATALOG_SCOPE'] || 'catalog',
      fetchToken,
    );
  if (service !== undefined && region !== undefined)
    return withSignature(service, region, environment);
  return {
    variables: 'LISPING_CATALOG_TOKEN or LISPING_CATALOG_CREDENTIAL',
    secrets: [],
    headersFor: async ({ headers }) => headers,
    renew: () => false,
  };
}

/**
 * Authorizes a request with the token that the catalog has issued for one table (`LoadTableResult`
 * in the protocol). If the catalog rejects that token, the next attempt uses `usual`.
 */
export function withTableToken(usual: Authorization, token: string): Authorization {
  if (usual.isSigned) return usual;
  if (!usual.secrets.includes(token)) usual.secrets.push(token);
  let isRejected = false;
  return {
    ...usual,
    async headersFor(request) {
      if (isRejected) return await usual.headersFor(request);
      return { ...request.headers, authorization: bearer(token, "The catalog's token") };
    },
    renew() {
      isRejected = true;
      return true;
    },
  };
}

function withToken(token: string): Authorization {
  return {
    variables: 'LISPING_CATALOG_TOKEN',
    secrets: [token],
    headersFor: async ({ headers }) => ({
      ...headers,
      authorization: bearer(token, 'LISPING_CATALOG_TOKEN'),
    }),
    renew: () => false,
  };
}

function withClientCredentials(
  credential: string,
  scope: string,
  fetchToken: (form: string) => Promise<string>,
): Authorization {
  const [, id, secret] = /^([^:]+):(.+)$/s.exec(credential) ?? [];
  if (id === undefined || secret === undefined) {
    throw new LispingError('LISPING_E_CONFIG', 'LISPING_CATALOG_CREDENTIAL is invalid', {
      hint: "Set it to the client's id and secret, as ID:SECRET.",
    });
  }
  const form = new URLSearchParams({
    grant_type: 'client_credentials',
    client_id: id,
    client_secret: secret,
    scope,
  });
  // An error reply may quote the secret as the form has encoded it, so that spelling is redacted
  // too.
  const secrets = [secret, new URLSearchParams({ '': secret }).toString().slice('='.length)];
  let token: string | undefined;
  return {
    variables: 'LISPING_CATALOG_CREDENTIAL and LISPING_CATALOG_SCOPE',
    secrets,
    async headersFor({ headers }) {
      if (token === undefined) {
        token = await fetchToken(form.toString());
        secrets.push(token);
      }
      return { ...headers, authorization: bearer(token, "The catalog's token") };
    },
    // A token may expire during a long run. Dropping it makes the next request fetch a new one.
    renew() {
      token = undefined;
      return true;
    },
  };
}

function withSignature(service: string, region: string, environment: Variables): Authorization {
  const secrets: string[] = [];
  const loadKeys = async () => (await import('@lisping/storage/s3')).accessFrom(environment);
  let findKeys: ReturnType<typeof loadKeys> | undefined;
  return {
    variables: 'AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY',
    isSigned: true,
    secrets,
    async headersFor({ url, method, headers, body }) {
      const { AwsV4Signer } = await import('aws4fetch');
      const find = await (findKeys ??= loadKeys());
      const {
        AccessKeyId: accessKeyId,
        SecretAccessKey: secretAccessKey,
        SessionToken: sessionToken,
      } = await find();
      secrets.push(secretAccessKey, ...(sessionToken ? [sessionToken] : []));
      const keys = { accessKeyId, secretAccessKey, ...(sessionToken && { sessionToken }) };
      const signed = await new AwsV4Signer({
        ...keys,
        service,
        region,
        url,
        method,
        headers,
        body: body ?? null,
      }).sign();
      return Object.fromEntries(signed.headers);
    },
    renew: () => false,
  };
}

function bearer(token: string, name: string): string {
  if (HEADER_VALUE.test(token)) return `Bearer ${token}`;
  throw new LispingError('LISPING_E_CONFIG', `${name} has a character that a header cannot hold`, {
    hint: 'Set LISPING_CATALOG_TOKEN to the token alone, without the word Bearer.',
  });
}
