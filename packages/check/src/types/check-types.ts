// The property `types`: the compiler accepts the job file. It runs as a process, since TypeScript 7
// has no stable API, and so that it can be stopped.
import { execFile } from 'node:child_process';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { bundleJob, findJobFile, type RunningCopy } from '@lisping/bundle';
import { displayPath, withJobDirectory } from '@lisping/bundle/evaluate';
import { errorMessage, plural } from '@lisping/core';
import { passed, skipped, type Finding } from '../properties/invariance.ts';
import type { PropertyResult } from '../result.ts';
import { resolveConfig, writeConfig, type CompilerConfig } from './config.ts';
import {
  isUnresolvedImport,
  parseDiagnostics,
  parseListedFiles,
  stopsCompiler,
  userErrors,
  type Diagnostic,
} from './diagnostics.ts';
import { listDeclarations, snapshotSources } from './sources.ts';

interface TypesOptions {
  readonly running: RunningCopy;
  /** Ends a compiler that hangs. [default: 10 minutes] */
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal | undefined;
}

interface Compiler {
  readonly script: string;
  readonly version: string;
}

/**
 * The `package.json` of `typescript`. If that is an npm alias of `@typescript/typescript6`, the
 * executable is `tsc6`.
 */
interface CompilerManifest {
  readonly bin: { readonly tsc?: string; readonly tsc6?: string };
  readonly version: string;
}

/** What one run of the compiler has reported. */
interface Compilation {
  readonly error: Error | null;
  readonly diagnostics: readonly Diagnostic[];
  /** The files that the compiler has read. */
  readonly files: readonly string[];
}

/**
 * The latest findings, by compiler and configuration. A property test must not start the compiler
 * in each of its runs.
 */
const findings = new Map<
  string,
  { readonly finding: Finding; readonly isCurrent: () => boolean }
>();
const FINDINGS_MAX = 32;

const TIMEOUT_MS = 600_000;
const ERRORS_LISTED_MAX = 5;
const OUTPUT_BYTES_MAX = 64 * 2 ** 20;

/**
 * Returns null if the job file is not TypeScript, and a warning if the compiler is installed but
 * cannot finish.
 *
 * @throws `LISPING_E_NO_JOB` or `LISPING_E_JOB_COMPILE`.
 */
export async function checkTypes(
  path: string,
  options: TypesOptions,
): Promise<PropertyResult | null> {
  const job = findJobFile(path);
  if (!/\.[cm]?tsx?$/.test(job)) return null;
  const compiler = findCompiler(job) ?? findCompiler(options.running.lisping);
  const finding =
    compiler === null
      ? skipped('Not tested: TypeScript is not installed. Run `npm install --save-dev typescript`')
      : await checkUnlessUnchanged(compiler, job, options);
  // A file that does not compile has the same error in every command.
  if (finding.status === 'failed') await bundleJob(job, options.running);
  return { ...finding, name: 'types', pass: 0 };
}

/** Returns the TypeScript that a module would import. */
function findCompiler(importer: string): Compiler | null {
  try {
    const require = createRequire(importer);
    const path = require.resolve('typescript/package.json');
    const { bin, version } = require(path) as CompilerManifest;
    const script = bin.tsc ?? bin.tsc6;
    return script === undefined ? null : { script: join(dirname(path), script), version };
  } catch {
    return null;
  }
}

async function checkUnlessUnchanged(
  compiler: Compiler,
  job: string,
  options: TypesOptions,
): Promise<Finding> {
  let config: CompilerConfig;
  try {
    config = resolveConfig(job, options.running);
  } catch (error) {
    return notChecked(`tsconfig.json cannot be read: ${errorMessage(error)}`, 'Correct it');
  }
  const declarations = config.json.include.flatMap(listDeclarations);
  // A finding has paths that are relative to the working directory.
  const key = JSON.stringify([compiler, config, declarations, process.cwd()]);
  const known = findings.get(key);
  if (known?.isCurrent() === true) return known.finding;

  const startedAt = Date.now();
  const compilation = await withJobDirectory((directory) =>
    compile(compiler, config, directory(), options),
  );
  const finding = toFinding(compilation, compiler);
  const { files, diagnostics } = compilation;
  // The file of an unresolved import may appear in a place that is not watched.
  const areSourcesKnown = files.length > 0 && !diagnostics.some(isUnresolvedImport);
  if (areSourcesKnown && finding.status !== 'warning' && options.signal?.aborted !== true) {
    if (findings.size === FINDINGS_MAX) findings.clear();
    findings.set(key, { finding, isCurrent: snapshotSources(files, startedAt) });
  }
  return finding;
}

async function compile(
  { script }: Compiler,
  config: CompilerConfig,
  directory: string,
  { timeoutMs: timeout = TIMEOUT_MS, signal }: TypesOptions,
): Promise<Compilation> {
  const project = writeConfig(config, directory);
  const args = [script, '--project', project, '--pretty', 'false', '--listFiles'];
  const { error, printed } = await new Promise<{ error: Error | null; printed: string }>(
    (resolve) => {
      const settings = { cwd: directory, timeout, signal, maxBuffer: OUTPUT_BYTES_MAX };
      execFile(process.execPath, args, settings, (failure, stdout) =>
        resolve({ error: failure, printed: stdout }),
      );
    },
  );
  return {
    error,
    diagnostics: parseDiagnostics(printed, directory),
    files: parseListedFiles(printed),
  };
}

function toFinding({ error, diagnostics }: Compilation, { version }: Compiler): Finding {
  const [first, ...others] = userErrors(diagnostics);
  if (first !== undefined) return failure(first, others);
  if (error !== null && 'signal' in error && typeof error.signal === 'string')
    return notChecked(
      `the compiler did not finish, and was ended with ${error.signal}`,
      'Run `npx tsc --noEmit` to see whether it hangs or lacks memory',
    );
  const rejected = diagnostics.find(stopsCompiler);
  if (rejected !== undefined)
    return notChecked(
      `TypeScript ${version} stopped at its options or at a library: ${rejected.message}`,
      'Correct tsconfig.json or update TypeScript',
    );
  if (error !== null && diagnostics.length === 0)
    return notChecked(
      `TypeScript ${version} did not run: ${errorMessage(error)}`,
      'Install it again',
    );
  return passed(`TypeScript ${version} finds no error`);
}

function notChecked(reason: string, remedy: string): Finding {
  const message = `The types were not checked, since ${reason}`;
  return {
    status: 'warning',
    code: 'LISPING_E_INCONCLUSIVE',
    message,
    hint: `${remedy}, or pass \`--no-types\`.`,
  };
}

function failure({ at, code, message }: Diagnostic, others: readonly Diagnostic[]): Finding {
  const listed = others.slice(0, ERRORS_LISTED_MAX - 1).map((each) => {
    const place = each.at ? `${displayPath(each.at.file)}:${each.at.line}:${each.at.column}: ` : '';
    return `\n${place}${each.message}`;
  });
  const rest =
    others.length === 0 ? '' : ` The compiler reports ${plural(others.length, 'more error')}:`;
  return {
    status: 'failed',
    code: 'LISPING_E_TYPES',
    message: `${message.replace(/\.$/, '')} (TS${code})`,
    hint: `Correct the code, or pass \`--no-types\` to skip the compiler.${rest}${listed.join('')}`,
    ...(at && { where: { ...at, file: displayPath(at.file) } }),
  };
}
