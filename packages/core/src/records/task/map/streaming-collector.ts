// A collector that streams pairs to a host that does its own sorting. It buffers only for the
// combiner, up to the host's limit.
import { ByteWriter } from '../../bytes/byte-writer.ts';
import { combineGroups } from './combine.ts';
import { createFoldTable } from './create-fold-table.ts';
import type { StreamingOutput } from './streaming-output.ts';
import { PairEncoder } from './pair-encoder.ts';
import { PairLineWriter } from './pair-line-writer.ts';
import { PairWriter } from './pair-writer.ts';
import { createPrinter } from '../printer.ts';
import { heldBytes } from '../segment/record-store.ts';
import type { MapConfig } from '../config.ts';
import type { CollectorContext, Collector } from './collector.ts';
import { sortRecords } from '../segment/sort-records.ts';

const CHUNK = 0x1_0000; // the flush threshold for map-only output, in bytes

/** Creates a collector that streams pairs, or output lines if there are no reduce tasks. */
export function createStreamingCollector(
  config: MapConfig,
  shared: CollectorContext,
  output: StreamingOutput,
): Collector {
  const { job } = config;
  if (config.reduces === 0)
    return createMapOnlyCollector(config, shared, (bytes, length) => output.lines(bytes, length));
  const needsPartitions = output.tokens !== null || job.partition !== null;
  const reduces = needsPartitions ? config.reduces : 1; // a single partition skips hashing
  const encoder = new PairEncoder(job, reduces, shared.failures);
  const writer = new PairLineWriter(encoder, output);
  const { combine } = job;
  switch (combine.kind) {
    case 'fold': {
      const table = createFoldTable(job, combine.fold, encoder, shared);
      const flushIfFull = (): void => {
        if (table.isFull(output.combineBytes)) table.drain(writer);
      };
      return {
        emit(key, value) {
          table.add(key, value);
          flushIfFull();
        },
        emitRange: encoder.takesRanges
          ? (bytes, start, end, value) => {
              table.addRange(bytes, start, end, value);
              flushIfFull();
            }
          : null,
        totalsSink: {
          tableBytes: output.combineBytes,
          write: (key, total) => writer.write(key, total),
          spill() {},
        },
        finishWaiting: () => table.finishWaiting?.(() => table.drain(writer)),
        finish() {
          table.drain(writer);
          return finishStreaming(writer);
        },
      };
    }
    case 'function': {
      const pairs = new PairWriter(encoder);
      const combined = new PairWriter(encoder);
      const combining = { ...shared, job, encoder, combine: combine.combine };
      const flush = (): void => {
        combineGroups(combining, pairs.store, sortRecords(pairs.store), combined);
        pairs.store.clear();
        for (let i = 0; i < combined.store.count; i++) writer.writeStored(combined.store, i);
        combined.store.clear();
      };
      return {
        emit(key, value) {
          pairs.write(key, value);
          if (heldBytes(pairs.store) > output.combineBytes) flush();
        },
        emitRange: null,
        finish() {
          flush();
          return finishStreaming(writer);
        },
      };
    }
    case 'none':
      return {
        emit: (key, value) => writer.write(key, value),
        emitRange: encoder.takesRanges
          ? (bytes, start, end, value) => writer.writeRange(bytes, start, end, value)
          : null,
        finish: () => finishStreaming(writer),
      };
  }
}

function finishStreaming(writer: { flush(): void }): ReturnType<Collector['finish']> {
  writer.flush();
  return { segments: [], part: null };
}

/** Creates a collector that prints pairs and passes the lines on in chunks. */
export function createMapOnlyCollector(
  config: MapConfig,
  shared: CollectorContext,
  lines: StreamingOutput['lines'],
): Collector {
  const print = createPrinter(config, shared);
  const out = new ByteWriter(CHUNK);
  const flush = (): void => {
    lines(out.bytes, out.length);
    out.length = 0;
  };
  return {
    emit(key, value) {
      print(out, key, value);
      if (out.length >= CHUNK) flush();
    },
    emitRange: null,
    finish() {
      print.end?.(out);
      return finishStreaming({ flush });
    },
  };
}
