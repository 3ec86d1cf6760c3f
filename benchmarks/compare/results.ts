// The results of the comparison, as `compare.json` records them.
import { SUITES, type Suite } from './workloads.ts';

/**
 * The times of one run, in seconds. Only Spark has the last two: `startUp` is the part of `wall`
 * before it has a session, and `repeat` is the time of the same work when that session then does it
 * again.
 */
export type Run = Readonly<Record<'wall' | 'startUp' | 'repeat', number>>;

export interface Result {
  readonly contender: string;
  readonly runs: Run[];
  /** The reason why it has no time. */
  problem?: string;
}

/** The results of all contenders on one workload. */
export interface Comparison {
  readonly workload: string;
  readonly bytes: number;
  readonly results: readonly Result[];
}

/** The results of one suite, with the conditions under which they were measured. */
export interface Measurement {
  readonly suite: Suite;
  /** The day in UTC, as `YYYY-MM-DD`. */
  readonly day: string;
  readonly machine: string;
  readonly rounds: number;
  /** The scale factor, if the suite reads the tables of TPC-H. */
  readonly scale?: number;
  readonly comparisons: readonly Comparison[];
}

/** At most one measurement of each suite, in the order of `SUITES`. */
export type Report = readonly Measurement[];

/**
 * Returns the report with a new measurement of one suite. A machine's speed varies from day to day,
 * so a ratio of an old and a new time means nothing. The suite therefore keeps no old time, even of
 * a peer that the new measurement skipped.
 */
export function replaceSuite(report: Report, measurement: Measurement): Report {
  return SUITES.flatMap((suite) =>
    suite === measurement.suite ? [measurement] : report.filter((each) => each.suite === suite),
  );
}
