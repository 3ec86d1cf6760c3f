// Samples the input of a pass in two steps. It scans a bounded part of the input, on which the job
// runs once, and selects a smaller part of that, on which the properties run the job many times.
//
// For example, of a million short lines it scans up to 100,000, and selects about 5,000 of those.
// That is the first sample. If the job passes on it, larger ones follow (`growing-sample.ts`).
import { sumCounters, type Counters, type LispingError } from '@lisping/core';
import type { FileRef, OpenFile } from '@lisping/storage/io';
import { isOutOfBudget, type Budget } from '../budget.ts';
import { isFromReduce } from '../error-origin.ts';
import {
  createSubject,
  encodedText,
  type Outcome,
  type Subject,
  type SubjectOptions,
} from '../harness/harness.ts';
import { readRecords, spread, type SampleRead } from '../harness/read.ts';
import { RECORDS_MIN, select, survey, type SampleLimits, type Survey } from './select.ts';

const FIRST_SAMPLE: SampleLimits = { records: 5000, bytes: 256 * 1024, pairs: 20_000 };
const FIRST_SCAN: SampleLimits = { records: 100_000, bytes: 2 * 2 ** 20, pairs: 500_000 };
const FIRST_FILES = 1000;
/** The records of a sample are held in memory, so a later sample stays within these limits. */
export const RECORDS_MAX = 200_000;
const LARGEST: SampleLimits = { records: RECORDS_MAX, bytes: 64 * 2 ** 20, pairs: 2_000_000 };
/** How often records are removed from a selection on which `reduce` throws. */
const PRUNINGS_MAX = 4;
/** A scan that takes more than this share of the time is repeated on far fewer records. */
const SCAN_SHARE = 1 / 4;
const SLOW_JOB_DIVISOR = 32;
/** The number of runs to reserve time for. Testing all properties takes about half as many. */
const RUNS_PER_PASS = 100;
const SLOW_RUN_MS = 20;
const SLOW_RECORD_MS = 0.1;

export type SampleSize =
  /** `scale` multiplies the limits of the scan. */
  | { readonly kind: 'first'; readonly scale: number }
  /** The numbers of records to scan and to select. */
  | { readonly kind: 'later'; readonly scanned: number; readonly selected: number }
  | { readonly kind: 'all' };

export interface SampleOptions extends Omit<SubjectOptions, 'records'> {
  readonly size: SampleSize;
  /**
   * The time for the pass. A slow job gets a smaller first sample. For a later one, running out of
   * time is an error that `isOutOfBudget`. [default: no limit]
   */
  readonly budget?: Budget | undefined;
  /** Opens the input files. */
  readonly open: OpenFile;
}

export interface Sample {
  /** The pass on all the records that were read, which are spread evenly over the input. */
  readonly scanned: Subject;
  /** Whether the scanned records are all that the pass would get in a real run. */
  readonly isWhole: boolean;
  /** False if it reads the output of a pass that ran on part of its input. */
  readonly isInputWhole: boolean;
  /** The run on the scanned records. Unless they are whole, it skips the `rejected` keys. */
  readonly outcome: Pick<Outcome, 'parts' | 'counters' | 'error'>;
  /** The first error of `reduce` on a key that may only lack some of its records. */
  readonly rejected: LispingError | null;
  /** The pass on the records for the properties, on which it runs without an error. */
  readonly selected: Subject;
  /**
   * The number of records that were chosen for the properties, or Infinity if those are all that
   * the pass has got. It includes the records of the keys that `reduce` rejects.
   */
  readonly chosen: number;
}

/** The records that were read, and what `map` emits for them. */
interface Scan {
  readonly subject: Subject;
  readonly survey: Survey;
  /** The counters of the input format. */
  readonly counters: Counters;
  /** Whether any record of the files was left out. */
  readonly hasGaps: boolean;
}

/** `isInputWhole` is false if the files are the output of a pass that ran on part of its input. */
export function samplePass(
  options: SampleOptions,
  files: readonly FileRef[],
  isInputWhole: boolean,
): Sample {
  const limits = scanLimits(options.size);
  const onShare = (share: number): void => options.progress({ kind: 'sampling', share });
  const isFirst = options.size.kind === 'first';
  let sampleRead = readRecords(options, files, limits, onShare);
  for (;;) {
    const canShrink = sampleRead.records.length > RECORDS_MIN;
    const budget = canShrink ? options.budget?.part(isFirst ? SCAN_SHARE : 1) : undefined;
    const subject = createSubject({ ...options, records: sampleRead.records });
    subject.history.budget = budget;
    try {
      return sampleOf(options, surveyed(subject, sampleRead, limits.pairs), isInputWhole);
    } catch (error) {
      if (!isOutOfBudget(error) || !isFirst) throw error;
    } finally {
      subject.history.budget = undefined;
    }
    const count = Math.max(RECORDS_MIN, Math.floor(sampleRead.records.length / SLOW_JOB_DIVISOR));
    sampleRead = { ...sampleRead, records: spread(sampleRead.records, count), isWhole: false };
  }
}

function scanLimits(size: SampleSize): SampleLimits & { readonly files: number } {
  if (size.kind === 'later') return { ...LARGEST, records: size.scanned, files: size.scanned };
  const scale = size.kind === 'first' ? size.scale : Infinity;
  const { records, bytes, pairs } = FIRST_SCAN;
  return {
    records: scale * records,
    bytes: scale * bytes,
    pairs: scale * pairs,
    files: scale * FIRST_FILES,
  };
}

/** Returns the size of a sample that selects more records than an earlier one has. */
export function laterSize(scannedBefore: number, selected: number): SampleSize {
  // Selecting among more records finds more keys that several records share.
  const scanned = Math.max(scannedBefore, Math.min(2 * selected, RECORDS_MAX));
  return { kind: 'later', scanned, selected: Math.min(selected, RECORDS_MAX) };
}

function sampleOf(options: SampleOptions, scan: Scan, isInputWhole: boolean): Sample {
  const scanned = scan.subject;
  const isWhole = isInputWhole && !scan.hasGaps;
  const failed = (error: LispingError): Sample => {
    const outcome = { parts: [], counters: {}, error };
    return {
      scanned,
      isWhole,
      isInputWhole,
      outcome,
      rejected: null,
      selected: scanned,
      chosen: 0,
    };
  };
  if (scan.survey.error !== null) return failed(scan.survey.error);

  const run = options.budget?.part(1);
  const { outcome, rejected } = runScanned(scanned, isWhole);
  if (outcome.error !== null) return failed(outcome.error);

  const { size } = options;
  const records =
    size.kind === 'all'
      ? scanned.records
      : select(scanned.records, scan.survey, selectionLimits(size, run, scanned.records.length));
  const isRunnable = records === scanned.records && rejected === null;
  const selected = isRunnable ? scanned : prune(createSubject({ ...scanned, records }));
  // If `reduce` rejects every key, nothing is left to test.
  if (selected === null && rejected !== null) return failed(rejected);
  const counters = sumCounters([scan.counters, outcome.counters]);
  return {
    scanned,
    isWhole,
    isInputWhole,
    outcome: { parts: outcome.parts, counters, error: null },
    rejected,
    selected: selected ?? scanned,
    chosen: records === scanned.records && !scan.hasGaps ? Infinity : records.length,
  };
}

/**
 * Returns the limits of a selection. A first one has only the records that the properties have time
 * for, given what one `run` on the scanned records has spent.
 */
function selectionLimits(size: SampleSize, run: Budget | undefined, scanned: number): SampleLimits {
  if (size.kind === 'later') return { ...LARGEST, records: size.selected };
  if (run === undefined) return FIRST_SAMPLE;
  run.meter.read();
  // Only a slow job's first sample depends on the measured time. Otherwise the same seed always
  // gives the same one.
  const isSlow = run.spent > SLOW_RUN_MS && run.spent / scanned > SLOW_RECORD_MS;
  const affordable = isSlow ? (scanned * run.left) / (RUNS_PER_PASS * run.spent) : Infinity;
  return { ...FIRST_SAMPLE, records: Math.min(FIRST_SAMPLE.records, affordable) };
}

/** Whether the properties get every record that the pass would get in a real run. */
export function selectsAll({ isWhole, scanned, selected }: Sample): boolean {
  return isWhole && selected.records === scanned.records;
}

/** Maps the records that were read, and thins them out if they give too many pairs. */
function surveyed(
  subject: Subject,
  { records, counters, isWhole }: SampleRead,
  pairsMax: number,
): Scan {
  const first = survey(subject, pairsMax);
  // This was the job's first run, with which the property `state` compares later ones.
  for (const { record, pairs } of first.mapped) subject.history.firstPairs.set(record, pairs);
  if (first.error !== null || first.pairs <= pairsMax)
    return { subject, survey: first, counters, hasGaps: !isWhole };
  const count = Math.ceil((records.length * pairsMax) / first.pairs);
  const thinned = createSubject({ ...subject, records: spread(records, count) });
  const hasGaps = !isWhole || count < records.length;
  return { subject: thinned, survey: survey(thinned, Infinity), counters, hasGaps };
}

/**
 * Runs the pass. On part of its input, `reduce` may reject keys that lack some of their records.
 */
function runScanned(
  subject: Subject,
  isWhole: boolean,
): { outcome: Outcome; rejected: LispingError | null } {
  const outcome = subject.run({ splits: [subject.records] });
  if (isWhole || !isFromReduce(outcome.error)) return { outcome, rejected: null };
  return { outcome: runLeniently(subject).outcome, rejected: outcome.error };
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
