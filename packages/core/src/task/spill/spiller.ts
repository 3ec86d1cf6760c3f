// The output side of a map attempt with bounded memory. A full buffer is sorted and spilled as one
// run per partition. The last buffer is merged from memory, so output that fits is written only once.
import { ByteWriter } from '../../bytes/byte-writer.ts';
import type { TaskConfig } from '../config.ts';
import type { RecordStore } from '../segment/record-store.ts';
import { pairSize, putPair, type Segment, type SegmentSource } from '../segment/segment.ts';
import { sortRecords } from '../segment/sort-records.ts';
import { recordsIn, type RunMerger } from './run-merger.ts';
import { writeSegment, type SegmentInfo, type StoredSegment } from './stored-segment.ts';

/** The sorted pairs of one partition in the buffer. */
interface BufferedRun {
  readonly source: SegmentSource;
  readonly records: number;
}

/** Spills a collector's buffers, and writes the attempt's segments. */
export class Spiller {
  /** The index of the segments that have been written. */
  readonly segments: SegmentInfo[] = [];
  /** The number of buffers that have been spilled. */
  spills = 0;
  readonly memoryBytes: number;
  readonly #merger: RunMerger;
  readonly #write: (chunk: Uint8Array) => void;
  readonly #spilled: StoredSegment[][]; // by partition, then in emit order
  readonly #out = new ByteWriter(); // shared, since partitions are written one at a time

  constructor({ reduces }: TaskConfig, merger: RunMerger, write: (chunk: Uint8Array) => void) {
    this.memoryBytes = merger.memoryBytes;
    this.#merger = merger;
    this.#write = write;
    this.#spilled = Array.from({ length: reduces }, () => []);
  }

  /** Moves the pairs of `store` to the scratch file. */
  spill(store: RecordStore): void {
    this.#sort(store).forEach(({ source, records }, partition) => {
      if (records > 0) this.#spilled[partition]!.push(this.#merger.store(source, records));
    });
    store.clear();
    this.spills++;
  }

  /** Writes each partition's segment, by merging its spilled runs with the pairs of `store`. */
  finish(store: RecordStore): void {
    const merger = this.#merger;
    this.#sort(store).forEach(({ source, records }, partition) => {
      const runs = merger.narrow(this.#spilled[partition]!);
      const merged = merger.merge([...merger.open(runs), source]);
      this.segments.push(writeSegment(merged, recordsIn(runs) + records, this.#write));
    });
  }

  /** Writes segments that were built in memory, instead of calling `finish`. */
  finishWith(segments: readonly Segment[]): void {
    for (const { bytes, ...info } of segments) {
      this.#write(bytes);
      this.segments.push({ ...info, length: bytes.length });
    }
  }

  /** Returns one run per partition. */
  #sort(store: RecordStore): BufferedRun[] {
    const order = sortRecords(store);
    const counts = new Uint32Array(this.#spilled.length);
    for (let pair = 0; pair < store.count; pair++) counts[store.partitions[pair]!]!++;
    let end = 0;
    return Array.from(counts, (records) => {
      end += records;
      return { source: this.#sourceOf(store, order.subarray(end - records, end)), records };
    });
  }

  #sourceOf(store: RecordStore, order: Uint32Array): SegmentSource {
    const out = this.#out;
    const chunkBytes = this.#merger.chunkBytes(1);
    let at = 0;
    return {
      next() {
        if (at === order.length) return null;
        out.length = 0;
        while (at < order.length && out.length < chunkBytes) {
          const pair = order[at++]!;
          out.reserve(pairSize(store, pair));
          out.length = putPair(out.bytes, out.view, out.length, store, pair);
        }
        return out.bytes.subarray(0, out.length);
      },
    };
  }
}
