// Compiles and evaluates a job file on one thread, for `sim` and `check`. They start their tasks
// synchronously, so they cannot wait for `JobFactory.instantiate`.
import type { CompiledProgram } from '@lisping/core';
import {
  allowSideEffects,
  compileExportedPass,
  Evaluation,
  unwrapTranspiled,
  withOwnDeclarations,
  type Optimizer,
} from '@lisping/runtime/host';
import { loadAnalyzer, type PlanningOptions } from '../load-analyzer.ts';
import type { RunningCopy } from './bundle.ts';
import { importDefault, compileDefaultExport, evaluationError } from './evaluate.ts';
import { withJobDirectory } from './job-directory.ts';
import { compileJobModule, writeSynchronousModule, type JobModule } from './job-module.ts';
import {
  evaluateProgram,
  withFactsOfEvaluation,
  type JobFactory,
  type EvaluationOptions,
} from './evaluate-program.ts';
import { createSourceLocator, type SourceLocator } from './source-locator.ts';

export interface EvaluatedJob extends JobFactory, Pick<JobModule, 'hash' | 'warnings'> {
  readonly compiled: CompiledProgram;
  /**
   * True if the program and each pass have an `instantiate` function, which gives a task its own
   * module-level state. That function is synchronous, so this is false for a job file that uses
   * top-level `await`.
   */
  readonly isIsolated: boolean;
}

type JobOptions = Omit<EvaluationOptions, 'loadAnalyzer'> & PlanningOptions;

/**
 * Compiles a job file, and makes this thread its host.
 *
 * @throws The errors of `compileJobModule` and `JobFactory.instantiate`.
 */
export function evaluateJob(
  path: string,
  running: RunningCopy,
  options: JobOptions,
): Promise<EvaluatedJob> {
  return withJobDirectory(async (directory) => {
    const module = await compileJobModule(path, running, directory());
    return await createJobEvaluator(module)(options);
  });
}

/**
 * Returns a function that evaluates a compiled job file. Only its first call loads modules, which
 * Node never unloads, and only that call needs the module's directory.
 */
export function createJobEvaluator(
  module: JobModule,
): (options: JobOptions) => Promise<EvaluatedJob> {
  let synchronous: SynchronousModule | null | undefined;
  return async (options) => {
    const { optimizer, ...factory } = evaluateProgram(module, {
      ...options,
      loadAnalyzer,
    });
    const { file, hash, warnings, running } = module;
    const evaluated = { ...factory, hash, warnings, compiled: await factory.instantiate() };
    if (synchronous === undefined) synchronous = await importSynchronous(module);
    if (synchronous === null) return { ...evaluated, isIsolated: false };

    const { evaluate, locator } = synchronous;
    const context = { file, locator, running, watchers: factory.watchers };
    const knownSites: string[] = [];
    /** Evaluates the job file again, and compiles what it exports. */
    const instantiate = <T>(compile: (exported: unknown, evaluation: Evaluation) => T): T => {
      const evaluation = new Evaluation(options.host?.environment.loading);
      const run = (): T => compile(unwrapTranspiled(evaluate()), evaluation);
      try {
        return allowSideEffects(() => withOwnDeclarations(() => evaluation.run(run), knownSites));
      } catch (error) {
        throw evaluationError(error, context);
      }
    };
    const instantiateProgram = (settings: Optimizer): CompiledProgram =>
      instantiate((exported, evaluation) =>
        withFactsOfEvaluation(
          compileDefaultExport(exported, context, options.parameters, settings),
          evaluation,
        ),
      );
    const first = instantiateProgram(optimizer());
    // Like real tasks, further instances get no analyzer. Only the warnings and the planning need
    // it.
    const ofTask = { ...optimizer(), analyzer: undefined };
    const isShared = first.facts.mayShareInstance === true;
    const passes = first.passes.map((pass, index) => ({
      ...pass,
      instantiate: () =>
        isShared
          ? pass
          : instantiate((exported) =>
              compileExportedPass(exported, index, options.parameters, ofTask),
            ),
    }));
    return {
      ...evaluated,
      isIsolated: true,
      compiled: { ...first, passes, instantiate: () => instantiateProgram(ofTask) },
      // Top-level code has run in the first instance too, so that is where it first read something.
      locator: { find: (error) => locator.find(error) ?? factory.locator.find(error) },
    };
  };
}

interface SynchronousModule {
  readonly evaluate: () => unknown;
  readonly locator: SourceLocator;
}

/** Returns null if the job file uses top-level `await`. */
async function importSynchronous(module: JobModule): Promise<SynchronousModule | null> {
  const url = await writeSynchronousModule(module);
  try {
    // Written by `writeSynchronousModule`.
    const evaluate = (await importDefault(url)) as () => unknown;
    return { evaluate, locator: createSourceLocator(module, url) };
  } catch (error) {
    if (error instanceof SyntaxError) return null;
    throw error;
  }
}
