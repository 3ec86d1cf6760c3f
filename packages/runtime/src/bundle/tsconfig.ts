// Finds the compiler options that esbuild applies to a source file. esbuild does not report them,
// but the build cache and the hash of a job depend on them.
//
// Each file is compiled by its nearest tsconfig.json, because the options decide what its aliases,
// class fields and decorators mean. If esbuild would silently use other options than `tsc`, the
// build fails.
import { existsSync } from 'node:fs';
import { dirname, join, resolve, sep } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { errorMessage, LispingError } from '@lisping/core';
import {
  createFilesMatcher,
  parseTsconfig,
  type TsConfigJson,
  type TsConfigResult,
} from 'get-tsconfig';

/** The names of a project's configuration, in esbuild's order of preference. */
const NAMES = ['tsconfig.json', 'jsconfig.json'];

type Options = TsConfigJson.CompilerOptions;
/** The results of get-tsconfig's file operations. */
type Cache = Map<string, string>;

/** The files that are compiled. The options affect other files only through aliases. */
const COMPILED = /\.([cm]?ts|[jt]sx)$/;

/**
 * Returns the options for the files in an absolute directory, including those that its
 * configuration extends.
 *
 * @throws `LISPING_E_JOB_COMPILE` if an extended file is missing.
 */
export function readCompilerOptions(directory: string): Options | undefined {
  return readNearest(directory)?.config.compilerOptions;
}

/**
 * Returns the options for the source file at an absolute path.
 *
 * @throws `LISPING_E_JOB_COMPILE` if esbuild would silently compile TypeScript or JSX without some
 * of its options, because an extended file is missing, or because they are in a referenced project.
 */
export function readOptionsOfFile(source: string, cache?: Cache): Options | undefined {
  try {
    const nearest = readNearest(dirname(source), cache);
    if (nearest !== undefined && COMPILED.test(source)) assertOwnOptions(source, nearest, cache);
    return nearest?.config.compilerOptions;
  } catch (error) {
    if (COMPILED.test(source)) throw error;
    return undefined; // A built package's configuration may extend a development dependency.
  }
}

/**
 * Returns the project by which `tsc` compiles the file at an absolute path. In a project of Vite,
 * that is `tsconfig.app.json`, which the nearest tsconfig.json references.
 *
 * @throws `LISPING_E_JOB_COMPILE` if an extended file is missing.
 */
export function findProject(source: string): TsConfigResult | undefined {
  const nearest = readNearest(dirname(source));
  if (nearest?.config.references === undefined) return nearest;
  return findOwner(source, nearest.path) ?? nearest;
}

/**
 * Throws if `source` belongs to a referenced project with other options, since esbuild ignores
 * `references`.
 */
function assertOwnOptions(source: string, nearest: TsConfigResult, cache?: Cache): void {
  if (nearest.config.references === undefined) return;
  const owner = findOwner(source, nearest.path, cache);
  if (owner === undefined) return;
  const applied = selectEffectiveOptions(source, nearest.config.compilerOptions);
  const missing = Object.entries(selectEffectiveOptions(source, owner.config.compilerOptions))
    .filter(([name, value]) => !isDeepStrictEqual(value, applied[name]))
    .map(([name, value]) => `"${name}": ${JSON.stringify(value ?? null)}`);
  if (missing.length === 0) return;
  throw new LispingError(
    'LISPING_E_JOB_COMPILE',
    `${source} belongs to ${owner.path}, but is compiled by ${nearest.path}, which has other options`,
    {
      where: { file: nearest.path, line: 1, column: 1 },
      hint: `Set ${missing.join(', ')} in its "compilerOptions", or put a tsconfig.json that extends ${owner.path} beside the file.`,
    },
  );
}

/** Returns the first project that includes `source`, among `root` and all that it references. */
function findOwner(source: string, root: string, cache?: Cache): TsConfigResult | undefined {
  const files = new Set([root]);
  for (const file of files) {
    const project = readProject(file, cache);
    if (createFilesMatcher(project)(source) !== undefined) return project;
    for (const referenced of listReferences(project)) files.add(referenced);
  }
  return undefined;
}

/**
 * Returns the projects that a project references, directly or not, in the order of their build.
 *
 * @throws `LISPING_E_JOB_COMPILE` if an extended file is missing.
 */
export function readReferences(
  project: TsConfigResult,
  visited = new Set([project.path]),
): TsConfigResult[] {
  return listReferences(project).flatMap((file) => {
    if (visited.has(file)) return [];
    const referenced = readProject(file);
    return [...readReferences(referenced, visited.add(file)), referenced];
  });
}

function listReferences({ path: file, config }: TsConfigResult): string[] {
  return (config.references ?? [])
    .map(({ path }) => resolve(dirname(file), path, path.endsWith('.json') ? '' : 'tsconfig.json'))
    .filter((path) => existsSync(path));
}

/** Selects the options that change what esbuild makes of `source`. */
function selectEffectiveOptions(source: string, options: Options = {}): Record<string, unknown> {
  const { baseUrl, paths, jsx, jsxFactory, jsxFragmentFactory, jsxImportSource } = options;
  return {
    baseUrl,
    paths,
    // get-tsconfig sets this option for the targets that imply it.
    useDefineForClassFields: options.useDefineForClassFields ?? options.target === undefined,
    experimentalDecorators: options.experimentalDecorators ?? false,
    ...(source.endsWith('x') && { jsx, jsxFactory, jsxFragmentFactory, jsxImportSource }),
  };
}

function readNearest(directory: string, cache?: Cache): TsConfigResult | undefined {
  const file = directory.split(sep).includes('node_modules') ? undefined : findNearest(directory);
  return file === undefined ? undefined : readProject(file, cache);
}

function readProject(file: string, cache?: Cache): TsConfigResult {
  try {
    return { path: file, config: parseTsconfig(file, cache) };
  } catch (cause) {
    throw new LispingError('LISPING_E_JOB_COMPILE', `Cannot read ${file}: ${errorMessage(cause)}`, {
      where: { file, line: 1, column: 1 },
      hint: 'Correct its "extends", or install the package that it names. Its options decide what the code means.',
      cause,
    });
  }
}

function findNearest(directory: string): string | undefined {
  const file = NAMES.map((name) => join(directory, name)).find((path) => existsSync(path));
  const parent = dirname(directory);
  return file ?? (parent === directory ? undefined : findNearest(parent));
}
