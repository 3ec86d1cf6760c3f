// A collector that sorts pairs into one segment per partition. Without a spiller it buffers them
// all and returns the segments. With one, it combines and spills whenever its buffer is full.
import { ByteWriter } from '../../bytes/byte-writer.ts';
import { isLispingError } from '../../errors/lisping-error.ts';
import { combineGroups } from './combine.ts';
import { createFoldTable } from './create-fold-table.ts';
import { PairEncoder } from './pair-encoder.ts';
import { PairWriter, type EncodedPairs } from './pair-writer.ts';
import { createPrinter } from '../printer.ts';
import { heldBytes, type RecordStore } from '../segment/record-store.ts';
import { splitByPartition, writeSegment } from '../segment/segment.ts';
import type { MapConfig } from '../config.ts';
import type { CollectorContext, Collector } from './collector.ts';
import { sortRecords } from '../segment/sort-records.ts';
import type { Spiller } from '../spill/spiller.ts';

/** The share of the budget for buffered pairs. The rest is headroom. */
const BUFFER_SHARE = 3 / 4;
/** The bytes per pair beyond `heldBytes`: spare and outgrown metadata, and the sort's arrays. */
const SORT_BYTES = 80;
/** Keeps the arena well below the 2 GiB that its offsets can address. */
const BUFFER_BYTES_MAX = 2 ** 30;
/** A buffer of this size grows to its limit in one step. */
const RESERVE_BYTES = 4 * 1024 * 1024;
/** Leaves room for the pair that crosses the limit. */
const RESERVE_SLACK = 9 / 8;

/**
 * Creates a collector that produces segments, or an output part if there are no reduce tasks.
 * `onRecord` is called with null before a spill, and with the current record's offset after it.
 */
export function createSortingCollector(
  config: MapConfig,
  shared: CollectorContext,
  spiller?: Spiller,
  onRecord?: (offset: number | null) => void,
): Collector {
  const { job, reduces } = config;
  if (reduces === 0) return mapOnlyCollector(config, shared);
  const encoder = new PairEncoder(job, reduces, shared.failures);
  const pairs = new PairWriter(encoder);
  const bufferBytes =
    spiller === undefined
      ? Number.POSITIVE_INFINITY
      : Math.min(spiller.memoryBytes * BUFFER_SHARE, BUFFER_BYTES_MAX);
  const sort = (store: RecordStore): Uint32Array[] =>
    splitByPartition(store, sortRecords(store), reduces);
  const write = (store: RecordStore): void => {
    try {
      spiller?.spill(store, sort(store));
    } catch (error) {
      throw isLispingError(error) ? shared.failures.record(error) : error;
    }
  };
  const spill = (flush: () => RecordStore): void => {
    // A job that catches the error of a spill must not sort the full buffer again on every emit.
    if (shared.failures.first !== null) throw shared.failures.first;
    onRecord?.(null);
    write(flush());
    onRecord?.(shared.position.offset);
  };
  const finish = (store: RecordStore): ReturnType<Collector['finish']> => {
    if (spiller !== undefined) {
      spiller.spill(store, sort(store));
      for (const each of new Set([store, pairs.store])) each.free();
      return { segments: [], part: null };
    }
    const segments = sort(store).map((order) => writeSegment(store, order));
    return { segments, part: null };
  };
  const { combine } = job;
  switch (combine.kind) {
    case 'fold': {
      const table = createFoldTable(job, combine.fold, encoder, { ...shared, onRecord });
      // Half of the buffer is left for the drained pairs, and for earlier tables that have not been
      // garbage collected yet.
      const bytesMax = bufferBytes / 2;
      // Waiting values give accumulators that are far larger than the table, so a drain may spill.
      const spillingPairs: EncodedPairs = {
        writeEncoded(key, start, end, value, partition) {
          if (heldBytes(pairs.store) > bytesMax) write(pairs.store);
          pairs.writeEncoded(key, start, end, value, partition);
        },
      };
      // A key may be in several drains, and `reduce` then merges its accumulators.
      const drain = (): RecordStore => {
        table.drain(spillingPairs);
        return pairs.store;
      };
      const check = (): void => {
        if (table.isFull(bytesMax)) spill(drain);
      };
      return {
        emit(key, value) {
          table.add(key, value);
          check();
        },
        emitRange: encoder.takesRanges
          ? (bytes, start, end, value) => {
              table.addRange(bytes, start, end, value);
              check();
            }
          : null,
        totalsSink: {
          tableBytes: bytesMax,
          write: (key, total) => pairs.write(key, total),
          spill: () => spill(drain),
        },
        finishWaiting: () => table.finishWaiting?.(drain),
        finish: () => finish(drain()),
      };
    }
    case 'function': {
      const combined = new PairWriter(encoder);
      const combining = { ...shared, job, encoder, combine: combine.combine };
      const combineBuffer = (): RecordStore => {
        combineGroups(combining, pairs.store, sortRecords(pairs.store), combined);
        pairs.store.clear();
        return combined.store;
      };
      return {
        // The combiner's output may be as large as its input, so each gets half of the buffer.
        ...bufferPairs(encoder, pairs, bufferBytes / 2, () => spill(combineBuffer)),
        finish: () => finish(combineBuffer()),
      };
    }
    case 'none':
      return {
        ...bufferPairs(encoder, pairs, bufferBytes, () => spill(() => pairs.store)),
        finish: () => finish(pairs.store),
      };
  }
}

/** Writes emitted pairs to `pairs`, and calls `onFull` when sorting them would need `bytesMax`. */
function bufferPairs(
  encoder: PairEncoder,
  pairs: PairWriter,
  bytesMax: number,
  onFull: () => void,
): Pick<Collector, 'emit' | 'emitRange'> {
  const { store } = pairs;
  let threshold = Number.isFinite(bytesMax) ? Math.min(bytesMax, RESERVE_BYTES) : bytesMax;
  const check = (): void => {
    if (heldBytes(store) + SORT_BYTES * store.count <= threshold) return;
    if (threshold === bytesMax) return onFull();
    // Doubling would copy the arena and leave as much garbage. Untouched pages cost no memory.
    store.arena.reserve(Math.ceil(bytesMax * RESERVE_SLACK) - store.arena.length);
    store.reserve(Math.ceil(bytesMax / SORT_BYTES));
    threshold = bytesMax;
  };
  return {
    emit(key, value) {
      pairs.write(key, value);
      check();
    },
    emitRange: encoder.takesRanges
      ? (bytes, start, end, value) => {
          pairs.writeRange(bytes, start, end, value);
          check();
        }
      : null,
  };
}

function mapOnlyCollector(config: MapConfig, shared: CollectorContext): Collector {
  const print = createPrinter(config, shared);
  const out = new ByteWriter();
  return {
    emit: (key, value) => print(out, key, value),
    emitRange: null,
    finish() {
      print.end?.(out);
      return { segments: [], part: out.take() };
    },
  };
}
