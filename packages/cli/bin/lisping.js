#!/usr/bin/env node
// This file is committed rather than built because `npm ci` only links a bin that already exists.
// It checks the version of Node first, so it must use only syntax that an old Node can parse.
import { existsSync } from 'node:fs';

const NODE_MAJOR_MIN = 26;

const entry = new URL('../dist/bundle/main.js', import.meta.url);
if (Number.parseInt(process.versions.node) < NODE_MAJOR_MIN) {
  const message = `Lisping needs Node ${NODE_MAJOR_MIN} or later, but this is Node ${process.versions.node}`;
  const hint = `Install Node ${NODE_MAJOR_MIN}, and put it first on the PATH.`;
  const error = { code: 'LISPING_E_CONFIG', message, hint };
  if (process.argv.includes('--json')) process.stdout.write(`${JSON.stringify({ error })}\n`);
  else process.stderr.write(`${message}. ${hint}\n`);
  process.exitCode = 2;
} else if (existsSync(entry)) {
  const { main } = await import(entry.href);
  await main();
} else {
  process.stderr.write('Lisping is not built yet. Run `npm run build` in the repository root.\n');
  process.exitCode = 2;
}
