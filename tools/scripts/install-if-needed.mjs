// Lets `npm start` work on a fresh clone: runs `npm ci` unless node_modules already matches
// package-lock.json. This script cannot import any package, because none may be installed yet.
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const root = new URL('../../', import.meta.url);

/** Returns a lockfile's packages by path, or an empty object if it is unreadable. */
function packagesOf(path) {
  try {
    return JSON.parse(readFileSync(new URL(path, root), 'utf8')).packages ?? {};
  } catch {
    return {};
  }
}

function isInstalled() {
  const wanted = packagesOf('package-lock.json');
  const installed = packagesOf('node_modules/.package-lock.json');
  if (Object.keys(installed).some((path) => wanted[path] === undefined)) return false;
  return Object.entries(wanted).every(([path, entry]) => {
    if (path === '') return true; // The root package is never listed.
    const found = installed[path];
    if (found === undefined) return entry.optional === true; // A binary for another platform.
    return found.version === entry.version && found.integrity === entry.integrity;
  });
}

if (!isInstalled()) {
  console.error('Installing dependencies...');
  // Prefer the npm that started this script to the one on the PATH.
  const npm = process.env.npm_execpath;
  const [command, ...first] = npm ? [process.execPath, npm] : ['npm'];
  // Without a log level, `npm run -s` would pass its own on and hide npm's progress.
  const { status } = spawnSync(command, [...first, 'ci', '--include=dev', '--loglevel=notice'], {
    cwd: fileURLToPath(root),
    stdio: 'inherit',
  });
  process.exitCode = status ?? 1;
}
