// Prepares a TypeScript program whose process is measured. Node's type stripping would add its own
// start-up time and memory to the figures.
import { join, parse } from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildSync } from 'esbuild';

/** Where the benchmarks keep what they compile. Imports of packages resolve from there. */
export const BUILD_DIRECTORY: string = join(
  import.meta.dirname,
  '../node_modules/.cache/benchmarks',
);

/** Converts a program to JavaScript, and returns the path of the result. */
export function compileScript(source: URL): string {
  const path = fileURLToPath(source);
  const outfile = join(BUILD_DIRECTORY, `${parse(path).name}.mjs`);
  buildSync({
    entryPoints: [path],
    outfile,
    bundle: true,
    packages: 'external',
    format: 'esm',
    platform: 'node',
    tsconfigRaw: '{}',
  });
  return outfile;
}
