// A global setup of vitest. Some long tests import the API of TypeScript 6 or start the linter.
// Those come from tools/package.json, which `npm ci` at the root does not install.
import { execFileSync } from 'node:child_process';
import { REGISTRY_ENV, ROOT } from '@lisping/test-support/cli';
import { SELECTED_TIERS } from '../../test/support/tiers.ts';

export function setup(): void {
  if (!SELECTED_TIERS.includes('long')) return;
  execFileSync('npm', ['run', '-s', 'pretool'], {
    cwd: ROOT,
    env: { ...process.env, ...REGISTRY_ENV },
  });
}
