// A partition function returns a reduce task that exists, and always the same one for a key.
// The output lines should also be those of a single reduce task.
import { ERRORS, quoteRecord, recordText, type AnyJob } from '@lisping/core';
import { isFromPartition } from '../../error-origin.ts';
import { counterexampleOf, findDifference, shrinkable } from '../../harness/difference.ts';
import { changesFinalLines } from '../../harness/downstream.ts';
import { encodedText, type Subject } from '../../harness/harness.ts';
import { shrink } from '../../harness/shrink.ts';
import {
  passed,
  property,
  reportHang,
  skipped,
  type Finding,
  type Property,
} from '../../properties/invariance.ts';
import { describeRecords, type InputRecord } from '../../records.ts';

const REDUCE_COUNTS = [1, 2, 3, 7, 16];

export const partition: Property = property('partition', (subject) => {
  const { job } = subject;
  if (subject.reduces === 0) return skipped('The job is map-only');
  // A job that sets `reduces` may rely on that number.
  const others = job.reduces === null ? REDUCE_COUNTS : [];
  const counts = [...new Set([subject.reduces, ...others])].sort((a, b) => a - b);
  if (job.partition === null) {
    if (counts.at(-1) === 1) return skipped('The job has one reduce task');
    const message = `Same output lines with ${[...new Set([1, ...counts])].join(', ')} reduce tasks`;
    return againstOneReduce(subject, counts) ?? passed(message);
  }
  for (const reduces of counts) {
    const shrunk = shrink(shrinkable(subject), (records) => violation(subject, records, reduces));
    if (shrunk === null) continue;
    const outputs = shrunk.failure.counterexample?.outputs ?? [];
    return {
      ...shrunk.failure,
      counterexample: { records: describeRecords(shrunk.records), outputs },
    };
  }
  const message = `Depends on the key alone; in range for ${counts.join(', ')} parts`;
  return againstOneReduce(subject, counts) ?? passed(message);
});

/**
 * Warns if several reduce tasks give other lines than one, as when each task emits its own maximum.
 */
function againstOneReduce(subject: Subject, counts: readonly number[]): Finding | null {
  const adapt = (job: AnyJob): AnyJob => ({ ...job, partition: null });
  const difference = findDifference(
    subject,
    (records) => {
      const one = { label: 'with 1 reduce task', splits: [records], reduces: 1, adapt };
      return counts
        .filter((reduces) => reduces > 1)
        .map((reduces) => [
          one,
          { label: `with ${reduces} reduce tasks`, splits: [records], reduces },
        ]);
    },
    (each) => each.kind !== 'order' && changesFinalLines(subject, each),
  );
  if (difference === null || difference === 'unstable') return null;
  return (
    reportHang(difference) ?? {
      status: 'warning',
      failsAs: 'LISPING_E_REDUCE_COUNT',
      message: ERRORS.LISPING_E_REDUCE_COUNT.title,
      hint: ERRORS.LISPING_E_REDUCE_COUNT.hint,
      counterexample: counterexampleOf(difference),
    }
  );
}

/** Maps the records in both directions, and calls `partition` twice for each pair. */
function violation(
  subject: Subject,
  records: readonly InputRecord[],
  reduces: number,
): Finding | null {
  const chosen = new Map<string, number>();
  const conflicts: Finding[] = [];
  const adapt = (job: AnyJob): AnyJob => ({
    ...job,
    reduce: () => {},
    reduceSetup: null,
    reduceCleanup: null,
    partition(key, partitions) {
      const keyBytes = encodedText(job.key, key);
      const result = job.partition!(key, partitions);
      const first = chosen.get(keyBytes) ?? result;
      chosen.set(keyBytes, first);
      const other = [result, job.partition!(key, partitions)].find(
        (n) => !Object.is(n + 0, first + 0),
      );
      if (other !== undefined && conflicts.length === 0)
        conflicts.push(conflict(key, first, other));
      return result;
    },
  });
  for (const split of [records, records.toReversed()]) {
    const { error } = subject.run({ splits: [split], reduces, adapt, combine: 'never' });
    if (error !== null && isFromPartition(error)) {
      return {
        status: 'failed',
        code: error.code,
        message: `With --reduces ${reduces}, ${error.message}`,
        hint: 'Return an integer from 0 to partitions - 1 for every key, as in `(hash >>> 0) % partitions`. If the job needs a fixed number of parts, set `reduces`.',
        ...(error.where && { where: error.where }),
      };
    }
  }
  return conflicts[0] ?? null;
}

function conflict(key: unknown, first: number, second: number): Finding {
  const output = (label: string, chosen: number) => ({ label, lines: [`partition ${chosen}`] });
  return {
    status: 'failed',
    code: 'LISPING_E_PARTITION',
    message: `partition() sends the key ${quoteRecord(recordText(key))} to different reduce tasks`,
    hint: 'Compute the partition from the key alone, without counters, random numbers or variables that map() sets. To spread a heavy key, add a suffix to it in map(), and merge the results in a second pass.',
    counterexample: {
      records: [],
      outputs: [output('one call', first), output('another call', second)],
    },
  };
}
