// `npm run build`: builds the package `lisping`, unless the last build is from the same sources.
// That test takes a fraction of a second, so every run of the tests starts with it.
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import manifest from '../../package.json' with { type: 'json' };
import type * as Contents from '../../packages/cli/src/package/contents.ts';
import { writeBundle } from './bundle.mjs';
import { writeDeclarations } from './declarations.ts';
import { DIST, listFiles } from './layout.ts';
import { writeModules } from './modules.ts';

/** Holds the hash of the last complete build's inputs. The tarball leaves out hidden files. */
const STAMP = join(DIST, '.inputs');

/** The docs are among the inputs, because the build's id covers all that the tarball ships. */
const INPUTS = [
  'package.json',
  'node_modules/.package-lock.json', // the libraries that are installed
  'tsconfig.json',
  'tools/build/*',
  'packages/*/package.json',
  'packages/*/{bin,src,templates}/**',
  ...manifest.files.filter((path) => path !== 'dist').flatMap((path) => [path, `${path}/**`]),
];

function hashInputs(): string {
  const hash = createHash('sha256');
  for (const path of listFiles(INPUTS)) hash.update(`${path}\0`).update(readFileSync(path));
  return hash.digest('hex');
}

async function build(): Promise<void> {
  rmSync(DIST, { recursive: true, force: true });
  await Promise.all([writeDeclarations(), writeModules().then(writeBundle)]);
  // The id covers the files above, so it comes last. See `lispingBuild` in cli/src/version.ts.
  const contents = pathToFileURL(join(DIST, 'package/contents.js'));
  const { computeBuildId } = (await import(contents.href)) as typeof Contents;
  writeFileSync(join(DIST, 'bundle/build-id'), computeBuildId());
}

const inputs = hashInputs();
if (!existsSync(STAMP) || readFileSync(STAMP, 'utf8') !== inputs) {
  await build();
  writeFileSync(STAMP, inputs);
}
