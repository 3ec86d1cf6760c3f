// Loads a job file: resolves its path, bundles it, imports it and checks its default export.
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { isJob, isLispingError, isPipeline, LispingError, type AnyJob } from '@lisping/core';
import { withWriteErrors } from '../output/write-errors.ts';
import { bundleJob, type Bundle, type RunningCopy } from './bundle.ts';
import { makeJobDirectory } from './job-directory.ts';
import { findJobFile } from './job-file.ts';
import { createSourceLocator, type SourceLocator } from './source-locator.ts';
import { displayPath } from './display-path.ts';

export interface LoadedJob {
  /** The absolute path of the job file. */
  readonly file: string;
  /** The job, or the jobs of a pipeline in order. */
  readonly jobs: readonly AnyJob[];
  readonly locator: SourceLocator;
  /** A hash of the source files' contents, independent of their paths. */
  readonly hash: string;
  /** Imports the bundle again, to get jobs with fresh module-level state. */
  readonly reload: () => Promise<readonly AnyJob[]>;
}

/**
 * Bundles and imports a job file.
 *
 * @throws `LISPING_E_NO_JOB`, `LISPING_E_JOB_COMPILE`, `LISPING_E_JOB_LOAD`, `LISPING_E_NOT_A_JOB`,
 * or an error from `job()`, with the source location if it is known.
 */
export async function loadJob(path: string, running: RunningCopy): Promise<LoadedJob> {
  const bundle = await bundleJob(findJobFile(path), running);
  const { file, hash } = bundle;
  const { exported, locator } = await importBundle(bundle, running);
  const reload = async (): Promise<readonly AnyJob[]> =>
    jobsOf((await importBundle(bundle, running)).exported, file);
  return { file, jobs: jobsOf(exported, file), locator, hash, reload };
}

/** A job file that `compileJobModule` has compiled, as plain data. */
export interface JobModule extends Pick<Bundle, 'file' | 'sourceMap'> {
  /** The module whose default export evaluates the job file. */
  readonly url: string;
  /** The unchanged bundle. */
  readonly bundleUrl: string;
  readonly running: RunningCopy;
}

/** Creates the jobs of a run, and locates their errors. */
export interface JobFactory {
  /** Returns the job, or the jobs of a pipeline. For a job file, their module state is fresh. */
  readonly instantiate: () => Promise<readonly AnyJob[]>;
  readonly locator: SourceLocator;
}

/** Imports a compiled job file without evaluating it. Throws the errors of `loadJob`. */
export async function importJobModule(module: JobModule): Promise<JobFactory> {
  const { file, url, bundleUrl, running } = module;
  const locator = createSourceLocator(module, url);
  const { default: evaluate } = (await import(url).catch(async (error: unknown) => {
    // Only the unchanged bundle has an invalid import at the position that the source map knows.
    const options = { file, running, locator: createSourceLocator(module, bundleUrl) };
    await evaluateJobFile(() => importDefault(bundleUrl), options);
    throw error;
  })) as { default: () => Promise<unknown> }; // written by `compileJobModule`
  const globals = new Set(Reflect.ownKeys(globalThis));
  return {
    locator,
    async instantiate() {
      // Remove the global variables that the previous instance created.
      for (const key of Reflect.ownKeys(globalThis)) {
        if (!globals.has(key)) Reflect.deleteProperty(globalThis, key);
      }
      return jobsOf(await evaluateJobFile(evaluate, { file, locator, running }), file);
    },
  };
}

interface Imported {
  readonly exported: unknown;
  readonly locator: SourceLocator;
}

/** Imports through a temporary file. A data: URL would put the whole bundle in every stack trace. */
async function importBundle(bundle: Bundle, running: RunningCopy): Promise<Imported> {
  const directory = makeJobDirectory();
  try {
    const file = join(directory, 'job.mjs');
    withWriteErrors(directory, () => writeFileSync(file, bundle.code));
    const url = pathToFileURL(file).href;
    const locator = createSourceLocator(bundle, url);
    const options = { file: bundle.file, locator, running };
    return { exported: await evaluateJobFile(() => importDefault(url), options), locator };
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

interface ImportOptions {
  readonly file: string;
  readonly locator: SourceLocator;
  readonly running: RunningCopy;
}

async function importDefault(url: string): Promise<unknown> {
  return defaultOf(await import(url));
}

async function evaluateJobFile(
  evaluate: () => Promise<unknown>,
  { file, locator, running }: ImportOptions,
): Promise<unknown> {
  try {
    const exported = await evaluate();
    // A job that tsc compiled to CommonJS has its export at `default.default`.
    return isTranspiled(exported) ? defaultOf(exported) : exported;
  } catch (error) {
    const where = locator.find(error);
    if (isLispingError(error)) throw error.with({ where });
    const reason = error instanceof Error ? error.message : String(error);
    const missing = missingExport(reason, running);
    if (missing !== null)
      throw new LispingError('LISPING_E_JOB_COMPILE', missing, {
        where,
        hint: 'Check the spelling of the imported name.',
      });
    throw new LispingError('LISPING_E_JOB_LOAD', `Failed to load ${displayPath(file)}: ${reason}`, {
      where,
      cause: error,
    });
  }
}

function defaultOf(module: unknown): unknown {
  return typeof module === 'object' && module !== null && 'default' in module
    ? module.default
    : undefined;
}

function isTranspiled(exported: unknown): boolean {
  return typeof exported === 'object' && exported !== null && '__esModule' in exported;
}

/** Rewords Node's link error for an external module, whose exports esbuild cannot check. */
function missingExport(reason: string, running: RunningCopy): string | null {
  const match = /^The requested module '(.*)' does not provide an export named '(.*)'$/.exec(
    reason,
  );
  if (match === null) return null;
  const [, url, name] = match;
  const known = Object.entries(running).find(([, running]) => running === url);
  return `Module "${known?.[0] ?? url}" has no export named "${name}"`;
}

function jobsOf(exported: unknown, file: string): readonly AnyJob[] {
  if (isJob(exported)) return [exported];
  if (isPipeline(exported)) return exported.jobs;
  const path = displayPath(file);
  throw new LispingError(
    'LISPING_E_NOT_A_JOB',
    exported === undefined
      ? `${path} has no default export`
      : `The default export of ${path} is not a job or a pipeline`,
  );
}
