// Stores map output in a directory, as Hadoop does. A map task has two files:
//
//   map-N.data    its sorted runs, in the order of the spills
//   map-N.index   doubles: the number of doubles per entry, then one entry per partition. An entry has
//                 the checksum, then the offset and length of each run, padded with zeros.
//
// The index is written last, so a map's output is complete if its index is.
import { closeSync, openSync, readSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  errorCode,
  LispingError,
  type ScratchFile,
  type SegmentInfo,
  type StoredSegment,
} from '@lisping/core';
import {
  createFileWriter,
  withWriteErrors,
  writeFully,
  type FileWriter,
} from '@lisping/storage/io';
import type { TaskSettings } from './messages.ts';

/** The number of doubles in an index entry before its runs: only the checksum. */
const FIXED_FIELDS = 1;
const FIELD_BYTES = Float64Array.BYTES_PER_ELEMENT;

export class SegmentStore {
  readonly #directory: string;
  readonly #displayPath: string;

  constructor({ directory, displayPath }: TaskSettings) {
    this.#directory = directory;
    this.#displayPath = displayPath;
  }

  /** Returns the path of one of a map's files. */
  #pathOf(map: number, kind: 'data' | 'index'): string {
    return join(this.#directory, `map-${map}.${kind}`);
  }

  /** Removes the output of the first `maps` maps. */
  delete(maps: number): void {
    for (let map = 0; map < maps; map++)
      for (const kind of ['data', 'index'] as const) rmSync(this.#pathOf(map, kind));
  }

  /** Opens a map's data file, truncating anything that an earlier attempt wrote. */
  createData(map: number): FileWriter {
    return createFileWriter(this.#pathOf(map, 'data'), this.#displayPath);
  }

  /** Completes a map's output. */
  writeIndex(map: number, segments: readonly SegmentInfo[]): void {
    const fields =
      FIXED_FIELDS + 2 * segments.reduce((most, { runs }) => Math.max(most, runs.length), 0);
    const index = new Float64Array(1 + segments.length * fields);
    index[0] = fields;
    segments.forEach(({ checksum, runs }, partition) => {
      const extents = runs.flatMap(({ offset, length }) => [offset, length]);
      index.set([checksum, ...extents], 1 + partition * fields);
    });
    withWriteErrors(this.#displayPath, () => writeFileSync(this.#pathOf(map, 'index'), index));
  }

  /** Returns one segment. It holds no file open, so a reducer may have any number of them. */
  segment(map: number, partition: number, onRead: (bytes: number) => void): StoredSegment {
    const readIndex = (start: number, count: number): Float64Array => {
      const doubles = new Float64Array(count);
      if (readAt(this.#pathOf(map, 'index'), doubles, start * FIELD_BYTES) < doubles.byteLength)
        throw unreadableError('its index is truncated');
      return doubles;
    };
    const [fields = 0] = readIndex(0, 1);
    const info = decodeEntry(readIndex(1 + partition * fields, fields));
    return segmentIn(this.#pathOf(map, 'data'), info, onRead);
  }

  /** Lends `use` a scratch file, which is created on the first append and removed afterward. */
  withScratch<T>(name: string, use: (scratch: ScratchFile) => T): T {
    const path = join(this.#directory, `${name}.scratch`);
    let fd: number | undefined;
    try {
      return use({
        append: (bytes) => {
          fd ??= withWriteErrors(this.#displayPath, () => openSync(path, 'w'));
          writeFully(fd, bytes, this.#displayPath);
        },
        read: (buffer, position) => readAt(path, buffer, position),
      });
    } finally {
      if (fd !== undefined) {
        closeSync(fd);
        rmSync(path, { force: true });
      }
    }
  }
}

function decodeEntry(entry: Float64Array): SegmentInfo {
  const [checksum = Number.NaN] = entry;
  const runs = [];
  for (let at = FIXED_FIELDS; at < entry.length && entry[at + 1] !== 0; at += 2)
    runs.push({ offset: entry[at]!, length: entry[at + 1]! });
  return { runs, checksum };
}

/** Returns a segment whose runs are in the file at `path`. */
export function segmentIn(
  path: string,
  info: SegmentInfo,
  onRead: (bytes: number) => void,
): StoredSegment {
  return {
    ...info,
    read: (buffer, position) => {
      const got = readAt(path, buffer, position);
      onRead(got);
      return got;
    },
  };
}

function readAt(path: string, buffer: NodeJS.ArrayBufferView, position: number): number {
  let fd: number | undefined;
  try {
    fd = openSync(path, 'r');
    return readSync(fd, buffer, 0, buffer.byteLength, position);
  } catch (cause) {
    throw unreadableError(errorCode(cause), cause);
  } finally {
    if (fd !== undefined) closeSync(fd);
  }
}

function unreadableError(reason: unknown, cause?: unknown): LispingError {
  const message = `Cannot read stored map output: ${String(reason)}`;
  return new LispingError('LISPING_E_SEGMENT_CORRUPT', message, { cause });
}
