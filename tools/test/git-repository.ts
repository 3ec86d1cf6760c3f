// Gives the tests of an install from git a repository, and a way to run npm.
import { execFileSync, spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { cpSync, existsSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { REGISTRY_ENV, ROOT } from '@lisping/test-support/cli';

/** An install from git builds Lisping, which takes minutes on a busy machine. */
export const INSTALL_TIMEOUT_MS = 900_000;

/**
 * Commits a copy of the working tree to a new repository, so that the tests also see uncommitted
 * changes. Returns its URL for npm.
 */
export function commitWorkingTree(directory: string): string {
  const git = (cwd: string, ...args: string[]): string =>
    execFileSync('git', args, { cwd, encoding: 'utf8' });
  const paths = git(ROOT, 'ls-files', '-z', '--cached', '--others', '--exclude-standard');
  for (const path of paths.split('\0')) {
    if (path !== '' && existsSync(join(ROOT, path)))
      cpSync(join(ROOT, path), join(directory, path));
  }
  const settings = ['user.name=test', 'user.email=test@example.com', 'commit.gpgSign=false'];
  git(directory, 'init', '--quiet');
  git(directory, 'add', '--all', '--force');
  git(directory, ...settings.flatMap((each) => ['-c', each]), 'commit', '--quiet', '-m', 'Copy');
  return `git+${pathToFileURL(directory).href}`;
}

/** Runs a command as a user's shell would, without the options of the npm that runs the tests. */
export function runShell(cwd: string, command: string, variables = {}): SpawnSyncReturns<string> {
  const inherited = Object.entries(process.env).filter(
    ([name]) => !/^npm_config_(ignore_scripts|loglevel)$/.test(name),
  );
  const env = { ...Object.fromEntries(inherited), ...REGISTRY_ENV, ...variables };
  return spawnSync('sh', ['-e', '-c', command], { cwd, env, encoding: 'utf8' });
}
