// The rows into and out of the operators of a dataset. A task reports them as counters, which name
// an operator by its position among the counted operators of its pass.
//
// For example, `lisping.rows.2.out` counts the rows that leave the third counted operator.
import type { SourceRef } from '../errors/lisping-error.ts';
import type { Counters } from './names.ts';

/** An operator of a dataset. */
export interface ProgramOperator {
  readonly kind: 'read' | 'tryMap' | 'filter' | 'join' | 'grouping' | 'expect' | 'other';
  /** The display name, such as `join sales with shops on shop`. */
  readonly name: string;
  /** The stack trace of the call that defined the operator. */
  readonly site: string;
  /** The place of that call. Present once the host of a job file has looked it up. */
  readonly where?: SourceRef | undefined;
  /**
   * For a join: the names of the datasets whose unmatched rows matter. That is always the first,
   * and may be the second.
   */
  readonly sides?: readonly string[];
  /** For a read, and a `tryMap` whose rows come from one: the name of its input. */
  readonly input?: string;
  /** True if a `maxRejected` limits its rejected rows. */
  readonly hasLimit?: boolean;
  /** That limit, if the counts can spare the pass that gives its verdict. */
  readonly rejectionLimit?: { readonly fraction: number; readonly verdictPass: number } | undefined;
  /** True for a `tryRead` or `tryMap` of which the program uses only the rejected rows. */
  readonly usesOnlyRejected?: boolean;
}

/** What one task has counted for one operator. */
export class RowCounts {
  /** For a join, the rows of its first dataset. */
  in = 0;
  out = 0;
  rejected = 0;
  /** The rows of the first dataset of a join that have a match. */
  matched = 0;
  /**
   * 1 if the task has built a broadcast table of the first dataset. The sum over a pass says how
   * often its rows were counted.
   */
  tablesBuilt = 0;
  /** The next three counts are the same for the second dataset of a join. */
  secondIn = 0;
  secondMatched = 0;
  secondTablesBuilt = 0;
  /**
   * The rows that a reader of Parquet or ORC has dropped for several operators at once, one of
   * which is this. The other counts lack them.
   */
  droppedEarly = 0;
}

const PREFIX = 'lisping.rows.';
const LOST = 'lost';
const NAMES = Object.keys(new RowCounts()) as (keyof RowCounts)[];

/** The counts whose counters have other names, which journals and the logs of `--resume` store. */
const STORED_NAMES: Partial<Record<keyof RowCounts, string>> = {
  tablesBuilt: 'builds',
  secondTablesBuilt: 'secondBuilds',
};

function counterName(position: number, count: keyof RowCounts): string {
  return `${PREFIX}${position}.${STORED_NAMES[count] ?? count}`;
}

export function isRowCounter(name: string): boolean {
  return name.startsWith(PREFIX);
}

/** Returns the counters that report the counts of the operator at a position. */
export function rowCountersOf(position: number, counts: RowCounts): [name: string, n: number][] {
  return NAMES.filter((name) => counts[name] !== 0).map((name) => [
    counterName(position, name),
    counts[name],
  ]);
}

/**
 * Returns the counts of a pass's `operators`, by position. The list ends before the first operator
 * for whose counts a task has had no room.
 */
export function rowCountsIn(counters: Counters, operators: number): RowCounts[] {
  const all: RowCounts[] = [];
  for (let position = 0; position < operators; position++) {
    if (`${PREFIX}${position}.${LOST}` in counters) break;
    const counts = new RowCounts();
    for (const name of NAMES) counts[name] = counters[counterName(position, name)] ?? 0;
    all.push(counts);
  }
  return all;
}

/**
 * Fits a task's row counters into Hadoop's limit on counters. It keeps at most `room` of them, and
 * only those of the first `operatorsMax` operators. If it leaves out any, one more counter names
 * the first operator whose counts are lost.
 */
export function limitRowCounters(counters: Counters, room: number, operatorsMax: number): Counters {
  const positionOf = (name: string): number => Number.parseInt(name.slice(PREFIX.length), 10);
  const used = Object.keys(counters)
    .filter(isRowCounter)
    .map(positionOf)
    .sort((a, b) => a - b);
  const firstLost = Math.min(operatorsMax, used[Math.max(0, room)] ?? Infinity);
  if (used.every((position) => position < firstLost)) return counters;
  const kept = Object.entries(counters).filter(
    ([name]) => !isRowCounter(name) || positionOf(name) < firstLost,
  );
  return { ...Object.fromEntries(kept), [`${PREFIX}${firstLost}.${LOST}`]: 1 };
}
