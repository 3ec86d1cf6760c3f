import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { afterAll, expect, onTestFinished, test, vi } from 'vitest';
import { accessFrom } from './access.ts';
import { s3Connector } from './file-system.ts';

const PATH = mkdtempSync(join(tmpdir(), 'lisping-aws-'));
afterAll(() => rmSync(PATH, { recursive: true }));
// A stand-in for the AWS CLI, whose session token is its process id.
const AWS = `#!/bin/sh
case "$AWS_PROFILE $*" in
  'work configure export-credentials') echo '{"Version": 1, "AccessKeyId": "id", "SecretAccessKey": "key",
    "SessionToken": "'$$'", "Expiration": "2030-01-01T12:00:00+00:00"}' ;;
  'work configure get region') echo eu-north-1 ;;
  *) echo 'Unable to locate credentials' >&2; exit 1 ;;
esac`;
writeFileSync(join(PATH, 'aws'), AWS, { mode: 0o755 });
const KEYS = { AWS_ACCESS_KEY_ID: 'id', AWS_SECRET_ACCESS_KEY: 'hunter2' };

test('prefers the variables to the AWS CLI', async () => {
  const urls = { AWS_ENDPOINT_URL: 'http://all', AWS_ENDPOINT_URL_S3: 'http://s3' };
  expect(await accessFrom({ ...KEYS, ...urls, PATH, AWS_PROFILE: 'work' })()).toEqual({
    AccessKeyId: 'id',
    SecretAccessKey: 'hunter2',
    region: 'us-east-1',
    endpoint: 'http://s3',
  });
});

test('asks the AWS CLI, and again shortly before the credentials expire', async () => {
  vi.setSystemTime('2030-01-01T11:00Z');
  onTestFinished(() => void vi.useRealTimers());
  const access = accessFrom({ PATH, AWS_PROFILE: 'work' });
  const first = await access();
  expect(first).toMatchObject({
    SecretAccessKey: 'key',
    region: 'eu-north-1',
    endpoint: undefined,
  });
  vi.setSystemTime('2030-01-01T11:50Z');
  expect((await access()).SessionToken).toBe(first.SessionToken);
  vi.setSystemTime('2030-01-01T11:56Z');
  expect((await access()).SessionToken).not.toBe(first.SessionToken);
});

test('gets the credentials of a container or a web identity without the AWS CLI', async () => {
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      const keys =
        '<AccessKeyId>007</AccessKeyId><SecretAccessKey>key</SecretAccessKey><SessionToken>web</SessionToken>';
      const result = `<AssumeRoleWithWebIdentityResult><Credentials>${keys}</Credentials></AssumeRoleWithWebIdentityResult>`;
      if (request.headers.authorization === 'hunter2')
        response.end('{"AccessKeyId": "id", "SecretAccessKey": "key", "Token": "pod"}');
      else if (body.endsWith('RoleArn=loader&RoleSessionName=lisping&WebIdentityToken=hunter2'))
        response.end(
          `<AssumeRoleWithWebIdentityResponse>${result}</AssumeRoleWithWebIdentityResponse>`,
        );
      else response.writeHead(403).end(`<Code>AccessDenied</Code>${body}`);
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const token = join(PATH, 'token');
  writeFileSync(token, 'hunter2\n');
  const container = {
    AWS_CONTAINER_CREDENTIALS_FULL_URI: url,
    AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE: token,
  };
  expect(await accessFrom(container)()).toMatchObject({ AccessKeyId: 'id', SessionToken: 'pod' });
  const identity = {
    AWS_WEB_IDENTITY_TOKEN_FILE: token,
    AWS_ROLE_ARN: 'loader',
    AWS_ENDPOINT_URL_STS: url,
  };
  expect(await accessFrom(identity)()).toMatchObject({ AccessKeyId: '007', SessionToken: 'web' });
  await expect(accessFrom({ ...identity, AWS_ROLE_ARN: 'other' })()).rejects.toThrow(
    /answered 403 AccessDenied$/,
  );
});

test.each([
  [
    {
      AWS_CONTAINER_CREDENTIALS_FULL_URI: 'http://example.com',
      AWS_CONTAINER_AUTHORIZATION_TOKEN: 'hunter2',
    },
    's3://a',
    'neither local nor',
  ],
  [{ PATH }, 's3://a', 'failed: Unable to locate credentials'],
  [{ PATH: join(PATH, 'none') }, 's3://a', 'the AWS CLI is not installed'],
  [{ AWS_SECRET_ACCESS_KEY: 'hunter2' }, 's3://a', 'invalid AccessKeyId'],
  [{ ...KEYS, AWS_SESSION_TOKEN: 'hunter2\nx' }, 's3://a', 'invalid SessionToken'],
  [{ ...KEYS, AWS_ENDPOINT_URL: 'http://id:hunter2@host' }, 's3://a', 'invalid endpoint'],
  // A table's metadata can name any bucket. The name must not change the host that gets the signature.
  [KEYS, 's3://example.com#', 'Invalid bucket name'],
  [KEYS, 's3://example.com?', 'Invalid bucket name'],
  [KEYS, 's3://example.com\\', 'Invalid bucket name'],
  [KEYS, 's3://example.com:443', 'Invalid bucket name'],
  [KEYS, 's3://..', 'Invalid bucket name'],
  [KEYS, 's3://id:hunter2@a', 'Invalid bucket name'],
])('refuses %j for %s without quoting a secret', async (environment, origin, message) => {
  const connecting = s3Connector({ environment, onWait() {} })(origin, null);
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
