// Turns a bundled job file into a module that can be evaluated once per task. Importing the bundle
// again would leak, since Node never unloads a module. So the bundle's body becomes a function.
//
// In outline, `import x from 'x'; var job = f(x); export { job as default }` becomes `export
// default async () => { var job = f(x); return job; }; import x from 'x';`.
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { parse } from 'es-module-lexer';
import { withWriteErrors } from '@lisping/storage/io';
import { sha256Of } from '../sha256.ts';
import { bundleJob, type Bundle, type RunningCopy } from './bundle.ts';
import { findJobFile } from './job-file.ts';

/** A job file that `compileJobModule` has compiled, as plain data. */
export interface JobModule extends Omit<Bundle, 'code'> {
  /** The module whose default export evaluates the job file. */
  readonly url: string;
  /** The unchanged bundle. */
  readonly bundleUrl: string;
  readonly running: RunningCopy;
  /**
   * A SHA-256 of all code that the job can run. It is null if the job may load modules that are not
   * in its bundle. Node keeps those, with their state, for the life of a thread.
   */
  readonly codeHash: string | null;
  /**
   * The export, or the member of `outputs()`, to evaluate. If it is set, the module gives all
   * exports.
   */
  readonly exportName?: string | undefined;
}

/**
 * Compiles a job file into `directory`, for `evaluateProgram` to evaluate in any thread.
 *
 * @throws `LISPING_E_NO_JOB` or `LISPING_E_JOB_COMPILE`.
 */
export async function compileJobModule(
  path: string,
  running: RunningCopy,
  directory: string,
  exportName?: string,
): Promise<JobModule> {
  const [{ code, ...bundle }, lexer] = await Promise.all([
    bundleJob(findJobFile(path), running, exportName === undefined ? 'default' : 'all'),
    loadLexer(),
  ]);
  const parsed = lexer.parse(code);
  const [imports] = parsed;
  const loadsModules =
    code.includes('createRequire') || imports.some(({ type }) => type === 'dynamic');
  return {
    ...bundle,
    codeHash: loadsModules ? null : sha256Of(code),
    running,
    exportName,
    url: writeModule(directory, 'job.mjs', toFactory(code, parsed, 'async ()')),
    bundleUrl: writeModule(directory, 'bundle.mjs', code),
  };
}

/**
 * Writes a module like `module.url`, but with a synchronous function, and returns its URL.
 * Top-level `await` makes it invalid.
 */
export async function writeSynchronousModule(module: JobModule): Promise<string> {
  const code = readFileSync(new URL(module.bundleUrl), 'utf8');
  const factory = toFactory(code, (await loadLexer()).parse(code), '()');
  return writeModule(dirname(fileURLToPath(module.url)), 'synchronous.mjs', factory);
}

/**
 * Writes a module to a file, and returns its URL. A data: URL would need no file, but would put the
 * whole bundle in every stack trace.
 */
function writeModule(directory: string, name: string, code: string): string {
  withWriteErrors(directory, () => writeFileSync(join(directory, name), code));
  return pathToFileURL(join(directory, name)).href;
}

/** Returns a module whose default export evaluates `code`, in which `parameter` is its argument. */
export async function toAsyncFactory(code: string, parameter: string): Promise<string> {
  return toFactory(code, (await loadLexer()).parse(code), `async (${parameter})`);
}

async function loadLexer(): Promise<{ parse: typeof parse }> {
  const lexer = await import('es-module-lexer'); // on demand, since it compiles WebAssembly
  await lexer.init();
  return lexer;
}

/**
 * Wraps the statements between the imports in a function, which returns the default export.
 * Every line and column stays as it is, so that the source map still applies.
 */
function toFactory(
  code: string,
  [imports, [exported]]: ReturnType<typeof parse>,
  signature: string,
): string {
  if (exported?.type !== 'direct' || exported.localName === undefined)
    throw new Error('The bundle has no default export');
  const blank = (start: number, end: number): string =>
    code.slice(start, end).replaceAll(/[^\n]/g, ' ');
  const hoisted: string[] = [];
  let body = '';
  let at = 0;
  for (const { type, importStart: start, importEnd: end } of imports) {
    if (type !== 'static') continue;
    hoisted.push(`${code.slice(start, end)};`);
    body += code.slice(at, start) + blank(start, end);
    at = end;
  }
  const exportStart = code.lastIndexOf('export', code.lastIndexOf('{', exported.start));
  const exportEnd = code.indexOf('}', exported.start) + 1;
  body += code.slice(at, exportStart) + blank(exportStart, exportEnd) + code.slice(exportEnd);
  // The first line is esbuild's banner, which has no source positions.
  return `export default ${signature} => {${body}\nreturn ${exported.localName};\n};\n${hoisted.join('\n')}\n`;
}
