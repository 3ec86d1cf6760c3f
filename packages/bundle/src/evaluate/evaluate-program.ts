// The one way to evaluate a program: it prepares the host, and then evaluates the job file as often as
// the host asks (ADR 59). It ships with the job, so it must not import esbuild.
import { errorAt, type CompiledProgram, type SourceAnalyzer } from '@lisping/core';
import {
  findPortableSourceLocation,
  Evaluation,
  NO_WATCHERS,
  prepareHost,
  withOwnDeclarations,
  type HostOptions,
  type Optimizer,
  type Watchers,
} from '@lisping/host';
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
import { createSourceLocator, type SourceLocator } from './source-locator.ts';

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
  /** Null leaves the calling thread as it is, for a tool that evaluates several jobs of its own. */
  readonly host: HostOptions | null;
  /** The result of `prepareHost`, from a caller that prepares its thread once for several runs. */
  readonly watchers?: Watchers;
  /** Given where a run is planned. It gets the job file's default export. */
  readonly loadAnalyzer?: (exported: unknown) => Promise<SourceAnalyzer | undefined>;
}

/** Creates instances of a program, and explains their errors. */
export interface JobFactory {
  /**
   * Returns the program. For a job file, its module state is fresh. All instances of a dataset program
   * share one analysis: that of the first instance, unless a task gives the one of its plan.
   *
   * @throws `LISPING_E_JOB_COMPILE`, `LISPING_E_JOB_LOAD`, `LISPING_E_JOB_SHAPE`, or an error from
   * `job()`, with the source location if it is known.
   */
  readonly instantiate: (analysis?: string) => Promise<CompiledProgram>;
  readonly locator: SourceLocator;
  readonly watchers: Watchers;
}

/** Returns the default export of a new instance of the job file. */
type Evaluate = () => Promise<unknown>;

/** Makes this thread or process the host of a compiled job file. Call it once, unless you pass `watchers`. */
export function evaluateProgram(
  module: JobModule | PortableModule,
  { parameters, host, loadAnalyzer, watchers: prepared }: EvaluationOptions,
): JobFactory & { readonly optimizer: () => Optimizer } {
  const { file, url } = module;
  const isPortable = 'api' in module;
  const watchers =
    prepared ?? (host === null ? NO_WATCHERS : prepareHost(isPortable ? null : file, host));
  const locator: SourceLocator = isPortable
    ? { find: (error) => findPortableSourceLocation(error, url) }
    : createSourceLocator(module, url);
  const options = { file, locator, watchers, running: isPortable ? undefined : module.running };
  let imported: Evaluate | undefined;
  let removeNewGlobals: (() => void) | undefined;
  let optimizer: Optimizer = { isRebundled: isPortable };
  return {
    locator,
    watchers,
    optimizer: () => optimizer,
    async instantiate(analysis = optimizer.analysis) {
      imported ??= isPortable ? portableEvaluator(module) : await importEvaluator(module, options);
      const evaluate = imported;
      removeNewGlobals ??= trackGlobals();
      removeNewGlobals();
      return withOwnDeclarations(async () => {
        const evaluation = new Evaluation(host?.environment.loading);
        const exported = await evaluateJobFile(() => evaluateUnder(evaluation, evaluate), options);
        let analyzer: SourceAnalyzer | undefined;
        const compile = async (program: unknown, member?: string): Promise<CompiledProgram> => {
          analyzer = analysis === undefined ? await loadAnalyzer?.(program) : undefined;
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
          where: locator.find(errorAt(each.site)),
        }));
        return withFactsOfEvaluation(
          { ...compiled, facts: { ...compiled.facts, operators } },
          evaluation,
        );
      });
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

/** Records in the program's facts whether it depends on the conditions of its evaluation. */
export function withFactsOfEvaluation(
  program: CompiledProgram,
  evaluation: Evaluation,
): CompiledProgram {
  return evaluation.hasUsedConditions
    ? { ...program, facts: { ...program.facts, usesEvaluationConditions: true } }
    : program;
}

function portableEvaluator({ url, api }: PortableModule): Evaluate {
  return async () => {
    const evaluate = (await importDefault(url)) as (api: object) => Promise<unknown>; // written by `toAsyncFactory`
    return await evaluate(api);
  };
}

async function importEvaluator(module: JobModule, options: ImportOptions): Promise<Evaluate> {
  try {
    return (await importDefault(module.url)) as Evaluate; // written by `compileJobModule`
  } catch (error) {
    // Only the unchanged bundle has an invalid import at the position that the source map knows.
    const locator = createSourceLocator(module, module.bundleUrl);
    await evaluateJobFile(() => importDefault(module.bundleUrl), { ...options, locator });
    throw error;
  }
}
