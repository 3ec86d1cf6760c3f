// The loop over the passes of a program. It gives each plan to an engine, deletes intermediate
// output, and collects the counters and warnings.
import {
  isOptimized,
  createWarning,
  isAboutWholeRun,
  emptyOutputWarning,
  INPUT_RECORDS,
  isLispingError,
  LispingError,
  passWarnings,
  QUOTA_PARAMETER,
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
import { JoinChooser, type Quota, type JoinSummary } from './join-chooser.ts';
import { planPass, type PlanRequest } from './plan.ts';
import { PassCursor, recordsOut, storedOutput, type EndsLoop, type Stored } from './pass-cursor.ts';
import type { Header, Program } from './program.ts';
import { assertPartsApply, OutputSizer } from './sizes.ts';
import { undividedCsvWarning } from './undivided-csv.ts';

export interface RunRequest extends PlanRequest {
  /** The limit for the tables of joins that are written at once. Only tests set it, since it affects the output. */
  readonly fixedTableBytes?: number | undefined;
  /** Makes a warning an error if it says that the output may be wrong. */
  readonly strict: boolean;
  /** The warnings from before the first pass, such as those about the job file. */
  readonly warnings: readonly Warning[];
  readonly endsLoop?: EndsLoop | undefined;
  readonly onProgress?: ((progress: RunProgress) => void) | undefined;
  /** Receives a warning about the plan of a pass before that runs. The summary has it too. */
  readonly onWarning?: (warning: Warning) => void;
}

/** One pass of a finished run. */
export interface PassSummary extends PassRef {
  /** Counter totals over its tasks. */
  readonly counters: Counters;
  /** How long it took, including the planning. */
  readonly wallMilliseconds: number;
  /**
   * Present if it has only tried to collect one dataset of a join for a broadcast. The counters of an
   * abandoned trial are empty, since its rows are read again.
   */
  readonly trial?: 'collected' | 'abandoned';
  /** Present if it has only sampled the keys of a sort. */
  readonly isSample?: true;
  /** Present if it has only divided the rows of the step before it into parts. */
  readonly isFinalShuffle?: true;
}

/** What the results of `run()` and `submit()` have in common. */
export interface RunSummary {
  /** The job's name. For a pipeline, the names joined by ` + `. For a dataset, the name of its file. */
  readonly job: string;
  /** The number of input files. */
  readonly inputFiles: number;
  /** The number of `column=value` directories that were not read, since the filters reject all their rows. */
  readonly skippedPartitions: number;
  /** The number of records that were read from the input. An input that is read twice counts once. */
  readonly inputRecords: number;
  /** The passes, in the order in which they ran. A single job is one pass, and a loop repeats its passes. */
  readonly passes: readonly PassSummary[];
  /** How each join of a dataset has run. */
  readonly joins: readonly JoinSummary[];
  /** Counter totals over all tasks and passes. */
  readonly counters: Counters;
  /** Problems that may have made the output wrong or the run slow, one per code and pass. */
  readonly warnings: readonly Warning[];
}

/** The parts of a pass that writes to the run's output. */
export interface PassOutput extends Pick<PassPlan, 'step' | 'writesArchives'> {
  readonly directory: string;
  readonly parts: readonly TaskPart[];
  /** The file to commit if the tasks have written none. */
  readonly emptyFile: EmptyFile | null;
}

interface FinishedPass extends Pick<PassSummary, 'trial'> {
  readonly plan: PassPlan;
  readonly result: PassResult;
  readonly wallMilliseconds: number;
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
  assertPartsApply(program.passes, request.parts);
  assertSideFilesBound(program, request);
  const run = new Run(program, request, engine);
  const isComplete = await run.runAll();
  const summary = summarize(program, request, run);
  if (isComplete && request.strict) rejectWarnings(summary.warnings);
  return { summary, outputs: isComplete ? run.outputs : null };
}

function assertSideFilesBound({ passes }: Program, { inputs }: RunRequest): void {
  const declared = passes[0]?.program?.declaredSideFiles ?? [];
  const unbound = declared.filter((name) => !Object.hasOwn(inputs.sideFiles, name));
  if (unbound.length === 0) return;
  const flags = unbound.map((name) => `--file ${name}=PATH`).join(' ');
  const message = `The program declares the side file "${unbound[0]}", but it is not bound`;
  throw new LispingError('LISPING_E_SIDE_FILE', message, { hint: `Pass \`${flags}\`.` });
}

class Run {
  /** The passes that have run, by their steps. */
  readonly finished: FinishedPass[] = [];
  readonly outputs: PassOutput[] = [];
  /** The joins whose strategy the driver has chosen. */
  readonly joins: JoinSummary[] = [];
  /** At most one, since several passes may read the same file. */
  readonly planWarnings: Warning[] = [];
  readonly #program: Program;
  readonly #request: RunRequest;
  readonly #engine: Engine;
  readonly #cursor: PassCursor;
  readonly #chooser: JoinChooser;
  readonly #sizer: OutputSizer;

  constructor(program: Program, request: RunRequest, engine: Engine) {
    this.#program = program;
    this.#request = request;
    this.#engine = engine;
    this.#cursor = new PassCursor(program.passes);
    this.#sizer = new OutputSizer(request);
    this.#chooser = new JoinChooser(this.#cursor, request, {
      isOptimized: program.passes.some(isOptimized),
      taskMemoryBytes: engine.taskMemoryBytes,
      fixedTableBytes: request.fixedTableBytes,
    });
  }

  /** Returns false if the engine has ended the run early. */
  async runAll(): Promise<boolean> {
    const cursor = this.#cursor;
    while (!cursor.isAtEnd) {
      if (!(await this.#chooseJoin())) return false;
      const outlines = this.#passesToRun();
      if (outlines.length === 0) this.#sizer.notePass(cursor.outline, undefined);
      let stored: Stored | undefined;
      for (const outline of outlines) {
        const { step } = cursor;
        const result = await this.#runPass(outline);
        if (result.parts === null) return false;
        stored = this.#keep(outline, step, { ...result, parts: result.parts });
      }
      await cursor.advance(stored, this.#request.endsLoop);
    }
    return true;
  }

  /** Notes what a pass has written, and returns it if it is intermediate. */
  #keep(
    outline: PassOutline,
    step: number,
    result: PassResult & Pick<PassOutput, 'parts'>,
  ): Stored | undefined {
    const { index, directory, writesArchives } = outline;
    if (directory !== null) {
      const emptyFile = emptyFileOf(outline, directory);
      this.outputs.push({ step, directory, writesArchives, parts: result.parts, emptyFile });
      return undefined;
    }
    const stored = storedOutput(outline, step, result);
    const main = this.#cursor.outline;
    const isStandIn = outline === main.join?.standIn;
    if (!isStandIn) this.#cursor.store(index, stored);
    this.#sizer.notePass(
      isStandIn ? main : outline,
      result.isPartial === true ? undefined : stored.records,
    );
    return stored;
  }

  /** Decides the join of the cursor's pass, if it has one. Returns false if the engine has ended the run. */
  async #chooseJoin(): Promise<boolean> {
    const { join } = this.#cursor.outline;
    if (join === undefined) return true;
    const firstStep = this.finished.length;
    const chosen = await this.#chooser.choose(join, (trial, quota) => this.#runPass(trial, quota));
    if (chosen === null) return false;
    this.joins.push(chosen);
    const table = this.#cursor.outputOf({ pass: join.trial.index });
    for (const pass of this.finished.splice(firstStep))
      this.finished.push(
        table?.step === pass.plan.step ? { ...pass, trial: 'collected' } : abandoned(pass),
      );
    return true;
  }

  /** Returns the cursor's pass, with those that run before it or in its place. The run may need none. */
  #passesToRun(): PassOutline[] {
    const { outline } = this.#cursor;
    const { sample, join, finalShuffle } = outline;
    if (sample !== undefined && this.#sizer.partsOf(sample) > 1) return [sample, outline];
    if (finalShuffle !== undefined && this.#sizer.needsFinalShuffle(outline))
      return [finalShuffle.store, finalShuffle.write].filter((each) => each !== null);
    if (outline.inputs.some((input) => this.#cursor.isActive(input))) return [outline];
    if (!join?.standIn) return [];
    const { standIn, orderingStandIn } = join;
    if (orderingStandIn === null) return [standIn];
    const needsShuffle =
      this.#sizer.needsFinalShuffle(standIn) || !this.#chooser.hasFixedOrder(standIn);
    return [needsShuffle ? orderingStandIn : standIn];
  }

  /** `quota` is given for a trial. */
  async #runPass(outline: PassOutline, quota?: Quota): Promise<PassResult> {
    const [program, cursor, request] = [this.#program, this.#cursor, this.#request];
    // An auxiliary pass is shown as the one that it serves, even if that is the only one.
    const { index, name } = cursor.outline;
    const pass = cursor.pass ?? (outline === cursor.outline ? undefined : { index, name });
    const began = performance.now();
    try {
      const planned = await planPass(
        program,
        outline,
        { cursor, sizer: this.#sizer },
        request,
        this.#engine,
      );
      const limited = quota === undefined ? planned : withQuota(planned, quota);
      const plan = { ...limited, tableBytes: this.#chooser.tableBytesOf(outline) };
      const readsAll = plan.limit === undefined || plan.hasReduce;
      if (readsAll) this.#warnOfPlan(plan);
      const headers = readsAll ? await sampleHeaders(program, plan) : [];
      const result = await this.#engine.runPass(plan, (progress) =>
        request.onProgress?.({ job: outline.name, ...(pass && { pass }), ...progress }),
      );
      const wallMilliseconds = Math.round(performance.now() - began);
      this.finished.push({ plan, result, headers, wallMilliseconds });
      cursor.step++;
      return result;
    } catch (error) {
      throw isLispingError(error) ? error.with({ pass }) : error;
    }
  }

  #warnOfPlan(plan: PassPlan): void {
    // An engine that runs one task at a time would gain nothing from more tasks.
    if (this.#engine.parallelism === 1 || this.planWarnings.length > 0) return;
    const warning = undividedCsvWarning(plan, this.#request.splitBytes);
    if (warning === null) return;
    this.planWarnings.push(warning);
    this.#request.onWarning?.(warning);
  }
}

function withQuota(plan: PassPlan, quota: Quota): PassPlan {
  const bytes = String(quota(plan.splits.length));
  return { ...plan, parameters: { ...plan.parameters, [QUOTA_PARAMETER]: bytes } };
}

/** A later pass reads the same rows again, and has their counters and warnings. */
function abandoned(trial: FinishedPass): FinishedPass {
  return {
    ...trial,
    trial: 'abandoned',
    result: { ...trial.result, counters: {} },
    headers: [],
  };
}

/** Returns the name under which a run is reported. */
export function nameOf(passes: readonly PassOutline[]): string {
  return passes[0]?.program?.name ?? passes.map(({ name }) => name).join(' + ');
}

/** Returns the name under which a cluster lists the job of a pass, such as `sales.ts: join on id`. */
export function jobNameOf({ name, program }: Pick<PassOutline, 'name' | 'program'>): string {
  return program === undefined ? name : `${program.name}: ${name}`;
}

function warningsBeforeRun({ passes }: Program, request: RunRequest): Warning[] {
  const ofProgram = passes[0]?.program?.warnings ?? [];
  return [...request.warnings, ...(request.inputs.warnings ?? []), ...ofProgram];
}

function inputRecordsOf({ plan, result: { counters } }: FinishedPass): number {
  if (plan.facts.hasRows) return counters[INPUT_RECORDS] ?? 0;
  const readsInput = plan.inputs.some(({ origin }) => origin?.pass === undefined);
  return readsInput ? (counters['lisping.map_input_records'] ?? 0) : 0;
}

function summarize(
  program: Program,
  request: RunRequest,
  { finished, joins, planWarnings }: Pick<Run, 'finished' | 'joins' | 'planWarnings'>,
): RunSummary {
  const { skipped = [] } = request.inputs;
  const warnings = [...warningsBeforeRun(program, request), ...planWarnings];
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
  const passes = finished.map(({ plan, result, headers, wallMilliseconds, trial }): PassSummary => {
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
    const index = plan.auxiliaryOf ?? plan.index;
    const finalShuffle = program.passes[index]?.finalShuffle;
    return {
      index,
      name: plan.name,
      ...plan.pass,
      counters,
      wallMilliseconds,
      ...(trial && { trial }),
      ...(plan.facts.isSample && { isSample: true }),
      ...(finalShuffle?.store &&
        finalShuffle.write.index === plan.index && { isFinalShuffle: true }),
    };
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
    const empty = finished.filter((each) => recordsOut(each.result, each.plan.reduces > 0) === 0);
    const isEmpty = finished.every((each) => each.plan.directory === null || empty.includes(each));
    if (isEmpty && empty[0]!.plan.facts.hasRows) {
      const hint = 'Check the --input paths, and the rows into and out of each pass.';
      warnings.push(createWarning('LISPING_W_EMPTY_OUTPUT', 'The output has no rows', hint));
    } else if (isEmpty)
      addWarnings(empty[0]!.plan, [emptyOutputWarning(empty[0]!.result.counters)]);
  }
  const forced = (program.passes[0]?.program?.joins ?? []).flatMap(({ strategy, ...join }) =>
    strategy === 'auto' ? [] : [{ ...join, strategy }],
  );
  return {
    job: nameOf(program.passes),
    inputFiles: [...request.inputs.files.values()].flat().length,
    skippedPartitions: skipped.reduce((sum, { locations }) => sum + locations.length, 0),
    inputRecords: finished.reduce((sum, each) => sum + inputRecordsOf(each), 0),
    passes,
    joins: [...forced, ...joins].sort((a, b) => a.pass - b.pass),
    counters: sumCounters(passes.map(({ counters }) => counters)),
    warnings,
  };
}
