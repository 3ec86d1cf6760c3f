/**
 * Builds a mutated copy of the simulator with all it stands on, apart from the real one: sources are
 * bundled as they are, except for edits by anchor text. Test-only; nothing of it is shipped, and
 * shipped code has no switch for it.
 */
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type * as simulator from '@lisping/sim';
import { build } from 'esbuild';
import type { Plugin } from 'esbuild';

/** One change to one source file. */
export interface Edit {
  /** From `packages/` on: `core/src/protocol/primary/reports.ts`. */
  readonly file: string;
  /** Must occur exactly once in the file. */
  readonly anchor: string;
  readonly replacement: string;
}

/** A broken rule. */
export interface Mutant {
  /** The rule that is broken, as one would say it. */
  readonly rule: string;
  /** The bug of a real system that it stands for, where there is one. */
  readonly standsFor?: string;
  /** The row of the list of such bugs in docs/mutants.md. */
  readonly row?: number;
  /** Why nothing kills it, where nothing does: it is hunted all the same, and may not fail a run. */
  readonly survives?: string;
  /** For a rule that stands behind another one, and is needed only where that fails. */
  readonly secondLine?: SecondLine;
  readonly edits: readonly Edit[];
}

/** Nothing comes to the second line of defence while the first one stands: so both are broken. */
export interface SecondLine {
  /** What breaks the first line: some of the mutant's edits. */
  readonly first: readonly Edit[];
  /** The checker that fires only when both are broken. */
  readonly promise: string;
}

type Simulator = typeof simulator;

/** Where the workspace lies. */
export const root: string = rootDirectory(fileURLToPath(new URL('.', import.meta.url)));
const packagesDirectory = join(root, 'packages');
// Inside node_modules, so that packages are found, and test runners leave the files alone.
const cacheDirectory = join(root, 'node_modules/.cache/lisping-mutants');

let built = 0;

/** Builds and loads the mutated copy; throws when an anchor is not there, or there twice. */
export async function buildMutant(mutant: Pick<Mutant, 'edits'>): Promise<Simulator> {
  const file = await placeMutant(mutant, "export * from '@lisping/sim';");
  try {
    // What is imported is the package itself, under another path.
    return (await import(pathToFileURL(file).href)) as Simulator;
  } finally {
    rmSync(file);
  }
}

/** Bundles a program with the mutated copy of what it imports. Whoever asked for the file removes it. */
export async function placeMutant(
  { edits }: Pick<Mutant, 'edits'>,
  program: string,
): Promise<string> {
  const outfile = join(cacheDirectory, `${process.pid}-${++built}.mjs`);
  await build({
    stdin: { contents: program, resolveDir: packagesDirectory },
    outfile,
    bundle: true,
    format: 'esm',
    platform: 'node',
    packages: 'external',
    logLevel: 'silent',
    plugins: [fromSources(mutated(edits))],
  });
  return outfile;
}

/** Our own packages are read from their sources, and these files as they were edited. */
function fromSources(edited: ReadonlyMap<string, string>): Plugin {
  const byPath = new Map([...edited].map(([file, text]) => [join(packagesDirectory, file), text]));
  return {
    name: 'mutant',
    setup(bundler) {
      bundler.onResolve({ filter: /^@lisping\// }, ({ path }) => ({
        path: join(packagesDirectory, path.slice('@lisping/'.length), 'src/index.ts'),
      }));
      bundler.onLoad({ filter: /\.ts$/ }, ({ path }) => {
        const contents = byPath.get(path);
        return contents === undefined ? null : { contents, loader: 'ts' };
      });
    },
  };
}

/** The edited sources, by file; throws when an anchor is not there, or there twice. */
export function mutated(edits: readonly Edit[]): Map<string, string> {
  const sources = new Map<string, string>();
  for (const { file, anchor, replacement } of edits) {
    const source = sources.get(file) ?? sourceOf(file);
    const places = source.split(anchor).length - 1;
    if (places !== 1) {
      throw new Error(`the anchor occurs ${places} times in ${file}, and must once:\n${anchor}`);
    }
    sources.set(
      file,
      source.replace(anchor, () => replacement),
    );
  }
  return sources;
}

/** Where the workspace lies: this file runs from its source, and from where it is compiled to. */
function rootDirectory(start: string): string {
  let directory = start;
  while (!existsSync(join(directory, 'package-lock.json'))) {
    const parent = dirname(directory);
    if (parent === directory) throw new Error(`no workspace above ${start}`);
    directory = parent;
  }
  return directory;
}

function sourceOf(file: string): string {
  return readFileSync(join(packagesDirectory, file), 'utf8');
}
