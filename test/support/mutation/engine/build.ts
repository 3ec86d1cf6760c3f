/**
 * Bundles a mutated copy of the simulator and of the packages it imports. The edits are applied in
 * memory at bundle time, so the working tree stays untouched and shipped code has no test switches.
 */
import { randomUUID } from 'node:crypto';
import { readFileSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type * as simulator from '@lisping/sim';
import { build, type Plugin } from 'esbuild';
import type { Edit, Mutant } from './mutant.ts';

const root = fileURLToPath(new URL('../../../..', import.meta.url));
const packagesDirectory = join(root, 'packages');
// Inside node_modules, so that third-party imports resolve and vitest does not transform the
// bundles.
const cacheDirectory = join(root, 'node_modules/.cache/lisping-mutants');

/**
 * Builds and imports a mutated copy of `@lisping/sim`.
 *
 * @param entry The module to import instead, as a path from `packages/`.
 * @throws If an anchor does not occur exactly once.
 */
export async function buildMutant<Exports = typeof simulator>(
  mutant: Pick<Mutant, 'edits'>,
  entry = '@lisping/sim',
): Promise<Exports> {
  const file = await bundleProgram(mutant, `export * from '${entry}';`);
  try {
    // The bundle re-exports the whole module, so it has the same type.
    return (await import(pathToFileURL(file).href)) as Exports;
  } finally {
    rmSync(file);
  }
}

/**
 * Bundles a program against the mutated sources.
 *
 * @param program Source text. Its relative imports are resolved from `packages/`.
 * @returns The path of the bundle, which the caller must delete.
 * @throws If an anchor does not occur exactly once.
 */
export async function bundleProgram(
  { edits }: Pick<Mutant, 'edits'>,
  program: string,
): Promise<string> {
  // `import()` caches by name, and one process may load this module more than once.
  const outfile = join(cacheDirectory, `${randomUUID()}.mjs`);
  await build({
    stdin: { contents: program, resolveDir: packagesDirectory },
    outfile,
    bundle: true,
    format: 'esm',
    platform: 'node',
    packages: 'external',
    logLevel: 'silent',
    plugins: [workspaceSources(applyEdits(edits))],
  });
  return outfile;
}

/**
 * Returns the text of each edited file, keyed by absolute path.
 *
 * @throws If an anchor does not occur exactly once.
 */
export function applyEdits(edits: readonly Edit[]): Map<string, string> {
  const sources = new Map<string, string>();
  for (const { file, anchor, replacement } of edits) {
    const path = join(packagesDirectory, file);
    const pieces = (sources.get(path) ?? readFileSync(path, 'utf8')).split(anchor);
    if (pieces.length !== 2) {
      throw new Error(`Expected 1 match in ${file}, found ${pieces.length - 1}, for:\n${anchor}`);
    }
    sources.set(path, pieces.join(replacement));
  }
  return sources;
}

/** Resolves workspace packages to their sources and substitutes the edited files. */
function workspaceSources(edited: ReadonlyMap<string, string>): Plugin {
  return {
    name: 'mutant',
    setup(bundler) {
      bundler.onResolve({ filter: /^@lisping\// }, ({ path }) => ({
        path: createRequire(import.meta.url).resolve(path),
      }));
      bundler.onLoad({ filter: /\.ts$/ }, ({ path }) => {
        const contents = edited.get(path);
        return contents === undefined ? null : { contents, loader: 'ts' };
      });
    },
  };
}
