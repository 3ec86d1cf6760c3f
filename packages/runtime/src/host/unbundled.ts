// Notices the modules and files that a job uses but its bundle lacks, even if the job catches the
// error (ADR 59). It ships with the job, so it must not import esbuild.
//
// For example, `readFileSync('./rates.csv')` works in a local run. But a cluster gets only a
// portable bundle, which is one module with the job's code and imports, so its tasks would not find
// the file. This module intercepts `require` and the reads of `node:fs`, and turns such uses into
// warnings. A warning is a stop if the job certainly gets something else than it would under Node
// on the user's machine.
import fs from 'node:fs';
import { createRequire, isBuiltin, Module } from 'node:module';
import { basename, dirname, isAbsolute, join, posix, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { createWarning, type Counters, type LispingError } from '@lisping/core';
import { isOnlyOnClient } from './client-files.ts';
import { watchDecoratorMetadata } from './decorator-metadata.ts';
import { intercept } from './intercept.ts';
import { LIBRARY_PREFIX } from './source-map.ts';
import { callerOf, type Locate } from './stack.ts';
import { withWarnings, type HostWarning } from './stops.ts';

const PLACEHOLDER_ROOT = '/not-bundled/';
/**
 * The made-up directory of all modules in a portable bundle, for `__dirname` and `import.meta`. It
 * is nested, so that a path still starts with `PLACEHOLDER_ROOT` after `../..`.
 */
export const PLACEHOLDER_DIRECTORY: string = `${PLACEHOLDER_ROOT}lisping/files-next-to-the-code-are-not-bundled`;
/**
 * The global function to which a bundle's `require` reports a name that it cannot resolve. A second
 * argument of true says that the bundle leaves the name to Node.
 */
export const REQUIRE_HOOK = 'lisping.require';
/** The global function to which a portable bundle gives `Watch.leftBehind`. */
export const LEFT_BEHIND_HOOK = 'lisping.leftBehind';

/** What Node appends to a relative name to find a module. */
const MODULE_SUFFIXES = ['', '.js', '.json', '.node', '/index.js'];
const READS = [
  'access',
  'exists',
  'glob',
  'lstat',
  'open',
  'opendir',
  'readdir',
  'readFile',
  'stat',
];
const MAX_USES = 10_000;
/** A use's stack starts with the message, `record`, and two frames of the interception. */
const OWN_STACK_LINES = 4;

interface Use {
  readonly kind: 'module' | 'file';
  /** The name of the function. `REQUIRE_HOOK` is the bundle's `require`, which has thrown. */
  readonly call: string;
  /** The specifier, or the path. */
  readonly target: string;
  readonly error: Error;
  /** True if a task on a cluster lacked the file at that time, and its client has it. */
  readonly isOnClient?: boolean;
}

interface Watch {
  /** Null in a portable bundle. */
  readonly jobFile: string | null;
  /** Whether the run's tasks are on a cluster. */
  isForCluster: boolean;
  began: number;
  /**
   * What the user's machine has, and a portable bundle lacks: paths relative to the sources that
   * may load them, and packages after `LIBRARY_PREFIX`.
   */
  leftBehind: ReadonlySet<string>;
  readonly takeMetadataWarnings: (locate: Locate) => HostWarning[];
  /** The first use of each target by each function, since the last report. */
  readonly uses: Map<string, Use>;
}

export interface UnbundledWatcher {
  /**
   * Adds warnings to `counters` for the uses since the last call. `sideFiles` has their local
   * paths.
   */
  readonly reportUnbundled: (
    counters: Counters,
    locate: Locate,
    sideFiles?: Readonly<Record<string, string>>,
  ) => Counters;
  /**
   * Extends the hint of a job's error, which a library may have thrown in place of the real one.
   */
  readonly explainUnbundled: (error: LispingError, locate: Locate) => LispingError;
  /** Begins another run, which must not get the warnings of the last one. */
  readonly resetUnbundled: (isForCluster: boolean) => void;
}

/**
 * Watches for the rest of this thread's life. `jobFile` is null in a portable bundle. See
 * `JobEnvironment.clientFiles`.
 */
export function watchUnbundled(
  jobFile: string | null,
  isForCluster: boolean,
  clientFiles: readonly string[] = [],
): UnbundledWatcher {
  const ofClient = new Set(jobFile === null ? clientFiles : []);
  const uses = new Map<string, Use>();
  const watch: Watch = {
    jobFile: jobFile && resolve(jobFile),
    isForCluster,
    began: Date.now(),
    leftBehind: new Set(),
    takeMetadataWarnings: watchDecoratorMetadata(),
    uses,
  };
  Reflect.set(globalThis, LEFT_BEHIND_HOOK, (names: readonly string[]) => {
    watch.leftBehind = new Set(names);
  });
  const record = (kind: Use['kind'], call: string, target: string, isRead = false): void => {
    const key = `${call} ${target}`;
    if (uses.size >= MAX_USES || uses.has(key)) return;
    const isOnClient = isRead && isOnlyOnClient(target, ofClient);
    // Until its stack is read, an error refers to every function on that stack, and so would keep
    // the buffers of a finished task alive. The second statement only serves to read the stack.
    const error = new Error();
    error.stack ??= '';
    uses.set(key, { kind, call, target, error, isOnClient });
  };
  Reflect.set(globalThis, REQUIRE_HOOK, (name: string, isLeftToNode?: boolean) =>
    record('module', isLeftToNode === true ? 'resolve' : REQUIRE_HOOK, name),
  );
  // This is where the function from `createRequire` ends up.
  intercept(Module.prototype, 'require', ([name]) => {
    if (typeof name === 'string' && !isBuiltin(name)) record('module', 'require', name);
  });
  for (const name of [...READS, ...READS.map((read) => `${read}Sync`), 'createReadStream']) {
    for (const owner of [fs, fs.promises]) {
      intercept(owner, name, ([path, flags]) => {
        const target = toPath(name, path);
        const creates = name.startsWith('open') && typeof flags === 'string' && /[wa]/.test(flags);
        if (target !== undefined) record('file', name, target, !creates);
      });
    }
  }
  intercept(process, 'loadEnvFile', ([path]) => {
    record('file', 'loadEnvFile', toPath('loadEnvFile', path) ?? '.env', true);
  });
  return {
    reportUnbundled: (counters, locate, sideFiles = {}) =>
      withWarnings(
        counters,
        takeWarnings(
          watch,
          locate,
          Object.values(sideFiles).map((path) => resolve(path)),
        ),
      ),
    explainUnbundled: (error, locate) => withLikelyCause(watch, error, locate),
    resetUnbundled(isNextForCluster) {
      uses.clear();
      watch.takeMetadataWarnings(() => undefined);
      watch.isForCluster = isNextForCluster;
      watch.began = Date.now();
    },
  };
}

/** Returns the path in the first argument of `call`. Of a pattern, that is its fixed directory. */
function toPath(call: string, argument: unknown): string | undefined {
  if (argument instanceof URL)
    return argument.protocol === 'file:' ? fileURLToPath(argument) : undefined;
  if (typeof argument !== 'string') return undefined;
  return call.startsWith('glob') ? argument.replace(/[^/]*[*?[{].*/, '') : argument;
}

function withLikelyCause(watch: Watch, error: LispingError, locate: Locate): LispingError {
  const cause = takeWarnings(watch, locate, []).findLast(
    // A local run finds an unbundled file, so only a portable bundle can fail for lack of one.
    ({ kind }) => kind !== 'LISPING_W_UNBUNDLED.file' || watch.jobFile === null,
  );
  if (cause === undefined) return error;
  const { message, hint } = createWarning(cause.kind, cause.message, cause.hint);
  return error.replacing({ hint: `${error.hint} A likely cause: ${message}. ${hint}` });
}

function takeWarnings(watch: Watch, locate: Locate, sideFiles: readonly string[]): HostWarning[] {
  const { jobFile, uses } = watch;
  const warnings = [...uses.values()].flatMap((use) =>
    jobFile === null
      ? judgePortableUse(use, watch.leftBehind, locate)
      : judgeLocalUse(use, { ...watch, jobFile }, locate, sideFiles),
  );
  uses.clear();
  return [...warnings, ...watch.takeMetadataWarnings(locate)];
}

/** In a portable bundle, `locate` finds nothing if only a library is on the stack. */
function judgePortableUse(
  { kind, target, error, isOnClient }: Use,
  leftBehind: ReadonlySet<string>,
  locate: Locate,
): HostWarning[] {
  if (kind === 'file') {
    if (isOnClient === true) {
      // The working directory of a task means nothing to the user.
      return [fileWarning(target.replace(join(process.cwd(), sep), ''), locate(error), true)];
    }
    if (!target.startsWith(PLACEHOLDER_ROOT)) return [];
    const path = posix.relative(PLACEHOLDER_DIRECTORY, target);
    const isLost = leftBehind.has(path) || leftBehind.has(`${path}/`);
    return [fileWarning(basename(target), locate(error), isLost)];
  }
  if (target.startsWith('.')) {
    const isLost = MODULE_SUFFIXES.some((suffix) =>
      leftBehind.has(posix.normalize(target + suffix)),
    );
    return [moduleWarning(target, locate(error), isLost)];
  }
  if (target.startsWith(PLACEHOLDER_ROOT)) {
    const relative = `./${posix.relative(PLACEHOLDER_DIRECTORY, target)}`;
    return judgePortableUse({ kind, call: 'require', target: relative, error }, leftBehind, locate);
  }
  // The list does not say which files an installed package has.
  const [name = target] = /^(@[^/]+\/)?[^/]+/.exec(target) ?? [];
  if (!leftBehind.has(LIBRARY_PREFIX + name)) return [];
  return [moduleWarning(target, locate(error), name === target)];
}

function judgeLocalUse(
  { kind, call, target, error }: Use,
  { jobFile, began, isForCluster }: Watch & { readonly jobFile: string },
  locate: Locate,
  sideFiles: readonly string[],
): HostWarning[] {
  const isOfBundle = call === REQUIRE_HOOK || call === 'resolve';
  // Lisping's own calls have no location in the job, and are not reported.
  const found = locate(isOfBundle ? error : callerOf(error, OWN_STACK_LINES));
  if (found === undefined) return [];
  const where = found.library ?? found;
  const caller = resolve(where.file);
  if (kind === 'module') {
    const verdict = findModule(target, caller);
    if (verdict === 'absent') return [];
    return [moduleWarning(target, where, verdict === 'found' && call === REQUIRE_HOOK)];
  }
  const isMissed =
    !sideFiles.includes(resolve(target)) &&
    isBeside(target, [jobFile, caller]) &&
    existedAt(began, target);
  // A task has another working directory. An absolute path may lead to a shared file system.
  const isLost = isForCluster && !isAbsolute(target);
  return isMissed ? [fileWarning(target, where, isLost)] : [];
}

/**
 * Returns whether Node would find the module `name` from the file `caller`. A module that it would
 * not find either, such as an optional dependency, changes nothing.
 */
function findModule(name: string, caller: string): 'found' | 'absent' | 'unknown' {
  if (resolveFrom(caller, name) !== null) return 'found';
  const isCompiled = /\.[cm]?js$/.test(caller) && fs.existsSync(caller);
  if (isCompiled || !name.startsWith('.')) return 'absent';
  // A source map has led to the original source. The compiled file is often the package's entry.
  const entry = resolveFrom(caller, packageOf(caller) + sep);
  return entry !== null && resolveFrom(entry, name) !== null ? 'found' : 'unknown';
}

function resolveFrom(file: string, name: string): string | null {
  try {
    return createRequire(file).resolve(name);
  } catch {
    return null;
  }
}

/**
 * Returns true if `path` seems to belong to the user's project: it is relative, in node_modules, or
 * in the package of one of `sources`.
 */
function isBeside(path: string, sources: readonly string[]): boolean {
  // Every host has its own Node, which npm may have installed under node_modules.
  if (path === process.execPath) return false;
  if (!isAbsolute(path) || path.includes(`${sep}node_modules${sep}`)) return true;
  return sources.some((source) => join(path, sep).startsWith(join(packageOf(source), sep)));
}

/** Returns the closest directory above `file` with a package.json, or else the file's own. */
function packageOf(file: string): string {
  for (let at = dirname(file); at !== dirname(at); at = dirname(at))
    if (fs.existsSync(join(at, 'package.json'))) return at;
  return dirname(file);
}

/**
 * Returns true if a file exists, and was created by `time`. Other files need no warning: a missing
 * file is missing on a cluster too, and a task can create its own files there.
 */
function existedAt(time: number, path: string): boolean {
  return fs.existsSync(path) && fs.statSync(path).birthtimeMs <= time;
}

/** `isLost` says that the job has failed to load a module that the user's machine has. */
function moduleWarning(name: string, where: ReturnType<Locate>, isLost: boolean): HostWarning {
  const library = libraryOf(where);
  return {
    kind: isLost ? 'LISPING_W_UNBUNDLED.lost-module' : 'LISPING_W_UNBUNDLED.module',
    message: `${describeCaller(where)} requires "${name}", which is not in the job's bundle`,
    hint:
      library &&
      `If that is an optional part of ${library}, such as a locale, import it in the job file. Otherwise ${library} cannot be bundled: use another package.`,
  };
}

/** `isLost` says that the run is for a cluster, and that only the user's machine has the file. */
function fileWarning(path: string, where: ReturnType<Locate>, isLost: boolean): HostWarning {
  return {
    kind: isLost ? 'LISPING_W_UNBUNDLED.lost-file' : 'LISPING_W_UNBUNDLED.file',
    message: `${describeCaller(where)} looks for ${path}, which is not bundled with the job, so tasks on a cluster do not find it`,
    hint: suggestForFile(basename(path), libraryOf(where)),
  };
}

function suggestForFile(name: string, library: string | undefined): string | undefined {
  if (/\.env\b/.test(name))
    return 'Pass its variables with `--env NAME=VALUE`, and load the file only if they are not set.';
  if (name.endsWith('.wasm'))
    return `Import it, as in \`import bytes from './${name}'\`, and pass the bytes to \`new WebAssembly.Module()\`. For a library, use its entry point that takes the bytes or has them inline.`;
  return (
    library &&
    `The package ${library} reads files at run time, so it works only on this machine. On a cluster, use a package that can be bundled.`
  );
}

function describeCaller(where: ReturnType<Locate>): string {
  return where === undefined ? 'A library' : `The code at ${where.file}:${where.line}`;
}

function libraryOf(where: ReturnType<Locate>): string | undefined {
  return /.*node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(where?.file ?? '')?.[1];
}
