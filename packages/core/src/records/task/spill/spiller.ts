// Writes the output of a map attempt with bounded memory: one run per partition for each buffer.
//
// A run is a sorted sequence of pairs. A task that spills three buffers for two partitions writes
// up to six runs, one after another. The segment of a partition is the list of its runs.
//
// The combiner runs once per spill, so the bytes of a segment depend on the task's memory budget,
// although the job's output does not. The primary compares the checksums of a map's attempts, so
// all replicas must use the same budget.
import { ByteWriter } from '../../bytes/byte-writer.ts';
import type { RecordStore } from '../segment/record-store.ts';
import { appendPairs } from '../segment/segment.ts';
import {
  mergeLimits,
  writeRun,
  type BlockHost,
  type RunExtent,
  type SegmentInfo,
} from './stored-run.ts';

/** What a spiller needs from the host of its attempt. See `BoundedHost`. */
interface SpillHost extends BlockHost {
  readonly memoryBytes: number;
  readonly write: (block: Uint8Array) => void;
}

/** Appends runs to the attempt's output, and keeps their index. */
export class Spiller {
  readonly memoryBytes: number;
  /** The index of what has been written, by partition. */
  readonly segments: (SegmentInfo & { readonly runs: RunExtent[] })[];
  /** The number of buffers that have been written. */
  buffers = 0;
  readonly #host: SpillHost;
  readonly #out = new ByteWriter();
  #offset = 0;

  constructor(reduces: number, host: SpillHost) {
    this.memoryBytes = host.memoryBytes;
    this.#host = host;
    this.segments = Array.from({ length: reduces }, () => ({ runs: [], checksum: 0 }));
  }

  /**
   * Writes the pairs of `store`, and empties it. Each partition lists its pairs in sorted order.
   */
  spill(store: RecordStore, partitions: readonly Uint32Array[]): void {
    const { crc32, write } = this.#host;
    const { blockBytes } = mergeLimits(this.memoryBytes);
    const out = this.#out;
    partitions.forEach((order, partition) => {
      const segment = this.segments[partition]!;
      let { checksum } = segment;
      let at = 0;
      const fill = (): void => {
        while (at < order.length && out.length < blockBytes)
          at = appendPairs(out, blockBytes, store, order, at);
      };
      const length = writeRun(out, this.#host, fill, (block) => {
        checksum = crc32(block, checksum);
        write(block);
      });
      if (length > 0) segment.runs.push({ offset: this.#offset, length });
      this.#offset += length;
      Object.assign(segment, { checksum });
    });
    store.clear();
    this.buffers++;
  }
}
