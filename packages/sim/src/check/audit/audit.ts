// Implements `lisping check` for a dataset program. A task may be retried, or get other rows on
// another cluster, so a user's function must give the same result for a row wherever and whenever
// it runs. The check has three phases, which share a budget of time or rows:
//
// 1. The audit runs the program on its real input, without writing output, and repeats some calls
//    of each function. For example, `map((row) => ({ ...row, id: next++ }))` fails, since two calls
//    on one row differ (`rules.ts`).
// 2. The program runs on a small sample, in ways that must not change its output, such as without
//    the optimizer (`comparisons.ts`).
// 3. The program runs on as many rows as possible, first in order, and then with the rows in other
//    orders and in other tasks. The outputs must agree (`compare/`).
//
// If the budget does not cover all rows, the result says how many each function got in the audit,
// and how many the two runs have compared.
//
// The audit does not run on a sample, as the check of a `job()` does. A sample of each table would
// lose the matches of a join, and the functions after the join would get no rows. It tests single
// calls, because Lisping's own operators depend neither on splits nor on order. Only the user's
// functions can be wrong, and most of their bugs show in one call.
import {
  createWarning,
  LispingError,
  plural,
  withSite,
  type ProgramFacts,
  type UserFunction,
  type Warning,
} from '@lisping/core';
import {
  runPasses,
  type EndsLoop,
  type PassOutput,
  type PassPlan,
  type RunSummary,
} from '@lisping/runtime/driver';
import { Budget } from '../budget.ts';
import { describeOutputs } from '../compare/variants.ts';
import { compareWholeRuns, type Allowance, type Layout } from '../compare/whole-runs.ts';
import { BudgetedEngine, type TaskFailure } from '../engine/engine.ts';
import { Monitor } from '../engine/monitor.ts';
import type { Tested } from '../evidence.ts';
import { ROWS_MIN, type Shortfall } from '../overtime.ts';
import { unpassedVariableWarning, userReads } from '../properties/environment.ts';
import { errorFinding, sideEffectOfTask } from '../properties/errors.ts';
import { passed, type Finding } from '../properties/invariance.ts';
import { recordsAt } from '../records.ts';
import { isWanted, type Check } from '../request.ts';
import type { CheckedFunction, CheckResult, ComparedRows } from '../result.ts';
import {
  hasOnlyDataInMemory,
  noRecordsError,
  propertyWarnings,
  verdictOf,
  withEarlierWarnings,
} from '../verdict.ts';
import { AuditedInstances } from './audited-instances.ts';
import { reportDivergence } from './blame.ts';
import { comparedDataset, findFurtherLayouts } from './compared-dataset.ts';
import { agreesWithAudit, compareOnSample } from './comparisons.ts';
import {
  checkedFunctions,
  checkedPasses,
  countCoveredRows,
  RowCounts,
  shareOfInput,
} from './coverage.ts';
import { Findings, passedOn, type ScopedFinding } from './findings.ts';
import { FOLD_HINT } from './groups.ts';
import { PassAudit, type AuditContext } from './pass-audit.ts';
import { REPEATED_ROWS } from './rules.ts';
import { ShadowInstances } from './shadow-instances.ts';
import type { SkewCounter } from './skew.ts';

/**
 * The fractions of the budget for the audited run. With a custom fold it leaves more for the two
 * whole runs, since it tests the laws of a fold only on the first keys, however much time it has.
 */
const AUDIT_SHARES = { most: 0.9, withWholeRuns: 0.5, withCustomFold: 0.3 } as const;
/**
 * The audit leaves time for the two whole runs only once it has this much. On a few rows, they
 * would find less than the audit does on twice as many.
 */
const AUDIT_MIN_MS = 9000;
/**
 * If two whole runs follow, the comparisons on a sample are sized for this fraction of the limit.
 */
const SAMPLE_SHARE = 0.05;
/**
 * A loop is ended early once less than this fraction of the run's budget is left, to leave time for
 * later passes.
 */
const AFTER_LOOP_SHARE = 0.2;
/** A function that gets less than this fraction of its rows causes a warning. */
const SMALL_SHARE = 0.1;
/** The extra fraction of the limit for the second audit of a program object. */
const CLOCK_AUDIT_SHARE = 0.1;
/** An inconclusive audit is repeated if at least this fraction of the time limit is left. */
const REPEAT_SHARE_MIN = 0.2;
/**
 * An audit in overtime gets this many times the estimated cost of enough rows, since each stage
 * leaves a part of the budget to the later ones.
 */
const OVERTIME_MARGIN = 2;
/** It is worthwhile only with this many times the budget that the last audit has spent. */
const OVERTIME_GROWTH_MIN = 1.5;

/** What sets a repeated audit apart from the first. */
interface Attempt {
  /** [default: a part of the check's budget, which leaves time for the two whole runs] */
  readonly budget?: Budget;
  /** As in `EngineOptions`. */
  readonly isGreedy?: boolean;
}

/** The audited run, before the comparisons. */
interface AuditedRun {
  readonly summary: RunSummary;
  /** Null if the run has failed, or has stopped early. */
  readonly outputs: readonly PassOutput[] | null;
  /** The budget that the run has spent. */
  readonly cost: number;
  readonly shortfall: Shortfall | undefined;
}

/**
 * Audits a program. If a test has passed the program itself and not its path (a program object),
 * and the program refers to `Date`, it is audited twice, for the following reason.
 *
 * To find a result that depends on the clock, an audit calls a function again at another time. The
 * only way to change the time of `new Date()` is to replace the global class `Date`. That is safe
 * for a job file, because Lisping replaces the class before it evaluates the file, so the job never
 * sees another one.
 *
 * A program object, however, was imported by the user's test before the check began, and may have
 * kept the real class:
 *
 * ```ts
 * const types = { at: Date }; // evaluated at import, with the real class
 * rows.map((row) => (types.at === Date ? new Date(row.at) : row.at));
 * ```
 *
 * With a replaced class, this comparison would become false, and a correct program could fail. So
 * the work is divided:
 *
 * 1. The first audit leaves the class in place, and tests every property. It cannot change the time
 *    of `new Date()`, but it notices whether the program refers to `Date` at all. A job file
 *    already has the replaced class, so this audit is all that it needs.
 * 2. If a program object refers to `Date`, a short second audit replaces the class. It tests only
 *    the property `retry`, which covers the clock, and its result is used only if that property
 *    fails. Any other failure may be an effect of the replacement, and is ignored.
 */
export async function auditDataset(check: Check): Promise<Tested> {
  let refersToDate = false;
  const tested = await auditUntilConclusive(check, () => {
    refersToDate = true;
  });
  if (!refersToDate || tested.result.error?.code === 'LISPING_E_TASK_STUCK') return tested;
  const { meter } = check.budget;
  const budget = new Budget(meter, meter.read() + CLOCK_AUDIT_SHARE * meter.limit);
  const settings = { ...check.settings, only: ['retry' as const] };
  const second = new Audit({ ...check, budget, settings }, {});
  const { result } = await second.finish(await second.runPasses(), budget);
  const dependsOnClock = result.properties.some(
    ({ name, status }) => name === 'retry' && status === 'failed',
  );
  return dependsOnClock ? { result } : tested;
}

/**
 * Audits a program, and repeats the audit if it has skipped rows that the verdict needs.
 *
 * An inconclusive audit is repeated once. For example, a program keeps the shops with at least
 * 1,000 sales, and then maps them. The first attempt saves time for later passes and for the two
 * whole runs, and so reads only a half of the sales. If no shop reaches 1,000 in that half, the
 * `map` is untested. The comparisons cannot change that, so their time goes to a second attempt.
 *
 * A slow program is then audited in overtime, until the audit has had enough rows (`overtime.ts`).
 */
async function auditUntilConclusive(check: Check, onDateAccess: () => void): Promise<Tested> {
  const shared = { ...check, progress: withRisingShare(check.progress) };
  const { meter } = check.budget;
  let audit = new Audit(shared, {}, onDateAccess);
  let run = await audit.runPasses();
  const { warnings } = run.summary;
  const repeat = async (attempt: Attempt): Promise<void> => {
    audit = new Audit(shared, attempt, onDateAccess);
    run = await audit.runPasses();
  };

  const { budget } = check;
  // A limit in rows has no time that could go unused.
  const hasTime = !meter.countsRows && !budget.isSpent();
  if (hasTime && budget.left >= REPEAT_SHARE_MIN * meter.limit && audit.isInconclusiveOnSample(run))
    await repeat({ budget: budget.part(AUDIT_SHARES.most), isGreedy: true });
  while (!meter.countsRows && run.shortfall !== undefined) {
    const own = check.overtime.budgetFor(run.shortfall).take(OVERTIME_MARGIN * run.shortfall.cost);
    if (own.left < OVERTIME_GROWTH_MIN * run.cost) break;
    await repeat({ budget: own });
  }
  const { result, shortfall } = await audit.finish(run, check.overtime.budgetAfterSample());
  return { result: withEarlierWarnings(result, warnings), shortfall };
}

/** Keeps the progress of an audit from going back when the audit is repeated. */
function withRisingShare(progress: Check['progress']): Check['progress'] {
  let share = 0;
  return (event) => {
    if (event.kind !== 'auditing') return progress(event);
    share = Math.max(share, event.share);
    progress({ ...event, share });
  };
}

/** Lisping's own operators never depend on the order of the rows, but a user's function may. */
function needsWholeRuns({ settings }: Check, functions: readonly UserFunction[]): boolean {
  return functions.length > 0 && isWanted(settings, 'state');
}

function auditBudget(check: Check, functions: readonly UserFunction[]): Budget {
  const { budget } = check;
  if (!needsWholeRuns(check, functions)) return budget.part(AUDIT_SHARES.most);
  // A limit in rows is not the user's, and was chosen so that half of it suffices for the audit.
  if (budget.meter.countsRows) return budget.part(AUDIT_SHARES.withWholeRuns);
  const hasFold = functions.some(({ isFold }) => isFold);
  const usual = hasFold ? AUDIT_SHARES.withCustomFold : AUDIT_SHARES.withWholeRuns;
  const least = AUDIT_MIN_MS / budget.meter.limit;
  return budget.part(Math.min(AUDIT_SHARES.most, Math.max(usual, least)));
}

function createContext(check: Check, attempt: Attempt, onDateAccess?: () => void): AuditContext {
  const monitor = new Monitor(check.budget.meter, check.settings, onDateAccess);
  const instances = new AuditedInstances(check, monitor);
  const { functions } = instances.monitored;
  return {
    check,
    monitor,
    instances,
    functions,
    budget: attempt.budget ?? auditBudget(check, functions),
    shadows: new ShadowInstances(check, monitor, instances),
    findings: new Findings(check),
    rowCounts: new RowCounts(),
  };
}

class Audit {
  readonly #check: Check;
  readonly #context: AuditContext;
  readonly #engine: BudgetedEngine;
  /** The key counts of each pass, by its index. In a loop, only the first round counts. */
  readonly #skew = new Map<number, SkewCounter>();
  /** The number of rounds that a loop completed, if it was ended early. */
  #rounds: number | undefined;
  /** The rows on which two whole runs have agreed. */
  #compared: ComparedRows | undefined;
  #shortfallOfComparison: Shortfall | undefined;

  constructor(check: Check, attempt: Attempt, onDateAccess?: () => void) {
    this.#check = check;
    this.#context = createContext(check, attempt, onDateAccess);
    const { monitor, budget } = this.#context;
    this.#engine = new BudgetedEngine(check, {
      monitor,
      budget,
      isGreedy: attempt.isGreedy === true,
      observe: (plan) => this.#observe(plan),
    });
  }

  async runPasses(): Promise<AuditedRun> {
    const { program, request } = this.#check;
    const endsLoop: EndsLoop = (after) => this.#endsLoop(after);
    const { summary, outputs } = await runPasses(program, { ...request, endsLoop }, this.#engine);
    this.#reportObservations();
    const { budget, findings } = this.#context;
    budget.meter.read();
    const cost = Math.max(1, budget.spent);
    if (findings.hasFailed) return { summary, outputs: null, cost, shortfall: undefined };
    return { summary, outputs, cost, shortfall: this.#findShortfall(cost) };
  }

  #findShortfall(cost: number): Shortfall | undefined {
    const { functions, rowCounts } = this.#context;
    const reaches = functions.map((_, id) => rowCounts.of(id));
    const { rows, share } = countCoveredRows([...this.#engine.inputs.values()], reaches);
    if (rows >= ROWS_MIN) return undefined;
    return { step: 'sample', rows, cost: cost * Math.min(ROWS_MIN / Math.max(1, rows), 1 / share) };
  }

  /** Returns true if the run has skipped rows, and has left the verdict open. */
  isInconclusiveOnSample(run: AuditedRun): boolean {
    return this.#engine.isPartial && this.#resultOf(run).verdict === 'inconclusive';
  }

  /** Runs the comparisons, and returns the result of the check. */
  async finish(run: AuditedRun, budget: Budget): Promise<Tested> {
    if (run.outputs !== null) await this.#compare(run.summary, run.outputs, budget);
    return { result: this.#resultOf(run), shortfall: run.shortfall ?? this.#shortfallOfComparison };
  }

  #observe(plan: PassPlan): PassAudit {
    const audit = new PassAudit(this.#context, plan);
    if (!this.#skew.has(plan.index)) this.#skew.set(plan.index, audit.skew);
    return audit;
  }

  #endsLoop({ round, isLast }: Parameters<EndsLoop>[0]): boolean {
    // A loop need not converge on partial input, so in that case its last round ends it without an
    // error.
    if (isLast) return this.#engine.isPartial;
    const { budget } = this.#context;
    if (budget.left >= AFTER_LOOP_SHARE * (budget.spent + budget.left)) return false;
    this.#engine.noteLoopEndedEarly();
    this.#rounds = round;
    return true;
  }

  /**
   * Adds the findings about environment variables, side effects and a failed task. The findings
   * about single calls were added during the run, by `rules.ts`.
   */
  #reportObservations(): void {
    const { locate, settings } = this.#check;
    const { monitor, findings } = this.#context;
    const { failure } = this.#engine;
    const [read] = userReads(monitor.variablesRead, locate);
    if (read !== undefined && isWanted(settings, 'environment'))
      findings.add('environment', unpassedVariableWarning(read));
    this.#reportSideEffect();
    // A blocked side effect or a violated rule also fails its task. Do not report that failure a
    // second time.
    if (failure !== undefined && !findings.hasFailed)
      findings.add('runs', this.#findingOf(failure), failure.pass);
  }

  #reportSideEffect(): void {
    const { monitor, findings } = this.#context;
    if (monitor.sideEffect === undefined) return;
    const finding = sideEffectOfTask(monitor.sideEffect, this.#check.locate);
    findings.add('side-effects', finding, this.#engine.failure?.pass);
  }

  /** Converts the error of a task to a finding that points at the user's code. */
  #findingOf({ error, isCertain }: TaskFailure): Finding {
    const { locate, watchers } = this.#check;
    const site = this.#context.monitor.running?.site;
    const isStuck = error.code === 'LISPING_E_TASK_STUCK';
    const atFunction = isStuck && site ? withSite(error, site) : error;
    const located = watchers.explainUnbundled(
      atFunction.with({ where: locate(atFunction) }),
      locate,
    );
    // A timeout outside the user's functions is inconclusive, since its cause may be a slow disk.
    const mayBeIncomplete = !isCertain || (isStuck && !site);
    return errorFinding(located, recordsAt(error.record), { mayBeIncomplete });
  }

  /** Runs the comparisons that follow the audit. */
  async #compare(
    { job }: RunSummary,
    outputs: readonly PassOutput[],
    budget: Budget,
  ): Promise<void> {
    const { request, program } = this.#check;
    const context = this.#context;
    const rowCounts = Array.from(this.#engine.inputs.values(), ({ rows }) => rows);
    const auditedRows = Math.max(0, ...rowCounts);
    if (auditedRows === 0 && hasOnlyDataInMemory(request.inputs)) return;
    if (auditedRows === 0) throw noRecordsError(job, { hasSource: false });
    const costPerRow = Math.max(1, this.#engine.spentOnTasks) / auditedRows;
    const allowance = {
      budget,
      mayOverrun: true,
      costPerRow,
      measuredRows: auditedRows,
      hasMeasuredAll: !this.#engine.isPartial,
    };
    const needsRuns = needsWholeRuns(this.#check, context.functions);
    // A property test calls `sim` on many small inputs, of which the audit has reordered every row.
    const isSmallSimulation = budget.meter.countsRows && auditedRows <= REPEATED_ROWS;
    const layouts = needsRuns && !isSmallSimulation ? await findFurtherLayouts(context) : [];
    const hasAgreed =
      this.#engine.hasUndividedOutput &&
      (await agreesWithAudit(context, budget, describeOutputs(outputs, program.passes), layouts));
    const shared = Math.min(budget.left / 2, SAMPLE_SHARE * budget.meter.limit);
    const planned = needsRuns && !hasAgreed ? shared : budget.left;
    await compareOnSample(context, allowance, { planned, isHostTested: hasAgreed });
    this.#reportSideEffect();
    if (context.findings.hasFailed || !needsRuns) return;
    const records = rowCounts.reduce((sum, rows) => sum + rows, 0);
    if (hasAgreed) this.#reportAgreement({ records, isWhole: true });
    else await this.#compareWholeRuns(allowance, layouts);
  }

  async #compareWholeRuns(allowance: Allowance, furtherLayouts: readonly Layout[]): Promise<void> {
    const { findings } = this.#context;
    const { compared, problem, shortfall } = await compareWholeRuns(
      comparedDataset(this.#context),
      allowance,
      ['reversed', ...furtherLayouts],
    );
    this.#shortfallOfComparison = shortfall;
    // These runs may have read rows that the audit has skipped.
    this.#reportObservations();
    if (findings.hasFailed) return;
    if (problem === undefined) this.#reportAgreement(compared);
    else if (problem.kind === 'differed') reportDivergence(this.#context, problem);
    else findings.add('runs', this.#findingOf(problem), problem.pass);
  }

  /** Records the rows on which two whole runs have agreed, which may be none. */
  #reportAgreement(compared: ComparedRows): void {
    const { findings, functions, rowCounts } = this.#context;
    this.#compared = compared;
    if (functions.some((_, id) => rowCounts.of(id).rows > 0))
      findings.add('state', stateFinding(compared));
    if (findings.unorderedFold !== undefined)
      findings.add('fold', listFinding(findings.unorderedFold, compared));
    if (findings.intermediateOrder !== undefined)
      findings.add('fold', intermediateOrderFinding(findings.intermediateOrder, compared));
  }

  /** Builds the result of the check from the findings so far. */
  #resultOf({ summary, outputs }: AuditedRun): CheckResult {
    const isComplete = outputs !== null;
    const check = this.#check;
    const { findings, rowCounts } = this.#context;
    const functions = checkedFunctions(check, this.#context.functions, rowCounts);
    const [leastCovered] = functions.toSorted((a, b) => a.share - b.share);
    const read = shareOfInput(check, this.#engine.inputs);
    const share = Math.min(read.share, leastCovered?.share ?? 1);
    const hasCalls = functions.some(({ rows }) => rows > 0);
    const properties =
      isComplete && !findings.hasFailed ? findings.all({ hasCalls }) : findings.problems();
    const unreached = isComplete ? functions.filter(({ rows }) => rows === 0) : [];
    const isWhole = isComplete && !this.#engine.isPartial;
    const error = findings.error ?? (isWhole ? undefined : unreachedError(unreached));
    // Omit a failed pass, since its counters do not include the failed task.
    const steps = this.#engine.failure ? summary.passes.slice(0, -1) : summary.passes;
    const passes = checkedPasses(check, { ...summary, passes: steps }, this.#engine.cutShort);
    const rounds = this.#rounds;
    const compared = this.#compared;
    return {
      job: summary.job,
      kind: 'dataset',
      seed: check.settings.seed,
      verdict: verdictOf(properties, error),
      sample: { ...read, share, isWhole, ...(rounds && { rounds }), ...(compared && { compared }) },
      passes,
      functions,
      properties,
      skew: passes.flatMap(
        ({ index, recordsIn }) => this.#skew.get(index)?.skewOf(index, recordsIn) ?? [],
      ),
      warnings: [
        ...summary.warnings,
        ...propertyWarnings(properties),
        ...(isWhole ? unreached.map(unreachedWarning) : []),
        ...(isComplete && error === undefined ? smallShareWarnings(leastCovered) : []),
        ...(isComplete && !isWhole ? skippedExpectationWarnings(check.program.facts) : []),
      ],
      ...(error && { error: error.toJSON() }),
    };
  }
}

function stateFinding({ records, isWhole, obstacle }: ComparedRows): Finding {
  const reason = obstacle === undefined ? '' : `. A run on more rows stopped: ${obstacle}`;
  if (records === 0)
    return passed(`No repeated call shows state, but two runs could not be compared${reason}`);
  const scope = isWhole ? '' : `, on ${plural(records, 'row')}`;
  return passed(`The output is the same in reverse order and in other tasks${scope}${reason}`);
}

/** Decides on a fold that collects a list in any order. `pending` is its failure in the audit. */
function listFinding(pending: Finding, { records, isWhole }: ComparedRows): ScopedFinding {
  const scope = isWhole ? null : `on ${plural(records, 'row')}`;
  if (records > 0)
    return passedOn('The order of a collected list does not reach the output', scope);
  const message =
    'The fold collects a list in any order. Whether a later step sorts it was not tested, since two runs could not be compared';
  return { ...pending, status: 'warning', message };
}

/**
 * Warns of a fold whose result depends on the order of the rows. The message says only as much
 * about the output as the two runs have shown.
 */
function intermediateOrderFinding(pending: Finding, { records, isWhole }: ComparedRows): Finding {
  const fault = 'The result of the fold depends on the order of the rows';
  const scope = isWhole ? '' : `, on ${plural(records, 'row')}`;
  const message =
    records > 0
      ? `${fault}, but the output was the same in reverse order${scope}`
      : `${fault}. Whether the output does was not tested, since two runs could not be compared`;
  return { ...pending, message, hint: `Other data could change the output. ${FOLD_HINT}` };
}

function unreachedWarning(unreached: CheckedFunction): Warning {
  const message = `No row reached ${describeFunction(unreached)}, so it was not tested`;
  return createWarning('LISPING_W_UNTESTED_FUNCTION', message);
}

function skippedExpectationWarnings({ hasExpectations }: ProgramFacts): Warning[] {
  if (!hasExpectations) return [];
  const message =
    'Expectations, lookups and merges were not enforced, since only a part of the rows was tested';
  return [createWarning('LISPING_W_EXPECTATION_SKIPPED', message)];
}

function smallShareWarnings(leastCovered: CheckedFunction | undefined): Warning[] {
  if (leastCovered === undefined || leastCovered.share >= SMALL_SHARE) return [];
  const { rows, unit, share } = leastCovered;
  const part = share < 0.01 ? 'less than 1%' : `about ${Math.floor(100 * share)}%`;
  const message = `Within the time limit, ${describeFunction(leastCovered)} got only ${plural(rows, unit)}, from ${part} of its input`;
  return [createWarning('LISPING_W_SMALL_SAMPLE', message)];
}

function unreachedError(unreached: readonly CheckedFunction[]): LispingError | undefined {
  if (unreached.length === 0) return undefined;
  const message = `No row reached ${unreached.map(describeFunction).join(' or ')} in the part of the input that was read`;
  return new LispingError('LISPING_E_INCONCLUSIVE', message, { where: unreached[0]?.where });
}

function describeFunction({ name, where }: CheckedFunction): string {
  return `the function of ${name}()${where ? ` at ${where.file}:${where.line}` : ''}`;
}
