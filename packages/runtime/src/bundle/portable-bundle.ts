// Bundles code for another machine. A job and Lisping are separate modules, so that neither affects
// how the other is compiled. The host module has Lisping, and passes its API to the job module.
import { basename, dirname, relative, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseJson, type PassOutline, type Warning } from '@lisping/core';
import {
  decodeSourceName,
  INLINE_MAP_PREFIX,
  isLibraryFile,
  LIBRARY_PREFIX,
  LISPING_PREFIX,
} from '@lisping/runtime/host';
import { buildModule, sourcesOf, virtualModule, type ModuleOptions } from './build-module.ts';
import { describeSources, type ProgramSources } from './client-facts.ts';
import { listMultiByteEncodings } from './encoding-tables.ts';
import { toAsyncFactory } from './evaluate/job-module.ts';
import { sourceWarnings } from './invalid-sources.ts';
import { declareLeftBehind } from './left-behind.ts';
import { sha256Of } from './sha256.ts';

/** What a job's bundle for another machine is built from. */
export interface PortableBundleOptions {
  /** Absolute path of the job file. */
  readonly file: string;
  /** File URL of `lisping/job`. The job's imports of `lisping` resolve to it. */
  readonly jobApi: string;
  /** The program's passes. The bundle can decode only the multi-byte encodings of their inputs. */
  readonly passes?: readonly PassOutline[] | undefined;
}

/** A self-contained ES module that needs nothing but Node to run. */
export interface PortableBundle {
  /** JavaScript. It has an inline source map, with user sources relative to the job file. */
  readonly code: Uint8Array;
  /** SHA-256 of `code`, in hex. */
  readonly hash: string;
  /** A hash that is equal for the same sources, wherever they and Lisping are installed. */
  readonly programHash: string;
  /** The names that the entry module exports. */
  readonly exports: readonly string[];
  readonly sources: ProgramSources;
  /** Problems with the source files. */
  readonly warnings: readonly Warning[];
}

/**
 * Bundles Lisping's own code. `entry` is the source text of the entry module, whose imports start
 * at the directory of `file`. The build takes seconds, so it depends on nothing of a job but its
 * multi-byte encodings, and nearly all jobs share its cache entry.
 */
export function buildHostBundle({
  file,
  jobApi,
  entry,
  passes = [],
}: PortableBundleOptions & { readonly entry: string }): Promise<PortableBundle> {
  return build(dirname(file), entry, {
    isOwnCode: true,
    encodings: listMultiByteEncodings(passes),
    lisping: () => ({ path: fileURLToPath(jobApi) }),
  });
}

const API = '__lispingApi';

/**
 * Bundles a job file without Lisping. The module's default export is an async function, which takes
 * an object with the exports of `host`, evaluates the job file with that object as `lisping`, and
 * returns the file's default export.
 *
 * @throws LISPING_E_JOB_COMPILE with the file, line and column of the first error.
 */
export async function buildJobBundle(
  file: string,
  host: Pick<PortableBundle, 'exports'>,
): Promise<PortableBundle> {
  // The prefix keeps esbuild from renaming a job's own `sum` or `count`.
  const api = host.exports.map(
    (name) => `const lisping_${name} = ${API}.${name}; export { lisping_${name} as ${name} };`,
  );
  const entry = `import * as file from ${JSON.stringify(`./${basename(file)}`)};\nexport default file.default;`;
  const bundle = await build(dirname(file), entry, { lisping: () => virtualModule(api.join('')) });
  const code = Buffer.from(await toAsyncFactory(Buffer.from(bundle.code).toString(), API));
  return { ...bundle, code, hash: sha256Of(code) };
}

async function build(
  directory: string,
  entry: string,
  options: Pick<ModuleOptions, 'lisping' | 'isOwnCode' | 'encodings'>,
): Promise<PortableBundle> {
  const built = await buildModule({
    ...options,
    directory,
    esbuildOptions: {
      stdin: { contents: entry, resolveDir: directory, sourcefile: 'lisping:entry' },
      outfile: `${directory}/lisping-job.mjs`,
      sourcemap: 'external',
      minifyWhitespace: true, // also drops esbuild's comments, which contain local paths
      legalComments: 'none',
    },
  });
  const [map, script] = built.outputFiles;
  if (map === undefined || script === undefined) throw new Error('esbuild produced no output');
  const inlineMap = Buffer.from(toPortableMap(map.text, directory)).toString('base64');
  const sources = sourcesOf(built).map((source) => resolve(directory, source));
  // The declaration shares the first line with esbuild's banner, so the source map stays right.
  const leftBehind = options.isOwnCode === true ? '' : declareLeftBehind(script.text, sources);
  const code = Buffer.from(`${leftBehind}${script.text}${INLINE_MAP_PREFIX}${inlineMap}\n`);
  return {
    code,
    hash: sha256Of(code),
    programHash: sha256Of(removeModuleLabels(script.text, Object.keys(built.metafile.inputs))),
    exports: Object.values(built.metafile.outputs).flatMap((output) => output.exports),
    sources: describeSources(script.text, sources, directory),
    warnings: sourceWarnings(built, directory),
  };
}

/**
 * Removes the paths with which esbuild labels some modules, as in
 * `__commonJS({"../node_modules/pako/index.js"(…`.
 */
function removeModuleLabels(script: string, paths: readonly string[]): string {
  const known = new Set<unknown>(paths);
  return script.replaceAll(/(?<=\(\{(?:async ?)?)"(?:[^"\\]|\\.)*"(?=\()/g, (label) =>
    known.has(parseJson(label)) ? '""' : label,
  );
}

/** The directory that contains Lisping's packages. */
const PACKAGES_ROOT = fileURLToPath(new URL('../../../', import.meta.url));

/** Removes machine-specific paths from a source map. */
function toPortableMap(text: string, directory: string): string {
  const map = JSON.parse(text) as { sources: string[] }; // esbuild wrote it
  const sources = map.sources.map((source) =>
    toPortableName(resolve(directory, decodeSourceName(source)), directory),
  );
  return JSON.stringify({ ...map, sources });
}

/** User sources become relative to the job file. Lisping's and libraries' sources get a prefix. */
function toPortableName(path: string, directory: string): string {
  const toPosix = (name: string): string => name.split(sep).join('/');
  const library = path.lastIndexOf(`${sep}${LIBRARY_PREFIX}`);
  if (isLibraryFile(path, directory)) return toPosix(path.slice(library + 1));
  const isLisping = path.startsWith(PACKAGES_ROOT) && !path.startsWith(directory + sep);
  return isLisping
    ? LISPING_PREFIX + toPosix(path.slice(PACKAGES_ROOT.length))
    : toPosix(relative(directory, path));
}
