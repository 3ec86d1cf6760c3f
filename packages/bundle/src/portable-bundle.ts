// Bundles a job, with the parts of Lisping that it needs, into one module for another machine.
import { dirname, relative, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseJson, type Warning } from '@lisping/core';
import { decodeSourceName, INLINE_MAP_PREFIX, LIBRARY_PREFIX, LISPING_PREFIX } from '@lisping/host';
import { buildModule, virtualModule } from './build-module.ts';
import { encodingWarnings } from './invalid-sources.ts';
import { sha256Of } from './sha256.ts';

/** Options of {@link buildPortableBundle}. */
export interface PortableBundleOptions {
  /** Absolute path of the job file. */
  readonly file: string;
  /** File URL of `lisping/job`. The job's imports of `lisping` resolve to it. */
  readonly jobApi: string;
  /** Source text of the entry module. Its relative imports start at the job file's directory. */
  readonly entry: string;
  /**
   * Leaves Lisping out, for a bundle that becomes the body of a function. Its imports of `lisping`
   * read the properties `names` of the free variable `variable`.
   */
  readonly external?: { readonly variable: string; readonly names: readonly string[] };
}

/** A self-contained ES module that needs nothing but Node to run. */
export interface PortableBundle {
  /** JavaScript. The last line is a source map, with user sources relative to the job file. */
  readonly code: Uint8Array;
  /** SHA-256 of `code`, in hex. */
  readonly hash: string;
  /** A hash that is equal for the same sources, wherever they and Lisping are installed. */
  readonly programHash: string;
  /** The names that the entry module exports. */
  readonly exports: readonly string[];
  /** Problems with the source files. */
  readonly warnings: readonly Warning[];
}

/**
 * Builds a portable bundle in memory.
 *
 * @throws LISPING_E_JOB_COMPILE with the file, line and column of the first error.
 *
 * @example
 * const entry = "import job from './job.ts'; console.log(job.name);";
 * const { code, hash } = await buildPortableBundle({ file: '/home/me/job.ts', jobApi, entry });
 */
export async function buildPortableBundle(options: PortableBundleOptions): Promise<PortableBundle> {
  const directory = dirname(options.file);
  const { external } = options;
  const built = await buildModule({
    directory,
    lisping: () =>
      external === undefined
        ? { path: fileURLToPath(options.jobApi) }
        : virtualModule(`export const { ${external.names.join()} } = ${external.variable};`),
    esbuildOptions: {
      stdin: { contents: options.entry, resolveDir: directory, sourcefile: 'lisping:entry' },
      outfile: `${directory}/lisping-job.mjs`,
      sourcemap: 'external',
      minifyWhitespace: true, // also drops esbuild's comments, which contain local paths
      minifySyntax: true, // inlines constants, which V8 does not do for a bundle's top-level variables
      legalComments: 'none',
    },
  });
  const [map, script] = built.outputFiles;
  if (map === undefined || script === undefined) throw new Error('esbuild produced no output');
  const inlineMap = Buffer.from(toPortableMap(map.text, directory)).toString('base64');
  const code = Buffer.from(`${script.text}${INLINE_MAP_PREFIX}${inlineMap}\n`);
  return {
    code,
    hash: sha256Of(code),
    programHash: sha256Of(removeModuleLabels(script.text, Object.keys(built.metafile.inputs))),
    exports: Object.values(built.metafile.outputs).flatMap((output) => output.exports),
    warnings: encodingWarnings(built, directory),
  };
}

/** Removes the paths with which esbuild labels some modules, as in `__commonJS({"../node_modules/pako/index.js"(…`. */
function removeModuleLabels(script: string, paths: readonly string[]): string {
  const known = new Set<unknown>(paths);
  return script.replaceAll(/(?<=\(\{(?:async ?)?)"(?:[^"\\]|\\.)*"(?=\()/g, (label) =>
    known.has(parseJson(label)) ? '""' : label,
  );
}

/** The directory that contains Lisping's packages. */
const PACKAGES_ROOT = fileURLToPath(new URL('../../', import.meta.url));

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
  if (library >= 0) return toPosix(path.slice(library + 1));
  const isLisping = path.startsWith(PACKAGES_ROOT) && !path.startsWith(directory + sep);
  return isLisping
    ? LISPING_PREFIX + toPosix(path.slice(PACKAGES_ROOT.length))
    : toPosix(relative(directory, path));
}
