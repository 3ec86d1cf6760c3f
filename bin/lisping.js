#!/usr/bin/env node
// The command of the repository's root, which `npx lisping` runs in a clone. An install from git
// replaces this file with the real command, unless the package manager skips the script `prepare`.

const NOT_BUILT = `Lisping was installed from git without its build, because the package manager did not run its script.
Install a tarball instead, which needs no scripts. With your URL, these commands make and install one:

  npm pack --ignore-scripts=false --allow-git=all git+URL
  npm install --ignore-scripts ./lisping-*.tgz
`;

if (import.meta.url.includes('/node_modules/')) {
  process.stderr.write(NOT_BUILT);
  process.exitCode = 2;
} else {
  await import('../packages/cli/bin/lisping.js');
}
