// Packs the last build as the installable package, and prints the path of the tarball.
// Usage: node tools/scripts/pack.mjs [FILE]
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { packTarball } from '../../packages/cli/dist/package/tarball.js';

const tarball = resolve(process.argv[2] ?? join(import.meta.dirname, '../../dist/lisping.tgz'));
mkdirSync(dirname(tarball), { recursive: true });
writeFileSync(tarball, await packTarball());
console.log(tarball);
