// Lets a task write several files. Its part is then an archive, so that every engine still stores,
// verifies and commits one stream of bytes per task (ADR 47):
//
//   the content of each file, in order
//   the index: `[directory, suffix, bytes, records]` for each file, as JSON
//   the length of the index in bytes, as 10 digits
//
// A task without output writes an empty part.
import { decodeUtf8 } from '../bytes/utf8-decode.ts';
import { encodeUtf8, utf8Length } from '../bytes/utf8-encode.ts';
import { LispingError } from '../errors/lisping-error.ts';
import { parseJson } from '../strings.ts';
import type { ByteRange, Reading } from '../input/format.ts';
import { isOutputFormat, type OutputFormat, type PartFormatter } from './output-format.ts';

const FOOTER_BYTES = 10;

type Entry = [directory: string, suffix: string, bytes: number, records: number];

/**
 * Writes each pair to a file in the subdirectory that `directoryOf` returns, such as `day=1/shop=a`.
 * A task has one file open at a time, so it must emit the pairs of a directory consecutively.
 */
export function inDirectories(
  format: OutputFormat,
  directoryOf: (key: unknown, value: unknown) => string,
): OutputFormat {
  const suffix = format.binary?.suffix ?? '';
  const openOutput = (): PartFormatter => {
    const entries = new Map<string, Entry>();
    let file: { readonly entry: Entry; readonly formatter: PartFormatter } | undefined;
    const add = (piece: Piece): Piece => {
      if (file) file.entry[2] += typeof piece === 'string' ? utf8Length(piece) : piece.length;
      return piece;
    };
    const close = (): Piece => add(file?.formatter.footer?.() ?? '');
    return {
      header: '',
      format(key, value) {
        const directory = directoryOf(key, value);
        let before: Piece = '';
        if (file?.entry[0] !== directory) {
          if (!isInside(directory)) throw directoryError(directory, 'is not a relative path');
          if (entries.has(directory)) throw directoryError(directory, 'was already completed');
          const footer = close();
          file = { entry: [directory, suffix, 0, 0], formatter: format.openOutput() };
          entries.set(directory, file.entry);
          before = concatenate(footer, add(file.formatter.header));
        }
        const record = add(file.formatter.format(key, value));
        file.entry[3]++;
        return concatenate(before, record);
      },
      footer() {
        const footer = close();
        const index = JSON.stringify([...entries.values()]);
        return concatenate(footer, index + String(utf8Length(index)).padStart(FOOTER_BYTES, '0'));
      },
    };
  };
  return { archived: format, openOutput };
}

/** A file of a binary format needs its extension, and is invalid if it is empty. An archive gives both. */
export function archivedIfBinary<T>(output: T): T | OutputFormat {
  return isOutputFormat(output) && output.binary ? inDirectories(output, () => '') : output;
}

type Piece = string | Uint8Array;

function concatenate(left: Piece, right: Piece): Piece {
  if (left === '' || right === '') return left === '' ? right : left;
  const [a, b] = [left, right].map((each) => (typeof each === 'string' ? encodeUtf8(each) : each));
  const both = new Uint8Array(a!.length + b!.length);
  both.set(a!);
  both.set(b!, a!.length);
  return both;
}

function isInside(directory: string): boolean {
  return directory === '' || directory.split('/').every((name) => !/^\.{0,2}$|[\\\0]/.test(name));
}

function directoryError(directory: string, problem: string): LispingError {
  const message = `The output directory ${JSON.stringify(directory)} ${problem}`;
  return new LispingError('LISPING_E_VALUE', message);
}

/** A file in an archive. */
export interface ArchivedFile extends ByteRange {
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
export function* listArchive(size: number): Reading<ArchivedFile[]> {
  if (size === 0) return [];
  const footer = Math.max(0, size - FOOTER_BYTES);
  const length = Number(decodeUtf8(yield { start: footer, length: size - footer }));
  const end = footer - length;
  const index = length > 0 && end >= 0 ? parseJson(decodeUtf8(yield { start: end, length })) : null;
  let start = 0;
  const files = (Array.isArray(index) && index.every(isEntry) ? index : []).map(
    ([directory, suffix, bytes, records]) => {
      start += bytes;
      return { directory, suffix, records, start: start - bytes, length: bytes };
    },
  );
  if (files.length > 0 && start === end) return files;
  throw new LispingError('LISPING_E_SEGMENT_CORRUPT', "The list of a task's files is corrupt");
}

function isEntry(entry: unknown): entry is Entry {
  const [directory, suffix, ...counts] = Array.isArray(entry) ? (entry as unknown[]) : [];
  const isCount = (count: unknown): boolean => Number.isSafeInteger(count) && Number(count) >= 0;
  const areCounts = counts.length === 2 && counts.every(isCount);
  const isSuffix = typeof suffix === 'string' && /^(\.\w+)?$/.test(suffix);
  return typeof directory === 'string' && isInside(directory) && isSuffix && areCounts;
}
