// Sorts the partitions of a map task in Hadoop's order, and computes their IFile lengths.
import type { AnyJob } from '../../job/any-job.ts';
import type { RecordStore } from '../segment/record-store.ts';
import { splitByPartition } from '../segment/segment.ts';
import type { SortedPartition } from '../spill/spiller.ts';
import { EMPTY_LENGTH, hadoopPairLength, keyPrefixLength } from './ifile-length.ts';
import { sortInHadoopOrder } from './map-sort.ts';

/** Returns one entry per partition. Throws if Hadoop would spill more than once. */
export function hadoopOrderedPartitions(
  store: RecordStore,
  job: AnyJob,
  reduces: number,
): SortedPartition[] {
  const prefix = keyPrefixLength(job, reduces);
  const lengthOf = (pair: number): number => {
    const middle = store.middleOf(pair);
    return hadoopPairLength(prefix + middle - store.startOf(pair), store.endOf(pair) - middle);
  };
  return splitByPartition(store, sortInHadoopOrder(store, prefix), reduces).map((order) => ({
    order,
    hadoopLength: order.reduce((sum, pair) => sum + lengthOf(pair), EMPTY_LENGTH),
  }));
}
