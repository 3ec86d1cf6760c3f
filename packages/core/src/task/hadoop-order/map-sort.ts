// Reproduces the order in which a Hadoop map task writes its pairs if it spills only once. Hadoop's
// metadata buffer grows backward, so its sort starts from the reverse of the emit order.
import { compareRanges } from '../../bytes/compare.ts';
import type { RecordStore } from '../segment/record-store.ts';
import { hadoopPairLength } from './ifile-length.ts';
import { hadoopSort } from './quick-sort.ts';
import { hadoopOrderError } from './error.ts';

const MEBIBYTE = 1024 * 1024;
/** The default mapreduce.task.io.sort.mb (100) times mapreduce.map.sort.spill.percent (0.8). */
const SPILL_BYTES = 80 * MEBIBYTE;
const PAIR_BYTES = 16; // metadata per pair, which shares the sort buffer

/** Returns the pair indices in Hadoop's order. Throws if Hadoop would spill more than once. */
export function sortInHadoopOrder(store: RecordStore, keyPrefix: number): Uint32Array {
  assertSingleSpill(store, keyPrefix);
  const { count } = store;
  const { bytes } = store.arena;
  const order = Uint32Array.from({ length: count }, (_, i) => count - 1 - i);
  hadoopSort(
    {
      compare(i, j) {
        const [a, b] = [order[i]!, order[j]!];
        const byPartition = store.partitionOf(a) - store.partitionOf(b);
        if (byPartition !== 0) return byPartition;
        return compareRanges(
          bytes,
          store.startOf(a),
          store.middleOf(a),
          bytes,
          store.startOf(b),
          store.middleOf(b),
        );
      },
      swap(i, j) {
        const moved = order[i]!;
        order[i] = order[j]!;
        order[j] = moved;
      },
    },
    0,
    count,
  );
  return order;
}

function assertSingleSpill(store: RecordStore, keyPrefix: number): void {
  let size = 0;
  for (let i = 0; i < store.count; i++) {
    size +=
      PAIR_BYTES +
      hadoopPairLength(
        keyPrefix + store.middleOf(i) - store.startOf(i),
        store.endOf(i) - store.middleOf(i),
      );
  }
  if (size < SPILL_BYTES) return;
  const megabytes = Math.ceil(size / MEBIBYTE);
  throw hadoopOrderError(
    `a map task emits ${megabytes} MiB, which by default Hadoop sorts in several spills`,
  );
}
