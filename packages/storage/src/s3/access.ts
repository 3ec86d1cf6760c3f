// Finds the credentials, the region and the endpoint: in the standard variables, or else through
// the providers of Amazon's SDK. No error here may quote a secret.
import { isLispingError, LispingError } from '@lisping/core';
import * as v from 'valibot';

export type Variables = Readonly<Record<string, string | undefined>>;

/**
 * A credential, which must be printable ASCII. It may go into an HTTP header, and Node's error
 * about an invalid header would quote it.
 */
const Key = v.pipe(v.string(), v.regex(/^[ -~]+$/));

/** The credentials, with the region and the endpoint. */
const Access = v.object({
  AccessKeyId: Key,
  SecretAccessKey: Key,
  SessionToken: v.nullish(Key),
  Expiration: v.nullish(v.string()),
  region: v.pipe(v.string(), v.regex(/^[\w-]+$/)),
  /** Absent for Amazon's own service. */
  endpoint: v.optional(v.pipe(v.string(), v.url(), v.regex(/^https?:\/\/[^@?#]+$/))),
});
export type Access = Readonly<v.InferOutput<typeof Access>>;

const HINTS: Readonly<Record<string, string>> = {
  region: 'Set AWS_REGION to a name such as eu-north-1.',
  endpoint: 'Set AWS_ENDPOINT_URL to a URL such as https://HOST:PORT, without a user or password.',
};
const KEYS_HINT =
  'Set both AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or unset both to use a profile or a role.';
const RENEW_BEFORE_MS = 5 * 60_000;
const RENEW_INTERVAL_MS = 30_000;
const RETRY_INTERVAL_MS = 5000;

/** @throws `LISPING_E_CONFIG` if a setting is missing or invalid. */
export function parseAccess(settings: unknown): Access {
  const result = v.safeParse(Access, settings);
  if (result.success) return result.output;
  const name = v.getDotPath(result.issues[0]) ?? 'credentials';
  throw new LispingError('LISPING_E_CONFIG', `Missing or invalid ${name} for S3`, {
    hint: HINTS[name] ?? KEYS_HINT,
  });
}

/** The keys have expired, and their source, which has worked before, has given no new ones. */
export class RenewalError extends LispingError {
  constructor({ message, hint }: LispingError) {
    super('LISPING_E_S3', `Cannot renew the temporary keys, which have expired: ${message}`, {
      hint,
    });
  }
}

/**
 * Returns a function that finds the access once, and again when it is about to expire.
 *
 * The source of the keys may be down for a moment. So a failed renewal is repeated later, and the
 * old keys serve until they expire, as in botocore (`credentials.py`, `_protected_refresh`). After
 * that, the function throws a `RenewalError`.
 */
export function accessFrom(environment: Variables): () => Promise<Access> {
  let last: Access | undefined;
  let renewal: Promise<Access> | undefined;
  let renewAt = 0;
  const renew = async (): Promise<Access> => {
    try {
      last = await findAccess(environment);
      renewAt = Math.max(expiryMs(last) - RENEW_BEFORE_MS, Date.now() + RENEW_INTERVAL_MS);
      return last;
    } catch (error) {
      if (last === undefined || !isLispingError(error)) throw error;
      const retryAt = Date.now() + RETRY_INTERVAL_MS;
      if (expiryMs(last) <= retryAt) throw new RenewalError(error);
      renewAt = retryAt;
      return last;
    } finally {
      renewal = undefined;
    }
  };
  return async () =>
    last !== undefined && Date.now() < renewAt ? last : await (renewal ??= renew());
}

function expiryMs({ Expiration }: Access): number {
  return Date.parse(Expiration ?? '') || Infinity;
}

async function findAccess(environment: Variables): Promise<Access> {
  const get = (name: string): string | undefined => environment[`AWS_${name}`]?.trim() || undefined;
  const given = {
    AccessKeyId: get('ACCESS_KEY_ID'),
    SecretAccessKey: get('SECRET_ACCESS_KEY'),
    SessionToken: get('SESSION_TOKEN'),
  };
  const hasKeys = given.AccessKeyId !== undefined || given.SecretAccessKey !== undefined;
  const chooseRegion = (ofProfile: string | undefined): string =>
    get('REGION') ?? get('DEFAULT_REGION') ?? ofProfile ?? 'us-east-1';
  const found: Variables = hasKeys
    ? given
    : await (await import('./aws-providers.ts')).askProviders(chooseRegion);
  return parseAccess({
    ...found,
    region: chooseRegion(found['region']),
    endpoint: get('ENDPOINT_URL_S3') ?? get('ENDPOINT_URL') ?? found['endpoint'],
  });
}
