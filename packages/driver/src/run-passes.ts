// The loop over the passes of a program. It gives each plan to an engine, deletes intermediate
// output, and collects the counters and warnings.
import {
  emptyOutputWarning,
  isLispingError,
  passWarnings,
  rejectWarnings,
  sumCounters,
  unusedWarnings,
  type Counters,
  type PassOutline,
  type Warning,
} from '@lisping/core';
import type { Engine, PassPlan, PassResult, RunProgress, TaskPart } from './engine.ts';
import { planPass, type PlanRequest } from './plan.ts';
import type { Program } from './program.ts';

export interface RunRequest extends PlanRequest {
  /** Makes any warning an error. */
  readonly strict: boolean;
  /** The warnings from before the first pass, such as those about the job file. */
  readonly warnings: readonly Warning[];
  readonly onProgress?: ((progress: RunProgress) => void) | undefined;
}

/** One pass of a finished run. */
export interface PassSummary {
  /** The name of its job. */
  readonly name: string;
  /** Counter totals over its tasks. */
  readonly counters: Counters;
  /** How long it took, including the planning. */
  readonly wallMilliseconds: number;
}

/** What the results of `run()` and `submit()` have in common. */
export interface RunSummary {
  /** The job's name. For a pipeline, the names joined by ` + `. */
  readonly job: string;
  /** The number of input files. */
  readonly inputFiles: number;
  /** The number of records that were read from the input. */
  readonly inputRecords: number;
  /** The passes, in the order in which they ran. A single job is one pass. */
  readonly passes: readonly PassSummary[];
  /** Counter totals over all tasks and passes. */
  readonly counters: Counters;
  /** Problems that may have made the output wrong, one per code and pass. */
  readonly warnings: readonly Warning[];
}

/** The parts of a pass that writes to the run's output. */
export interface PassOutput extends Pick<PassOutline, 'index' | 'writesArchives'> {
  readonly directory: string;
  readonly parts: readonly TaskPart[];
}

interface FinishedPass {
  readonly plan: PassPlan;
  readonly result: PassResult;
  readonly wallMilliseconds: number;
}

/**
 * Runs a program on an engine. The caller commits the `outputs`, which are null if the engine ended
 * the run early.
 *
 * @throws The engine's error, with its pass, or `LISPING_E_STRICT`.
 * @example
 * const inputs = await resolveInputs(program.passes, { command: 'run', inputs: ['books'] }, fileSystems);
 * const { summary, outputs } = await runPasses(program, { ...request, inputs }, engine);
 */
export async function runPasses(
  program: Program,
  request: RunRequest,
  engine: Engine,
): Promise<{ summary: RunSummary; outputs: PassOutput[] | null }> {
  if (request.strict) rejectWarnings(request.warnings);
  const finished: FinishedPass[] = [];
  const parts: (readonly TaskPart[])[] = [];
  const outputs: PassOutput[] = [];
  for (const outline of program.passes) {
    const { index, name, directory, writesArchives } = outline;
    const pass = program.passes.length > 1 ? { pass: { index, name } } : {};
    const began = performance.now();
    const run = async (): Promise<FinishedPass> => {
      const plan = await planPass(program, outline, request, parts);
      const result = await engine.runPass(plan, (progress) =>
        request.onProgress?.({ job: name, ...pass, ...progress }),
      );
      return { plan, result, wallMilliseconds: Math.round(performance.now() - began) };
    };
    finished[index] = await run().catch((error: unknown) => {
      throw isLispingError(error) && 'pass' in pass ? error.with(pass) : error;
    });
    const { result } = finished[index];
    if (result.parts === null)
      return { summary: summarize(program, request, finished), outputs: null };
    parts.push(result.parts);
    if (directory !== null) outputs.push({ index, directory, writesArchives, parts: result.parts });
    const stillNeeded = program.passes.slice(index + 1).flatMap(passesReadBy);
    for (const earlier of passesReadBy(outline))
      if (!stillNeeded.includes(earlier)) await finished[earlier]!.result.discard?.();
  }
  const summary = summarize(program, request, finished);
  if (request.strict) rejectWarnings(summary.warnings);
  return { summary, outputs };
}

function passesReadBy({ inputs, sideFiles }: PassOutline): number[] {
  return [
    ...new Set([
      ...inputs.flatMap(({ origin }) => origin?.pass ?? []),
      ...Object.values(sideFiles),
    ]),
  ];
}

function summarize(
  program: Program,
  request: RunRequest,
  finished: readonly FinishedPass[],
): RunSummary {
  const warnings = [...request.warnings];
  const addWarnings = ({ pass }: PassPlan, found: readonly Warning[]): void => {
    for (const warning of found) {
      // Every pass loads the same job file, and would repeat what its top level does.
      const isRepeated = warnings.some(
        ({ code, message }) => code === warning.code && message === warning.message,
      );
      if (!(isRepeated && warning.code === 'LISPING_W_ENVIRONMENT'))
        warnings.push({ ...warning, ...(pass && { pass }) });
    }
  };
  const passes = finished.map(({ plan, result, wallMilliseconds }) => {
    const { counters, warnings: ofTasks } = passWarnings(sumCounters([result.counters]));
    addWarnings(plan, [...ofTasks, ...(result.warnings ?? [])]);
    return { name: plan.name, counters, wallMilliseconds };
  });
  // Only a complete run shows that a parameter or side file is unused.
  if (finished.every(({ result }) => result.parts !== null && result.isPartial !== true)) {
    const totals = sumCounters(finished.map(({ result }) => result.counters));
    warnings.push(
      ...unusedWarnings('param', request.parameters, totals),
      ...unusedWarnings('file', request.inputs.sideFiles, totals),
    );
    const empty = finished.filter((each) => recordsOut(each) === 0);
    const isEmpty = finished.every((each) => each.plan.directory === null || empty.includes(each));
    if (isEmpty) addWarnings(empty[0]!.plan, [emptyOutputWarning(empty[0]!.result.counters)]);
  }
  const inputRecords = ({ plan, result }: FinishedPass): number => {
    const earlier = plan.inputs.flatMap(({ origin }) => origin?.pass ?? []);
    if (earlier.length === plan.inputs.length) return 0;
    const all = result.counters['lisping.map_input_records'] ?? 0;
    return earlier.reduce((rest, pass) => rest - recordsOut(finished[pass]!), all);
  };
  return {
    job: program.passes.map(({ name }) => name).join(' + '),
    inputFiles: [...request.inputs.files.values()].flat().length,
    inputRecords: finished.reduce((sum, each) => sum + inputRecords(each), 0),
    passes,
    counters: sumCounters(passes.map(({ counters }) => counters)),
    warnings,
  };
}

function recordsOut({ plan, result }: FinishedPass): number {
  return result.counters[`lisping.${plan.reduces === 0 ? 'map' : 'reduce'}_output_records`] ?? 0;
}
