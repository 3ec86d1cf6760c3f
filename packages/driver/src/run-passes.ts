// The loop over the passes of a program. It gives each plan to an engine, deletes intermediate
// output, and collects the counters and warnings.
import {
  createWarning,
  isAboutWholeRun,
  emptyOutputWarning,
  isLispingError,
  passWarnings,
  rejectWarnings,
  sumCounters,
  unusedWarnings,
  type Counters,
  type PassOutline,
  type PassRef,
  type Warning,
} from '@lisping/core';
import { emptyFileOf, type EmptyFile } from './empty-file.ts';
import type { Engine, PassPlan, PassResult, RunProgress, TaskPart } from './engine.ts';
import { sampleHeaders, reconcileHeaderWarnings } from './headers.ts';
import { outputParts, planPass, type PlanRequest } from './plan.ts';
import { PassCursor } from './pass-cursor.ts';
import type { Header, Program } from './program.ts';

export interface RunRequest extends PlanRequest {
  /** Makes any warning an error. */
  readonly strict: boolean;
  /** The warnings from before the first pass, such as those about the job file. */
  readonly warnings: readonly Warning[];
  /** Ends each loop after this many rounds. */
  readonly roundsMax?: number;
  readonly onProgress?: ((progress: RunProgress) => void) | undefined;
}

/** One pass of a finished run. */
export interface PassSummary extends PassRef {
  /** Counter totals over its tasks. */
  readonly counters: Counters;
  /** How long it took, including the planning. */
  readonly wallMilliseconds: number;
}

/** What the results of `run()` and `submit()` have in common. */
export interface RunSummary {
  /** The job's name. For a pipeline, the names joined by ` + `. For a dataset, `dataset`. */
  readonly job: string;
  /** The number of input files. */
  readonly inputFiles: number;
  /** The number of `column=value` directories that were not read, since the filters reject all their rows. */
  readonly skippedPartitions: number;
  /** The number of records that were read from the input, each time that it was read. */
  readonly inputRecords: number;
  /** The passes, in the order in which they ran. A single job is one pass, and a loop repeats its passes. */
  readonly passes: readonly PassSummary[];
  /** Counter totals over all tasks and passes. */
  readonly counters: Counters;
  /** Problems that may have made the output wrong, one per code and pass. */
  readonly warnings: readonly Warning[];
}

/** The parts of a pass that writes to the run's output. */
export interface PassOutput extends Pick<PassPlan, 'step' | 'writesArchives'> {
  readonly directory: string;
  readonly parts: readonly TaskPart[];
  /** The file to commit if the tasks have written none. */
  readonly emptyFile: EmptyFile | null;
}

interface FinishedPass {
  readonly plan: PassPlan;
  readonly result: PassResult;
  readonly wallMilliseconds: number;
  /** The records that earlier passes have given it. */
  readonly received: number;
  readonly headers: readonly Header[];
}

/**
 * Runs a program on an engine. The caller commits the `outputs`, which are null if the engine ended
 * the run early.
 *
 * @throws The engine's error, with its pass, or `LISPING_E_STRICT`.
 * @example
 * const inputs = await resolveInputs(program, { command: 'run', inputs: ['books'] }, fileSystems);
 * const { summary, outputs } = await runPasses(program, { ...request, inputs }, engine);
 */
export async function runPasses(
  program: Program,
  request: RunRequest,
  engine: Engine,
): Promise<{ summary: RunSummary; outputs: PassOutput[] | null }> {
  if (request.strict) rejectWarnings(warningsBeforeRun(program, request));
  const finished: FinishedPass[] = [];
  const outputs: PassOutput[] = [];
  for (const cursor = new PassCursor(program.passes); !cursor.isAtEnd;) {
    const { outline, pass, step } = cursor;
    const { name, directory, writesArchives, facts } = outline;
    if (facts.isSample && outputParts(request) === 1) {
      cursor.skip();
      continue;
    }
    const began = performance.now();
    const run = async (): Promise<FinishedPass> => {
      const plan = await planPass(program, cursor, request, engine.parallelism);
      const headers = await sampleHeaders(program, plan);
      const result = await engine.runPass(plan, (progress) =>
        request.onProgress?.({ job: name, ...(pass && { pass }), ...progress }),
      );
      const received = plan.inputs.reduce(
        (sum, { origin }) => sum + (origin?.pass === undefined ? 0 : cursor.recordsOf(origin)),
        0,
      );
      return {
        plan,
        result,
        received,
        headers,
        wallMilliseconds: Math.round(performance.now() - began),
      };
    };
    const { result } = (finished[step] = await run().catch((error: unknown) => {
      throw isLispingError(error) ? error.with({ pass }) : error;
    }));
    if (result.parts === null)
      return { summary: summarize(program, request, finished), outputs: null };
    if (directory !== null) {
      const emptyFile = emptyFileOf(outline, directory);
      outputs.push({ step, directory, writesArchives, parts: result.parts, emptyFile });
    }
    await cursor.advance(result, recordsOut(finished[step]), request.roundsMax);
  }
  const summary = summarize(program, request, finished);
  if (request.strict) rejectWarnings(summary.warnings);
  return { summary, outputs };
}

/** Returns the name under which a run is reported. */
export function nameOf(passes: readonly PassOutline[]): string {
  return passes[0]?.program?.name ?? passes.map(({ name }) => name).join(' + ');
}

function warningsBeforeRun({ passes }: Program, request: RunRequest): Warning[] {
  const ofProgram = passes[0]?.program?.warnings ?? [];
  return [...request.warnings, ...(request.inputs.warnings ?? []), ...ofProgram];
}

function summarize(
  program: Program,
  request: RunRequest,
  finished: readonly FinishedPass[],
): RunSummary {
  const { skipped = [] } = request.inputs;
  const warnings = warningsBeforeRun(program, request);
  const addWarnings = ({ pass }: PassPlan, found: readonly Warning[]): void => {
    for (const warning of found) {
      // Every pass loads the same job file on the same hosts, and would repeat such a warning.
      const isRepeated = warnings.some(
        ({ code, message }) => code === warning.code && message === warning.message,
      );
      if (!(isRepeated && isAboutWholeRun(warning.code)))
        warnings.push({ ...warning, ...(pass && { pass }) });
    }
  };
  const isFlagUnused =
    request.reduces !== undefined &&
    program.passes.every(({ reduces, facts }) => reduces !== null && !facts.independentOfSplits);
  const passes = finished.map(({ plan, result, headers, wallMilliseconds }) => {
    const { counters, warnings: ofTasks } = passWarnings(sumCounters([result.counters]));
    // In a pipeline, the flag is meant for the other jobs, if there are any.
    if (isFlagUnused && plan.hasReduce && plan.reduces !== request.reduces) {
      const message = `--reduces ${request.reduces} was ignored: job "${plan.name}" sets \`reduces: ${plan.reduces}\``;
      addWarnings(plan, [createWarning('LISPING_W_REDUCES_IGNORED', message)]);
    }
    // The counters of a pass that ended early do not show whether it is a join.
    const compared = reconcileHeaderWarnings(
      ofTasks,
      result.parts === null ? [] : headers,
      result.counters,
    );
    addWarnings(plan, [...compared, ...(result.warnings ?? [])]);
    return { index: plan.index, name: plan.name, ...plan.pass, counters, wallMilliseconds };
  });
  // Only a complete run shows that a parameter or side file is unused.
  if (finished.every(({ result }) => result.parts !== null && result.isPartial !== true)) {
    const totals = sumCounters(finished.map(({ result }) => result.counters));
    warnings.push(
      ...unusedWarnings('param', request.parameters, totals, [
        ...(program.passes[0]?.program?.parametersRead ?? []),
        ...skipped.flatMap(({ parametersRead }) => parametersRead),
      ]),
      ...unusedWarnings('file', request.inputs.sideFiles, totals),
    );
    const empty = finished.filter((each) => recordsOut(each) === 0);
    const isEmpty = finished.every((each) => each.plan.directory === null || empty.includes(each));
    if (isEmpty && empty[0]!.plan.facts.hasRows) {
      const hint = 'Check the --input paths, and the rows into and out of each pass.';
      warnings.push(createWarning('LISPING_W_EMPTY_OUTPUT', 'The output has no rows', hint));
    } else if (isEmpty)
      addWarnings(empty[0]!.plan, [emptyOutputWarning(empty[0]!.result.counters)]);
  }
  const inputRecords = ({ plan, result, received }: FinishedPass): number => {
    const isRepeated =
      plan.facts.isSample || plan.inputs.every(({ origin }) => origin?.pass !== undefined);
    return isRepeated ? 0 : (result.counters['lisping.map_input_records'] ?? 0) - received;
  };
  return {
    job: nameOf(program.passes),
    inputFiles: [...request.inputs.files.values()].flat().length,
    skippedPartitions: skipped.reduce((sum, { locations }) => sum + locations.length, 0),
    inputRecords: finished.reduce((sum, each) => sum + inputRecords(each), 0),
    passes,
    counters: sumCounters(passes.map(({ counters }) => counters)),
    warnings,
  };
}

function recordsOut({ plan, result }: FinishedPass): number {
  return result.counters[`lisping.${plan.reduces === 0 ? 'map' : 'reduce'}_output_records`] ?? 0;
}
