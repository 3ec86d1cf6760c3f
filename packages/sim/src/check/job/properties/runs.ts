// The job runs on its own input without an error. The other properties depend on this one.
import type { LispingError } from '@lisping/core';
import { isFromPartition, isFromReduce } from '../../error-origin.ts';
import type { Pair, Subject } from '../../harness/harness.ts';
import { shrink } from '../../harness/shrink.ts';
import { errorFinding } from '../../properties/errors.ts';
import { describeRecords, RECORDS_SHOWN_MAX, type InputRecord } from '../../records.ts';
import type { PropertyName, PropertyResult } from '../../result.ts';
import type { Sample } from '../sample.ts';

/** Some errors violate a more specific property. */
export function propertyOf(error: LispingError): PropertyName {
  if (isFromPartition(error)) return 'partition';
  return error.code === 'LISPING_E_COMBINE_KEY' ? 'combiner-types' : 'runs';
}

/**
 * Returns the result of the property `runs` for a sampled pass.
 *
 * @throws The job's error if the command is at fault, as with a missing parameter.
 */
export function runs({
  scanned,
  outcome,
  rejected,
  isWhole,
  isInputWhole,
}: Sample): PropertyResult {
  const base = { name: 'runs', pass: scanned.pass } as const;
  const error = outcome.error ?? rejected;
  if (error === null) {
    const message = `The job runs on ${isWhole ? 'all' : 'a sample'} of its input without an error`;
    return { ...base, status: 'passed', message };
  }
  if (error.exit !== 1) throw error;
  const records = describeRecords(causeOf(error, scanned));
  // Sampling itself can cause an error: an earlier pass may have given this one totals that are too
  // low, or `reduce` may have received only some of a key's values.
  const mayBeIncomplete = !isInputWhole || (!isWhole && isFromReduce(error));
  return { ...base, name: propertyOf(error), ...errorFinding(error, records, { mayBeIncomplete }) };
}

/** Returns the fewest records that cause an error, or none if it belongs to no record or key. */
function causeOf(error: LispingError, subject: Subject): readonly InputRecord[] {
  const { record: at, code, message } = error;
  if (at === undefined) return [];
  const found = subject.records.filter(
    ({ file, offset }) => file === at.input && offset === at.offset,
  );
  const bytes = Buffer.from(at.text).toString('latin1');
  const hasKey = ({ keyBytes }: Pair): boolean => keyBytes === bytes;
  const suspects =
    found.length > 0 ? found : subject.records.filter((each) => subject.pairsOf(each).some(hasKey));
  // Do not shrink the input of a job that hangs, since each failing candidate would wait for the
  // timeout.
  if (code === 'LISPING_E_TASK_STUCK') return suspects.slice(0, RECORDS_SHOWN_MAX);
  const shrunk = (records: readonly InputRecord[]): readonly InputRecord[] | undefined =>
    shrink(
      { records, onProgress: (left) => subject.progress({ kind: 'shrinking', records: left }) },
      (candidate) =>
        subject.run({ splits: [candidate] }).error?.message === message ? true : null,
    )?.records;
  // The error may also depend on state that earlier records have left.
  return shrunk(suspects) ?? shrunk(subject.records) ?? suspects.slice(0, RECORDS_SHOWN_MAX);
}
