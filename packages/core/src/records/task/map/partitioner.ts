// Assigns keys to reduce tasks, using the job's `partition` function or Hadoop's hash.
import { hashKey, partitionOfHash } from '../../bytes/hash.ts';
import { describeValue } from '../../errors/describe.ts';
import { LispingError } from '../../errors/lisping-error.ts';
import type { AnyJob } from '../../job/any-job.ts';
import type { FailureTracker } from '../failure-tracker.ts';

/** Returns the partition of a key, which is given both as emitted and as encoded bytes. */
export type Partitioner = (key: unknown, bytes: Uint8Array, start: number, end: number) => number;

/** Creates a job's partitioner. Without a `partition` function, it uses only the encoded bytes. */
export function createPartitioner(
  job: AnyJob,
  reduces: number,
  failures: FailureTracker,
): Partitioner {
  const { partition } = job;
  if (partition !== null) return (key) => callPartition(partition, key, reduces, failures);
  if (reduces === 1) return () => 0;
  const seed = job.sortValues ? 0 : 1; // on Hadoop, sortValues uses KeyFieldBasedPartitioner
  return (_key, bytes, start, end) => partitionOfHash(hashKey(bytes, start, end, seed), reduces);
}

function callPartition(
  partition: (key: unknown, partitions: number) => number,
  key: unknown,
  reduces: number,
  failures: FailureTracker,
): number {
  let chosen: unknown;
  try {
    chosen = partition(key, reduces);
  } catch (cause) {
    throw failures.threw('partition', cause);
  }
  if (typeof chosen === 'number' && Number.isInteger(chosen) && chosen >= 0 && chosen < reduces) {
    return chosen + 0;
  }
  const message = `partition() returned ${describeValue(chosen)} for key ${describeValue(key)}`;
  const hint = `Return an integer from 0 to partitions - 1, which is ${reduces - 1} in this run.`;
  throw failures.record(new LispingError('LISPING_E_PARTITION', message, { hint }));
}
