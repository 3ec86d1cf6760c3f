// The result of a submission: the driver's summary, with the applications that ran its passes.
import { assert, shellCommand, type Warning } from '@lisping/core';
import type { PassSummary, RunSummary } from '@lisping/runtime/driver';
import type { PartitionChanges, TableCommits } from '@lisping/storage/io';
import { WARNING_PREFIX } from '../streaming/reporter.ts';
import type { HdfsPart } from './output/parts.ts';
import type { Via } from './route.ts';
import type { PassPlace } from './pass-runner.ts';

/** One pass of a finished submission. */
export interface SubmittedPass extends PassSummary, PassPlace {}

/** The result of a successful `submit()`. */
export interface SubmitResult extends TableCommits, Omit<RunSummary, 'inputRecords' | 'passes'> {
  /** The output directory, as given in the options. */
  readonly output: string;
  /** How the job was submitted. */
  readonly via: Via;
  /**
   * The passes, in the order in which they ran. A single job is one pass, and a loop repeats its
   * passes.
   */
  readonly passes: readonly SubmittedPass[];
  /** The application ids of the passes that ran on YARN. */
  readonly applications: readonly string[];
  /**
   * The number of records that were read from the input, or null if Hadoop returned no counters.
   */
  readonly inputRecords: number | null;
  /** The files of the output, in order. */
  readonly parts: readonly HdfsPart[];
  /**
   * True if an earlier client of the same command had already committed. The result then describes
   * that client's run.
   */
  readonly isOfEarlierRun: boolean;
  /** Present if the output has partitions, or if `overwritePartitions` is set. */
  readonly partitions?: PartitionChanges | undefined;
  /** Present if a range of `overwritePartitions` has partitions without rows: the first 1,000. */
  readonly partitionsWithoutRows?: readonly string[] | undefined;
}

/** The members of a result that do not describe the output. */
export type SubmitSummary = Omit<
  SubmitResult,
  | 'output'
  | 'via'
  | 'parts'
  | 'partitions'
  | 'partitionsWithoutRows'
  | 'isOfEarlierRun'
  | keyof TableCommits
>;

/**
 * Adds to each pass of a summary whether it ran on YARN or on the client, and its application id.
 * `places` has one entry for each pass.
 */
export function withPlaces(summary: RunSummary, places: readonly PassPlace[]): SubmitSummary {
  const passes = summary.passes.map((pass, step) => {
    const place = places[step];
    assert(place !== undefined, 'every pass has run somewhere');
    return { ...pass, ...place };
  });
  const isCounted = summary.warnings.every(({ code }) => code !== 'LISPING_W_NO_COUNTERS');
  return {
    ...summary,
    passes,
    inputRecords: isCounted ? summary.inputRecords : null,
    warnings: summary.warnings.map((warning) => withLogsHint(warning, passes)),
    applications: applicationsOf(passes),
  };
}

function applicationsOf(passes: readonly SubmittedPass[]): string[] {
  return passes.flatMap(({ application }) => application ?? []);
}

/**
 * Adds `yarn logs` commands to the hint of a warning whose full description did not fit into
 * Hadoop's counters.
 */
function withLogsHint(warning: Warning, passes: readonly SubmittedPass[]): Warning {
  // Find the passes that can have logged the warning. A trial is a pass that measures one side of a
  // join. If it was abandoned, it has the same index as the pass of its join, but its warnings were
  // discarded.
  const ofPass = passes.filter(
    ({ index, round, trial }) =>
      index === (warning.pass?.index ?? 0) &&
      round === warning.pass?.round &&
      trial !== 'abandoned',
  );
  const commands = applicationsOf(ofPass).map(
    (application) =>
      `${shellCommand`yarn logs -applicationId ${application} | grep ${WARNING_PREFIX}`}`,
  );
  if (!warning.isSummary || commands.length === 0) return warning;
  return { ...warning, hint: `${warning.hint} For the locations, run ${commands.join(' and ')}.` };
}
