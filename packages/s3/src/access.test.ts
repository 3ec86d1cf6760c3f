import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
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

test.each([
  [{ PATH }, 's3://a', 'failed: Unable to locate credentials'],
  [{ PATH: join(PATH, 'none') }, 's3://a', 'the AWS CLI is not installed'],
  [{ AWS_SECRET_ACCESS_KEY: 'hunter2' }, 's3://a', 'invalid AccessKeyId'],
  [{ ...KEYS, AWS_SESSION_TOKEN: 'hunter2\nx' }, 's3://a', 'invalid SessionToken'],
  [{ ...KEYS, AWS_ENDPOINT_URL: 'http://id:hunter2@host' }, 's3://a', 'invalid endpoint'],
  [KEYS, 's3://id:hunter2@a', 'Invalid bucket name'],
])('refuses %j for %s without quoting a secret', async (environment, origin, message) => {
  const connecting = s3Connector({ environment, onWait() {} })(origin, null);
  await expect(connecting).rejects.toThrow(message);
  expect(await connecting.catch(inspect)).not.toContain('hunter2');
});
