import { rmSync, writeFileSync } from 'node:fs';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { useDirectory } from '@lisping/test-support/directory';
import { accessFrom, type Variables } from './access.ts';
import { s3Connector } from './file-system.ts';

const HOME = useDirectory();
// The profile `work` gets its keys from a program, whose session token is its process id.
const PROGRAM = `#!/bin/sh
[ -e '${join(HOME, 'outage')}' ] && exit 1
echo '{"Version": 1, "AccessKeyId": "id", "SecretAccessKey": "key", "SessionToken": "'$$'", "Expiration": "2030-01-01T12:00:00Z"}'`;
beforeAll(() => writeFileSync(join(HOME, 'keys'), PROGRAM, { mode: 0o755 }));
const CONFIG = `[profile work]\nregion = eu-north-1\ncredential_process = "${join(HOME, 'keys')}"
services = local\n[services local]\ns3 =\n  endpoint_url = http://s3
[profile login]\nsso_start_url = https://login.invalid\nsso_region = r\nsso_account_id = 1\nsso_role_name = r\n`;
beforeAll(() => writeFileSync(join(HOME, 'config'), CONFIG));

/**
 * Sets the variables that the SDK reads, and keeps it from this machine's own profiles and role.
 */
function only(variables: Variables): Variables {
  onTestFinished(() => void vi.unstubAllEnvs());
  for (const name of Object.keys(process.env))
    if (name.startsWith('AWS_')) vi.stubEnv(name, undefined);
  const base = { HOME, AWS_CONFIG_FILE: join(HOME, 'config'), AWS_EC2_METADATA_DISABLED: 'true' };
  for (const [name, value] of Object.entries({ ...base, ...variables })) vi.stubEnv(name, value);
  return variables;
}

const KEYS = { AWS_ACCESS_KEY_ID: 'id', AWS_SECRET_ACCESS_KEY: 'hunter2' };

test('prefers the variables to a profile', async () => {
  const urls = { AWS_ENDPOINT_URL: 'http://all', AWS_ENDPOINT_URL_S3: 'http://s3' };
  expect(await accessFrom({ ...KEYS, ...urls, AWS_PROFILE: 'work' })()).toEqual({
    AccessKeyId: 'id',
    SecretAccessKey: 'hunter2',
    region: 'us-east-1',
    endpoint: 'http://s3',
  });
});

test('reads a profile, and again shortly before the credentials expire', async () => {
  vi.setSystemTime('2030-01-01T11:00Z');
  onTestFinished(() => void vi.useRealTimers());
  const access = accessFrom(only({ AWS_PROFILE: 'work' }));
  const first = await access();
  expect(first).toMatchObject({
    SecretAccessKey: 'key',
    region: 'eu-north-1',
    endpoint: 'http://s3',
  });
  vi.setSystemTime('2030-01-01T11:50Z');
  expect((await access()).SessionToken).toBe(first.SessionToken);
  vi.setSystemTime('2030-01-01T11:56Z');
  expect((await access()).SessionToken).not.toBe(first.SessionToken);
});

test('keeps the old keys until they expire, if their renewal fails', async () => {
  vi.setSystemTime('2030-01-01T11:00Z');
  onTestFinished(() => void vi.useRealTimers());
  const access = accessFrom(only({ AWS_PROFILE: 'work' }));
  const first = await access();
  const outage = join(HOME, 'outage');
  writeFileSync(outage, '');
  onTestFinished(() => rmSync(outage, { force: true }));
  vi.setSystemTime('2030-01-01T11:56Z');
  expect(await access()).toBe(first);

  rmSync(outage);
  expect(await access()).toBe(first);
  vi.setSystemTime('2030-01-01T11:56:06Z');
  expect((await access()).SessionToken).not.toBe(first.SessionToken);

  writeFileSync(outage, '');
  vi.setSystemTime('2030-01-01T12:00Z');
  await expect(access()).rejects.toMatchObject({
    code: 'LISPING_E_S3',
    message: expect.stringContaining('Cannot renew'),
  });
});

test('gets the credentials of a container or a web identity', async () => {
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      const keys =
        '<AccessKeyId>007</AccessKeyId><SecretAccessKey>key</SecretAccessKey><SessionToken>web</SessionToken>';
      const result = `<AssumeRoleWithWebIdentityResult><Credentials>${keys}</Credentials></AssumeRoleWithWebIdentityResult>`;
      if (request.headers.authorization === 'hunter2')
        response.end(
          '{"AccessKeyId": "id", "SecretAccessKey": "key", "Token": "pod", "Expiration": "2099-01-01T00:00:00Z"}',
        );
      else if (body.includes('RoleArn=loader') && body.includes('WebIdentityToken=hunter2'))
        response.end(
          `<AssumeRoleWithWebIdentityResponse>${result}</AssumeRoleWithWebIdentityResponse>`,
        );
      else
        response
          .writeHead(403)
          .end('<ErrorResponse><Error><Code>AccessDenied</Code></Error></ErrorResponse>');
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const token = join(HOME, 'token');
  writeFileSync(token, 'hunter2');
  const container = {
    AWS_CONTAINER_CREDENTIALS_FULL_URI: url,
    AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE: token,
  };
  expect(await accessFrom(only(container))()).toMatchObject({
    AccessKeyId: 'id',
    SessionToken: 'pod',
  });
  const identity = {
    AWS_WEB_IDENTITY_TOKEN_FILE: token,
    AWS_ROLE_ARN: 'loader',
    AWS_ENDPOINT_URL_STS: url,
  };
  expect(await accessFrom(only(identity))()).toMatchObject({
    AccessKeyId: '007',
    SessionToken: 'web',
  });
  // Here the same server acts as the proxy.
  const proxied = {
    ...identity,
    AWS_ENDPOINT_URL_STS: 'http://sts.invalid',
    http_proxy: url,
    no_proxy: '127.0.0.1',
  };
  expect(await accessFrom(only(proxied))()).toMatchObject({ AccessKeyId: '007' });
  await expect(accessFrom(only({ ...identity, AWS_ROLE_ARN: 'other' }))()).rejects.toThrow(
    'AccessDenied',
  );
});

test('a login that is not valid says how to renew it', async () => {
  await expect(accessFrom(only({ AWS_PROFILE: 'login' }))()).rejects.toMatchObject({
    hint: expect.stringContaining('`aws sso login --profile login`'),
  });
});

test.each([
  [{}, 's3://a', 'No credentials for S3'],
  [{ AWS_SECRET_ACCESS_KEY: 'hunter2' }, 's3://a', 'invalid AccessKeyId'],
  [{ ...KEYS, AWS_SESSION_TOKEN: 'hunter2\nx' }, 's3://a', 'invalid SessionToken'],
  [{ ...KEYS, AWS_ENDPOINT_URL: 'http://id:hunter2@host' }, 's3://a', 'invalid endpoint'],
  // A table's metadata can name any bucket. The name must not change the host that gets the
  // signature.
  [KEYS, 's3://example.com#', 'Invalid bucket name'],
  [KEYS, 's3://example.com?', 'Invalid bucket name'],
  [KEYS, 's3://example.com\\', 'Invalid bucket name'],
  [KEYS, 's3://example.com:443', 'Invalid bucket name'],
  [KEYS, 's3://..', 'Invalid bucket name'],
  [KEYS, 's3://id:hunter2@a', 'Invalid bucket name'],
])('refuses %j for %s without quoting a secret', async (environment, origin, message) => {
  const connecting = s3Connector({ environment: only(environment), onWait() {} })(origin, null);
  await expect(connecting).rejects.toThrow(message);
  expect(await connecting.catch(inspect)).not.toContain('hunter2');
});

test('a failure to find the credentials is not remembered', async () => {
  const environment: Record<string, string> = { AWS_ACCESS_KEY_ID: 'id' };
  const access = accessFrom(environment);
  await expect(access()).rejects.toThrow();
  environment['AWS_SECRET_ACCESS_KEY'] = 'secret';
  expect(await access()).toMatchObject({ SecretAccessKey: 'secret' });
});
