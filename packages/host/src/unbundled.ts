// Notices the modules and files that a job uses but its bundle lacks, even if the job catches the
// error (ADR 59). It ships with the job, so it must not import esbuild.
//
// For example, `readFileSync('./rates.csv')` works in a local run. But a cluster gets only a
// portable bundle, which is one module with the job's code and imports, so its tasks would not find
// the file. This module intercepts `require` and the reads of `node:fs`, and turns such uses into
// warnings.
import fs from 'node:fs';
import { createRequire, isBuiltin, Module } from 'node:module';
import { basename, dirname, isAbsolute, join, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import {
  CounterSet,
  createWarning,
  type Counters,
  type LispingError,
  type WarningKind,
} from '@lisping/core';
import type { Locate } from './environment.ts';
import { intercept } from './intercept.ts';

/** Starts the paths that a portable bundle has for `__dirname` and `import.meta`. */
export const PLACEHOLDER_ROOT = '/not-bundled/';
/** The global function to which a bundle's `require` reports a name that it cannot resolve. */
export const REQUIRE_HOOK = 'lisping.require';

const READS = ['access', 'exists', 'lstat', 'open', 'opendir', 'readdir', 'readFile', 'stat'];
const MAX_USES = 10_000;
/** A use's stack starts with the message, `record`, and two frames of the interception. */
const OWN_STACK_LINES = 4;

interface Use {
  readonly kind: 'module' | 'file';
  /** The name of the function. */
  readonly call: string;
  /** The specifier, or the path. */
  readonly target: string;
  readonly error: Error;
}

interface UnbundledWarning {
  readonly kind: WarningKind;
  readonly message: string;
  readonly hint: string;
}

interface Watch {
  /** Null in a portable bundle. */
  readonly jobFile: string | null;
  began: number;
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
  readonly resetUnbundled: () => void;
}

/**
 * Watches for the rest of this thread's life. `jobFile` is null in a portable bundle, which cannot
 * tell whether a module or file exists on the user's machine.
 */
export function watchUnbundled(jobFile: string | null): UnbundledWatcher {
  const uses = new Map<string, Use>();
  const watch = { jobFile: jobFile && resolve(jobFile), began: Date.now(), uses };
  const record = (kind: Use['kind'], call: string, target: string): void => {
    const key = `${call} ${target}`;
    if (uses.size >= MAX_USES || uses.has(key)) return;
    // Until its stack is read, an error refers to every function on that stack, and so would keep
    // the buffers of a finished task alive. The second statement only serves to read the stack.
    const error = new Error();
    error.stack ??= '';
    uses.set(key, { kind, call, target, error });
  };
  Reflect.set(globalThis, REQUIRE_HOOK, (name: string) => record('module', REQUIRE_HOOK, name));
  // This is where the function from `createRequire` ends up.
  intercept(Module.prototype, 'require', ([name]) => {
    if (typeof name === 'string' && !isBuiltin(name)) record('module', 'require', name);
  });
  for (const name of [...READS, ...READS.map((read) => `${read}Sync`), 'createReadStream']) {
    for (const owner of [fs, fs.promises]) {
      intercept(owner, name, ([path]) => {
        if (typeof path === 'string') record('file', name, path);
        else if (path instanceof URL && path.protocol === 'file:')
          record('file', name, fileURLToPath(path));
      });
    }
  }
  return {
    reportUnbundled: (counters, locate, sideFiles = {}) =>
      withWarnings(counters, takeWarnings(watch, locate, Object.values(sideFiles))),
    explainUnbundled: (error, locate) => withLikelyCause(watch, error, locate),
    resetUnbundled() {
      uses.clear();
      watch.began = Date.now();
    },
  };
}

function withWarnings(counters: Counters, warnings: readonly UnbundledWarning[]): Counters {
  if (warnings.length === 0) return counters;
  const all = new CounterSet();
  all.merge(counters);
  for (const warning of warnings) all.warn(warning.kind, () => warning);
  return all.snapshot();
}

function withLikelyCause(watch: Watch, error: LispingError, locate: Locate): LispingError {
  const cause = takeWarnings(watch, locate, []).findLast(
    // A local run finds an unbundled file, so only a portable bundle can fail for lack of one.
    ({ kind }) => kind === 'LISPING_W_UNBUNDLED.module' || watch.jobFile === null,
  );
  if (cause === undefined) return error;
  return error.replacing({
    hint: `${error.hint} A likely cause: ${cause.message}. ${cause.hint}`,
  });
}

function takeWarnings(
  watch: Watch,
  locate: Locate,
  sideFiles: readonly string[],
): UnbundledWarning[] {
  const { jobFile, began, uses } = watch;
  const warnings = [...uses.values()].flatMap(({ kind, call, target, error }) => {
    if (jobFile === null) {
      // A package that was not found by the build is not installed, so only paths count.
      if (!target.startsWith(kind === 'file' ? PLACEHOLDER_ROOT : '.')) return [];
      const where = locate(error); // undefined if only a library is on the stack
      return [warningOf(kind, kind === 'file' ? basename(target) : target, where)];
    }
    // Lisping's own calls have no location in the job, and are not reported.
    const found = locate(call === REQUIRE_HOOK ? error : callerOf(error));
    if (found === undefined) return [];
    const where = found.library ?? found;
    const caller = resolve(where.file);
    const isMissed =
      kind === 'module'
        ? mayResolve(target, caller)
        : !sideFiles.includes(resolve(target)) &&
          isBeside(target, [jobFile, caller]) &&
          existedAt(began, target);
    return isMissed ? [warningOf(kind, target, where)] : [];
  });
  uses.clear();
  return warnings;
}

/**
 * Keeps only the frame that made the call, because Lisping also reads files for the job's calls.
 */
function callerOf({ stack = '' }: Error): Error {
  const frames = stack.split('\n').slice(OWN_STACK_LINES);
  const caller = frames.find((frame) => !/[ (]node:|\(<anonymous>\)/.test(frame));
  return Object.assign(new Error(), { stack: caller ?? '' });
}

/**
 * Returns true if Node might find the module `name` from the file `caller`. A module that Node
 * would not find either, such as an optional dependency, changes nothing.
 */
function mayResolve(name: string, caller: string): boolean {
  try {
    createRequire(caller).resolve(name);
    return true;
  } catch {
    // If a source map has led to the original source, the compiled file may be elsewhere.
    return name.startsWith('.') && !(/\.[cm]?js$/.test(caller) && fs.existsSync(caller));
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

function warningOf(kind: Use['kind'], target: string, where: ReturnType<Locate>): UnbundledWarning {
  const caller = where === undefined ? 'A library' : `The code at ${where.file}:${where.line}`;
  const [, library] = /.*node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(where?.file ?? '') ?? [];
  if (kind === 'module') {
    const message = `${caller} requires "${target}", which is not in the job's bundle`;
    const hint =
      library &&
      `If that is an optional part of ${library}, such as a locale, import it in the job file. Otherwise ${library} cannot be bundled: on a cluster, use another package.`;
    return withKind('LISPING_W_UNBUNDLED.module', message, hint);
  }
  return withKind(
    'LISPING_W_UNBUNDLED.file',
    `${caller} looks for ${target}, which is not bundled with the job, so tasks on a cluster do not find it`,
    target.endsWith('.wasm')
      ? `Import it, as in \`import bytes from './${basename(target)}'\`, and pass the bytes to \`new WebAssembly.Module()\`. For a library, use its entry point that takes the bytes or has them inline.`
      : library &&
          `The package ${library} reads files at run time, so it works only on this machine. On a cluster, use a package that can be bundled.`,
  );
}

function withKind(kind: WarningKind, message: string, hint?: string): UnbundledWarning {
  return { kind, ...createWarning(kind, message, hint) };
}
