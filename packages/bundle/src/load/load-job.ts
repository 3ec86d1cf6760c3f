// Compiles and loads a job file on one thread, for `sim` and `check`. They start their tasks
// synchronously, so they cannot wait for `JobFactory.instantiate`.
import { passAt, type CompiledProgram } from '@lisping/core';
import { Load, withOwnDeclarations } from '@lisping/host';
import { loadAnalyzer, type PlanningOptions } from '../load-analyzer.ts';
import type { RunningCopy } from './bundle.ts';
import { importDefault, compileDefaultExport, loadError, unwrapTranspiled } from './evaluate.ts';
import { withJobDirectory } from './job-directory.ts';
import { compileJobModule, writeSynchronousModule, type JobModule } from './job-module.ts';
import { loadProgram, withFactsOfLoad, type JobFactory, type LoadOptions } from './load-program.ts';
import { createSourceLocator } from './source-locator.ts';

export interface LoadedJob extends JobFactory, Pick<JobModule, 'hash' | 'warnings'> {
  readonly compiled: CompiledProgram;
  /**
   * The program and each pass have an `instantiate` function, which gives a task its own module-level state. That function
   * is synchronous, so a job file that uses top-level `await` is not isolated.
   */
  readonly isIsolated: boolean;
}

/**
 * Compiles a job file, and makes this thread its host.
 *
 * @throws The errors of `compileJobModule` and `JobFactory.instantiate`.
 */
export function loadJob(
  path: string,
  running: RunningCopy,
  options: Omit<LoadOptions, 'loadAnalyzer'> & PlanningOptions,
): Promise<LoadedJob> {
  return withJobDirectory(async (directory) => {
    const module = await compileJobModule(path, running, directory());
    const { optimizer, ...factory } = loadProgram(module, {
      ...options,
      loadAnalyzer: (exported) => loadAnalyzer(exported, options),
    });
    const { file, hash, warnings } = module;
    const loaded = { ...factory, hash, warnings, compiled: await factory.instantiate() };
    const url = await writeSynchronousModule(module, directory());
    const evaluate = await importSynchronous(url);
    if (evaluate === null) return { ...loaded, isIsolated: false };

    const locator = createSourceLocator(module, url);
    const context = { file, locator, running, watchers: factory.watchers };
    const instantiate = (): CompiledProgram => {
      const load = new Load(options.host?.environment.loading);
      const compile = (): CompiledProgram =>
        compileDefaultExport(
          unwrapTranspiled(evaluate()),
          context,
          options.parameters,
          optimizer(),
        );
      try {
        return withFactsOfLoad(
          withOwnDeclarations(() => load.run(compile)),
          load,
        );
      } catch (error) {
        throw loadError(error, context);
      }
    };
    return {
      ...loaded,
      isIsolated: true,
      compiled: withInstances(instantiate),
      // Top-level code has run in the first instance too, so that is where it first read something.
      locator: { find: (error) => locator.find(error) ?? factory.locator.find(error) },
    };
  });
}

/** Returns an instance of a program that can create further instances, of itself and of each pass. */
function withInstances(instantiate: () => CompiledProgram): CompiledProgram {
  const program = instantiate();
  const passes = program.passes.map((pass, index) => ({
    ...pass,
    instantiate: () => passAt(instantiate(), index),
  }));
  return { ...program, passes, instantiate };
}

/** Returns null if the job file uses top-level `await`. */
async function importSynchronous(url: string): Promise<(() => unknown) | null> {
  try {
    return (await importDefault(url)) as () => unknown; // written by `writeSynchronousModule`
  } catch (error) {
    if (error instanceof SyntaxError) return null;
    throw error;
  }
}
