// Packs the last build as the installable package, and prints the path of the tarball.
import { fileURLToPath } from 'node:url';
import { packTarball } from '../packages/cli/dist/package/tarball.js';

const tarball = fileURLToPath(new URL('../dist/lisping.tgz', import.meta.url));
await packTarball(tarball);
console.log(tarball);
