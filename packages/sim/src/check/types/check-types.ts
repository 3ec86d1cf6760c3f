// Checks the types of a job file: as the property `types` of `check`, and before any other command
// runs the program. See docs/internals/adr/0129-types-before-a-run.md.
import { bundleJob, findJobFile, findProject, type RunningCopy } from '@lisping/runtime/bundle';
import { displayPath } from '@lisping/runtime/bundle/evaluate';
import { LispingError, plural } from '@lisping/core';
import type { Finding } from '../properties/invariance.ts';
import type { PropertyResult } from '../result.ts';
import { compileUnlessUnchanged } from './cache.ts';
import { findCompilers, type Compilation, type CompileOptions, type Compiler } from './compiler.ts';
import { resolveConfig, type Scope, type Subject } from './config.ts';
import { userErrors, type Diagnostic } from './diagnostics.ts';
import { compileProgram } from './program.ts';

interface TypesOptions extends CompileOptions {
  readonly running: RunningCopy;
}

const ERRORS_LISTED_MAX = 5;

/** The codes that a null may cause: it is used as a value, assigned, or passed to a function. */
const NULL_ERRORS: ReadonlySet<number> = new Set([2322, 2345, 2531, 2533, 2769, 18047, 18049]);
const NULL_HINT =
  ' If a value may be null, remove such rows with dropNulls(), or give a value with `??`.';
const IF_RIGHT =
  'If the line is right, write `// @ts-expect-error` above it, or pass `--no-types` to skip the compiler.';

/**
 * Tests the property `types`. Returns null if the job file is not TypeScript, and a warning if the
 * compiler cannot finish.
 *
 * @throws `LISPING_E_NO_JOB` or `LISPING_E_JOB_COMPILE`.
 */
export async function checkTypes(
  path: string,
  options: TypesOptions,
): Promise<PropertyResult | null> {
  const job = findJobFile(path);
  if (!isTypeScript(job)) return null;
  const finding = await examine(job, 'check', options);
  // A file that does not compile has the same error in every command.
  if (finding.status === 'failed') await bundleJob(job, options.running);
  return { ...finding, name: 'types', pass: 0 };
}

/**
 * Returns the error that must stop a run of the job file: `LISPING_E_TYPES` for a type error, or
 * `LISPING_E_INCONCLUSIVE` if the compiler cannot finish. Otherwise it returns null.
 *
 * @throws `LISPING_E_NO_JOB` or `LISPING_E_JOB_COMPILE`.
 */
export async function findTypeMistake(
  path: string,
  options: TypesOptions,
): Promise<LispingError | null> {
  const job = findJobFile(path);
  if (!isTypeScript(job)) return null;
  const { code, message, hint, where } = await examine(job, 'run', options);
  if (code === undefined) return null;
  // A file that does not compile has the same error in every command.
  await bundleJob(job, options.running);
  return new LispingError(code, message, { hint, where });
}

function isTypeScript(job: string): boolean {
  return /\.[cm]?tsx?$/.test(job);
}

async function examine(job: string, scope: Scope, options: TypesOptions): Promise<Finding> {
  const { running } = options;
  try {
    return await examineProject({ job, project: findProject(job), running, scope }, options);
  } catch (error) {
    if (!(error instanceof LispingError) || error.code !== 'LISPING_E_JOB_COMPILE') throw error;
    return notChecked(`tsconfig.json cannot be read: ${error.message}`, 'Correct it');
  }
}

/** Returns the finding of the first compiler that accepts the options and the syntax. */
async function examineProject(subject: Subject, options: TypesOptions): Promise<Finding> {
  const { job, scope } = subject;
  let finding = notChecked(
    'TypeScript is not installed',
    'Run `npm install --save-dev typescript`',
  );
  for (const compiler of findCompilers(job)) {
    const compilation = await compileProgram(subject, (variant) =>
      compileUnlessUnchanged(compiler, resolveConfig(subject, variant), options),
    );
    finding = toFinding(compilation, compiler, subject);
    // A project's compiler may be too old for Lisping's declarations, which must not prevent a run.
    if (scope === 'check' || compilation.hasCheckedTypes || compilation.crash !== null) break;
  }
  return finding;
}

function toFinding(
  { crash, diagnostics, hasCheckedTypes, hasProjectOptions }: Compilation,
  { version }: Compiler,
  { project, scope }: Subject,
): Finding {
  const [first, ...others] = userErrors(diagnostics, scope);
  if (first !== undefined) return failure(first, others);
  if (crash?.signal !== undefined)
    return notChecked(
      `the compiler did not finish, and was ended with ${crash.signal}`,
      'Run `npx tsc --noEmit` to see whether it hangs or lacks memory',
    );
  if (crash !== null)
    return notChecked(
      `TypeScript ${version} did not run: ${crash.message}`,
      'Install it again, with its optional dependencies',
    );
  if (!hasCheckedTypes) {
    const { at, message } = diagnostics[0] ?? { message: 'it gave no reason' };
    const place = at === undefined ? '' : `${displayPath(at.file)}:${at.line}: `;
    return notChecked(
      `TypeScript ${version} stopped at its options or at a library: ${place}${message}`,
      'Correct tsconfig.json or update TypeScript',
    );
  }
  const note =
    project === undefined || hasProjectOptions
      ? ''
      : ' with the default options, since it cannot check the project of tsconfig.json';
  return { status: 'passed', message: `TypeScript ${version} finds no error${note}` };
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
    hint: `Correct the code.${NULL_ERRORS.has(code) ? NULL_HINT : ''} ${IF_RIGHT}${rest}${listed.join('')}`,
    ...(at && { where: { ...at, file: displayPath(at.file) } }),
  };
}
