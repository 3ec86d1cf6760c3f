// `npm run smoke`: packs the last build, installs the tarball in a temporary directory whose name
// has a space, and starts run.mjs there with the same arguments. The directory is kept after a
// failure.
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const ROOT = join(import.meta.dirname, '../..');

// Node starts npm's script, because the command `npm` needs a shell on Windows.
const npm = process.env.npm_execpath;
if (npm === undefined) throw new Error('Cannot find npm. Start this program with `npm run smoke`.');

const home = mkdtempSync(join(tmpdir(), 'lisping smoke '));

/** Runs a script in the temporary directory, and exits if the script fails. */
function node(...args) {
  const { status } = spawnSync(process.execPath, args, { cwd: home, stdio: 'inherit' });
  if (status === 0) return;
  console.error(`The smoke test failed. Its files are in ${home}`);
  process.exit(1);
}

// `lisping check` uses the project's TypeScript, so the directory gets that of a new project.
const template = readFileSync(join(ROOT, 'packages/cli/templates/shared/package.json'), 'utf8');
const { type, devDependencies, allowScripts } = JSON.parse(template);
delete devDependencies.vitest;
writeFileSync(join(home, 'package.json'), JSON.stringify({ type, devDependencies, allowScripts }));

node(join(ROOT, 'tools/scripts/pack.mjs'), 'lisping.tgz');
node(
  npm,
  'install',
  '--include=dev',
  '--prefer-offline',
  '--no-audit',
  '--loglevel=warn',
  './lisping.tgz',
);
cpSync(import.meta.dirname, join(home, 'smoke'), { recursive: true });
node('smoke/run.mjs', ...process.argv.slice(2));
rmSync(home, { recursive: true });
