// Writes the tsconfig.json with which the compiler checks one job file. Nothing may be written into
// the user's project, so the file lies in a temporary directory, and its paths are absolute.
import { existsSync, mkdtempSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join, resolve } from 'node:path';
import { nullOnError, readReferences, type RunningCopy } from '@lisping/runtime/bundle';
import { assert } from '@lisping/core';
import { withTemporaryErrors } from '@lisping/storage/io';
import { createFilesMatcher, createPathsMatcher, type TsConfigResult } from 'get-tsconfig';
import { ancestorsOf, listSources } from './project-files.ts';

/**
 * The part of a package.json that leads from an entry point, such as `./job`, to its declarations.
 */
interface Manifest {
  readonly exports: Readonly<Record<string, { readonly types: string }>>;
}

/** The default options. They are chosen to accept what the bundler accepts. */
const DEFAULTS = {
  strict: true,
  target: 'esnext',
  moduleDetection: 'force',
  module: 'preserve',
  moduleResolution: 'bundler',
  resolveJsonModule: true,
  jsx: 'preserve',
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

/** A referenced project is used through its declarations, which go beside the temporary file. */
const REFERENCED = {
  noEmit: false,
  noEmitOnError: false,
  composite: true,
  incremental: true,
  declaration: true,
  emitDeclarationOnly: true,
  outDir: 'out',
  tsBuildInfoFile: 'out/tsconfig.tsbuildinfo',
};

const DECLARATION_FILE = /\.d\.[cm]?ts$/;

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

/** A job file, and what it is checked for. */
export interface Subject {
  readonly job: string;
  /** The project's configuration, merged with those that it extends. */
  readonly project: TsConfigResult | undefined;
  readonly running: RunningCopy;
  readonly scope: Scope;
}

/** One way to compile a job file. */
export interface Variant {
  readonly options: 'default' | 'project';
  /**
   * What is compiled besides the job file's imports: nothing, the project's `.d.ts` files, or all
   * of its files and the projects that it references.
   */
  readonly extent: 'imports' | 'declarations' | 'project';
}

/** How the compiler checks a job file, or builds a project that the job's project references. */
export interface CompilerConfig {
  /** The contents of the tsconfig.json to write. */
  readonly json: {
    readonly extends: string | undefined;
    readonly files: readonly string[];
    readonly include: readonly string[];
    readonly compilerOptions: {
      readonly paths: Readonly<Record<string, readonly string[]>>;
      readonly typeRoots: readonly string[] | undefined;
    };
  };
  /** If `json` has the whole project, the files that must be compiled in any case. */
  readonly roots: readonly string[] | null;
  /** In the order of their build. Each is given all that precede it as its references. */
  readonly references: readonly CompilerConfig[];
  /** The entries of the project's `types`. */
  readonly types: readonly string[];
  /** The project's node_modules directories, from the outermost to the nearest. */
  readonly modules: readonly string[];
  /** What else the result depends on: the project's options, and the files that it may include. */
  readonly inputs: readonly [TsConfigResult | undefined, readonly string[]];
}

export function resolveConfig(subject: Subject, variant: Variant): CompilerConfig {
  const { job, project } = subject;
  const referenced = project && variant.extent === 'project' ? readReferences(project) : [];
  const references = referenced.map((each) =>
    resolveProject({ ...subject, project: each }, variant),
  );
  return { ...resolveProject(subject, variant, job), references };
}

/** `entry` is absent for a referenced project. */
function resolveProject(
  subject: Subject,
  { options, extent }: Variant,
  entry?: string,
): CompilerConfig {
  const { job, project, running, scope } = subject;
  const home = dirname(project?.path ?? job);
  const absolute = (path: string): string => resolve(home, path);
  const { compilerOptions: own = {}, exclude, files, include } = project?.config ?? {};
  const patterns = (include ?? (project && !files ? ['**/*'] : [])).map(absolute);
  const listed = files?.map(absolute) ?? [];
  const sources = extent === 'imports' ? [] : [...listed, ...patterns].flatMap(listSources);
  const extendsProject = project !== undefined && options === 'project';
  const { customConditions, experimentalDecorators, lib, types } = own;
  const compilerOptions = {
    ...(!extendsProject && { ...DEFAULTS, customConditions, experimentalDecorators }),
    // A run has the latest built-ins. Node's declarations lack some globals, such as `WebAssembly`.
    ...((scope === 'run' || !extendsProject) && {
      strict: true,
      lib: ['esnext', ...(lib ?? ['dom'])],
    }),
    // A caught error has no type, and those of a JavaScript file would be the compiler's guesses.
    ...(scope === 'run' && { useUnknownInCatchVariables: false }),
    allowJs: own.allowJs ?? own.checkJs ?? (scope === 'check' && !extendsProject),
    ...OVERRIDES,
    ...(entry === undefined && REFERENCED),
    ...(own.isolatedDeclarations && { isolatedDeclarations: false }),
    rootDir: ancestorsOf(job).at(-1),
    typeRoots: own.typeRoots?.map(absolute),
    types: types?.filter((name) => name === '*'),
    baseUrl: null,
    paths: { ...(project && resolveAliases(project)), ...declarationsOf(running) },
  };
  const isWhole = extent === 'project';
  const roots = [
    ...(entry === undefined ? [] : [entry]),
    SENTINEL,
    findNodeDeclarations(job, running),
  ];
  const json = {
    extends: extendsProject ? project.path : undefined,
    compilerOptions,
    files: [...roots, ...(isWhole ? listed : selectDeclarations(sources, project))],
    include: isWhole ? patterns : [],
    exclude: exclude?.map(absolute) ?? [],
  };
  return {
    json,
    roots: isWhole ? roots : null,
    references: [],
    types: (types ?? []).map((name) => (name.startsWith('.') ? absolute(name) : name)),
    modules: ancestorsOf(home)
      .map((each) => join(each, 'node_modules'))
      .filter((each) => existsSync(each))
      .toReversed(),
    inputs: [project, isWhole ? sources : []],
  };
}

/** Selects the `.d.ts` files that the project includes, since no import may reach their globals. */
function selectDeclarations(sources: readonly string[], project?: TsConfigResult): string[] {
  const declarations = sources.filter((file) => DECLARATION_FILE.test(file));
  if (project === undefined || declarations.length === 0) return [];
  return declarations.filter(createFilesMatcher(project));
}

/**
 * Returns the project's aliases with absolute targets. They cannot be inherited, because Lisping's
 * own `paths` would replace them. TypeScript 7 has no `baseUrl`, but the alias `*` means the same.
 */
function resolveAliases(project: TsConfigResult): Record<string, string[]> {
  const { paths = {}, baseUrl } = project.config.compilerOptions ?? {};
  const aliases = [...Object.keys(paths), ...(baseUrl === undefined ? [] : ['*'])];
  // The bundler reports the aliases that are invalid.
  const match = nullOnError(() => createPathsMatcher(project));
  return match === null ? {} : Object.fromEntries(aliases.map((alias) => [alias, match(alias)]));
}

/** Returns the path of Node's declarations: those of the job's project, or else Lisping's own. */
function findNodeDeclarations(job: string, running: RunningCopy): string {
  const findFrom = (importer: string): string =>
    join(dirname(createRequire(importer).resolve('@types/node/package.json')), 'index.d.ts');
  return nullOnError(() => findFrom(job)) ?? findFrom(running.lisping);
}

/** Writes the file and those of its references below `directory`, and returns its path. */
export function writeConfig(config: CompilerConfig, directory: string): string {
  const references: { path: string }[] = [];
  for (const each of config.references)
    references.push({ path: writeProject(each, directory, references, 'export {};') });
  return writeProject(config, directory, references, 'export const sentinel: never = 0;');
}

function writeProject(
  { json, modules, types }: CompilerConfig,
  directory: string,
  references: readonly { path: string }[],
  sentinel: string,
): string {
  return withTemporaryErrors(directory, () => {
    // The compiler looks for the packages of `types` in the directories above the configuration.
    let home = mkdtempSync(join(directory, 'p'));
    for (const each of modules) {
      symlinkSync(each, join(home, 'node_modules'), 'junction');
      home = mkdtempSync(join(home, 'p'));
    }
    // A missing package stops the compiler if it is in `types`, but not if it is in a directive.
    const directives = types.map((name) => `/// <reference types="${name}" />\n`).join('');
    writeFileSync(join(home, SENTINEL), directives + sentinel);
    const path = join(home, 'tsconfig.json');
    writeFileSync(path, JSON.stringify({ ...json, references }));
    return path;
  });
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
