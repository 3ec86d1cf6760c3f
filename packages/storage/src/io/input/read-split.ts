// Streams one split through the job's input format. It reads past the end of the split only until
// the last record is complete.
import {
  compressionOf,
  feedFile,
  HEADER_BYTES_MAX,
  headerOf,
  runParser,
  type ByteRange,
  type FileSlice,
  type FormatContext,
  type InputFile,
  type InputFormat,
  type MapFile,
  type MapInput,
  type OnRecord,
  type RecordParser,
} from '@lisping/core';
import { layoutOf } from '@lisping/core/formats/row-files';
import { createDecompressingParser } from '@lisping/core/formats/decompress';
import { inputChangedError } from '../errors.ts';
import type { FileRef, OpenFile } from '../file-system.ts';
import { ReadAhead } from '../read-ahead/read-ahead.ts';

/**
 * The size of one read. It is small enough that its text stays in the CPU's cache, and out of V8's
 * space for large objects.
 */
const CHUNK_BYTES = 64 * 1024;
const READ_AHEAD_BYTES = 64 * 1024; // for a last record that crosses the end of the split

interface ReadSplitOptions {
  readonly format: InputFormat<unknown>;
  readonly open: OpenFile;
  readonly file: FileRef;
  readonly split: ByteRange;
  /** Called before each read and at the end, with the number of the split's bytes mapped so far. */
  readonly onRead?: (bytes: number) => void;
  /** The read-ahead of the task, and the position of this split among its slices. */
  readonly task?: { readonly readAhead: ReadAhead; readonly position: number };
}

export interface SplitFilesOptions extends Omit<ReadSplitOptions, 'file' | 'split' | 'task'> {
  readonly slices: readonly FileSlice<FileRef>[];
  /** [default: one with the largest budget] */
  readonly readAhead?: ReadAhead;
  /** Called before each file is opened. */
  readonly onFile?: ((path: string) => void) | undefined;
}

/** Returns the input of a map task. `onRead` counts the bytes of all its files. */
export function splitFiles(options: SplitFilesOptions): MapFile[] {
  const { format, open, slices, onRead, onFile, readAhead = new ReadAhead(slices) } = options;
  let done = 0;
  const onFileRead = (bytes: number): void => onRead?.(done + bytes);
  return slices.map(({ file, range }, position) => ({
    path: file.path,
    read(feed) {
      onFile?.(file.path);
      const task = { readAhead, position };
      readSplit({ format, open, file, split: range, onRead: onFileRead, task }, feed);
      done += range.length;
    },
  }));
}

/** Opens the split, and passes it to `map`. */
export function readSplit<T>(
  { format, open, file, split, onRead, task }: ReadSplitOptions,
  map: (input: MapInput) => T,
): T {
  const { start, length } = split;
  const header = start > 0 ? readHeader(format, open, file) : undefined;
  const input = open(file, split);
  let source = input;
  try {
    if (input.size !== file.size) throw inputChangedError(file);
    const buffer = new Uint8Array(
      Math.min(CHUNK_BYTES, length + READ_AHEAD_BYTES, file.size - start),
    );
    if (input.prefetch) task?.readAhead.beginSlice(task.position, input.prefetch);
    const readAhead = input.prefetch && task?.readAhead;
    const willRead = readAhead?.willRead.bind(readAhead);
    let at = start;
    const readFile = (parser: RecordParser): void => {
      feedFile(decompressing(file.path, parser), file.size, (range) =>
        readRange(open, file, range),
      );
      // A task may have a single channel for all its reads, so the split's stream starts anew.
      if (source !== input) source.close();
      source = open(file, { start: at, length: Math.max(0, start + length - at) });
    };
    const result = map({
      start,
      base: file.base,
      open: (record, context) =>
        openParser(format, file, split, record, { ...context, header, willRead, readFile }),
      next() {
        onRead?.(Math.min(at - start, length));
        if (at >= file.size) return null;
        const got = source.read(buffer, at);
        if (got === 0) throw inputChangedError(file);
        at += got;
        return buffer.subarray(0, got);
      },
      read(range) {
        if (range.start >= start) onRead?.(Math.min(range.start - start, length));
        readAhead?.beforeRead(range);
        return readRange(open, file, range);
      },
    });
    onRead?.(length);
    return result;
  } finally {
    if (source !== input) source.close();
    input.close();
  }
}

/** Reads the file's header, if the job's input format needs one. */
function readHeader(
  format: InputFormat<unknown>,
  open: OpenFile,
  file: FileRef,
): Uint8Array | undefined {
  if (layoutOf(format, file.path).headerLength === undefined) return undefined;
  const head = readRange(open, file, { start: 0, length: Math.min(file.size, HEADER_BYTES_MAX) });
  return runParser(file.path, () => headerOf(format, file.path, head));
}

/** Reads all bytes of a range. */
export function readRange(open: OpenFile, file: FileRef, range: ByteRange): Uint8Array {
  const bytes = new Uint8Array(range.length);
  const input = open(file, range);
  try {
    for (let at = 0; at < bytes.length;) {
      const got = input.read(bytes.subarray(at), range.start + at);
      if (got === 0) throw inputChangedError(file);
      at += got;
    }
  } finally {
    input.close();
  }
  return bytes;
}

/** Opens the job's parser, behind a decompressor if the file is compressed. */
function openParser(
  format: InputFormat<unknown>,
  { path, size }: InputFile,
  { start, length }: ByteRange,
  record: OnRecord<unknown>,
  context: FormatContext,
): RecordParser {
  const split =
    compressionOf(path) === null
      ? { file: path, fileSize: size, start, length }
      : { file: path, fileSize: Infinity, start: 0, length: Infinity };
  return decompressing(path, format.open(split, record, context));
}

function decompressing(path: string, parser: RecordParser): RecordParser {
  const compression = compressionOf(path);
  return compression === null ? parser : createDecompressingParser(path, compression, parser);
}
