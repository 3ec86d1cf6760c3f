// Loads a job file: resolves its path, bundles it, imports it and checks its default export.
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { withOwnInputs } from '@lisping/bundle/load-passes';
import type { AnyJob } from '@lisping/core';
import { withWriteErrors } from '@lisping/io';
import { bundleJob, type Bundle, type RunningCopy } from './bundle.ts';
import {
  defaultOf,
  evaluateJobFile,
  jobsOf,
  loadError,
  trackGlobals,
  unwrapTranspiled,
  type JobParameters,
} from './evaluate.ts';
import { makeJobDirectory } from './job-directory.ts';
import { findJobFile } from './job-file.ts';
import { toSynchronousFactory, type JobModule } from './job-module.ts';
import { createSourceLocator, type SourceLocator } from './source-locator.ts';

export interface LoadedJob extends Pick<Bundle, 'warnings'> {
  /** The absolute path of the job file. */
  readonly file: string;
  /** The job, or the jobs of a pipeline in order. */
  readonly jobs: readonly AnyJob[];
  readonly locator: SourceLocator;
  /** A hash of the source files' contents, independent of their paths. */
  readonly hash: string;
  /** Imports the bundle again, to get jobs with fresh module-level state. */
  readonly reload: () => Promise<readonly AnyJob[]>;
  /**
   * Returns the jobs with an `instantiate` function, which gives a task its own module-level state.
   * Returns null if the job file uses top-level `await`, since that function is synchronous.
   */
  readonly isolate: () => Promise<Pick<LoadedJob, 'jobs' | 'locator'> | null>;
}

/**
 * Bundles and imports a job file.
 *
 * @throws `LISPING_E_NO_JOB`, `LISPING_E_JOB_COMPILE`, `LISPING_E_JOB_LOAD`, `LISPING_E_NOT_A_JOB`,
 * or an error from `job()`, with the source location if it is known.
 */
export async function loadJob(
  path: string,
  running: RunningCopy,
  parameters: JobParameters = {},
): Promise<LoadedJob> {
  const bundle = await bundleJob(findJobFile(path), running);
  const { file, hash, warnings } = bundle;
  const load = (): Promise<Pick<LoadedJob, 'jobs' | 'locator'>> =>
    withOwnInputs(async () => {
      const { exported, locator } = await importBundle(bundle, running);
      return { jobs: jobsOf(exported, { file, locator, running }, parameters), locator };
    });
  const reload = async (): Promise<readonly AnyJob[]> => (await load()).jobs;
  const first = await load();
  const isolate = async (): ReturnType<LoadedJob['isolate']> => {
    const isolated = await importIsolated(bundle, running, parameters);
    // Top-level code has run in the first import too, so that is where it first read something.
    const find: SourceLocator['find'] = (error) =>
      isolated?.locator.find(error) ?? first.locator.find(error);
    return isolated && { jobs: isolated.jobs, locator: { find } };
  };
  return { file, ...first, hash, warnings, reload, isolate };
}

async function importIsolated(
  bundle: Bundle,
  running: RunningCopy,
  parameters: JobParameters,
): ReturnType<LoadedJob['isolate']> {
  const code = await toSynchronousFactory(bundle.code);
  const imported = await importBundle({ ...bundle, code }, running).catch((error: unknown) => {
    if (error instanceof Error && error.cause instanceof SyntaxError) return null;
    throw error;
  });
  if (imported === null) return null;
  const evaluate = imported.exported as () => unknown; // written by `toSynchronousFactory`
  const options = { file: bundle.file, locator: imported.locator, running };
  const instances = (): readonly AnyJob[] => {
    try {
      return withOwnInputs(() => jobsOf(unwrapTranspiled(evaluate()), options, parameters));
    } catch (error) {
      throw loadError(error, options);
    }
  };
  const jobs = instances().map((job, pass) => ({ ...job, instantiate: () => instances()[pass]! }));
  return { jobs, locator: imported.locator };
}

/** Creates the jobs of a run, and locates their errors. */
export interface JobFactory {
  /** Returns the job, or the jobs of a pipeline. For a job file, their module state is fresh. */
  readonly instantiate: () => Promise<readonly AnyJob[]>;
  readonly locator: SourceLocator;
}

/** Imports a compiled job file without evaluating it. Throws the errors of `loadJob`. */
export async function importJobModule(module: JobModule): Promise<JobFactory> {
  const { file, url, bundleUrl, running, parameters } = module;
  const locator = createSourceLocator(module, url);
  const { default: evaluate } = (await import(url).catch(async (error: unknown) => {
    // Only the unchanged bundle has an invalid import at the position that the source map knows.
    const options = { file, running, locator: createSourceLocator(module, bundleUrl) };
    await evaluateJobFile(() => importDefault(bundleUrl), options);
    throw error;
  })) as { default: () => Promise<unknown> }; // written by `compileJobModule`
  const removeNewGlobals = trackGlobals();
  return {
    locator,
    async instantiate() {
      removeNewGlobals();
      const options = { file, locator, running };
      return withOwnInputs(async () =>
        jobsOf(await evaluateJobFile(evaluate, options), options, parameters),
      );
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

async function importDefault(url: string): Promise<unknown> {
  return defaultOf(await import(url));
}
