// Asks the providers of Amazon's SDK for credentials: profiles, single sign-on,
// `credential_process`, assumed roles, web identities, containers and EC2 instances. They read
// `process.env`. A task gets its keys from the client, so this module is left out of the tasks'
// bundles.
import { defaultProvider } from '@aws-sdk/credential-provider-node';
import { isLispingError, LispingError, shellQuote } from '@lisping/core';
import { Backoff, Transport } from '@lisping/storage/http';
import { getProfileName, parseKnownFiles } from '@smithy/core/config';

const IDLE_TIMEOUT_MS = 10_000;
/** Another program may have renewed the keys in the files. */
const FILES = { ignoreCache: true };

type Settings = Readonly<Record<string, string | undefined>>;

/** A request to STS or to the service for single sign-on, as the SDK describes it. */
interface SdkRequest {
  readonly protocol: string;
  readonly hostname: string;
  readonly port?: number;
  readonly path: string;
  readonly query?: Record<string, string>;
  readonly method: string;
  readonly headers: Record<string, string>;
  readonly body?: Uint8Array | string;
}

/**
 * Returns the members of an `Access`, with the profile's region and endpoint. The caller validates
 * them.
 *
 * @throws `LISPING_E_CONFIG`, or `LISPING_E_NETWORK` for a refused certificate.
 */
export async function askProviders(
  chooseRegion: (ofProfile: string | undefined) => string,
): Promise<Settings> {
  const profiles = await parseKnownFiles(FILES);
  const name = getProfileName({});
  const region = chooseRegion(profiles[name]?.['region']);
  const services = profiles[`services.${profiles[name]?.['services']}`];
  const transport = new Transport(IDLE_TIMEOUT_MS, new Backoff());
  // The SDK may replace the error for a certificate or a proxy with one of its own.
  let transportError: LispingError | undefined;
  // The metadata of an instance or a container does not go through this handler, and so never
  // through a proxy.
  const requestHandler = {
    handle: (request: SdkRequest) =>
      send(transport, request).catch((error: unknown) => {
        if (isLispingError(error)) transportError = error;
        throw error;
      }),
  };
  try {
    const keys = await defaultProvider({
      ...FILES,
      clientConfig: { requestHandler },
      parentClientConfig: { region },
    })();
    return {
      AccessKeyId: keys.accessKeyId,
      SecretAccessKey: keys.secretAccessKey,
      SessionToken: keys.sessionToken,
      Expiration: keys.expiration?.toISOString(),
      region,
      endpoint: services?.['s3.endpoint_url'] ?? profiles[name]?.['endpoint_url'],
    };
  } catch (error) {
    throw transportError ?? credentialsError(error, name, profiles);
  } finally {
    transport.close();
  }
}

async function send(transport: Transport, request: SdkRequest): Promise<{ response: object }> {
  const { protocol, hostname, port = '', path, query } = request;
  const url = new URL(`${protocol}//${hostname}:${port}${path}`);
  url.search = new URLSearchParams(query).toString();
  const body = await transport.send(url, request);
  return { response: { statusCode: body.statusCode, headers: body.headers, body } };
}

/**
 * The SDK's message may quote a server's reply or a command line, so only the name of its error is
 * shown.
 */
function credentialsError(
  cause: unknown,
  name: string,
  profiles: Readonly<Record<string, Settings>>,
): LispingError {
  const reason = cause instanceof Error ? cause.name : 'unknown';
  const source =
    name in profiles
      ? `from the profile "${name}"`
      : `in the variables or from a role, and there is no profile "${name}"`;
  const loginName = profiles[name]?.['source_profile'] ?? name;
  const login = findLoginCommand(profiles[loginName] ?? {});
  const hint =
    login === undefined
      ? 'Set both AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or set AWS_PROFILE to a profile in ~/.aws. `aws sts get-caller-identity` tests a profile or a role.'
      : `The login may have expired. Renew it with \`${login} --profile ${shellQuote(loginName)}\`.`;
  return new LispingError('LISPING_E_CONFIG', `No credentials for S3 ${source} (${reason})`, {
    hint,
  });
}

function findLoginCommand(profile: Settings): string | undefined {
  if ('sso_session' in profile || 'sso_start_url' in profile) return 'aws sso login';
  return 'login_session' in profile ? 'aws login' : undefined;
}
