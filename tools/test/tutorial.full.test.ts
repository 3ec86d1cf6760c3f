// Follows docs/guide/tutorial.md as a newcomer would: in an empty directory, with the global
// install and the project's own. package.long.test.ts follows it with a shared installation.
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync } from 'node:fs';
import { beforeAll, describe, expect, test } from 'vitest';
import { REGISTRY_ENV, ROOT } from '@lisping/test-support/cli';
import { useSandbox } from '../../test/support/lisping.ts';
import { searchPath } from './snippets.ts';
import { testTutorial } from './tutorial.ts';

const sandbox = useSandbox({}, { checksTypes: true });

beforeAll(() => {
  const tarball = sandbox.file('home/lisping.tgz');
  execFileSync('node', ['tools/scripts/pack.mjs', tarball], { cwd: ROOT });
  const prefix = ['--global', '--prefix', sandbox.file('global')];
  execFileSync('npm', ['install', ...prefix, '--ignore-scripts', tarball], {
    env: { ...process.env, ...REGISTRY_ENV },
  });
});

describe('the tutorial', () => {
  testTutorial({
    home: sandbox.file('home'),
    env: {
      PATH: searchPath(sandbox.file('global/bin')),
      ...REGISTRY_ENV,
    },
  });
});

test('an unchanged new project passes its tests, its type check and its check', () => {
  const env = { ...process.env, PATH: searchPath(sandbox.file('global/bin')) };
  // Below the tutorial's project, it finds the packages that the tutorial has installed.
  const script = 'lisping init new && cd new && npm test && npm run types && npm run check';
  const cwd = sandbox.file('home/sales');
  const { status, stdout, stderr } = spawnSync('sh', ['-c', script], {
    cwd,
    env,
    encoding: 'utf8',
  });
  expect(status, stdout + stderr).toBe(0);
});

test("the tutorial's project passes the smoke test", () => {
  const cwd = sandbox.file('home/sales');
  cpSync(`${ROOT}/tools/smoke`, `${cwd}/smoke`, { recursive: true });
  const { stdout } = spawnSync('node', ['smoke/run.mjs'], { cwd, encoding: 'utf8' });
  expect(stdout).toMatch(/^\d+ passed, 0 failed$/m);
});
