// Lets a task write several files. Its part is then an archive, so that every engine still stores,
// verifies and commits one stream of bytes per task:
//
//   pieces of the files, in any order among the files
//   the index: `[directory, suffix, bytes, records]` for each piece, as JSON
//   the length of the index in bytes, as 10 digits
//
// A task without output writes an empty part.
//
// A failed attempt thus cannot leave one of its files behind. The price is that partitioned output
// is written twice: as an archive, and again when that is unpacked.
import { ByteWriter } from '../bytes/byte-writer.ts';
import { decodeUtf8 } from '../bytes/native-text.ts';
import { utf8Length, writeTextOrBytes, writeUtf8 } from '../bytes/utf8-encode.ts';
import { LispingError } from '../errors/lisping-error.ts';
import { parseJson } from '../strings.ts';
import type { ByteRange, FormatContext, RangeReader } from '../input/format.ts';
import { isOutputFormat, type OutputFormat, type PartFormatter } from './output-format.ts';

const FOOTER_BYTES = 10;

type Entry = [directory: string, suffix: string, bytes: number, records: number];

/** A file's output becomes a piece at this size. */
const PIECE_BYTES = 256 * 1024;
/**
 * Limits what the files of a task hold in memory together. It does not follow the task's memory
 * budget, because it decides where row groups end.
 */
const HELD_BYTES_MAX = 64 * 1024 * 1024;
const NO_BYTES = new Uint8Array(0);

/**
 * Writes each pair to a file in the subdirectory that `directoryOf` returns, such as
 * `day=1/shop=a`. A task has one file in each directory, and may emit their pairs in any order.
 */
export function inDirectories(
  format: OutputFormat,
  directoryOf: (key: unknown, value: unknown) => string,
): OutputFormat {
  const openOutput: OutputFormat['openOutput'] = (warn) => {
    const archive = new ArchiveWriter(format, warn);
    return {
      header: '',
      format: (key, value) => archive.write(directoryOf(key, value), key, value),
      footer: () => archive.finish(),
    };
  };
  return { archived: format, directoryOf, openOutput };
}

interface OpenFile {
  readonly directory: string;
  readonly formatter: PartFormatter;
  /** The output since its last piece, and the number of records. */
  pending: ByteWriter;
  records: number;
  /**
   * The size of `pending` and of the formatter's buffer. It is stored, since a formatter adds up
   * all its columns.
   */
  heldBytes: number;
}

/**
 * Builds one archive. Each method returns the next bytes of the archive, which are empty while
 * output is buffered.
 */
class ArchiveWriter {
  readonly #format: OutputFormat;
  readonly #warn: FormatContext['warn'] | undefined;
  readonly #files = new Map<string, OpenFile>();
  readonly #index: Entry[] = [];
  #heldBytes = 0;

  constructor(format: OutputFormat, warn: FormatContext['warn'] | undefined) {
    this.#format = format;
    this.#warn = warn;
  }

  write(directory: string, key: unknown, value: unknown): Uint8Array {
    const file = this.#files.get(directory) ?? this.#open(directory);
    const output = file.formatter.format(key, value);
    file.records++;
    // A large output, such as a row group, is passed on without a copy.
    if (typeof output !== 'string' && output.length >= PIECE_BYTES && file.pending.length === 0)
      return this.#takePiece(file, output);
    if (output !== '') writeTextOrBytes(file.pending, output);
    this.#measure(file);
    if (this.#heldBytes > HELD_BYTES_MAX) return this.#flushLargest();
    if (file.pending.length < PIECE_BYTES) return NO_BYTES;
    return this.#takePiece(file);
  }

  finish(): Uint8Array {
    const out = new ByteWriter();
    for (const file of this.#files.values()) {
      writeTextOrBytes(file.pending, file.formatter.footer?.() ?? '');
      out.writeBytes(this.#takePiece(file));
      this.#files.delete(file.directory);
    }
    const index = JSON.stringify(this.#index);
    writeUtf8(out, index + String(utf8Length(index)).padStart(FOOTER_BYTES, '0'));
    return out.bytes.subarray(0, out.length);
  }

  #open(directory: string): OpenFile {
    if (!isInside(directory)) {
      const message = `The output directory ${JSON.stringify(directory)} is not a relative path`;
      throw new LispingError('LISPING_E_VALUE', message);
    }
    const formatter = this.#format.openOutput(this.#warn);
    const file = { directory, formatter, pending: new ByteWriter(), records: 0, heldBytes: 0 };
    writeTextOrBytes(file.pending, formatter.header);
    this.#files.set(directory, file);
    return file;
  }

  /** Updates the size of a file that has changed, and the total. */
  #measure(file: OpenFile): void {
    const heldBytes = file.pending.length + (file.formatter.buffer?.bytes() ?? 0);
    this.#heldBytes += heldBytes - file.heldBytes;
    file.heldBytes = heldBytes;
  }

  /** Empties the files that hold most, until half of the limit is free. */
  #flushLargest(): Uint8Array {
    const out = new ByteWriter();
    for (const file of [...this.#files.values()].sort((a, b) => b.heldBytes - a.heldBytes)) {
      if (this.#heldBytes <= HELD_BYTES_MAX / 2) break;
      writeTextOrBytes(file.pending, file.formatter.buffer?.flush() ?? '');
      out.writeBytes(this.#takePiece(file));
    }
    return out.bytes.subarray(0, out.length);
  }

  #takePiece(
    file: OpenFile,
    piece: Uint8Array = file.pending.bytes.subarray(0, file.pending.length),
  ): Uint8Array {
    const { directory, records } = file;
    this.#index.push([directory, this.#format.binary?.suffix ?? '', piece.length, records]);
    file.pending = new ByteWriter();
    file.records = 0;
    this.#measure(file);
    return piece;
  }
}

/**
 * Wraps a binary format in an archive, and returns any other output unchanged. A plain part has no
 * extension and may have zero bytes, which would be an invalid binary file. An archive records the
 * extension, and can hold no file.
 */
export function archivedIfBinary<T>(output: T): T | OutputFormat {
  return isOutputFormat(output) && output.binary ? inDirectories(output, () => '') : output;
}

/** Returns true if `directory` is a relative path that cannot lead out of the output directory. */
function isInside(directory: string): boolean {
  return directory === '' || directory.split('/').every((name) => !/^\.{0,2}$|[\\\0]/.test(name));
}

/** A file in an archive. */
export interface ArchivedFile {
  /** Its pieces, in order. */
  readonly ranges: ByteRange[];
  readonly directory: string;
  /** The extension of a binary format, such as `.parquet`, or else empty. */
  readonly suffix: string;
  readonly records: number;
}

/**
 * Lists the files in an archive of `size` bytes. The archive may come from another machine.
 *
 * @throws `LISPING_E_SEGMENT_CORRUPT` if its index is malformed.
 */
export function* listArchive(size: number): RangeReader<ArchivedFile[]> {
  if (size === 0) return [];
  const footer = Math.max(0, size - FOOTER_BYTES);
  const length = Number(decodeUtf8(yield { start: footer, length: size - footer }));
  const end = footer - length;
  const index = length > 0 && end >= 0 ? parseJson(decodeUtf8(yield { start: end, length })) : null;
  let start = 0;
  const files = new Map<string, ArchivedFile>();
  const entries = Array.isArray(index) && index.every(isEntry) ? index : [];
  for (const [directory, suffix, bytes, records] of entries) {
    const file = files.get(directory) ?? { directory, suffix, ranges: [], records: 0 };
    if (bytes > 0) file.ranges.push({ start, length: bytes });
    files.set(directory, { ...file, records: file.records + records });
    start += bytes;
  }
  if (files.size > 0 && start === end) return [...files.values()];
  throw new LispingError('LISPING_E_SEGMENT_CORRUPT', "The list of a task's files is corrupt");
}

function isEntry(entry: unknown): entry is Entry {
  const [directory, suffix, ...counts] = Array.isArray(entry) ? (entry as unknown[]) : [];
  const isCount = (count: unknown): boolean => Number.isSafeInteger(count) && Number(count) >= 0;
  const areCounts = counts.length === 2 && counts.every(isCount);
  const isSuffix = typeof suffix === 'string' && /^(\.\w+)?$/.test(suffix);
  return typeof directory === 'string' && isInside(directory) && isSuffix && areCounts;
}
