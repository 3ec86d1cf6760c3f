// The driver's main loop. It plans each pass (one MapReduce job) of a program, gives the plan to an
// engine, deletes intermediate output, and collects the results.
//
// Depending on the size of the data, auxiliary passes may precede or replace a main pass. For
// example, a program that joins `sales` with a small `shops` and writes the result has one main
// pass, a shuffle. The driver first runs a trial, which stores `shops` and shows that it fits in
// memory. It then replaces the shuffle by a stand-in, a pass that joins `sales` with a broadcast of
// `shops`.
import {
  enforceWarnings,
  isOptimized,
  isLispingError,
  LispingError,
  rejectWarnings,
  withInstructions,
  type AdaptiveJoin,
  type PassOutline,
  type PassRef,
  type Warning,
} from '@lisping/core';
import { planEmptyFiles } from '../output/empty-file.ts';
import type { PassOutput } from '../output/pass-output.ts';
import type {
  Engine,
  MayBlameCut,
  OnProgress,
  PassPlan,
  PassResult,
  RunProgress,
} from '../engine.ts';
import { sampleHeaders } from '../inputs/headers.ts';
import {
  emptyFileWarnings,
  failedExportWarnings,
  listFailedExports,
} from '../inputs/missing-input.ts';
import { withMixedInputHint } from '../inputs/mixed-input.ts';
import { skippedInputWarnings } from '../inputs/skipped-input.ts';
import { CsvScans } from '../planning/csv-scans.ts';
import { JoinChooser, type JoinSummary } from '../planning/joins/chooser.ts';
import type { Quota } from '../planning/joins/trials.ts';
import {
  HOT_KEY_MINIMUMS,
  planKeySample,
  type HotKeyMinimums,
  type Sampling,
} from '../planning/joins/hot-keys.ts';
import { bytesOf } from '../planning/splits.ts';
import { countReduces, planPass, type PlanRequest } from '../planning/plan.ts';
import type { EndsLoop } from '../planning/loops.ts';
import { PassCursor } from '../planning/pass-cursor.ts';
import { storedOutput, type Stored } from '../planning/stored-outputs.ts';
import type { Program } from '../program.ts';
import { invalidInputWarnings } from './invalid-files.ts';
import { findCountedVerdictPasses, RejectionLimits } from './rejection-limits.ts';
import { fractionAfter, relateToRun } from './run-fraction.ts';
import { assertPartsApply, OutputSizer } from '../planning/sizes.ts';
import { findEmptiness } from '../summary/emptiness.ts';
import { renamedFieldWarnings } from '../summary/renamed-fields.ts';
import { summarize, type FinishedPass, type RunSummary } from '../summary/summary.ts';
import { tentativeInputsOf } from '../planning/tentative.ts';
import { undividedFileWarning } from '../planning/undivided-file.ts';

export interface RunRequest extends PlanRequest {
  /**
   * Overrides the fixed limit of `joins/chooser.ts`. Only tests set it, since it affects the
   * output.
   */
  readonly fixedTableBytes?: number | undefined;
  /** Only tests set it, so that a small join spreads its hot keys. */
  readonly hotKeyMinimums?: HotKeyMinimums | undefined;
  /** The warnings from before the first pass, such as those about the job file. */
  readonly warnings: readonly Warning[];
  readonly endsLoop?: EndsLoop | undefined;
  readonly onProgress?: ((progress: RunProgress) => void) | undefined;
  /**
   * Receives a warning about the plan of a pass before the pass runs. The summary also includes the
   * warning.
   */
  readonly onWarning?: (warning: Warning) => void;
}

/**
 * Runs a program on an engine. The caller commits the `outputs`, which are null if the engine ended
 * the run early.
 *
 * @throws The engine's error, with its pass, `LISPING_E_STOPPED` or `LISPING_E_STRICT`.
 * @example
 * const inputs = await resolveInputs(program, { command: 'run', inputs: ['books'] }, fileSystems);
 * const { summary, outputs } = await runPasses(program, { ...request, inputs }, engine);
 */
export async function runPasses(
  program: Program,
  request: RunRequest,
  engine: Engine,
): Promise<{ summary: RunSummary; outputs: PassOutput[] | null }> {
  const before = [
    ...request.warnings,
    ...(request.output?.warnings ?? []),
    ...(request.inputs.warnings ?? []),
    ...emptyFileWarnings(request.inputs),
    ...failedExportWarnings(program, request.inputs, request.output?.ownInputs),
    ...skippedInputWarnings(program, request.inputs, request.output?.ownInputs),
    ...program.facts.warnings,
  ];
  applyPolicy(before, request);
  assertPartsApply(program, request.settings);
  assertSideFilesBound(program, request);
  const run = new Run(program, request, engine, mayLackInput(request, before));
  const isComplete = await run.runAll().catch((error: unknown) => {
    throw withMixedInputHint(error, request.inputs.mixed);
  });
  const { finished, joins, planWarnings } = run;
  const summary = summarize(program, request, {
    finished,
    joins,
    warnings: [...before, ...planWarnings],
  });
  if (!isComplete) return { summary, outputs: null };
  applyPolicy(summary.warnings, request);
  applyPolicy(await invalidInputWarnings(program, request, finished), request);
  applyPolicy(await renamedFieldWarnings(program, request, finished), request);
  await request.output?.noteResult?.(
    findEmptiness(program, request.inputs.files.keys(), finished),
    summary.warnings,
  );
  return { summary, outputs: run.outputs };
}

/** Returns true if an export may have failed, or the user has allowed an input to be late. */
function mayLackInput({ inputs }: RunRequest, warnings: readonly Warning[]): boolean {
  const isLate = ({ code, variant, severity }: Warning): boolean =>
    severity === 'stop' &&
    variant !== 'file' &&
    ['LISPING_W_EMPTY_INPUT', 'LISPING_W_INPUT_SKIPPED'].includes(code);
  // A user who allows files without a header has said that they are complete.
  const complete = emptyFileWarnings(inputs).map(({ input = '' }) => input);
  return (
    listFailedExports(inputs).some((name) => !complete.includes(name)) || warnings.some(isLate)
  );
}

function applyPolicy(warnings: readonly Warning[], { settings, publishes }: RunRequest): void {
  if (publishes === true) enforceWarnings(warnings, settings);
  else if (settings.strict) rejectWarnings(warnings, settings.allow);
}

function assertSideFilesBound({ facts }: Program, { inputs }: RunRequest): void {
  const unbound = facts.declaredSideFiles.filter((name) => !Object.hasOwn(inputs.sideFiles, name));
  if (unbound.length === 0) return;
  const flags = unbound.map((name) => `--file ${name}=PATH`).join(' ');
  const message = `The program declares the side file "${unbound[0]}", but it is not bound`;
  throw new LispingError('LISPING_E_SIDE_FILE', message, { hint: `Pass \`${flags}\`.` });
}

interface PassOptions {
  /** For a trial. */
  readonly quota?: Quota | undefined;
  /** For the sample of a join. */
  readonly sampling?: Sampling | undefined;
}

/** The state of one call of `runPasses`. */
class Run {
  /** The passes that have run, in order, without the discarded ones. */
  readonly finished: FinishedPass[] = [];
  readonly outputs: PassOutput[] = [];
  /** The joins whose strategy the driver has chosen. */
  readonly joins: JoinSummary[] = [];
  /**
   * The warnings about the plans of passes. Only the first is kept, since several passes may read
   * the same file.
   */
  readonly planWarnings: Warning[] = [];
  readonly #program: Program;
  readonly #request: RunRequest;
  readonly #engine: Engine;
  readonly #cursor: PassCursor;
  readonly #chooser: JoinChooser;
  readonly #sizer: OutputSizer;
  readonly #scans: CsvScans;
  readonly #limits: RejectionLimits;
  /**
   * The inputs whose remote CSV files are divided at arbitrary offsets, which may fall within a
   * quoted field. If a task then fails, its pass is discarded and repeated, and the input moves to
   * `#discardedInputs`. See `tentative.ts`.
   */
  readonly #tentativeInputs: Set<string>;
  readonly #discardedInputs = new Set<string>();
  /** The largest fraction of the run that has been reported. */
  #fraction = 0;

  /** If true, a day without rows must not look as if it had arrived. */
  readonly #mayLackInput: boolean;

  constructor(program: Program, request: RunRequest, engine: Engine, lacksInput: boolean) {
    this.#mayLackInput = lacksInput;
    this.#program = program;
    this.#request = request;
    this.#engine = engine;
    this.#cursor = new PassCursor(program.passes, findCountedVerdictPasses(program));
    this.#sizer = new OutputSizer(request);
    this.#scans = new CsvScans(program);
    this.#limits = new RejectionLimits(program.facts.operators);
    this.#tentativeInputs = tentativeInputsOf(
      engine.runsTentativePasses === true ? program.passes : [],
      request.inputs,
      request.settings.splitBytes,
    );
    this.#chooser = new JoinChooser(this.#cursor, request, {
      isOptimized: isOptimized(program),
      hasCheapPasses: engine.parallelism !== undefined,
      taskMemoryBytes: engine.taskMemoryBytes,
      fixedTableBytes: request.fixedTableBytes,
      run: (pass, quota) => this.#runPass(pass, { quota }),
    });
  }

  /** Runs all passes. Returns false if the engine has ended the run early. */
  async runAll(): Promise<boolean> {
    const cursor = this.#cursor;
    while (!cursor.isAtEnd) {
      const firstStep = this.finished.length;
      if (!(await this.#chooseJoin())) return false;
      if (!(await this.#findHotKeys())) return false;
      const outlines = this.#passesToRun();
      if (outlines.length === 0) this.#sizer.notePass(cursor.outline, undefined);
      let stored: Stored | undefined;
      for (const outline of outlines) {
        const result = await this.#runPass(outline);
        if (result.parts === null) return false;
        // A search is the pass of `--update` that lists the files to rewrite. A resumed run must
        // read that list again, so the list is not given to the cursor, which would delete it.
        if (outline.destination.kind === 'search')
          await this.#request.output?.changedFiles?.readSearch(result.parts);
        else stored = await this.#keep(outline, { ...result, parts: result.parts });
      }
      await cursor.advance(stored, this.#request.endsLoop);
      if (!(await this.#enforceLimits(this.finished.slice(firstStep)))) return false;
    }
    return true;
  }

  /**
   * Runs a verdict ahead of its turn if these passes have rejected too many rows, so that the run
   * fails without doing the rest of its work. Returns false if the engine has ended the run.
   */
  async #enforceLimits(passes: readonly FinishedPass[]): Promise<boolean> {
    const exceeded = this.#limits.compare(passes);
    // A verdict on a part of the input never fails.
    if (this.#engine.lacksRows === true) return true;
    for (const verdict of exceeded.flatMap((index) => this.#program.passes[index] ?? [])) {
      if ((await this.#runPass(verdict)).parts === null) return false;
    }
    return true;
  }

  /**
   * Records the output of the pass that has just run. Returns that output if the pass is
   * intermediate.
   */
  async #keep(
    outline: PassOutline,
    result: PassResult & Pick<PassOutput, 'parts'>,
  ): Promise<Stored | undefined> {
    const { index, destination, writesArchives } = outline;
    const step = this.#cursor.step - 1;
    if (destination.kind === 'output') {
      const { directory } = destination;
      const { targets = {}, named = [], keptEmpty = [] } = this.#request.output ?? {};
      const arrived = [...(this.#mayLackInput ? [] : named), ...keptEmpty];
      const emptyFiles = await planEmptyFiles(this.#program, outline, targets[directory], arrived);
      this.outputs.push({ step, directory, writesArchives, parts: result.parts, emptyFiles });
      return undefined;
    }
    const stored = storedOutput(step, result);
    const main = this.#cursor.outline;
    const isStandIn = outline.role === 'stand-in';
    // The output of a stand-in belongs to its main pass, under which `advance` stores it.
    if (!isStandIn) this.#cursor.outputs.set(index, stored);
    this.#sizer.notePass(
      isStandIn ? main : outline,
      result.isPartial === true ? undefined : stored.records,
    );
    return stored;
  }

  /**
   * Chooses the strategy for the current pass's join, if it has one. Returns false if the engine
   * has ended the run.
   */
  async #chooseJoin(): Promise<boolean> {
    const { join } = this.#cursor.outline;
    if (join === undefined) return true;
    const firstStep = this.finished.length;
    const choice = await this.#chooser.choose(join);
    if (choice === null) return false;
    this.joins.push(choice.summary);
    this.#markTrials(firstStep, choice.storedAt);
    return true;
  }

  /**
   * Samples the keys of the current pass, if that is a large enough shuffle join. Its map tasks get
   * the result only if a key is hot. Returns false if the engine has ended the run.
   */
  async #findHotKeys(): Promise<boolean> {
    const cursor = this.#cursor;
    const { outline } = cursor;
    const { sample } = outline;
    if (sample?.role !== 'join-sample') return true;
    cursor.outputs.set(sample.index, undefined); // that of the previous round of a loop
    const isShuffled = outline.inputs.some((input) => cursor.isActive(input));
    if (!isShuffled || !isOptimized(this.#program)) return true;
    const state = { cursor, sizer: this.#sizer };
    const facts = {
      reduces: countReduces(this.#program, outline, state, this.#request, this.#engine),
      bytes: this.#sizer.inputBytesOf(outline),
      hasFixedOrder: this.#chooser.hasFixedOrder(sample),
    };
    const sampling = planKeySample(
      outline,
      facts,
      this.#request.hotKeyMinimums ?? HOT_KEY_MINIMUMS,
    );
    if (sampling === null) return true;
    const result = await this.#runPass(sample, { sampling });
    if (result.parts === null) return false;
    const hot = storedOutput(cursor.step - 1, result);
    if (bytesOf(hot.files) > 0) cursor.outputs.set(sample.index, hot);
    else await hot.discard?.();
    // The join reads the same rows again, and a sample of them could give false warnings.
    this.finished.push({ ...withoutCounts(this.finished.pop()!), hotKeys: hot.records });
    return true;
  }

  /**
   * Marks each trial since `firstStep` as collected, if it has stored the chosen side, or else as
   * abandoned.
   */
  #markTrials(firstStep: number, storedAt: number | undefined): void {
    for (const pass of this.finished.splice(firstStep)) {
      if (pass.plan.role !== 'trial') this.finished.push(pass);
      else if (pass.plan.step === storedAt) this.finished.push({ ...pass, trial: 'collected' });
      else this.finished.push({ ...withoutCounts(pass), trial: 'abandoned' });
    }
  }

  /**
   * Returns the passes to run at the cursor: the main pass, preceded or replaced by auxiliary
   * passes as needed. The list is empty if the main pass is a broadcast join that later passes
   * perform in their map tasks, or a needless verdict.
   */
  #passesToRun(): PassOutline[] {
    const { outline } = this.#cursor;
    if (this.#limits.isNeedless(outline.index)) return [];
    const { sample, join, finalShuffle } = outline;
    if (sample?.role === 'sample' && this.#sizer.partsOf(sample) > 1) return [sample, outline];
    if (finalShuffle !== undefined && this.#sizer.needsFinalShuffle(outline))
      return [finalShuffle.store, finalShuffle.write].filter((each) => each !== null);
    if (outline.inputs.some((input) => this.#cursor.isActive(input))) return [outline];
    return join === undefined ? [] : this.#standInsFor(join);
  }

  /**
   * Returns the pass that runs in place of a join after a broadcast, or none if later passes
   * compute its rows.
   */
  #standInsFor({ standIn, orderingStandIn }: AdaptiveJoin<PassOutline>): PassOutline[] {
    if (standIn === null) return [];
    if (orderingStandIn === null) return [standIn];
    const needsShuffle =
      this.#sizer.needsFinalShuffle(standIn) || !this.#chooser.hasFixedOrder(standIn);
    return [needsShuffle ? orderingStandIn : standIn];
  }

  /** Plans one pass and runs it on the engine. */
  async #runPass(outline: PassOutline, { quota, sampling }: PassOptions = {}): Promise<PassResult> {
    const program = this.#program;
    const cursor = this.#cursor;
    const request = this.#request;
    const pass = this.#reportedPassOf(outline);
    const isAhead = outline.mainIndex !== cursor.outline.index;
    const began = performance.now();
    try {
      const planned = await planPass(
        this.#scans.programFor(outline),
        outline,
        {
          cursor,
          sizer: this.#sizer,
          sampling,
          tentativeInputs: this.#tentativeInputs,
          discardedInputs: this.#discardedInputs,
        },
        request,
        this.#engine,
      );
      const limited = quota === undefined ? planned : withQuota(planned, quota);
      // A preview without a reduce stops before the end of its input.
      const readsAll = sampling === undefined && (limited.limit === undefined || limited.hasReduce);
      if (readsAll) this.#warnOfPlan(limited);
      const headers = readsAll ? await sampleHeaders(program, limited) : [];
      const tableBytes = this.#chooser.tableBytesOf(outline);
      const plan = { ...limited, ...(isAhead && { pass }), tableBytes };
      const span = {
        start: Math.max(this.#fraction, cursor.fractionOfRun(0)),
        end: cursor.fractionOfRun(fractionAfter(plan)),
      };
      let haveMapsSucceeded = false;
      const mayBlameCut: MayBlameCut = async (error) =>
        (error.record !== undefined || !haveMapsSucceeded) &&
        (await this.#scans.mayBlameCut(plan, error));
      const onProgress: OnProgress = (progress) => {
        // The `hadoop` command reports no tasks, and shows the maps of a failed job as done.
        haveMapsSucceeded ||= progress.phase === 'reduce' && progress.tasks.total > 0;
        const ofRun = relateToRun(plan, progress, span);
        this.#fraction = Math.max(this.#fraction, ofRun.fraction);
        request.onProgress?.({
          job: outline.name,
          ...(pass && { pass }),
          ...progress,
          ...ofRun,
          fraction: this.#fraction,
        });
      };
      const result = await this.#engine.runPass(plan, onProgress, mayBlameCut);
      cursor.step++;
      if (result.isDiscarded === true) {
        this.#switchToScans(plan);
        return await this.#runPass(outline, { quota, sampling });
      }
      const wallMilliseconds = Math.round(performance.now() - began);
      this.finished.push({ plan, result, headers, wallMilliseconds });
      return result;
    } catch (error) {
      throw isLispingError(error) ? error.with({ pass }) : error;
    }
  }

  /** Returns the pass that errors and progress reports name while `outline` runs. */
  #reportedPassOf(outline: PassOutline): PassRef | undefined {
    const { index, name } = this.#cursor.outline;
    // A verdict may run ahead of the cursor.
    if (outline.mainIndex !== index) return { index: outline.index, name: outline.name };
    // An auxiliary pass is reported under its main pass, even if the program has only one main
    // pass.
    return this.#cursor.pass ?? (outline.role === 'main' ? undefined : { index, name });
  }

  /** Has the tentatively divided inputs of a discarded pass scanned, for the rest of the run. */
  #switchToScans({ inputs }: PassPlan): void {
    for (const { isActive, origin } of inputs) {
      const name = isActive ? origin?.input : undefined;
      if (name !== undefined && this.#tentativeInputs.delete(name)) this.#discardedInputs.add(name);
    }
  }

  #warnOfPlan(plan: PassPlan): void {
    // An engine that runs one task at a time would gain nothing from more tasks.
    if (this.#engine.parallelism === 1 || this.planWarnings.length > 0) return;
    // A compaction reads whole files by design.
    if (this.#request.output?.taskFiles !== undefined) return;
    const warning = undividedFileWarning(plan, this.#request.settings.splitBytes);
    if (warning === null) return;
    this.planWarnings.push(warning);
    this.#request.onWarning?.(warning);
  }
}

function withQuota(plan: PassPlan, quota: Quota): PassPlan {
  const instructions = { quota: quota(plan.splits.length) };
  return { ...plan, parameters: withInstructions(plan.parameters, instructions) };
}

/** Drops the counters, row counts and warnings of a pass whose rows a later pass reads again. */
function withoutCounts(pass: FinishedPass): FinishedPass {
  return {
    ...pass,
    plan: { ...pass.plan, broadcasts: [] },
    result: { ...pass.result, counters: {} },
    headers: [],
  };
}
