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
// The comparison misses a bug that gives the same output in both runs, as a cache with too short a
// key often does. A difference shows rows of the output, and not the input rows that have caused
// it.
import { Budget } from '../budget.ts';
import type { TaskFailure } from '../engine/engine.ts';
import { describeHead, type Head } from '../engine/head.ts';
import { isFromProgram } from '../error-origin.ts';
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
  | ({ readonly kind: 'hung' } & TaskFailure);

export interface WholeRunResult {
  /** The most rows on which the runs have agreed, which may be none. */
  readonly compared: ComparedRows;
  /** Present if a comparison on more rows has found a problem. */
  readonly problem?: Problem;
}

/** Compares two runs on more and more rows, until they have covered all rows or the budget. */
export async function compareWholeRuns(
  program: ComparedProgram,
  allowance: Allowance,
): Promise<WholeRunResult> {
  const { budget } = allowance;
  const { meter } = budget;
  const graceEnd = allowance.mayOverrun ? meter.read() + FIRST_RESULT_SHARE * meter.limit : 0;
  const sizer = new Sizer(allowance);
  let compared: ComparedRows = { records: 0, isWhole: false };
  let obstacle: string | undefined;
  for (let rows = sizer.next(); rows !== null; rows = sizer.next()) {
    const own =
      compared.records > 0 ? budget.part(1) : extendedTo(graceEnd, budget.part(UNPROVEN_SHARE));
    if (own.isSpent()) break;
    const result = await compareWithReversed(program, rows, own);
    switch (result.kind) {
      case 'differed':
      case 'failed':
      case 'hung':
        return { compared, problem: result };
      case 'agreed':
        compared = result.extent;
        if (compared.isWhole || rows === Infinity) return { compared };
        sizer.noteAgreed(Math.min(rows, compared.records), own, result.hasReadAll);
        break;
      case 'late':
        sizer.noteUnfinished(rows);
        break;
      case 'threw':
        // On a part of the input, the program's own error may come from a missing row.
        if (rows === Infinity || !isFromProgram(result.error)) obstacle = result.error.message;
        sizer.noteThrown(rows);
        break;
    }
  }
  return { compared: { ...compared, ...(obstacle && { obstacle }) } };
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
  /** The last comparison whose runs have agreed. */
  #agreed: { readonly rows: number; readonly costPerRow: number } | undefined;
  /** The number of comparisons whose runs have agreed. */
  #comparisons = 0;
  /** It falls whenever a comparison does not finish. */
  #rowsMax = Infinity;
  #needsAllRows = false;
  /**
   * True if a comparison has read every row, but has ended a loop early. A comparison with a limit
   * on its rows always ends a loop after two rounds. So raising that limit would change nothing,
   * and only a comparison without a limit can get further.
   */
  #hasReadAll = false;

  constructor(allowance: Allowance) {
    this.#allowance = allowance;
  }

  /** Returns Infinity for all rows, or null if no further comparison is worthwhile. */
  next(): number | null {
    this.#allowance.budget.meter.read();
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

  /** `budget` is the part with which the comparison began. */
  noteAgreed(rows: number, budget: Budget, hasReadAll: boolean): void {
    budget.meter.read();
    this.#comparisons++;
    this.#hasReadAll = hasReadAll;
    this.#agreed = { rows, costPerRow: Math.max(1, budget.spent) / rows };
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

/** Two runs that have given the same output. */
type Agreed = { readonly kind: 'agreed' } & Pick<Finished, 'extent' | 'hasReadAll'>;

/** Compares the two runs on `rows` rows of each input. */
export async function compareWithReversed(
  program: ComparedProgram,
  rows: number,
  budget: Budget,
  selection: Head['selection'] = 'first-rows',
): Promise<Agreed | Problem | Unfinished> {
  const { monitor, inputs } = program;
  const inOrder: Variant = { selection, layout: 'one-task' };
  // The first run is the cheaper one, so if it needs half of the budget, the second would be late.
  const first = await runVariant(program, inOrder, rows, budget.part(1 / 2));
  if (first.kind === 'threw' && first.isCertain) return { ...first, kind: 'failed' };
  if (first.kind !== 'finished') return first;

  const reversed: Variant = { selection, layout: 'reversed', change: otherSources(monitor) };
  const second = await runVariant(program, reversed, rows, budget);
  if (second.kind === 'threw' && second.error.code === 'LISPING_E_TASK_STUCK')
    return { ...second, kind: 'hung', isCertain: true };
  const difference = compareRuns(first, second);
  if (difference === 'same') return { ...first, kind: 'agreed' };
  if (difference === 'unknown') return second.kind === 'threw' ? second : { kind: 'late' };

  // A failure is worth more than the limit, so the runs that find its cause may exceed it.
  const { meter } = budget;
  const forCause = new Budget(
    meter,
    Math.max(meter.limit, meter.read() + CAUSE_FACTOR * budget.spent),
  );
  const explained = await findCause(
    program,
    { ...difference, variants: [inOrder, reversed] },
    async (variant) => compareRuns(first, await runVariant(program, variant, rows, forCause)),
  );
  const describeRead = (noun: string): string => describeHead({ rows, selection }, inputs, noun);
  const scope = {
    describeRead: first.hasReadAll ? undefined : describeRead,
    rounds: first.extent.rounds,
  };
  return { ...explained, kind: 'differed', scope };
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
