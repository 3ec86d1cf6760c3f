// Bundles a job file with esbuild. Callers choose the entry point and how `lisping` resolves. Each
// file is compiled by its nearest tsconfig.json. All other settings are fixed, so that a job
// behaves the same on every host.
import { existsSync, readFileSync } from 'node:fs';
import { dirname, relative, resolve, sep } from 'node:path';
import { isLispingError, LispingError, shellCommand } from '@lisping/core';
import type { BuildFailure, BuildOptions, OnResolveResult, Plugin } from 'esbuild';
import { cachedBuild, type BuiltModule } from './build-cache.ts';
import { reportDecorators } from './decorator-metadata.ts';
import { encodingTablesPlugin } from './encoding-tables.ts';
import type { GuardedBundle } from './guards/index.ts';
import {
  PORTABLE_PATHS,
  fallbackImportMeta,
  LOCAL_IMPORT_META,
  importMetaPlugin,
} from './import-meta-plugin.ts';
import { isVirtualModule, stripImportSuffix } from './input-names.ts';
import { assertExactIntegers } from './invalid-sources.ts';
import { adjustKeptNames } from './kept-names.ts';
import { describeNativeCode, NATIVE_CODE_HINT, nativeLoaderPlugin } from './native-code.ts';
import { asImport, redirectGlobMisses, REQUIRE_BANNER, requirePlugin } from './require-plugin.ts';

/** The specifiers by which a job imports Lisping. */
type LispingSpecifier = 'lisping' | 'lisping/job';

export interface ModuleOptions {
  /** The absolute working directory of the build. Paths in the result are relative to it. */
  readonly directory: string;
  /** Resolves an import of Lisping itself, to a file or a {@link virtualModule}. */
  readonly lisping: (name: LispingSpecifier) => OnResolveResult;
  /**
   * The job file's path, if the bundle runs on this machine. Makes `import.meta` give real paths.
   */
  readonly localJobFile?: string;
  /**
   * The bundle has only Lisping's own code. No tsconfig.json applies to it, and its functions may
   * be renamed.
   */
  readonly isOwnCode?: boolean;
  /** With `isOwnCode`: the multi-byte encodings whose tables the bundle needs. */
  readonly encodings?: readonly string[];
  /** The esbuild options for the entry point, output file, source map and minification. */
  readonly esbuildOptions: Pick<
    BuildOptions,
    | 'entryPoints'
    | 'stdin'
    | 'outfile'
    | 'sourcemap'
    | 'sourceRoot'
    | 'minifyWhitespace'
    | 'legalComments'
  >;
}

/**
 * Builds the module, or takes it from the user's cache if nothing that it depends on has changed.
 *
 * @throws `LISPING_E_JOB_COMPILE` for a syntax error, an unresolved import, or an integer in
 * imported JSON that would be rounded, with the absolute path, line and column.
 *
 * @example
 * const directory = '/home/me';
 * const lisping = (name) => ({ path: import.meta.resolve(name), external: true });
 * const esbuildOptions = { entryPoints: ['/home/me/job.ts'], outfile: 'job.mjs' };
 * const { outputFiles } = await buildModule({ directory, lisping, esbuildOptions });
 */
export async function buildModule(options: ModuleOptions): Promise<BuiltModule> {
  const key = { ...options, lisping: [options.lisping('lisping'), options.lisping('lisping/job')] };
  return await cachedBuild(key, () => runEsbuild(options, isBelowNodeModules(options)));
}

/** `minifySyntax` inlines constants, which V8 does not do for a bundle's top-level variables. */
const OWN_CODE_OPTIONS = { tsconfigRaw: '{}', minifySyntax: true };

/**
 * Returns true if the user's project itself is below a node_modules directory. esbuild gives no
 * warnings about files there, so it would drop their bare imports without notice.
 */
function isBelowNodeModules({ isOwnCode, directory, esbuildOptions }: ModuleOptions): boolean {
  const project = esbuildOptions.stdin?.resolveDir ?? directory;
  return isOwnCode !== true && project.split(sep).includes('node_modules');
}

async function runEsbuild(
  options: ModuleOptions,
  ignoreAnnotations: boolean,
): Promise<BuiltModule> {
  const { directory, lisping, localJobFile, isOwnCode = false, esbuildOptions } = options;
  const esbuild = await import('esbuild');
  try {
    const { outputFiles, metafile, warnings } = await esbuild.build({
      ...esbuildOptions,
      define: localJobFile === undefined ? PORTABLE_PATHS : LOCAL_IMPORT_META,
      banner: {
        js: REQUIRE_BANNER + (localJobFile === undefined ? '' : fallbackImportMeta(localJobFile)),
      },
      absWorkingDir: directory,
      bundle: true,
      ignoreAnnotations,
      write: false,
      metafile: true,
      sourcesContent: false,
      format: 'esm',
      platform: 'node',
      target: 'node26',
      charset: 'utf8',
      logLevel: 'silent',
      loader: LOADERS,
      ...(isOwnCode ? OWN_CODE_OPTIONS : { keepNames: true }),
      plugins: [
        lispingImportsPlugin(lisping),
        requirePlugin(),
        nativeLoaderPlugin(),
        ...(isOwnCode ? [encodingTablesPlugin(options.encodings ?? [])] : []),
        librariesPlugin(),
        clientOnlyPlugin(),
        ...(localJobFile === undefined ? [] : [importMetaPlugin()]),
      ],
    });
    assertExactIntegers(metafile, directory);
    // Node runs a bare import whatever "sideEffects" says. esbuild can ignore that field only for
    // all packages at once, which makes the bundle larger, so the first build tries without.
    if (!ignoreAnnotations && warnings.some(({ id }) => id === 'ignored-bare-import'))
      return await runEsbuild(options, true);
    const script = outputFiles.find(({ path }) => !path.endsWith('.map'));
    if (script === undefined) throw new Error('esbuild produced no output');
    const named = await adjustKeptNames({
      code: redirectGlobMisses(script.text),
      map: outputFiles.find(({ path }) => path === `${script.path}.map`)?.text,
    });
    const home = dirname(script.path);
    const guarded: GuardedBundle = isOwnCode
      ? named
      : (await import('./guards/index.ts')).guardBundle(named, home);
    const { code, map, typeFiles = [] } = guarded;
    // The cache must notice a change to a file that is imported only for its types.
    for (const file of typeFiles)
      metafile.inputs[relative(directory, file).replaceAll(sep, '/')] ??= { bytes: 0, imports: [] };
    const reporting = reportDecorators(code, metafile, directory);
    const texts = map === undefined ? [reporting] : [map, reporting];
    return { outputFiles: texts.map((text) => ({ text })), metafile };
  } catch (failure) {
    throw compileError(directory, failure);
  }
}

/**
 * Leaves out code that no task runs: the comparison of a load with its table, the client of the
 * metastore, and Amazon's providers of credentials. All are imported dynamically, so esbuild would
 * wrap every module that they use, and name each wrapper by its relative path. The client also
 * leads to the optional package `webhdfs`, which cannot be bundled.
 */
function clientOnlyPlugin(): Plugin {
  return {
    name: 'client-only',
    setup(build) {
      build.onResolve({ filter: /^@lisping\/(core\/formats\/fit|storage\/metastore)$/ }, () => ({
        external: true,
      }));
      build.onResolve({ filter: /^\.\/aws-providers\.[jt]s$/ }, ({ importer }) =>
        /[\\/]storage[\\/](dist|src)[\\/]s3[\\/]access\.[jt]s$/.test(importer)
          ? { external: true }
          : undefined,
      );
    },
  };
}

/**
 * Lets esbuild find the libraries that Lisping's formats load on first use, with `require` or as
 * text.
 */
function librariesPlugin(): Plugin {
  return {
    name: 'libraries',
    setup(build) {
      build.onLoad(
        { filter: /[\\/]core[\\/](dist|src)[\\/]formats[\\/]libraries\.[jt]s$/ },
        ({ path }) => ({
          contents: readFileSync(path, 'utf8').replaceAll(/^.*createRequire.*$/gm, ''),
          loader: 'default',
        }),
      );
      build.onLoad({ filter: /[\\/]formats[\\/]compression[\\/]zstddec-text\.[jt]s$/ }, () => ({
        contents: `import text from 'zstddec/stream' with { type: 'text' };
          export const readZstddecText = () => text;`,
      }));
    },
  };
}

/**
 * Lets a job import lookup tables as text, which esbuild already allows for `.txt`, and WebAssembly
 * as bytes.
 */
const LOADERS: NonNullable<BuildOptions['loader']> = {
  '.csv': 'text',
  '.tsv': 'text',
  '.wasm': 'binary',
};

/** Returns the bundled source files, relative to the build directory. */
export function sourcesOf({ metafile }: BuiltModule): string[] {
  const files = Object.keys(metafile.inputs)
    .filter((source) => !isVirtualModule(source))
    .map((source) => (existsSync(source) ? source : stripImportSuffix(source)));
  return [...new Set(files)];
}

/** Resolves an import to a module with the source text `contents`. */
export function virtualModule(contents: string): OnResolveResult {
  return { path: 'api', namespace: 'lisping', pluginData: contents };
}

function lispingImportsPlugin(lisping: ModuleOptions['lisping']): Plugin {
  return {
    name: 'lisping-imports',
    setup(build) {
      build.onResolve({ filter: /^lisping(\/.*)?$/ }, ({ path, kind }) => {
        if (path !== 'lisping' && path !== 'lisping/job') {
          return {
            errors: [
              { text: `Cannot import "${path}". Jobs can import "lisping" or "lisping/job"` },
            ],
          };
        }
        return kind === 'require-call' ? asImport(path) : lisping(path);
      });
      build.onLoad({ filter: /./, namespace: 'lisping' }, ({ pluginData }) => ({
        contents: String(pluginData),
      }));
    },
  };
}

/** Reports only esbuild's first error, since the others often follow from it. */
function compileError(directory: string, failure: unknown): unknown {
  const errors = isBuildFailure(failure) ? failure.errors : [];
  const [first] = errors;
  if (first === undefined) return failure;
  if (isLispingError(first.detail)) return first.detail; // thrown by a plugin
  const { location, text } = first;
  const more = errors.length === 1 ? '' : ` (and ${errors.length - 1} more)`;
  const where =
    location === null
      ? undefined
      : {
          file: resolve(directory, location.file),
          line: location.line,
          column: location.column + 1,
        };
  if (text.startsWith('No loader is configured for ".node" files')) {
    // The importer comes first, since the file itself is often in a package for one platform.
    const message = describeNativeCode(where?.file ?? '', text);
    return new LispingError('LISPING_E_JOB_COMPILE', message, { where, hint: NATIVE_CODE_HINT });
  }
  if (text.startsWith('No loader is configured for')) {
    return new LispingError('LISPING_E_JOB_COMPILE', text + more, {
      where,
      hint: "Import it as text: `import words from './words.list' with { type: 'text' }`. For a binary or large file, use sideFile() and `--file NAME=PATH`.",
    });
  }
  if (text === 'Unexpected end of file in JSON') {
    return new LispingError('LISPING_E_JOB_COMPILE', text + more, {
      where,
      hint: 'Complete the file. If it is an empty tsconfig.json, write {} in it.',
    });
  }
  const [, name] = /^Could not resolve "((?:@[^"/]+\/)?[^"./][^"/]*)/.exec(text) ?? [];
  if (name === undefined) return new LispingError('LISPING_E_JOB_COMPILE', text + more, { where });
  const [, specifier] = /"([^"]*)"/.exec(text) ?? [];
  const problem = specifier === name ? `package "${name}"` : `module "${specifier ?? name}"`;
  return new LispingError('LISPING_E_JOB_COMPILE', `Cannot find ${problem}${more}`, {
    where,
    hint: `Run ${shellCommand`npm install ${name}`}. To import a local file, start its path with ./ or ../, or check the "paths" of the tsconfig.json nearest to the importing file.`,
  });
}

function isBuildFailure(failure: unknown): failure is BuildFailure {
  return failure instanceof Error && 'errors' in failure && Array.isArray(failure.errors);
}
