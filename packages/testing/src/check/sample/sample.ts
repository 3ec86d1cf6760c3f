// Samples the input of a pass in two steps. It scans a bounded part of the input, on which the job
// runs once, and selects a smaller part of that, on which the properties run the job many times.
import { sumCounters, type LispingError } from '@lisping/core';
import {
  createSubject,
  encodedText,
  type Outcome,
  type Subject,
  type SubjectOptions,
} from '../harness.ts';
import type { InputRecord } from '../records.ts';
import { readRecords, spread, type SampledFile } from './read.ts';
import { select, survey } from './select.ts';

/** The limits of the scan. */
const SCAN = { records: 100_000, bytes: 2 * 1024 * 1024, pairs: 500_000 };
/** How often records are removed from a selection on which `reduce` throws. */
const PRUNINGS_MAX = 4;

export interface Sample {
  /** The pass on all the records that were read, which are spread evenly over the input. */
  readonly scanned: Subject;
  /** Whether the scanned records are all that the pass would get in a real run. */
  readonly isWhole: boolean;
  /** The run on the scanned records. Unless they are whole, it skips the `rejected` keys. */
  readonly outcome: Pick<Outcome, 'parts' | 'counters' | 'error'>;
  /** The first error of `reduce` on a key that may only lack some of its records. */
  readonly rejected: LispingError | null;
  /** The pass on the records for the properties, on which it runs without an error. */
  readonly selected: Subject;
}

/** `isInputWhole` is false if the files are the output of a pass that ran on part of its input. */
export function samplePass(
  options: Omit<SubjectOptions, 'records'>,
  files: readonly SampledFile[],
  isInputWhole: boolean,
): Sample {
  const subjectOf = (records: readonly InputRecord[]): Subject =>
    createSubject({ ...options, records });
  const reading = readRecords(options.job, files, SCAN, (share) =>
    options.progress({ kind: 'sampling', share }),
  );
  let scanned = subjectOf(reading.records);
  let surveyed = survey(scanned, SCAN.pairs);
  if (surveyed.error === null && surveyed.pairs > SCAN.pairs) {
    const count = Math.ceil((reading.records.length * SCAN.pairs) / surveyed.pairs);
    scanned = subjectOf(spread(reading.records, count));
    surveyed = survey(scanned, Infinity);
  }
  const isWhole = isInputWhole && reading.isWhole && scanned.records === reading.records;
  const failed = (error: LispingError): Sample => {
    const outcome = { parts: [], counters: {}, error };
    return { scanned, isWhole, outcome, rejected: null, selected: scanned };
  };
  if (surveyed.error !== null) return failed(surveyed.error);

  const strict = scanned.run({ splits: [scanned.records] });
  const rejected = !isWhole && isReduceError(strict.error) ? strict.error : null;
  const outcome = rejected === null ? strict : runLeniently(scanned).outcome;
  if (outcome.error !== null) return failed(outcome.error);
  const chosen = select(scanned.records, surveyed);
  const selected =
    chosen === scanned.records && rejected === null ? scanned : prune(subjectOf(chosen));
  if (selected === null && rejected !== null) return failed(rejected);
  const counters = sumCounters([reading.counters, outcome.counters]);
  return {
    scanned,
    isWhole,
    outcome: { parts: outcome.parts, counters, error: null },
    rejected,
    selected: selected ?? scanned,
  };
}

function isReduceError(error: LispingError | null): boolean {
  return error?.code === 'LISPING_E_REDUCE_THREW';
}

/** Runs the pass, and skips the keys for which `reduce` throws. */
function runLeniently(subject: Subject): { outcome: Outcome; rejectedKeys: Set<string> } {
  const rejectedKeys = new Set<string>();
  const outcome = subject.run({
    splits: [subject.records],
    adapt: (job) => ({
      ...job,
      reduce: (key, values, emit, context) => {
        try {
          job.reduce?.(key, values, emit, context);
        } catch {
          rejectedKeys.add(encodedText(job.key, key));
        }
      },
    }),
  });
  return { outcome, rejectedKeys };
}

/** Removes the keys that `reduce` rejects, such as half of a join. Returns null if none is left. */
function prune(subject: Subject, rounds = PRUNINGS_MAX): Subject | null {
  const { outcome, rejectedKeys } = runLeniently(subject);
  if (outcome.error !== null) return null;
  if (rejectedKeys.size === 0) return subject;
  const records = subject.records.filter((record) =>
    subject.pairsOf(record).every(({ keyBytes }) => !rejectedKeys.has(keyBytes)),
  );
  if (records.length === 0 || rounds === 0) return null;
  return prune(createSubject({ ...subject, records }), rounds - 1);
}
