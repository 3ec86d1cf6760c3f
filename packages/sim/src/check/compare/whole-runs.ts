// Compares two runs of a program on all of its input, or on as many rows as the budget allows. The
// first run reads the rows in order, in one task. The second reads them in reverse order, in
// several tasks, and has another clock, other random numbers and another locale.
//
// This finds the bugs that need a rare row, which no sample is likely to have. For example, a
// fold that keeps the first of two tied rows keeps the other one in the second run, even if the
// input has only one tie among a million rows.
//
// A run that is late has no output, and the cost of a program is not known in advance. So on a
// large input, a first comparison takes only a few rows. Its cost tells how many the next one can
// afford, and its result stands if the next one is late.
//
// Reversal keeps neighbors together, and leaves the middle row of a key in the middle. So if time
// is left, further runs are compared with the first. One has shuffled rows. For a dataset, another
// has hundreds of small tasks, so that a rare row is likely to be the first to fill a cache with
// too short a key.
//
// A difference shows rows of the output, and not the input rows that have caused it.
import { Budget } from '../budget.ts';
import type { TaskFailure } from '../engine/engine.ts';
import { describeHead, type Head } from '../engine/head.ts';
import type { Change } from '../engine/monitor.ts';
import { isFromProgram } from '../error-origin.ts';
import { ROWS_MIN, type Overtime, type Shortfall } from '../overtime.ts';
import type { ComparedRows } from '../result.ts';
import { findCause, type ExplainedDifference, type RunDifference } from './causes.ts';
import { findDifferingLines } from './output-difference.ts';
import {
  otherSources,
  runVariant,
  type ComparedProgram,
  type Finished,
  type Unfinished,
  type Variant,
} from './variants.ts';

/**
 * Earlier tests may have used up the time limit. So that there is some result, the first comparison
 * may then exceed the limit by this fraction. It has few rows, so it normally takes much less.
 */
const FIRST_RESULT_SHARE = 0.2;
/** The fewest rows for a first comparison. Starting its tasks costs more than these rows do. */
const FIRST_ROWS_MIN = 100;
/** Both runs together cost about this many times as much as the measured run on the same rows. */
const TWO_RUNS_COST_FACTOR = 2;
/**
 * A short run costs up to this many times as much for each row as a long one, since V8 has not yet
 * optimized its code, and its combiner saves less.
 */
const SHORT_RUN_FACTOR = 2.5;
/** The fraction of the budget for which a first comparison is sized, unless all rows fit. */
const FIRST_SHARE = 0.05;
/** If the first comparison was too short to measure, the second gets this share of the budget. */
const MEASURING_SHARE = 0.15;
/**
 * A later comparison is sized for this fraction of the remaining budget. The rest is a margin for a
 * wrong estimate, and for the run that finds the cause of a difference.
 */
const PLANNED_SHARE = 0.85;
/** A further comparison is worthwhile only if it has this many times the rows of the last. */
const GROWTH_MIN = 1.3;
/** After a comparison was late, the next has at most this fraction of its rows. */
const RETREAT = 1 / 4;
/** Until there is a result, a comparison gets this fraction of the budget, so that another fits. */
const UNPROVEN_SHARE = 1 / 2;
/**
 * Finding a cause takes up to two runs. They may take this many times as long as the comparison.
 */
const CAUSE_FACTOR = 1.5;
/**
 * A further run is abandoned once it has taken this much longer than the comparison before it.
 * Small tasks are too slow for a program that is slow to evaluate.
 */
export const FURTHER_RUN_MS = 8000;

/** The layout of a run that is compared with the first. */
export type Layout = Exclude<Head['layout'], 'one-task' | 'many-tasks'>;

/**
 * What the comparisons may spend, and what an earlier run of the program has shown of its input.
 */
export interface Allowance {
  readonly budget: Budget;
  /** True if a first comparison may exceed the budget, so that there is some result. */
  readonly mayOverrun: boolean;
  /** What the earlier run has spent for each of its `measuredRows`. */
  readonly costPerRow: number;
  /** The most rows that the earlier run has read of one input. */
  readonly measuredRows: number;
  /** True if that run has left nothing out, so that no input has more than `measuredRows`. */
  readonly hasMeasuredAll: boolean;
}

/** Two runs whose outputs differ. */
export interface Divergence extends ExplainedDifference {
  readonly kind: 'differed';
  /** The layout of the run that has differed from the first. */
  readonly layout: Layout;
  /** What the runs have left out. Both fields are undefined for runs on everything. */
  readonly scope: {
    /** Describes the rows that they have read, as in "the first 100 rows of each input". */
    readonly describeRead: ((noun: string) => string) | undefined;
    /** The rounds after which they have ended a loop. */
    readonly rounds: number | undefined;
  };
}

/** What ends the comparisons early. */
export type Problem =
  | Divergence
  /** The first run has ended with an error that a real run would have too. */
  | ({ readonly kind: 'failed' } & TaskFailure)
  /** The second run has hung, although the first has finished. */
  | ({ readonly kind: 'hung'; readonly layout: Layout } & TaskFailure);

export interface WholeRunResult {
  /** The most rows on which the runs have agreed, which may be none. */
  readonly compared: ComparedRows;
  /** Present if a comparison on more rows has found a problem. */
  readonly problem?: Problem;
  readonly shortfall?: Shortfall | undefined;
}

/**
 * Compares two runs on more and more rows, until they have covered all rows or the budget. The
 * second run has the first of the layouts. The others get the time that is left.
 */
export async function compareWholeRuns(
  program: ComparedProgram,
  allowance: Allowance,
  [layout, ...furtherLayouts]: readonly [Layout, ...Layout[]],
): Promise<WholeRunResult> {
  const sizer = new Sizer(allowance, program.check.overtime);
  let agreed: Agreed | undefined;
  let compared: ComparedRows = { records: 0, isWhole: false };
  let obstacle: string | undefined;
  /** The program's error on a part of the input, which may come from a missing row. */
  let errorOnPart: string | undefined;
  for (let next = sizer.next(); next !== null; next = sizer.next()) {
    const { rows, budget } = next;
    const result = await compareTwoRuns(program, { rows, layout }, budget);
    switch (result.kind) {
      case 'differed':
      case 'failed':
      case 'hung':
        return { compared, problem: result };
      case 'agreed':
        agreed = result;
        compared = result.first.extent;
        sizer.noteAgreed(result);
        break;
      case 'late':
        sizer.noteUnfinished(rows);
        break;
      case 'threw':
        if (rows === Infinity || !isFromProgram(result.error)) obstacle = result.error.message;
        else errorOnPart = result.error.message;
        sizer.noteThrown(rows);
        break;
    }
  }
  const problem = agreed && (await compareFurther(program, agreed, furtherLayouts, allowance));
  if (problem !== undefined) return { compared, problem };
  if (compared.isWhole) return { compared };
  const { shortfall } = sizer;
  // The comparison cannot apply to a program that needs all rows, unless there is time for all.
  if (shortfall !== undefined) obstacle ??= errorOnPart;
  return obstacle === undefined ? { compared, shortfall } : { compared: { ...compared, obstacle } };
}

/** Compares a run in each layout with the first run of a comparison, while time is left. */
async function compareFurther(
  program: ComparedProgram,
  { first, rows, cost }: Agreed,
  layouts: readonly Layout[],
  { budget }: Allowance,
): Promise<Problem | undefined> {
  for (const layout of layouts) {
    const own = budget.take(cost + FURTHER_RUN_MS);
    // A run takes at least half as long as the two of the comparison.
    if (own.left < cost / 2) break;
    const result = await compareWithFirst(program, first, { rows, layout }, undefined, own);
    if (result.kind === 'differed' || result.kind === 'hung') return result;
  }
  return undefined;
}

function extendedTo(end: number, budget: Budget): Budget {
  return new Budget(budget.meter, Math.max(end, budget.end));
}

/**
 * Chooses the number of rows of each input for the next comparison.
 *
 * For example, an earlier run has read a million rows in 5 s, and 15 s are left. Two runs are
 * expected to take 10 s, which is too close to risk at once. So 75,000 rows are compared first. If
 * that takes no longer than expected, all rows are next.
 */
class Sizer {
  readonly #allowance: Allowance;
  readonly #overtime: Overtime;
  /** The reading of the meter until which a first comparison may run, even beyond the budget. */
  readonly #graceEnd: number;
  /** The last comparison whose runs have agreed. */
  #agreed: { readonly rows: number; readonly costPerRow: number } | undefined;
  /** The number of comparisons whose runs have agreed. */
  #comparisons = 0;
  /** It falls whenever a comparison does not finish. */
  #rowsMax = Infinity;
  #needsAllRows = false;
  /**
   * True if a comparison has read every row. It may still have ended a loop early, as a comparison
   * with a limit on its rows always does after two rounds. Raising that limit would change nothing,
   * and only a comparison without a limit can get further.
   */
  #hasReadAll = false;
  #isDone = false;

  constructor(allowance: Allowance, overtime: Overtime) {
    const { meter } = allowance.budget;
    this.#allowance = allowance;
    this.#overtime = overtime;
    this.#graceEnd = allowance.mayOverrun ? meter.read() + FIRST_RESULT_SHARE * meter.limit : 0;
  }

  /** Undefined once a comparison has had enough rows. */
  get shortfall(): Shortfall | undefined {
    const { costPerRow, measuredRows, hasMeasuredAll } = this.#allowance;
    const rows = this.#agreed?.rows ?? 0;
    if (this.#hasReadAll || rows >= ROWS_MIN) return undefined;
    const needed = Math.min(ROWS_MIN, hasMeasuredAll ? measuredRows : Infinity);
    const cost = needed * (this.#agreed?.costPerRow ?? TWO_RUNS_COST_FACTOR * costPerRow);
    return { step: 'comparison', rows, cost };
  }

  /**
   * Returns the rows and the budget of the next comparison, or null if none is worthwhile. `rows`
   * is Infinity for all rows. If the budget has not sufficed for enough rows, a last comparison
   * takes just those, in overtime.
   */
  next(): { readonly rows: number; readonly budget: Budget } | null {
    if (this.#isDone) return null;
    const { budget } = this.#allowance;
    const own = this.#agreed
      ? budget.part(1)
      : extendedTo(this.#graceEnd, budget.part(UNPROVEN_SHARE));
    const rows = this.#nextRows();
    if (rows !== null && !own.isSpent()) return { rows, budget: own };
    this.#isDone = true;
    const { shortfall } = this;
    if (shortfall === undefined || budget.meter.countsRows) return null;
    return { rows: ROWS_MIN, budget: this.#overtime.budgetFor(shortfall) };
  }

  #nextRows(): number | null {
    const wanted = this.#needsAllRows ? Infinity : this.#affordableRows();
    const rows = Math.floor(Math.min(wanted, this.#rowsMax));
    if (this.#hasReadAll && rows !== Infinity) return null;
    return rows >= Math.max(1, GROWTH_MIN * (this.#agreed?.rows ?? 0)) ? rows : null;
  }

  #affordableRows(): number {
    const { budget, costPerRow, measuredRows, hasMeasuredAll } = this.#allowance;
    const fitsAll = (rows: number): boolean => hasMeasuredAll && rows >= measuredRows;
    const estimate = TWO_RUNS_COST_FACTOR * costPerRow;
    if (this.#agreed === undefined) {
      const rows = budget.left / estimate;
      return fitsAll(UNPROVEN_SHARE * rows)
        ? Infinity
        : Math.max(FIRST_ROWS_MIN, FIRST_SHARE * rows);
    }
    // The estimate rests on more rows than the measurement, but not on the same work.
    const measured = this.#agreed.costPerRow;
    const rows = budget.left / Math.min(measured, Math.max(estimate, measured / SHORT_RUN_FACTOR));
    if (fitsAll(rows)) return Infinity;
    // If the estimate was too high, the first comparison had very few rows, and most of its time
    // went into starting tasks. Its cost for each row is then too high as well. A last comparison
    // that was sized by that cost would take too few rows, so a short one first measures it again.
    const needsMeasuring = this.#comparisons === 1 && estimate > measured;
    return (needsMeasuring ? MEASURING_SHARE : PLANNED_SHARE) * rows;
  }

  noteAgreed({ first: { extent, hasReadAll }, rows: rowsMax, cost }: Agreed): void {
    const rows = Math.min(rowsMax, extent.records);
    this.#comparisons++;
    this.#hasReadAll = hasReadAll;
    this.#isDone ||= extent.isWhole || rowsMax === Infinity;
    this.#agreed = { rows, costPerRow: Math.max(1, cost) / rows };
  }

  noteUnfinished(rows: number): void {
    this.#needsAllRows = false;
    this.#rowsMax = RETREAT * (rows === Infinity ? this.#allowance.measuredRows : rows);
  }

  /**
   * A correct program may throw on a part of its input, as when an order lacks its customer. So all
   * rows are tried next, unless they were too many before.
   */
  noteThrown(rows: number): void {
    if (rows === Infinity || this.#rowsMax < Infinity) this.noteUnfinished(rows);
    else this.#needsAllRows = true;
  }
}

/** The rows of each input on which two runs are compared, and the layout of the second run. */
interface Comparison extends Pick<Variant, 'selection'> {
  readonly rows: number;
  readonly layout: Layout;
}

/** Two runs that have given the same output. */
interface Agreed {
  readonly kind: 'agreed';
  readonly first: FirstRun;
  readonly rows: number;
  /** What the runs have spent. */
  readonly cost: number;
}

/** The run that reads the rows in order, in one task. */
type FirstRun = Finished & { readonly variant: Variant };

/** Compares the first run with one that has another layout and other sources. */
export async function compareTwoRuns(
  program: ComparedProgram,
  comparison: Comparison,
  budget: Budget,
): Promise<Agreed | Problem | Unfinished> {
  const { rows, selection } = comparison;
  const variant: Variant = { selection, layout: 'one-task' };
  // The first run is the cheaper one, so if it needs half of the budget, the second would be late.
  const first = await runVariant(program, variant, rows, budget.part(1 / 2));
  if (first.kind === 'threw' && first.isCertain) return { ...first, kind: 'failed' };
  if (first.kind !== 'finished') return first;
  const change = otherSources(program.monitor);
  return await compareWithFirst(program, { ...first, variant }, comparison, change, budget);
}

async function compareWithFirst(
  program: ComparedProgram,
  first: FirstRun,
  { rows, layout, selection = 'first-rows' }: Comparison,
  change: Change | undefined,
  budget: Budget,
): Promise<Agreed | Problem | Unfinished> {
  const { meter } = budget;
  const variant: Variant = { selection, layout, ...(change && { change }) };
  const second = await runVariant(program, variant, rows, budget);
  if (second.kind === 'threw' && second.error.code === 'LISPING_E_TASK_STUCK')
    return { ...second, kind: 'hung', layout, isCertain: true };
  const difference = compareRuns(first, second);
  meter.read();
  if (difference === 'same') return { kind: 'agreed', first, rows, cost: budget.spent };
  if (difference === 'unknown') return second.kind === 'threw' ? second : { kind: 'late' };

  // A failure is worth more than the limit, so the runs that find its cause may exceed it.
  const forCause = new Budget(
    meter,
    Math.max(meter.limit, meter.read() + CAUSE_FACTOR * budget.spent),
  );
  const explained = await findCause(
    program,
    { ...difference, variants: [first.variant, variant] },
    async (other) => compareRuns(first, await runVariant(program, other, rows, forCause)),
  );
  const describeRead = (noun: string): string =>
    describeHead({ rows, selection }, program.inputs, noun);
  const scope = {
    describeRead: first.hasReadAll ? undefined : describeRead,
    rounds: first.extent.rounds,
  };
  return { ...explained, kind: 'differed', layout, scope };
}

/** Compares another run of the same rows with the first, which has finished. */
function compareRuns(
  first: Finished,
  other: Finished | Unfinished,
): RunDifference | 'same' | 'unknown' {
  if (other.kind === 'late') return 'unknown';
  if (other.kind === 'threw') {
    if (!isFromProgram(other.error)) return 'unknown';
    const lines = [
      { lines: ['(no error)'] },
      { lines: [`error: ${other.error.message}`] },
    ] as const;
    return { lines, failure: other };
  }
  const filesOf = ({ outputs }: Finished) => outputs.flatMap(({ files }) => files);
  const lines = findDifferingLines(filesOf(first), filesOf(other));
  return lines === null ? 'same' : { lines };
}
