// Packs the last build as the installable package, and prints the path of the tarball.
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { packTarball } from '../packages/cli/dist/package/tarball.js';

const tarball = fileURLToPath(new URL('../dist/lisping.tgz', import.meta.url));
mkdirSync(dirname(tarball), { recursive: true });
writeFileSync(tarball, await packTarball());
console.log(tarball);
