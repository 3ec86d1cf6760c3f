// Compares two runs of a dataset program on all of its input, or on as many rows as the budget
// allows (ADR 72). The first run reads the rows in order, in one task. The second reads them in
// reverse order, in several tasks, and has another clock, other random numbers and another locale.
//
// This finds the bugs that need a rare row, which the audit is unlikely to probe. For example, a
// fold that keeps the first of two tied rows keeps the other one in the second run, even if the
// input has only one tie among a million rows.
//
// A run that is late has no output, and the cost of a program is not known in advance. So on a
// large input, a first comparison takes only a few rows. Its cost tells how many the next one can
// afford, and its result stands if the next one is late.
import { Budget } from '../budget.ts';
import type { TaskFailure } from '../engine/engine.ts';
import { describeHead } from '../engine/head.ts';
import { isFromProgram } from '../error-origin.ts';
import type { ComparedRows } from '../result.ts';
import { explainDifference, type Violation } from './causes.ts';
import { findDifferingLines, type DifferingLines } from './output-difference.ts';
import {
  otherSources,
  runVariant,
  type Context,
  type Finished,
  type Unfinished,
  type Variant,
} from './variants.ts';

/**
 * Until there is a result, the comparisons may take this fraction of the limit, even if the audit
 * has used it all. A first comparison is then small, so it normally takes much less.
 */
const FIRST_RESULT_SHARE = 0.2;
/** The fewest rows for a first comparison. Starting its tasks costs more than these rows do. */
const FIRST_ROWS_MIN = 100;
/** Both runs together cost about this many times as much as the audit of the same rows. */
const TWO_RUNS_COST_FACTOR = 2;
/**
 * A short run costs up to this many times as much for each row as a long one, since V8 has not yet
 * optimized its code, and its combiner saves less.
 */
const SHORT_RUN_FACTOR = 2.5;
/** The fraction of the budget for which a first comparison is sized, unless all rows fit. */
const FIRST_SHARE = 0.05;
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

/** What a later phase may spend, and what the audit has shown of the input. */
export interface Allowance {
  readonly budget: Budget;
  /** What the audit has spent for each of its `auditedRows`. */
  readonly costPerRow: number;
  /** The most rows that the audit has read of one input. */
  readonly auditedRows: number;
  /** True if the audit has left nothing out, so that no input has more than `auditedRows`. */
  readonly isAuditWhole: boolean;
}

export type WholeRunResult =
  /** No difference was found, on rows that may be none. */
  | { readonly kind: 'compared'; readonly compared: ComparedRows }
  | ({ readonly kind: 'differed' } & Violation)
  /** A real run could fail with this error too. */
  | ({ readonly kind: 'failed' } & TaskFailure);

/** Compares two runs on more and more rows, until they have covered all rows or the budget. */
export async function compareWholeRuns(
  context: Context,
  allowance: Allowance,
): Promise<WholeRunResult> {
  const { budget } = allowance;
  const { meter } = budget;
  const grace = new Budget(meter, meter.read() + FIRST_RESULT_SHARE * meter.limit);
  const sizer = new Sizer(allowance);
  let compared: ComparedRows = { records: 0, isWhole: false };
  let obstacle: string | undefined;
  for (let rows = sizer.next(); rows !== null; rows = sizer.next()) {
    const own =
      compared.records > 0 ? budget.part(1) : longerOf(budget.part(UNPROVEN_SHARE), grace);
    if (own.isSpent()) break;
    const result = await compareWithReversed(context, rows, own);
    switch (result.kind) {
      case 'differed':
      case 'failed':
        return result;
      case 'agreed':
        compared = result.extent;
        if (compared.isWhole || rows === Infinity) return { kind: 'compared', compared };
        sizer.noteAgreed(Math.min(rows, compared.records), own, result.hasReadAll);
        break;
      case 'late':
        sizer.noteUnfinished(rows);
        break;
      case 'threw':
        if (rows === Infinity) obstacle = result.error.message;
        sizer.noteThrown(rows);
        break;
    }
  }
  return { kind: 'compared', compared: { ...compared, ...(obstacle && { obstacle }) } };
}

function longerOf(a: Budget, b: Budget): Budget {
  return new Budget(a.meter, Math.max(a.end, b.end));
}

/**
 * Chooses the number of rows of each input for the next comparison.
 *
 * For example, the audit has read a million rows in 5 s, and 15 s are left. Two runs are expected
 * to take 10 s, which is too close to risk at once. So 75,000 rows are compared first. If that
 * takes no longer than expected, all rows are next.
 */
class Sizer {
  readonly #allowance: Allowance;
  /** The last comparison whose runs have agreed. */
  #agreed: { readonly rows: number; readonly costPerRow: number } | undefined;
  /** It falls whenever a comparison does not finish. */
  #rowsMax = Infinity;
  #needsAllRows = false;
  /**
   * True if a comparison has read every row, but has ended a loop early. Any limit on the rows ends
   * a loop after the same round, so a higher limit would only repeat that comparison.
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
    const { budget, costPerRow, auditedRows, isAuditWhole } = this.#allowance;
    const fitsAll = (rows: number): boolean => isAuditWhole && rows >= auditedRows;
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
    return fitsAll(rows) ? Infinity : PLANNED_SHARE * rows;
  }

  /** `budget` is the part with which the comparison began. */
  noteAgreed(rows: number, budget: Budget, hasReadAll: boolean): void {
    budget.meter.read();
    this.#hasReadAll = hasReadAll;
    this.#agreed = { rows, costPerRow: Math.max(1, budget.spent) / rows };
  }

  noteUnfinished(rows: number): void {
    this.#needsAllRows = false;
    this.#rowsMax = RETREAT * (rows === Infinity ? this.#allowance.auditedRows : rows);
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

/**
 * Compares the two runs on `rows` rows of each input. `base` says what both runs have in common, if
 * they are not to take the first rows and the optimized plan.
 */
export async function compareWithReversed(
  context: Context,
  rows: number,
  budget: Budget,
  base: Pick<Variant, 'selection' | 'isPlain' | 'inputs'> = {},
): Promise<Agreed | Exclude<WholeRunResult, { kind: 'compared' }> | Unfinished> {
  const run = (variant: Variant, within: Budget): Promise<Finished | Unfinished> =>
    runVariant(context, { ...base, ...variant }, rows, within);
  // The first run is the cheaper one, so if it needs half of the budget, the second would be late.
  const first = await run({ layout: 'one-task' }, budget.part(1 / 2));
  if (first.kind === 'threw' && first.isCertain) return { ...first, kind: 'failed' };
  if (first.kind !== 'finished') return first;

  const second = await run({ layout: 'reversed', change: otherSources(context.monitor) }, budget);
  if (second.kind === 'threw' && second.error.code === 'LISPING_E_TASK_STUCK')
    return { ...second, kind: 'failed', isCertain: true };
  const difference = compareRuns(first, second);
  if (difference === 'same') return { ...first, kind: 'agreed' };
  if (difference === 'unknown') return second.kind === 'threw' ? second : { kind: 'late' };

  // A failure is worth more than the limit, so the runs that find its cause may exceed it.
  const { meter } = budget;
  const forCause = new Budget(
    meter,
    Math.max(meter.limit, meter.read() + CAUSE_FACTOR * budget.spent),
  );
  const { selection = 'first-rows' } = base;
  const scope = {
    rowsRead: first.hasReadAll
      ? undefined
      : describeHead({ rows, selection }, context.check.request.inputs),
    rounds: first.extent.rounds,
  };
  const violation = await explainDifference(context, difference, scope, async (variant) =>
    compareRuns(first, await run(variant, forCause)),
  );
  return { kind: 'differed', ...violation };
}

/** Compares another run of the same rows with the first, which has finished. */
function compareRuns(
  first: Finished,
  other: Finished | Unfinished,
): DifferingLines | 'same' | 'unknown' {
  if (other.kind === 'late') return 'unknown';
  if (other.kind === 'threw') {
    if (!isFromProgram(other.error)) return 'unknown';
    return [{ lines: ['(no error)'] }, { lines: [`error: ${other.error.message}`] }];
  }
  const filesOf = ({ outputs }: Finished) => outputs.flatMap(({ files }) => files);
  return findDifferingLines(filesOf(first), filesOf(other)) ?? 'same';
}
