#!/usr/bin/env node
// The command of the repository's root, which `npx lisping` runs in a clone. An install from git
// replaces this file with the real command, unless the package manager skips the script `prepare`.
import { existsSync } from 'node:fs';

const NOT_BUILT = `Lisping was installed from git without its build, because install scripts were turned off.
Install a tarball instead, which needs no scripts. With your URL, these commands make and install one:

  npm pack --ignore-scripts=false git+URL
  npm install --ignore-scripts ./lisping-*.tgz
`;

const command = new URL('../packages/cli/bin/lisping.js', import.meta.url);
if (existsSync(command)) {
  await import(command.href);
} else {
  process.stderr.write(NOT_BUILT);
  process.exitCode = 2;
}
