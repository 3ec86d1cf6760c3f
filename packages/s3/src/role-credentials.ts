// Fetches the temporary credentials of a role, from the agent of a container (ECS, or EKS Pod Identity) or for a web
// identity (IAM roles for service accounts). Each is one request. The SDK's providers would load megabytes of code.
import { readFile } from 'node:fs/promises';
import { errorCode, LispingError, parseJson } from '@lisping/core';
import { XMLParser } from 'fast-xml-parser';
import * as v from 'valibot';

/** Returns the value of the variable `AWS_${name}`, unless it is empty. */
export type GetVariable = (name: string) => string | undefined;

const ECS_AGENT = 'http://169.254.170.2';
/** The hosts that may get the container's token without TLS: loopback, and the agents of ECS and EKS. */
const LOCAL_AGENTS = /^(localhost|127(\.\d+){3}|\[::1\]|169\.254\.170\.(2|23)|\[fd00:ec2::23\])$/;
const TIMEOUT_MS = 10_000;

const OfContainer = v.looseObject({ Token: v.optional(v.string()) });
const OfWebIdentity = v.object({
  AssumeRoleWithWebIdentityResponse: v.object({
    AssumeRoleWithWebIdentityResult: v.object({ Credentials: v.looseObject({}) }),
  }),
});

/**
 * Returns the credentials of the role that the variables describe, or null if they describe none. The caller validates them.
 *
 * @throws `LISPING_E_CONFIG` if a token cannot be read, or the server gives no credentials.
 */
export async function roleCredentials(get: GetVariable): Promise<object | null> {
  const tokenFile = get('WEB_IDENTITY_TOKEN_FILE');
  if (tokenFile !== undefined) return await ofWebIdentity(get, tokenFile);
  const relative = get('CONTAINER_CREDENTIALS_RELATIVE_URI');
  const url = relative === undefined ? get('CONTAINER_CREDENTIALS_FULL_URI') : ECS_AGENT + relative;
  return url === undefined ? null : await ofContainer(get, url);
}

async function ofContainer(get: GetVariable, url: string): Promise<object> {
  const source = 'the agent of the container';
  const { protocol, hostname = '' } = URL.canParse(url) ? new URL(url) : {};
  if (protocol !== 'https:' && !LOCAL_AGENTS.test(hostname))
    throw credentialsError(
      source,
      'AWS_CONTAINER_CREDENTIALS_FULL_URI is neither local nor an https:// URL',
    );
  const tokenFile = get('CONTAINER_AUTHORIZATION_TOKEN_FILE');
  const token =
    tokenFile === undefined
      ? get('CONTAINER_AUTHORIZATION_TOKEN')
      : await readToken(source, tokenFile);
  const reply = parseJson(
    await request(source, url, { headers: token === undefined ? {} : { authorization: token } }),
  );
  if (!v.is(OfContainer, reply)) throw credentialsError(source, 'its reply is invalid');
  return { ...reply, SessionToken: reply.Token };
}

async function ofWebIdentity(get: GetVariable, tokenFile: string): Promise<object> {
  const source = 'the web identity';
  const role = get('ROLE_ARN');
  if (role === undefined) throw credentialsError(source, 'AWS_ROLE_ARN is not set');
  const region = get('REGION') ?? get('DEFAULT_REGION') ?? 'us-east-1';
  const domain = region.startsWith('cn-') ? 'amazonaws.com.cn' : 'amazonaws.com';
  const url = get('ENDPOINT_URL_STS') ?? get('ENDPOINT_URL') ?? `https://sts.${region}.${domain}`;
  const body = new URLSearchParams({
    Action: 'AssumeRoleWithWebIdentity',
    Version: '2011-06-15',
    RoleArn: role,
    RoleSessionName: get('ROLE_SESSION_NAME') ?? 'lisping',
    WebIdentityToken: await readToken(source, tokenFile),
  });
  const reply: unknown = new XMLParser({ parseTagValue: false }).parse(
    await request(source, url, { method: 'POST', body }),
  );
  if (!v.is(OfWebIdentity, reply)) throw credentialsError(source, 'the reply of STS is invalid');
  return reply.AssumeRoleWithWebIdentityResponse.AssumeRoleWithWebIdentityResult.Credentials;
}

/** Reads a token from a file. The file is read for each request, since the platform rotates the token. */
async function readToken(source: string, path: string): Promise<string> {
  try {
    return (await readFile(path, 'utf8')).trim();
  } catch (error) {
    throw credentialsError(source, `cannot read ${path} (${errorCode(error)})`);
  }
}

/**
 * Sends a request for credentials, and returns the body of the reply. Neither the error of `fetch` nor the body of a
 * reply is quoted, since either may hold the token.
 */
async function request(source: string, url: string, init: RequestInit): Promise<string> {
  const options = { ...init, redirect: 'error', signal: AbortSignal.timeout(TIMEOUT_MS) } as const;
  const reply = await fetch(url, options)
    .then(async (response) => ({ status: response.status, text: await response.text() }))
    .catch(() => null);
  if (reply === null) throw credentialsError(source, 'the server cannot be reached');
  if (reply.status === 200) return reply.text;
  const [, code = ''] = /<Code>(\w+)<\/Code>/.exec(reply.text) ?? [];
  throw credentialsError(source, `the server has answered ${reply.status} ${code}`.trimEnd());
}

function credentialsError(source: string, problem: string): LispingError {
  return new LispingError('LISPING_E_CONFIG', `No credentials for S3 from ${source}: ${problem}`, {
    hint: 'Check the role and the AWS_ variables that your platform sets, or set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.',
  });
}
