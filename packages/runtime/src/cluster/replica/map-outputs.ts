// A replica's map outputs on disk. Each is one file, which is synced before it is moved here:
//
//   the sorted runs, as the task wrote them
//   the index, as JSON: the attempt, its counters, and the runs and checksum of each segment
//   the length and the checksum of the index, as two doubles
//
// A restarted replica rebuilds its outputs from the indexes. Reducers verify the segments.
//
// A segment is a map's output for one reduce task. It consists of runs, each a sorted sequence of
// pairs.
import { mkdir, open, readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { checksum, totalLength, type SegmentInfo } from '@lisping/core';
import { renameWithRetry } from '@lisping/storage/io';
import {
  attemptIdSchema,
  countersSchema,
  type AttemptId,
  type LocalMapOutput,
  type TaskCounters,
} from '@lisping/core/protocol';
import * as v from 'valibot';
import { removeWithRetry, syncDirectory, writeAt } from '../disk.ts';
import { InvalidResultError, segmentsSchema } from './task-process.ts';
import { attemptKey } from './workspace.ts';

interface Index {
  readonly attempt: AttemptId;
  readonly counters: TaskCounters;
  readonly segments: readonly SegmentInfo[];
}

const indexSchema: v.GenericSchema<unknown, Index> = v.object({
  attempt: attemptIdSchema,
  counters: countersSchema,
  segments: segmentsSchema,
});

const FOOTER_BYTES = 16;

/**
 * Small outputs are kept in memory after their first fetch. Otherwise a job with many small maps
 * spends most of its time opening a file for each pair of a map and a reduce.
 */
const SMALL_OUTPUT_BYTES = 64 * 1024;
const CACHE_BYTES_MAX = 32 * 2 ** 20;

interface Output {
  readonly segments: readonly SegmentInfo[];
  /** The length of the runs. */
  readonly bytes: number;
  /** The runs, or null if they were unreadable. While this is set, `bytes` counts as cached. */
  cached?: Promise<Buffer | null>;
}

/** An open segment. The caller closes it. */
interface OpenSegment extends SegmentInfo {
  /**
   * Reads bytes of the output's file. A short read is not detected here, but by the reducer's
   * checksum.
   */
  read(position: number, length: number): Promise<Buffer>;
  close(): Promise<void>;
}

export class MapOutputs {
  readonly #directory: string;
  readonly #outputs = new Map<string, Output>();
  #cachedBytes = 0;

  constructor(directory: string) {
    this.#directory = directory;
  }

  /** Returns the complete outputs on disk, and deletes everything else. Call it first. */
  async recover(): Promise<LocalMapOutput[]> {
    await mkdir(this.#directory, { recursive: true });
    const outputs: LocalMapOutput[] = [];
    for (const name of await readdir(this.#directory)) {
      const path = join(this.#directory, name);
      const index = await readIndex(path).catch(() => null);
      if (index !== null && attemptKey(index.attempt) === name) outputs.push(this.#add(index));
      else await removeWithRetry(path);
    }
    return outputs;
  }

  /** Durably turns the file of runs that a task process has sent into an output. */
  async commit(path: string, index: Index): Promise<LocalMapOutput> {
    const file = await open(path, 'r+');
    try {
      const { size } = await file.stat();
      if (size !== dataLength(index.segments)) throw new InvalidResultError(path);
      const json = Buffer.from(JSON.stringify(index));
      const footer = Buffer.alloc(FOOTER_BYTES);
      footer.writeDoubleLE(json.length, 0);
      footer.writeDoubleLE(checksum(json), 8);
      await writeAt(file, Buffer.concat([json, footer]), size);
      await file.sync();
    } finally {
      await file.close();
    }
    await mkdir(this.#directory, { recursive: true });
    await renameWithRetry(path, join(this.#directory, attemptKey(index.attempt)));
    await syncDirectory(this.#directory);
    return this.#add(index);
  }

  /** Opens one segment of an output. Returns null if it is missing, truncated or unreadable. */
  async open(attempt: AttemptId, partition: number): Promise<OpenSegment | null> {
    const key = attemptKey(attempt);
    const output = this.#outputs.get(key);
    const segment = output?.segments[partition];
    if (output === undefined || segment === undefined) return null;
    const path = join(this.#directory, key);
    const fitsIn = (size: number): boolean =>
      segment.runs.every(({ offset, length }) => offset + length <= size);
    const data = await this.#readCached(output, path);
    if (data !== null) {
      const read: OpenSegment['read'] = async (at, length) => data.subarray(at, at + length);
      return fitsIn(data.length) ? { ...segment, read, close: async () => undefined } : null;
    }
    const file = await open(path).catch(() => null);
    const stats = await file?.stat().catch(() => null);
    if (file && stats && fitsIn(stats.size)) {
      const read: OpenSegment['read'] = async (position, length) =>
        (await file.read(Buffer.alloc(length), { position })).buffer;
      return { ...segment, read, close: () => file.close() };
    }
    await file?.close();
    return null;
  }

  /** Returns the runs of a small output, or null if they are not in the cache and do not fit. */
  async #readCached(output: Output, path: string): Promise<Buffer | null> {
    const { bytes } = output;
    const fits = bytes <= SMALL_OUTPUT_BYTES && this.#cachedBytes + bytes <= CACHE_BYTES_MAX;
    if (output.cached === undefined && fits) {
      this.#cachedBytes += bytes;
      output.cached = readFile(path).then(
        (file) => Buffer.from(file.subarray(0, bytes)), // a copy, without the index
        () => null,
      );
    }
    return (await output.cached) ?? null;
  }

  /** Deletes an output, if it exists. */
  async discard(attempt: AttemptId): Promise<void> {
    const output = this.#outputs.get(attemptKey(attempt));
    if (output?.cached !== undefined) this.#cachedBytes -= output.bytes;
    this.#outputs.delete(attemptKey(attempt));
    await removeWithRetry(join(this.#directory, attemptKey(attempt)));
  }

  #add({ attempt, counters, segments }: Index): LocalMapOutput {
    this.#outputs.set(attemptKey(attempt), { segments, bytes: dataLength(segments) });
    const checksums = segments.map((segment) => segment.checksum);
    return { attempt, counters, checksums, lengths: segments.map(({ runs }) => totalLength(runs)) };
  }
}

function dataLength(segments: readonly SegmentInfo[]): number {
  return totalLength(segments.flatMap(({ runs }) => runs));
}

/** Returns null or throws if the file is not a complete output. */
async function readIndex(path: string): Promise<Index | null> {
  await using file = await open(path);
  const end = (await file.stat()).size - FOOTER_BYTES;
  if (end < 0) return null;
  const { buffer: footer } = await file.read(Buffer.alloc(FOOTER_BYTES), { position: end });
  const length = footer.readDoubleLE(0);
  if (!Number.isInteger(length) || length > end) return null;
  const { buffer: json } = await file.read(Buffer.alloc(length), { position: end - length });
  if (checksum(json) !== footer.readDoubleLE(8)) return null;
  const index = v.parse(indexSchema, JSON.parse(json.toString()));
  return dataLength(index.segments) === end - length ? index : null;
}
