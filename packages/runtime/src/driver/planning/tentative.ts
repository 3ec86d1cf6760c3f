// Tentative passes. A remote CSV file whose fields may contain line breaks is slow to scan for the
// ends of its records. The driver first divides it without a scan, and each task starts at the next
// line. If that line starts within quotes, the preceding task fails. The driver then scans the
// file, and repeats the pass if a cut was wrong.
//
// Most files have no quoted line break, so the risk usually pays. A pass that succeeds has had
// exactly the splits of a scan. The first task starts at a record. If a task starts at a record and
// its last line break is within quotes, it ends with an open quote, and fails. Otherwise the next
// task starts at a record too. That matters because each split may become a part, and all hosts
// must write the same parts.
//
// The argument fails for an option that could swallow the open quote, such as `relaxQuotes` or
// `malformed: 'skip'`, so such a file is not divided. In a pass that is then discarded, the user's
// functions may be called with wrong records.
import {
  isLispingError,
  isUrl,
  type ErrorCode,
  type LispingError,
  type PassOutline,
} from '@lisping/core';
import { MEMORY, type FileRef } from '@lisping/storage/io';
import type { PassPlan, PassResult } from '../engine.ts';
import type { ResolvedInputs } from '../inputs/inputs.ts';

/**
 * The size above which a file may be divided. A smaller block size lowers it, and `--split-bytes`
 * replaces it.
 */
const DIVIDED_BYTES_MIN = 4 * 1024 * 1024;
/**
 * The errors that have exit code 1, like a failed task, but that a badly placed split cannot have
 * caused.
 */
const NOT_OF_A_TASK: readonly ErrorCode[] = ['LISPING_E_CANCELLED', 'LISPING_E_OUTPUT_TAKEN'];

/** The result of a tentative pass in which a task has failed. */
export const DISCARDED: PassResult = { parts: [], counters: {}, isDiscarded: true };

/** Returns true if this is the error of a task in a tentative pass. */
export function isDiscardable({ isTentative }: PassPlan, error: unknown): error is LispingError {
  return (
    isTentative === true &&
    isLispingError(error) &&
    error.exit === 1 &&
    !NOT_OF_A_TASK.includes(error.code)
  );
}

export function isRemote({ location }: FileRef): boolean {
  return isUrl(location) && !location.startsWith(MEMORY);
}

/**
 * Returns the names of the inputs that have a file which may be divided tentatively. Each causes at
 * most one discarded pass in a run.
 */
export function tentativeInputsOf(
  passes: readonly PassOutline[],
  { files }: Pick<ResolvedInputs, 'files'>,
  splitBytes: number | null,
): Set<string> {
  const isLarge = ({ size, blockSize = Infinity }: FileRef): boolean =>
    size > (splitBytes ?? Math.min(blockSize, DIVIDED_BYTES_MIN));
  const names = passes
    .filter(({ independentOfSplits }) => independentOfSplits)
    .flatMap(({ inputs }) => inputs)
    .flatMap(({ splitting, origin }) => (splitting === 'scan' ? (origin?.input ?? []) : []));
  return new Set(
    names.filter((name) => files.get(name)?.some((file) => isRemote(file) && isLarge(file))),
  );
}
