// Transfers map output between replicas. A segment is one map's output for one partition, and
// consists of sorted runs.
//
// `POST /segments` names a partition and some map attempts. For each attempt, the response has the
// number of runs in the segment, or -1 if the segment is missing. Each run follows as its length
// and its bytes. The segment ends with the checksum of the bytes that the source has read. Numbers
// are doubles. For example, a segment with one run of 300 bytes and a missing segment are sent as
// `1, 300, <bytes>, <checksum>, -1`.
//
// If a segment arrives damaged, the source's checksum tells whether its copy is corrupt, or the
// transfer has failed. Spark diagnoses a corrupt shuffle block in the same way (SPARK-35275).
//
// The primary could only guess from the pattern of reports. If several disks were corrupt, it would
// blame healthy readers, and spend their restarts without repairing anything.
import { constants, open, type FileHandle } from 'node:fs/promises';
import { pipeline } from 'node:stream/promises';
import { crc32 } from 'node:zlib';
import { assert, totalLength, type RunExtent, type SegmentInfo } from '@lisping/core';
import type { ReduceRequest } from '@lisping/runtime/local/task';
import {
  attemptIdSchema,
  natural,
  nodeIdSchema,
  type AttemptId,
  type Fetch,
  type FetchStatus,
  type MapOutputLocation,
  type NodeId,
} from '@lisping/core/protocol';
import * as v from 'valibot';
import { writeAt } from '../disk.ts';
import { connectionError } from '../transport/errors.ts';
import type { HttpClient } from '../transport/http.ts';
import { badRequest, readJsonRequest, type Route } from '../transport/server.ts';
import { type MapOutputs } from './map-outputs.ts';
import { attemptKey } from './workspace.ts';

const NUMBER_BYTES = 8;
const MISSING = -1;
const CHUNK_BYTES = 256 * 1024;
/**
 * After this long, small chunks are sent without waiting for more, so that a slow disk does not
 * cause a timeout.
 */
const COALESCE_MS = 100;
/**
 * The idle timeout of a fetch. It is shorter than for other transfers, since unreachable maps can
 * be run again.
 */
const FETCH_IDLE_TIMEOUT_MS = 10_000;

const requestSchema = v.object({
  node: nodeIdSchema,
  partition: natural,
  attempts: v.pipe(v.array(attemptIdSchema), v.maxLength(4096)),
});

/** Serves the segments of the replica `self`. */
export function segmentsRoute(self: NodeId, outputs: MapOutputs): Route {
  return {
    method: 'POST',
    path: /^\/segments$/,
    async handle(request, response) {
      const { node, partition, attempts } = await readJsonRequest(requestSchema, request);
      // This address may have belonged to another replica, which may be alive elsewhere.
      if (node !== self) throw badRequest('this address belongs to another replica');
      await pipeline(coalesce(encodeSegments(outputs, partition, attempts)), response);
    },
  };
}

async function* encodeSegments(
  outputs: MapOutputs,
  partition: number,
  attempts: readonly AttemptId[],
): AsyncGenerator<Buffer> {
  for (const attempt of attempts) {
    const segment = await outputs.open(attempt, partition);
    try {
      yield encodeNumber(segment?.runs.length ?? MISSING);
      if (segment === null) continue;
      let checksum = 0;
      for (const { offset, length } of segment.runs) {
        yield encodeNumber(length);
        for (let at = 0; at < length; at += CHUNK_BYTES) {
          const chunk = await segment.read(offset + at, Math.min(CHUNK_BYTES, length - at));
          checksum = crc32(chunk, checksum);
          yield chunk;
        }
      }
      yield encodeNumber(checksum);
    } finally {
      await segment?.close();
    }
  }
}

/** Joins small chunks, each of which would otherwise be a TLS record and a system call. */
async function* coalesce(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  const pending: Buffer[] = [];
  let bytes = 0;
  let sentAt = performance.now();
  for await (const chunk of chunks) {
    pending.push(chunk);
    bytes += chunk.length;
    if (bytes < CHUNK_BYTES && performance.now() - sentAt < COALESCE_MS) continue;
    yield Buffer.concat(pending.splice(0));
    bytes = 0;
    sentAt = performance.now();
  }
  if (bytes > 0) yield Buffer.concat(pending);
}

function encodeNumber(value: number): Buffer {
  const bytes = Buffer.alloc(NUMBER_BYTES);
  bytes.writeDoubleLE(value);
  return bytes;
}

/** Where a reducer gets segments from. */
export interface SegmentSources {
  readonly self: NodeId;
  readonly outputs: MapOutputs;
  readonly http: HttpClient;
}

/** The segments that one reduce attempt has fetched. They share one file, however many they are. */
export class FetchedSegments {
  readonly #path: string;
  /** The verified segments, by the key of their map attempt. */
  readonly #entries = new Map<string, SegmentInfo>();
  /** The end of the space that has been reserved. Concurrent fetches write to their own ranges. */
  #end = 0;

  constructor(path: string) {
    this.#path = path;
  }

  /**
   * Fetches and verifies segments, and returns a status for each.
   *
   * @throws A `LispingError` if the source or the transfer fails, or a system error if the local
   * disk does.
   */
  async fetch(effect: Fetch, sources: SegmentSources, signal: AbortSignal): Promise<FetchStatus[]> {
    const reader = new ByteReader(requestSegments(effect, sources, signal), effect.endpoint);
    const file = await open(this.#path, constants.O_WRONLY | constants.O_CREAT);
    try {
      const writer = new RangeWriter(file);
      let start = this.#end;
      this.#end += totalLength(effect.locations);
      const received: (SegmentInfo | 'missing' | 'corrupt')[] = [];
      for (const location of effect.locations) {
        signal.throwIfAborted();
        received.push(await receive(reader, location, writer, start));
        start += location.length;
      }
      await writer.flush();
      await reader.finish();
      return received.map((segment, index) => {
        if (typeof segment === 'string') return segment;
        this.#entries.set(attemptKey(effect.locations[index]!.attempt), segment);
        return 'ok';
      });
    } finally {
      await Promise.all([reader.cancel(), file.close()]);
    }
  }

  /** Describes the segments of `locations`, which have all been fetched, for a task process. */
  select(locations: readonly MapOutputLocation[]): NonNullable<ReduceRequest['fetched']> {
    const segments = locations.map(({ attempt }) => {
      const entry = this.#entries.get(attemptKey(attempt));
      assert(entry !== undefined, 'a reduce has fetched its segments');
      return entry;
    });
    return { path: this.#path, segments };
  }
}

/** Writes the next segment of a response to the `location.length` bytes at `start`. */
async function receive(
  reader: ByteReader,
  location: MapOutputLocation,
  writer: RangeWriter,
  start: number,
): Promise<SegmentInfo | 'missing' | 'corrupt'> {
  const count = await reader.readNumber();
  if (count === MISSING) return 'missing';
  const runs: RunExtent[] = [];
  let position = start;
  let checksum = 0;
  while (runs.length < count) {
    const length = await reader.readNumber();
    runs.push({ offset: position, length });
    await reader.read(length, async (chunk) => {
      checksum = crc32(chunk, checksum);
      if (position + chunk.length <= start + location.length) await writer.write(chunk, position);
      position += chunk.length;
    });
  }
  const checksumAtSource = await reader.readNumber();
  if (checksum !== checksumAtSource) throw reader.error('a segment was damaged in the transfer');
  const isIntact = totalLength(runs) === location.length && checksum === location.checksum;
  return isIntact ? { runs, checksum } : 'corrupt';
}

/** Joins adjacent writes to a file. */
class RangeWriter {
  readonly #file: FileHandle;
  /** The bytes from `#start` to `#end`. */
  readonly #pending: Uint8Array[] = [];
  #start = 0;
  #end = 0;

  constructor(file: FileHandle) {
    this.#file = file;
  }

  async write(chunk: Uint8Array, position: number): Promise<void> {
    if (position !== this.#end || this.#end - this.#start >= CHUNK_BYTES) {
      await this.flush();
      this.#start = position;
    }
    this.#pending.push(chunk);
    this.#end = position + chunk.length;
  }

  flush(): Promise<void> {
    return writeAt(this.#file, Buffer.concat(this.#pending.splice(0)), this.#start);
  }
}

async function* requestSegments(
  { from: node, endpoint, partition, locations }: Fetch,
  { self, outputs, http }: SegmentSources,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array, void> {
  const attempts = locations.map(({ attempt }) => attempt);
  const body = JSON.stringify({ node, partition, attempts });
  const request = {
    method: 'POST',
    path: '/segments',
    body,
    signal,
    idleTimeoutMs: FETCH_IDLE_TIMEOUT_MS,
  };
  try {
    yield* node === self
      ? encodeSegments(outputs, partition, attempts)
      : await http.request(endpoint, request);
  } catch (error) {
    throw connectionError(endpoint, error);
  }
}

/** Reads given numbers of bytes from a response. */
class ByteReader {
  readonly #chunks: AsyncGenerator<Uint8Array, void>;
  readonly #endpoint: string;
  #unread: Uint8Array = new Uint8Array(0);

  constructor(chunks: AsyncGenerator<Uint8Array, void>, endpoint: string) {
    this.#chunks = chunks;
    this.#endpoint = endpoint;
  }

  async read(length: number, onChunk: (chunk: Uint8Array) => Promise<void> | void): Promise<void> {
    for (let left = length; left > 0;) {
      if (this.#unread.length === 0) {
        const next = await this.#chunks.next();
        if (next.done === true) throw this.error('truncated response');
        this.#unread = next.value;
      }
      const chunk = this.#unread.subarray(0, left);
      this.#unread = this.#unread.subarray(chunk.length);
      left -= chunk.length;
      await onChunk(chunk);
    }
  }

  async readNumber(): Promise<number> {
    const chunks: Uint8Array[] = [];
    await this.read(NUMBER_BYTES, (chunk) => void chunks.push(chunk));
    const value = Buffer.concat(chunks).readDoubleLE();
    if (value !== MISSING && !v.is(natural, value)) throw this.error('malformed response');
    return value;
  }

  /** Reads the end of the response, so that its connection can be reused. */
  async finish(): Promise<void> {
    await this.#chunks.next();
  }

  async cancel(): Promise<void> {
    await this.#chunks.return();
  }

  error(problem: string): Error {
    return connectionError(this.#endpoint, problem);
  }
}
