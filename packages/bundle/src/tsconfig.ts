// Finds the compiler options that esbuild applies to a source file. esbuild does not report them, but the build cache
// and the hash of a job depend on them.
import { existsSync } from 'node:fs';
import { dirname, join, sep } from 'node:path';
import { errorMessage, LispingError } from '@lisping/core';
import { parseTsconfig, type TsConfigJson } from 'get-tsconfig';

/** The names of a project's configuration, in esbuild's order of preference. */
const NAMES = ['tsconfig.json', 'jsconfig.json'];

/**
 * Returns the options for the files in an absolute directory, including those that its configuration extends.
 *
 * @throws `LISPING_E_JOB_COMPILE` if an extended file is missing. esbuild would silently compile without its options.
 */
export function readCompilerOptions(directory: string): TsConfigJson.CompilerOptions | undefined {
  const file = directory.split(sep).includes('node_modules') ? undefined : findNearest(directory);
  if (file === undefined) return undefined;
  try {
    return parseTsconfig(file).compilerOptions;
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
