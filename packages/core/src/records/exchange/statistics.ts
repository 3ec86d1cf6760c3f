// The numbers that a task reports to the driver, and the names of their counters.
import type { Counters } from './names.ts';

/** The built-in counters that are shown to users together with their own counters. */
const PUBLIC_COUNTERS = {
  mapInputRecords: 'lisping.map_input_records',
  mapOutputRecords: 'lisping.map_output_records',
  combineInputRecords: 'lisping.combine_input_records',
  combineOutputRecords: 'lisping.combine_output_records',
  reduceInputGroups: 'lisping.reduce_input_groups',
  reduceInputRecords: 'lisping.reduce_input_records',
  reduceOutputRecords: 'lisping.reduce_output_records',
  /** The records and rows that `tryRead` and `tryMap` have rejected. */
  rejectedRecords: 'lisping.rejected_records',
  /** The records that `malformed: 'skip'` has skipped. */
  malformedRecords: 'lisping.malformed_records',
  /** The CSV records that were skipped because all their fields are blank. */
  blankRecords: 'lisping.blank_records',
  /** The CSV records that were skipped because they repeat the header. */
  repeatedHeaders: 'lisping.repeated_headers',
  /** The lines of CSV that `footerLines` has skipped. */
  footerLines: 'lisping.footer_lines',
  /** The CSV records that were skipped because they lie above the header. */
  titleRecords: 'lisping.title_records',
  invalidTextLines: 'lisping.invalid_utf8_lines',
  invalidTextFiles: 'lisping.invalid_utf8_files',
} as const;

/** The built-in counters that only the driver reads. */
export const PRIVATE_COUNTERS = {
  /**
   * The records that a dataset has read from the run's input. An input that is read several times
   * counts once.
   */
  inputRecords: 'lisping.input_records',
  /**
   * Those of `inputRecords` that were only counted, because of their partition or the statistics of
   * their row group.
   */
  skippedRecords: 'lisping.skipped_records',
  /** The memory that the output rows of the pass would take in a broadcast table. */
  tableBytes: 'lisping.table_bytes',
  /** Sums over the reduce tasks, of the squares and the cubes of their input in `LOAD_UNIT`s. */
  loadSquares: 'lisping.load_squares',
  loadCubes: 'lisping.load_cubes',
  /** The tasks of a trial that have stopped at their quota. */
  stoppedTasks: 'lisping.stopped_tasks',
  /**
   * The tasks of a trial that have given up before their quota, because they collected rows too
   * fast.
   */
  earlyTasks: 'lisping.early_tasks',
  /** The parts of files in which a task may have found no valid record. See `SuspectSlices`. */
  suspectSlices: 'lisping.suspect_slices',
  /** The rows for which a `tryMap` that knows their file has called its function. */
  triedRows: 'lisping.tried_rows',
  /** The parts of JSON files that lack a declared field, and have a `SimilarField`. */
  similarFields: 'lisping.similar_fields',
  /** The rows that the expectations have tested, if one of them has a `maxFailed`. */
  testedRows: 'lisping.tested_rows',
  /** The map tasks that have read `context.input` on CSV files whose header defines the columns. */
  tasksReadingFileName: 'lisping.reads_file_name',
} as const;

/** In records. A smaller reduce task reports no load, and the cube of a huge one stays exact. */
export const LOAD_UNIT = 50_000;

export type Statistic = keyof typeof PUBLIC_COUNTERS | keyof typeof PRIVATE_COUNTERS;

const COUNTERS: Record<Statistic, string> = { ...PUBLIC_COUNTERS, ...PRIVATE_COUNTERS };

/** What the tasks of a pass have counted. A statistic is absent if no task has reported it. */
export type PassStatistics = { readonly [Name in Statistic]?: number };

/** Returns the name of the counter in which a task reports a statistic. */
export function counterOf(statistic: Statistic): string {
  return COUNTERS[statistic];
}

/** Returns the statistics among the counters of a task or a pass. */
export function statisticsOf(counters: Counters): PassStatistics {
  const reported = Object.entries(COUNTERS).filter(([, name]) => name in counters);
  return Object.fromEntries(reported.map(([statistic, name]) => [statistic, counters[name]]));
}

/**
 * Returns the number of records that a pass has written: its reduce output, or if it is map-only
 * its map output.
 */
export function recordsWritten(counters: Counters): number {
  const { reduceOutputRecords, mapOutputRecords } = statisticsOf(counters);
  return reduceOutputRecords ?? mapOutputRecords ?? 0;
}

export const FAILED_ROWS_PREFIX = 'lisping.failed_rows.';

/**
 * Returns the name of the counter for the failures that an `expect()` has tolerated, given its
 * position among the counted operators of its pass. It is not one of the row counters, because
 * Hadoop has room for those of only a few operators.
 */
export function failedRowsCounterOf(position: number): string {
  return `${FAILED_ROWS_PREFIX}${position}`;
}
