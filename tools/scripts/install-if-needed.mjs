// Lets `npm start` and `npm run check` work on a fresh clone: runs `npm ci` in each given folder of
// the repository, by default its root, unless node_modules already matches package-lock.json there.
// This script cannot import any package, because none may be installed yet.
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));

/** Returns a lockfile's packages by path, or an empty object if it is unreadable. */
function packagesOf(path) {
  try {
    return JSON.parse(readFileSync(path, 'utf8')).packages ?? {};
  } catch {
    return {};
  }
}

function isInstalled(directory) {
  const wanted = packagesOf(join(directory, 'package-lock.json'));
  const installed = packagesOf(join(directory, 'node_modules/.package-lock.json'));
  if (Object.keys(installed).some((path) => wanted[path] === undefined)) return false;
  return Object.entries(wanted).every(([path, entry]) => {
    if (path === '') return true; // The root package is never listed.
    const found = installed[path];
    if (found === undefined) return entry.optional === true; // A binary for another platform.
    return found.version === entry.version && found.integrity === entry.integrity;
  });
}

/** Exits if the installation fails. */
function install(directory) {
  // Prefer the npm that started this script to the one on the PATH.
  const npm = process.env.npm_execpath;
  const [command, ...first] = npm ? [process.execPath, npm] : ['npm'];
  // Without a log level, `npm run -s` would pass its own on and hide npm's progress.
  const args = [...first, 'ci', '--include=dev', '--loglevel=notice'];
  const { status } = spawnSync(command, args, { cwd: directory, stdio: 'inherit' });
  if (status !== 0) process.exit(status ?? 1);
}

const folders = process.argv.length > 2 ? process.argv.slice(2) : ['.'];
for (const folder of folders) {
  const directory = join(ROOT, folder);
  if (isInstalled(directory)) continue;
  console.error(`Installing dependencies${folder === '.' ? '' : ` in ${folder}`}...`);
  install(directory);
}
