// Follows docs/guide/tutorial.md as a newcomer would: in a directory that has nothing but the tarball.
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll } from 'vitest';
import { REGISTRY_ENV, ROOT } from '@lisping/test-support/cli';
import { freePorts } from '@lisping/test-support/hadoop';
import { searchPath, testPage } from './snippets.ts';

const scratch = realpathSync(mkdtempSync(join(tmpdir(), 'lisping-tutorial-')));
const home = join(scratch, 'home');
/** Where `npm install --global` installs. */
const prefix = join(scratch, 'global');
const [port] = await freePorts(1);

beforeAll(() => {
  mkdirSync(home);
  execFileSync('node', ['tools/scripts/pack.mjs', join(home, 'lisping.tgz')], { cwd: ROOT });
}, 120_000);
afterAll(() => rmSync(scratch, { recursive: true, force: true }), 120_000);

testPage('docs/guide/tutorial.md', {
  home,
  env: {
    PATH: searchPath(join(prefix, 'bin')),
    npm_config_prefix: prefix,
    ...REGISTRY_ENV,
  },
  adapt: (text) => text.replaceAll(':7070', `:${port}`),
});
