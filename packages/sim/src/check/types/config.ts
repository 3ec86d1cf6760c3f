// Writes the tsconfig.json with which the compiler checks one job file.
import { existsSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join, resolve } from 'node:path';
import { findProject, nullOnError, type RunningCopy } from '@lisping/runtime/bundle';
import { assert } from '@lisping/core';
import { withTemporaryErrors } from '@lisping/storage/io';
import type { TsConfigJson, TsConfigResult } from 'get-tsconfig';

/**
 * The part of a package.json that leads from an entry point, such as `./job`, to its declarations.
 */
interface Manifest {
  readonly exports: Readonly<Record<string, { readonly types: string }>>;
}

/**
 * The options for a project without a tsconfig.json. They are chosen to accept what the bundler
 * accepts.
 */
const DEFAULTS = {
  strict: true,
  target: 'esnext',
  // Node's declarations lack some of its globals, such as `WebAssembly`.
  lib: ['esnext', 'dom'],
  moduleDetection: 'force',
  module: 'preserve',
  moduleResolution: 'bundler',
  resolveJsonModule: true,
  allowJs: true,
};

/**
 * Options that replace the project's own, so that the compiler writes no files, does not judge
 * style, and always checks for null.
 */
const OVERRIDES = {
  noEmit: true,
  noCheck: false,
  strictNullChecks: true,
  // The null checks would turn this on, but a library often assigns the fields of a class.
  strictPropertyInitialization: false,
  allowImportingTsExtensions: true,
  skipLibCheck: true,
  composite: false,
  incremental: false,
  tsBuildInfoFile: null,
  declaration: false,
  declarationMap: false,
  declarationDir: null,
  emitDeclarationOnly: false,
  outDir: null,
  outFile: null,
  noUnusedLocals: false,
  noUnusedParameters: false,
};

/**
 * What the types are checked for. `check` applies all of the project's options. A `run`, which is
 * any command that runs the program, applies `strict`, and accepts a type that is only missing.
 */
export type Scope = 'check' | 'run';

/**
 * A file beside the configuration, with one type error. After an error in the options, or in the
 * syntax of any file, the compiler checks no types. Only this error's absence shows that for
 * certain.
 */
export const SENTINEL = 'lisping-sentinel.ts';

/** How the compiler checks a job file. */
export interface CompilerConfig {
  /** The contents of the tsconfig.json to write. */
  readonly json: {
    readonly compilerOptions: { readonly paths: Readonly<Record<string, readonly string[]>> };
    readonly include: readonly string[];
  };
  /** The project's configuration, merged with those that it extends. */
  readonly project: TsConfigResult | null;
  /** The nearest node_modules. */
  readonly modules: string | undefined;
}

export function resolveConfig(job: string, running: RunningCopy, scope: Scope): CompilerConfig {
  const project = findProject(job) ?? null;
  const home = dirname(project?.path ?? job);
  const own = project?.config.compilerOptions ?? {};
  const modules = ancestorsOf(home)
    .map((each) => join(each, 'node_modules'))
    .filter((each) => existsSync(each));
  const typeRoots =
    own.typeRoots?.map((root) => resolve(home, root)) ??
    modules.map((each) => join(each, '@types'));
  const isInstalled = (name: string): boolean =>
    [...typeRoots, ...modules].some((root) => existsSync(join(root, name.split('/')[0] ?? name)));
  const { types } = own;
  const extendsProject = project !== null && scope === 'check';
  const compilerOptions = {
    ...(!extendsProject && { ...DEFAULTS, ...(project && selectMeaningfulOptions(own)) }),
    // A caught error has no type, and those of a JavaScript file would be the compiler's guesses.
    ...(scope === 'run' && { useUnknownInCatchVariables: false, allowJs: own.allowJs ?? false }),
    ...OVERRIDES,
    rootDir: ancestorsOf(job).at(-1),
    ...(own.isolatedDeclarations && { isolatedDeclarations: false }),
    // With `typeRoots`, the compiler no longer looks in node_modules for an entry such as
    // `vitest/globals`.
    typeRoots: types === undefined ? typeRoots : [...typeRoots, ...modules],
    // The compiler would check nothing if one of them were missing.
    types: types?.filter(isInstalled),
    paths: {
      // TypeScript 7 has no `baseUrl`, but this alias means the same.
      ...(!extendsProject &&
        own.baseUrl !== undefined && { '*': [resolve(home, own.baseUrl, '*')] }),
      ...pathsOf(project),
      ...declarationsOf(running),
    },
  };
  const json = {
    extends: extendsProject ? project.path : undefined,
    compilerOptions,
    files: [job, SENTINEL, findNodeDeclarations(job, running)],
    include: declarationPatterns(project),
    exclude: project?.config.exclude?.map((pattern) => resolve(home, pattern)),
  };
  return { json, project, modules: modules[0] };
}

/**
 * Selects the project's options that decide what its types mean. The others set a style, or
 * describe a runtime and a module system that the bundle does not use, so they reveal no mistake in
 * a run.
 */
function selectMeaningfulOptions(own: TsConfigJson.CompilerOptions): TsConfigJson.CompilerOptions {
  const { customConditions, experimentalDecorators = false, jsx, lib } = own;
  const { exactOptionalPropertyTypes = false } = own;
  return {
    ...(lib && { lib: ['esnext', ...lib] }),
    experimentalDecorators,
    // With it, `'name' in row` proves that the property is not undefined.
    exactOptionalPropertyTypes,
    ...(customConditions && { customConditions }),
    ...(jsx && { jsx: 'preserve' }),
  };
}

/** Returns the path of Node's declarations: those of the job's project, or else Lisping's own. */
function findNodeDeclarations(job: string, running: RunningCopy): string {
  const findFrom = (importer: string): string =>
    join(dirname(createRequire(importer).resolve('@types/node/package.json')), 'index.d.ts');
  return nullOnError(() => findFrom(job)) ?? findFrom(running.lisping);
}

/** Writes the file into `directory`, and returns its path. */
export function writeConfig({ json, modules }: CompilerConfig, directory: string): string {
  // The compiler looks for the packages of `types` beside the configuration.
  if (modules !== undefined) symlinkSync(modules, join(directory, 'node_modules'), 'junction');
  const path = join(directory, 'tsconfig.json');
  withTemporaryErrors(path, () => {
    writeFileSync(path, JSON.stringify(json));
    writeFileSync(join(directory, SENTINEL), 'export const sentinel: never = 0;');
  });
  return path;
}

/** Returns a path and all directories above it. */
export function ancestorsOf(path: string): string[] {
  return dirname(path) === path ? [path] : [path, ...ancestorsOf(dirname(path))];
}

/** Returns the project's aliases with absolute targets. */
function pathsOf(project: TsConfigResult | null): Record<string, string[]> {
  if (project === null) return {};
  const { paths = {}, baseUrl = '.' } = project.config.compilerOptions ?? {};
  const absolute = (target: string): string => resolve(dirname(project.path), baseUrl, target);
  return Object.fromEntries(
    Object.entries(paths).map(([alias, targets]) => [alias, targets.map(absolute)]),
  );
}

/**
 * Maps Lisping's module names to the declarations of the running copy, which the job uses whatever
 * its project installs.
 */
function declarationsOf(running: RunningCopy): Record<string, string[]> {
  const manifest = createRequire(running.lisping).resolve('lisping/package.json');
  const { exports } = JSON.parse(readFileSync(manifest, 'utf8')) as Manifest; // Lisping's own
  const declarationOf = (name: string): string => {
    const entryPoint = exports[name.replace('lisping', '.')];
    assert(entryPoint !== undefined, `The package does not export ${name}`);
    return join(dirname(manifest), entryPoint.types);
  };
  return Object.fromEntries(Object.keys(running).map((name) => [name, [declarationOf(name)]]));
}

/**
 * Narrows the project's `files` and `include` to `.d.ts` files, which may declare globals that no
 * import reaches.
 */
function declarationPatterns(project: TsConfigResult | null): string[] {
  if (project === null) return [];
  const { files = [], include = files.length === 0 ? ['**/*'] : [] } = project.config;
  return [...files, ...include].flatMap((pattern) => {
    const path = resolve(dirname(project.path), pattern);
    if (path.endsWith('.d.ts')) return [path];
    if (/\*(\.ts)?$/.test(path))
      return [path.replace(/(\.ts)?$/, path.endsWith('**') ? '/*.d.ts' : '.d.ts')];
    return /\.\w+$/.test(path) ? [] : [join(path, '**/*.d.ts')];
  });
}
