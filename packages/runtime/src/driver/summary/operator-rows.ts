// Adds up the rows that the tasks have counted for each operator of a dataset, for the summary of a
// run.
//
// Most counts are plain sums over tasks and passes. A broadcast join is the exception: if 4 tasks
// each build a broadcast table of the same 100 shops, the counters say 400 rows, and the summary
// must say 100.
import {
  createWarning,
  failedRowsCounterOf,
  plural,
  rowCountsIn,
  statisticsOf,
  type ProgramOperator,
  type RowCounts,
  type SourceRef,
  type Warning,
} from '@lisping/core';
import type { PassPlan, PassResult } from '../engine.ts';

/**
 * The rows into and out of one operator of a dataset. In a loop, they are the sums over all rounds.
 */
export interface OperatorSummary {
  readonly kind: ProgramOperator['kind'];
  /** The display name, such as `join sales with shops on shop`. */
  readonly name: string;
  /** The call in the job file. Absent for a program that was passed as an object. */
  readonly where?: SourceRef;
  /**
   * For a read, the records of the files that were not skipped. For a join, the rows of its first
   * dataset.
   */
  readonly rowsIn: number;
  readonly rowsOut: number;
  /**
   * For an `expect()` with a `maxFailed`, the rows that have failed its test. They are among
   * `rowsOut`.
   */
  readonly failed?: number;
  /**
   * For a join, the rows without a match: those of its first dataset, and for an inner or full join
   * also those of its second. `rows` is null if it is unknown: with `droppedEarly`, or if that
   * dataset was broadcast to several tasks.
   */
  readonly unmatched?: readonly { readonly dataset: string; readonly rows: number | null }[];
  /**
   * Present if a reader of Parquet or ORC has dropped this many rows for several operators at once.
   * The other counts of these operators lack those rows. With `optimize: false`, all counts are
   * exact.
   */
  readonly droppedEarly?: number;
}

export interface CountedPass {
  readonly plan: PassPlan;
  readonly result: PassResult;
}

/** What one pass has counted for an operator. */
interface Tally {
  /** The index of the operator among those that the pass counts. */
  readonly position: number;
  readonly counters: PassResult['counters'];
  /** Null if the counts are incomplete. */
  readonly counts: RowCounts | null;
}

/** The tallies of each operator that some pass has counted, by the index of the operator. */
export type Tallies = ReadonlyMap<number, readonly Tally[]>;

export function tallyOperators(passes: readonly CountedPass[]): Tallies {
  const tallies = new Map<number, Tally[]>();
  for (const { plan, result } of passes) {
    const { counters, isPartial = false } = result;
    const counted = plan.operators?.counted ?? [];
    const known = isPartial ? [] : rowCountsIn(counters, counted.length);
    const broadcasts = new Map(plan.broadcasts.toReversed().map((each) => [each.operator, each]));
    for (const [position, index] of counted.entries()) {
      const counts = known[position] ?? null;
      const broadcast = broadcasts.get(index);
      if (counts !== null && broadcast !== undefined) addUncountedRows(counts, broadcast);
      const own = tallies.getOrInsert(index, []);
      own.push({ position, counters, counts });
    }
  }
  return tallies;
}

/**
 * Returns `RunSummary.operators`. An operator is omitted if a pass that ran it has incomplete
 * counters.
 */
export function summarizeOperators(
  operators: readonly ProgramOperator[],
  passes: readonly CountedPass[],
): OperatorSummary[] {
  const tallies = tallyOperators(passes);
  return operators.flatMap((operator, index) =>
    operator.kind === 'other' ? [] : (summarizeOperator(operator, index, tallies) ?? []),
  );
}

/**
 * Sums the rows of the operator at `index` over all passes. Returns null if none has counted them,
 * or one has lost its counts.
 */
export function summarizeOperator(
  operator: ProgramOperator,
  index: number,
  tallies: Tallies,
): OperatorSummary | null {
  if (operator.kind === 'expect') return summarizeExpectation(operator, index, tallies);
  const counts = countsOf(index, tallies);
  return counts === null ? null : summarize(operator, counts);
}

/**
 * Summarizes an `expect()`. Returns null if no rows were checked against its limit, as in a run on
 * a part of the input.
 */
function summarizeExpectation(
  { kind, name, where }: ProgramOperator,
  index: number,
  tallies: Tallies,
): OperatorSummary | null {
  let rows = 0;
  let failed = 0;
  for (const { position, counters } of tallies.get(index) ?? []) {
    rows += statisticsOf(counters).testedRows ?? 0;
    failed += counters[failedRowsCounterOf(position)] ?? 0;
  }
  if (rows === 0) return null;
  return { kind, name, ...(where && { where }), rowsIn: rows, rowsOut: rows, failed };
}

/** Warns of each `tryRead` or `tryMap` without a limit that has rejected all its rows. */
export function allRejectedWarnings(
  operators: readonly ProgramOperator[],
  passes: readonly CountedPass[],
): Warning[] {
  const tallies = tallyOperators(passes);
  return operators.flatMap(({ name, input, hasLimit = false, usesOnlyRejected = false }, index) => {
    const counts = countsOf(index, tallies) ?? [];
    const rejected = sumOf(counts, (each) => each.rejected);
    if (hasLimit || rejected === 0 || rejected < sumOf(counts, (each) => each.in)) return [];
    const warning = createWarning(
      usesOnlyRejected ? 'LISPING_W_ALL_REJECTED.unused' : 'LISPING_W_ALL_REJECTED',
      `${name} has rejected every row: ${plural(rejected, 'row')} in all`,
    );
    return input === undefined ? warning : { ...warning, input };
  });
}

/**
 * Returns an operator's counts in each pass that counts it, or null if no pass does or any counts
 * are incomplete.
 */
function countsOf(index: number, tallies: Tallies): RowCounts[] | null {
  const all = (tallies.get(index) ?? []).map(({ counts }) => counts);
  return all.length > 0 && all.every((each) => each !== null) ? all : null;
}

/**
 * Adds the rows of a broadcast dataset if no task has counted them. A task counts those rows when
 * it builds its broadcast table, and no task builds one if the join's other dataset is empty.
 */
function addUncountedRows(counts: RowCounts, { side, rows }: PassPlan['broadcasts'][number]): void {
  if (counts.tablesBuilt > 0 || counts.secondTablesBuilt > 0) return;
  if (side === 'left') counts.in += rows;
  else counts.secondIn += rows;
}

function summarize(
  { kind, name, where, sides }: ProgramOperator,
  counts: readonly RowCounts[],
): OperatorSummary {
  const firsts = counts.map((each) => sideOf(each.in, each.matched, each.tablesBuilt));
  const seconds = counts.map((each) =>
    sideOf(each.secondIn, each.secondMatched, each.secondTablesBuilt),
  );
  const rowsIn = sumOf(firsts, ({ rows }) => rows);
  const canReject = kind === 'read' || kind === 'tryMap';
  const droppedEarly = sumOf(counts, (each) => each.droppedEarly);
  return {
    kind,
    name,
    ...(where && { where }),
    rowsIn,
    rowsOut: canReject
      ? rowsIn - sumOf(counts, (each) => each.rejected)
      : sumOf(counts, (each) => each.out),
    ...(sides && {
      unmatched: sides.map((dataset, at) => ({
        dataset,
        rows: droppedEarly > 0 ? null : unmatchedOf(at === 0 ? firsts : seconds),
      })),
    }),
    ...(droppedEarly > 0 && { droppedEarly }),
  };
}

/** The rows of one dataset of a join in one pass. `matched` is null if it is unknown. */
interface Side {
  readonly rows: number;
  readonly matched: number | null;
}

/**
 * Corrects the counts of a dataset that was broadcast to several tasks. Each task has counted all
 * its rows, so the sum is divided by the number of tasks. Several tasks may have matched the same
 * row, so the matched rows are unknown.
 */
function sideOf(rows: number, matched: number, tablesBuilt: number): Side {
  return tablesBuilt > 1 ? { rows: rows / tablesBuilt, matched: null } : { rows, matched };
}

function unmatchedOf(passes: readonly Side[]): number | null {
  if (passes.some(({ matched }) => matched === null)) return null;
  return sumOf(passes, ({ rows, matched }) => rows - (matched ?? 0));
}

function sumOf<T>(items: readonly T[], valueOf: (item: T) => number): number {
  return items.reduce((sum, item) => sum + valueOf(item), 0);
}
