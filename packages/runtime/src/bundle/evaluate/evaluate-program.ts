// Evaluates a compiled job file (ADR 59). It prepares the host, which is the thread or process that
// runs the job's code, and returns a factory of instances. Each instance runs the file's top level
// again, so that a `let count = 0` there starts at 0 in every task. This module ships with the job,
// so it must not import esbuild.
import { type CompiledProgram, type SourceAnalyzer } from '@lisping/core';
import {
  findPortableSourceLocation,
  Evaluation,
  NO_WATCHERS,
  prepareHost,
  withOwnDeclarations,
  type HostOptions,
  type Optimizer,
  type Watchers,
} from '@lisping/runtime/host';
import { compileNamedExport } from './choose-export.ts';
import {
  evaluateJobFile,
  importDefault,
  compileDefaultExport,
  trackGlobals,
  type ImportOptions,
  type JobParameters,
} from './evaluate.ts';
import type { JobModule } from './job-module.ts';
import { createSiteLocator, createSourceLocator, type SourceLocator } from './source-locator.ts';

/** A job file that was bundled for another machine, and wrapped by `toAsyncFactory`. */
export interface PortableModule {
  /** The name of the job file. */
  readonly file: string;
  readonly url: string;
  /** What the job imports as `lisping`. */
  readonly api: object;
}

export interface EvaluationOptions {
  readonly parameters: JobParameters;
  /**
   * How to patch this thread for the job. Null leaves the calling thread as it is, for a tool that
   * evaluates several jobs of its own.
   */
  readonly host: HostOptions | null;
  /** The result of `prepareHost`, from a caller that prepares its thread once for several runs. */
  readonly watchers?: Watchers;
  /**
   * Returns the analyzer of the user's functions, given the job file's default export. Present only
   * where a run is planned.
   */
  readonly loadAnalyzer?: (exported: unknown) => Promise<SourceAnalyzer | undefined>;
  /** As in `ProgramHost`. */
  readonly optimize?: boolean;
}

/** Creates instances of a program, and explains their errors. */
export interface JobFactory {
  /**
   * Returns the program. For a job file, its module state is fresh. All instances of a dataset
   * program share one analysis: that of the first instance, unless a task gives the one of its
   * plan. An instance for a task gets no analyzer.
   *
   * @throws `LISPING_E_JOB_COMPILE`, `LISPING_E_JOB_LOAD`, `LISPING_E_JOB_SHAPE`, or an error from
   * `job()`, with the source location if it is known.
   */
  readonly instantiate: (analysis?: string, isForTask?: boolean) => Promise<CompiledProgram>;
  readonly locator: SourceLocator;
  readonly watchers: Watchers;
}

/** Returns the default export of a new instance of the job file. */
type Evaluate = () => Promise<unknown>;

/**
 * Makes this thread or process the host of a compiled job file. Call it once, unless you pass
 * `watchers`.
 */
export function evaluateProgram(
  module: JobModule | PortableModule,
  { parameters, host, loadAnalyzer, optimize, watchers: prepared }: EvaluationOptions,
): JobFactory & { readonly optimizer: () => Optimizer } {
  const { file, url } = module;
  const isPortable = 'api' in module;
  const watchers =
    prepared ?? (host === null ? NO_WATCHERS : prepareHost(isPortable ? null : file, host));
  const locator: SourceLocator = isPortable
    ? { find: (error) => findPortableSourceLocation(error, url) }
    : createSourceLocator(module, url);
  const options = { file, locator, watchers, running: isPortable ? undefined : module.running };
  const knownSites: string[] = [];
  const locateSite = createSiteLocator(locator);
  let imported: Evaluate | undefined;
  let removeNewGlobals: (() => void) | undefined;
  let optimizer: Optimizer = { isRebundled: isPortable, optimize };
  return {
    locator,
    watchers,
    optimizer: () => optimizer,
    async instantiate(analysis = optimizer.analysis, isForTask = false) {
      imported ??= isPortable ? portableEvaluator(module) : await importEvaluator(module, options);
      const evaluate = imported;
      removeNewGlobals ??= trackGlobals();
      removeNewGlobals();
      return withOwnDeclarations(async () => {
        const evaluation = new Evaluation(host?.environment.loading);
        const exported = await evaluateJobFile(() => evaluateUnder(evaluation, evaluate), options);
        let analyzer: SourceAnalyzer | undefined;
        const compile = async (program: unknown, member?: string): Promise<CompiledProgram> => {
          analyzer =
            analysis === undefined && !isForTask ? await loadAnalyzer?.(program) : undefined;
          const shown = { member, isPreview: !isPortable && module.exportName !== undefined };
          const settings = { ...optimizer, analysis, analyzer, ...shown };
          return evaluation.run(() => compileDefaultExport(program, options, parameters, settings));
        };
        const compiled = await (isPortable || module.exportName === undefined
          ? compile(exported)
          : compileNamedExport({ file, exports: exported }, module.exportName, compile));
        optimizer = {
          analyzer,
          ...optimizer,
          analysis: compiled.facts.analysis ?? undefined,
        };
        if (isPortable) return withFactsOfEvaluation(compiled, evaluation);
        const operators = compiled.facts.operators.map((each) => ({
          ...each,
          where: locateSite(each.site),
        }));
        return withFactsOfEvaluation(
          { ...compiled, facts: { ...compiled.facts, operators } },
          evaluation,
          locator,
        );
      }, knownSites);
    },
  };
}

async function evaluateUnder(evaluation: Evaluation, evaluate: Evaluate): Promise<unknown> {
  const leave = evaluation.enter();
  try {
    return await evaluate();
  } finally {
    leave();
  }
}

/**
 * Records in the program's facts whether it has read the clock or drawn a random number while it
 * was evaluated.
 */
export function withFactsOfEvaluation(
  program: CompiledProgram,
  { uses }: Evaluation,
  locator?: SourceLocator,
): CompiledProgram {
  if (uses.length === 0) return program;
  const conditionReaders = [...new Set(uses.flatMap((use) => locator?.find(use)?.file ?? []))];
  return {
    ...program,
    facts: { ...program.facts, usesEvaluationConditions: true, conditionReaders },
  };
}

function portableEvaluator({ url, api }: PortableModule): Evaluate {
  return async () => {
    // Written by `toAsyncFactory`.
    const evaluate = (await importDefault(url)) as (api: object) => Promise<unknown>;
    return await evaluate(api);
  };
}

async function importEvaluator(module: JobModule, options: ImportOptions): Promise<Evaluate> {
  try {
    return (await importDefault(module.url)) as Evaluate; // written by `compileJobModule`
  } catch (error) {
    // The import may have failed because one of the job's own imports is invalid. `module.url` has
    // those moved to its end, where the source map does not apply. So import the unchanged bundle,
    // for an error with the right position.
    const locator = createSourceLocator(module, module.bundleUrl);
    await evaluateJobFile(() => importDefault(module.bundleUrl), { ...options, locator });
    throw error;
  }
}
