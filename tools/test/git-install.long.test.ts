// Installs Lisping from a git URL. git-install.full.test.ts has the variations.
import { readFileSync } from 'node:fs';
import { beforeAll, expect, test } from 'vitest';
import { ROOT } from '@lisping/test-support/cli';
import { useSandbox } from '../../test/support/lisping.ts';
import { commitWorkingTree, INSTALL_TIMEOUT_MS, runShell } from './git-repository.ts';

const sandbox = useSandbox({ 'project/package.json': '{}' });
const project = sandbox.file('project');

beforeAll(() => {
  const { status, stderr } = runShell(
    project,
    `npm install --allow-git=root ${commitWorkingTree(sandbox.file('repository'))}`,
  );
  if (status !== 0) throw new Error(stderr);
}, INSTALL_TIMEOUT_MS);

test('gives a command that runs', () => {
  expect(runShell(project, 'node_modules/.bin/lisping sim --replicas 2').stdout).toContain(
    'PASSED',
  );
});

test('has the files of the tarball, and so its version and its entry points', () => {
  const compare = `node "$ROOT/tools/scripts/pack.mjs" lisping.tgz >&2
    tar -xzf lisping.tgz
    diff -rq --exclude=node_modules package project/node_modules/lisping
    diff -rq package/dist project/node_modules/lisping/dist`;
  expect(runShell(sandbox.path, compare, { ROOT })).toMatchObject({ status: 0, stdout: '' });
});

test("has its third-party dependencies in the project's lockfile", () => {
  const lockfile = readFileSync(sandbox.file('project/package-lock.json'), 'utf8');
  expect(lockfile).toContain('"node_modules/esbuild"');
  expect(lockfile).not.toContain('@lisping/');
  expect(runShell(project, 'npm ls --all').status).toBe(0);
});
