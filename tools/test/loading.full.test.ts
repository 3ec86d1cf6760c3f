// Loading a test file must have no effects, because vitest also loads the files in which it then
// runs no test or hook.
import { execFileSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { ROOT, scratch } from '@lisping/test-support/cli';
import { TIERS } from '../../test/support/tiers.ts';

test('loading the files of all tiers leaves nothing in the temporary directory', () => {
  const temporary = scratch();
  const env = { ...process.env, TMPDIR: temporary, LISPING_TIERS: TIERS.join(',') };
  const listed = execFileSync('npx', ['vitest', 'list', '--mode=built', '--no-staticParse'], {
    cwd: ROOT,
    env,
    encoding: 'utf8',
    maxBuffer: 64 * 1024 * 1024,
  });
  expect(listed).toContain('.hadoop.test.ts > ');
  expect(readdirSync(temporary).filter((name) => name.startsWith('lisping'))).toEqual([]);
});
