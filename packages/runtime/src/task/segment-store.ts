// Stores map output in a directory, as Hadoop does. A map task has two files:
//
//   map-N.data    its segments, back to back in partition order
//   map-N.index   per partition, five doubles: offset, length, records, checksum and IFile length
//
// The index is written last, so a map's output is complete if its index is.
import { closeSync, openSync, readSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  errorCode,
  LispingError,
  type Checksum,
  type ScratchFile,
  type SegmentInfo,
  type StoredSegment,
} from '@lisping/core';
import { createFileWriter, writeFully, type FileWriter } from '../output/file-writer.ts';
import { withWriteErrors } from '../output/write-errors.ts';
import type { SegmentEntry } from './messages.ts';

const ENTRY_FIELDS = 5;
const NO_HADOOP_LENGTH = -1;

export class SegmentStore {
  readonly #directory: string;
  readonly #displayPath: string;

  /** `directory` must exist. Write errors show `displayPath`. */
  constructor(directory: string, displayPath: string) {
    this.#directory = directory;
    this.#displayPath = displayPath;
  }

  /** Returns the path of a map's data file. */
  dataPath(map: number): string {
    return this.#pathOf(map, 'data');
  }

  /** Opens a map's data file, truncating anything that an earlier attempt wrote. */
  createData(map: number): FileWriter {
    return createFileWriter(this.#pathOf(map, 'data'), this.#displayPath);
  }

  /** Completes a map's output, and returns the size of its data. */
  writeIndex(map: number, segments: readonly SegmentInfo[]): number {
    const index = new Float64Array(segments.length * ENTRY_FIELDS);
    let offset = 0;
    segments.forEach(({ length, records, checksum, hadoopLength }, partition) => {
      const entry = [offset, length, records, checksum, hadoopLength ?? NO_HADOOP_LENGTH];
      index.set(entry, partition * ENTRY_FIELDS);
      offset += length;
    });
    withWriteErrors(this.#displayPath, () => writeFileSync(this.#pathOf(map, 'index'), index));
    return offset;
  }

  /** Returns one segment. It holds no file open, so a reducer may have any number of them. */
  segment(map: number, partition: number, onRead: (bytes: number) => void): StoredSegment {
    const entry = new Float64Array(ENTRY_FIELDS);
    const indexPath = this.#pathOf(map, 'index');
    if (readAt(indexPath, entry, partition * entry.byteLength) < entry.byteLength) {
      throw unreadableError('its index is truncated');
    }
    const [offset = 0, length = 0, records = 0, checksum, hadoopLength = NO_HADOOP_LENGTH] = entry;
    const stored = {
      offset,
      length,
      records,
      checksum: checksum as Checksum, // written by `writeIndex`
      ...(hadoopLength === NO_HADOOP_LENGTH ? {} : { hadoopLength }),
    };
    return segmentIn(this.#pathOf(map, 'data'), stored, onRead);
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

  #pathOf(map: number, kind: 'data' | 'index'): string {
    return join(this.#directory, `map-${map}.${kind}`);
  }
}

/** Returns the segment at `entry` of the file at `path`. */
export function segmentIn(
  path: string,
  { offset, ...info }: SegmentEntry,
  onRead: (bytes: number) => void,
): StoredSegment {
  return {
    ...info,
    read: (buffer, position) => {
      const got = readAt(path, buffer, offset + position);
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
