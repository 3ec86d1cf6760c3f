// Finds and runs the TypeScript compiler. It runs as a process, since TypeScript 7 has no stable
// API, and so that it can be stopped.
import { realpathSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, dirname, join, normalize } from 'node:path';
import { nullOnError } from '@lisping/runtime/bundle';
import { withJobDirectory } from '@lisping/runtime/bundle/evaluate';
import { SENTINEL, writeConfig, type CompilerConfig } from './config.ts';
import { parseDiagnostics, parseListedFiles, type Diagnostic } from './diagnostics.ts';
import { mayDeclareGlobals } from './project-files.ts';

export interface Compiler {
  /** The executable, and the arguments that precede the compiler's options. */
  readonly command: readonly [string, ...string[]];
  /** Options that only this compiler has. */
  readonly flags?: readonly string[];
  readonly version: string;
}

export interface CompileOptions {
  /** Ends a compiler that hangs. [default: 10 minutes] */
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal | undefined;
}

/** What one run of the compiler has reported. */
export interface Compilation {
  /** Why the compiler did not start or finish. */
  readonly crash: { readonly message: string; readonly signal: string | undefined } | null;
  readonly diagnostics: readonly Diagnostic[];
  /** False if an error in the options or in the syntax has kept it from checking types. */
  readonly hasCheckedTypes: boolean;
  /** The files that the compiler has read. */
  readonly files: readonly string[];
  /** False if it has used the default options. */
  readonly hasProjectOptions: boolean;
}

/**
 * The `package.json` of `typescript`. If that is an npm alias of `@typescript/typescript6`, the
 * executable is `tsc6`.
 */
interface CompilerManifest {
  readonly bin: { readonly tsc?: string; readonly tsc6?: string };
  readonly version: string;
  readonly optionalDependencies?: Readonly<Record<string, string>>;
}

/** A project that also needs the API of TypeScript 6 installs version 7 under the first name. */
const PACKAGE_NAMES = ['@typescript/native', 'typescript'];
const PLATFORM_PACKAGE = `@typescript/typescript-${process.platform}-${process.arch}`;

/** The error that the sentinel must have: a type is not assignable. */
const SENTINEL_CODE = 2322;
const TIMEOUT_MS = 600_000;
const OUTPUT_BYTES_MAX = 64 * 2 ** 20;

/** Yields the compilers of the job's project, and then Lisping's own. */
export function* findCompilers(job: string): Generator<Compiler> {
  for (const name of PACKAGE_NAMES) yield* resolveCompiler(name, job);
  yield* resolveCompiler('typescript', import.meta.url);
}

/** Returns the compiler that a module would import by this name, if there is one. */
function resolveCompiler(name: string, importer: string): Compiler[] {
  const require = createRequire(importer);
  const path = nullOnError(() => require.resolve(`${name}/package.json`));
  if (path === null) return [];
  const { bin, version, optionalDependencies = {} } = require(path) as CompilerManifest;
  const native = PLATFORM_PACKAGE in optionalDependencies ? findNativeExecutable(path) : null;
  if (native !== null) return [{ command: [native], flags: ['--singleThreaded'], version }];
  const script = nullOnError(() => bin.tsc ?? bin.tsc6);
  return script ? [{ command: [process.execPath, join(dirname(path), script)], version }] : [];
}

/**
 * Finds the executable that the script of TypeScript 7 would start. The script costs a start of
 * Node, and leaves the executable running if it is killed.
 */
function findNativeExecutable(manifest: string): string | null {
  const file = process.platform === 'win32' ? 'lib/tsc.exe' : 'lib/tsc';
  return nullOnError(() => {
    const path = createRequire(manifest).resolve(`${PLATFORM_PACKAGE}/package.json`);
    return join(dirname(path), file);
  });
}

/**
 * Runs the compiler. It would check every file of a project, which can take a minute. So it first
 * only lists them, and is then given those that can change the program's types without an import.
 */
export async function compile(
  compiler: Compiler,
  config: CompilerConfig,
  options: CompileOptions,
): Promise<Compilation> {
  const { json, roots, references } = config;
  if (roots === null) return await execute(compiler, config, ['--project'], options);
  const listing = await execute(
    compiler,
    { ...config, references: [] },
    ['--listFilesOnly', '--project'],
    options,
  );
  if (listing.crash !== null) return listing;
  const files = [...roots, ...listing.files.filter(mayDeclareGlobals)];
  const narrowed = { ...config, json: { ...json, files, include: [] } };
  const result = await execute(
    compiler,
    narrowed,
    [references.length === 0 ? '--project' : '--build'],
    options,
  );
  return { ...result, files: [...new Set([...listing.files, ...result.files])] };
}

async function execute(
  { command: [executable, ...leading], flags = [] }: Compiler,
  config: CompilerConfig,
  mode: readonly string[],
  { timeoutMs: timeout = TIMEOUT_MS, signal }: CompileOptions,
): Promise<Compilation> {
  // Imported on demand, because a run with a cached result starts no process.
  const { execFile } = await import('node:child_process');
  return await withJobDirectory((directory) => {
    // The compiler prints paths relative to the real directory.
    const cwd = realpathSync(directory());
    const project = writeConfig(config, cwd);
    const args = [...leading, ...mode, project, '--pretty', 'false', '--listFiles', ...flags];
    // With one thread and fewer garbage collections, the native compiler needs half the CPU time.
    const env = { GOGC: '400', ...process.env };
    const settings = { cwd, env, timeout, signal, maxBuffer: OUTPUT_BYTES_MAX };
    return new Promise<Compilation>((resolve) => {
      execFile(executable, args, settings, (error, printed) => {
        const all = parseDiagnostics(printed, cwd);
        const diagnostics = all.filter((each) => !isInSentinel(each));
        // The compiler also exits with a code other than 0 if it has found errors.
        const hasFinished = error === null || (typeof error.code === 'number' && all.length > 0);
        const crash = hasFinished
          ? null
          : { message: error.message, signal: error.signal ?? undefined };
        const listed = new Set(parseListedFiles(printed).map((file) => normalize(file)));
        const files = [...listed].filter((file) => !file.startsWith(cwd));
        const hasCheckedTypes = all.some(
          (each) => isInSentinel(each) && each.code === SENTINEL_CODE,
        );
        const hasProjectOptions = config.json.extends !== undefined;
        resolve({ crash, diagnostics, hasCheckedTypes, files, hasProjectOptions });
      });
    });
  });
}

function isInSentinel({ at }: Diagnostic): boolean {
  return basename(at?.file ?? '') === SENTINEL;
}
