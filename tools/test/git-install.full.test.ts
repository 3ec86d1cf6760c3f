// Each way to install Lisping from git gives a working command, or names a command that does.
import { beforeAll, describe, expect, test } from 'vitest';
import { useSandbox } from '../../test/support/lisping.ts';
import { commitWorkingTree, INSTALL_TIMEOUT_MS, runShell } from './git-repository.ts';

const PROJECTS = ['locked', 'elsewhere', 'unbuilt', 'linked'];
const VERSION = /^lisping \d+\.\d+\.\d+\+[\da-f]{8}$/m;

const sandbox = useSandbox(
  Object.fromEntries(PROJECTS.map((name) => [`${name}/package.json`, '{}'])),
);
let url = '';

beforeAll(() => {
  url = commitWorkingTree(sandbox.file('repository'));
});

/** Runs the command in a directory of the sandbox, which also has npm's global directory. */
function run(directory: string, command: string) {
  const variables = { npm_config_prefix: sandbox.file('global') };
  return runShell(sandbox.file(directory), command.replaceAll('git+URL', url), variables);
}

/** Returns the commands that a message indents. npm starts each line of a script's output. */
function listSuggestedCommands(message: string): string {
  return Array.from(message.matchAll(/^(?:npm error )* {2}(npm .*)$/gm), ([, line]) => line).join(
    '\n',
  );
}

function expectVersion(directory: string, command: string): void {
  const { stdout, stderr } = run(directory, command);
  expect(stdout, stderr).toMatch(VERSION);
}

describe('an install from git', { timeout: 2 * INSTALL_TIMEOUT_MS }, () => {
  test('is repeated by `npm ci`', () => {
    const lock = `npm config set allow-git=root --location=project
      npm install --package-lock-only git+URL`;
    expectVersion('locked', `${lock}\nnpm ci\nnode_modules/.bin/lisping --version`);
  });

  test('works through npx', () => {
    expectVersion('elsewhere', 'npx --yes --allow-git=root git+URL --version');
  });

  test('fails with --global, and names a command that works', () => {
    const refused = run('elsewhere', 'npm install --global --allow-git=all git+URL');
    expect(refused.status).not.toBe(0);
    const version = '../global/bin/lisping --version';
    expectVersion('elsewhere', `${listSuggestedCommands(refused.stderr)}\n${version}`);
  });

  test('without scripts gives a command that says how to get a working one', () => {
    const version = 'node_modules/.bin/lisping --version';
    const { stderr } = run(
      'unbuilt',
      `npm install --ignore-scripts --allow-git=root git+URL\n${version}`,
    );
    expectVersion('unbuilt', `${listSuggestedCommands(stderr)}\n${version}`);
  });
});

describe("a user's clone", () => {
  test.each([
    ['linked', 'npm install ../repository', 'npm install --allow-git=root git+URL'],
    ['repository', 'npm install --global .', 'npm install --global "$(npm run -s pack)"'],
    ['repository', 'npm pack', 'npm run -s pack'],
  ])('is left as it is when, in %s, `%s` fails', (directory, command, suggestion) => {
    const { status, stderr } = run(directory, command);
    expect(status).not.toBe(0);
    expect(listSuggestedCommands(stderr)).toBe(suggestion.replace('git+URL', url));
    expect(run('repository', 'git status --porcelain').stdout).toBe('');
  });

  test("is left as it is if npm's cache is the directory above it", () => {
    const prepare = 'npm run -s prepare --cache ..\ngit status --porcelain';
    expect(run('repository', prepare)).toMatchObject({ status: 0, stdout: '' });
  });
});
