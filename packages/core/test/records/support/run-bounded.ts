// Runs the attempts of a job in bounded memory, with files that lie in memory.
import { crc32 } from 'node:zlib';
import { ByteWriter } from '../../../src/records/bytes/byte-writer.ts';
import { decodeUtf8 } from '../../../src/records/bytes/native-text.ts';
import { encodeUtf8 } from '../../../src/records/bytes/utf8-encode.ts';
import type { AnyJob } from '../../../src/records/job/any-job.ts';
import { sumCounters } from '../../../src/records/task/counters.ts';
import {
  runBoundedMapTask,
  runBoundedReduceTask,
  type MapInput,
} from '../../../src/records/task/runner.ts';
import type { ScratchFile } from '../../../src/records/task/spill/pre-merge.ts';
import type { SpillCodec, StoredSegment } from '../../../src/records/task/spill/stored-run.ts';
import { taskConfigOf } from './run-records.ts';

/** Reverses and pads the blocks of even length, so that a run has blocks of both kinds. */
export const spillCodec: SpillCodec = {
  compress: (pairs) =>
    pairs.length % 2 === 0 ? new Uint8Array(Buffer.concat([pairs, Buffer.of(0)])).reverse() : null,
  decompress: (stored) => stored.subarray(1).toReversed(),
};

export class MemoryScratchFile implements ScratchFile {
  readonly #contents = new ByteWriter();

  /** The bytes appended so far. */
  get bytes(): Uint8Array {
    return this.#contents.bytes.subarray(0, this.#contents.length);
  }

  readonly append = (bytes: Uint8Array): void => this.#contents.writeBytes(bytes);

  readonly read = (buffer: Uint8Array, position: number): number => {
    const found = this.bytes.subarray(position, position + buffer.length);
    buffer.set(found);
    return found.length;
  };
}

/** A split with one chunk per record, at the same offsets as in `runRecords`. */
export function inputOf(records: readonly string[]): MapInput {
  let at = 0;
  return {
    open: (record) => ({
      write(chunk) {
        record(decodeUtf8(chunk), (at - 1) * 10);
        return true;
      },
      end() {},
    }),
    next: () => (at < records.length ? encodeUtf8(records[at++]!) : null),
  };
}

interface Options {
  readonly memoryBytes: number;
  readonly reduces?: number;
  readonly parameters?: Readonly<Record<string, string>>;
  readonly write?: (chunk: Uint8Array) => void;
  readonly onRecord?: (offset: number | null) => void;
}

export function boundedMap(one: AnyJob, records: readonly string[], options: Options, task = 0) {
  const { memoryBytes, onRecord } = options;
  const data = new MemoryScratchFile();
  const config = { ...taskConfigOf(one, options), task, file: 'in.txt' };
  const host = { memoryBytes, crc32, spillCodec, write: options.write ?? data.append, onRecord };
  const output = runBoundedMapTask(config, inputOf(records), host);
  const segments = output.segments.map((info): StoredSegment => ({ ...info, read: data.read }));
  return { ...output, segments, bytes: data.bytes };
}

export function boundedReduce(
  one: AnyJob,
  segments: readonly StoredSegment[],
  options: Options,
  task = 0,
) {
  const [part, scratch] = [new MemoryScratchFile(), new MemoryScratchFile()];
  const output = runBoundedReduceTask({ ...taskConfigOf(one, options), task }, segments, {
    memoryBytes: options.memoryBytes,
    crc32,
    spillCodec,
    scratch,
    write: (chunk) => part.append(chunk),
  });
  return { ...output, bytes: part.bytes, spilled: scratch.bytes.length };
}

export function runBounded(one: AnyJob, inputs: readonly (readonly string[])[], options: Options) {
  const maps = inputs.map((records, task) => boundedMap(one, records, options, task));
  const reduces = Array.from({ length: taskConfigOf(one, options).reduces }, (_, task) =>
    boundedReduce(
      one,
      maps.map((map) => map.segments[task]!),
      options,
      task,
    ),
  );
  const parts = (reduces.length === 0 ? maps : reduces).map(({ bytes }) => decodeUtf8(bytes));
  const counters = sumCounters([...maps, ...reduces].map((attempt) => attempt.counters));
  return { maps, reduces, parts, counters };
}
