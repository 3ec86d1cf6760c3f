// Feeds a file to a format as a host would: split by split, in chunks that reuse one buffer.
import {
  decodeUtf8,
  feedFile,
  HEADER_BYTES_MAX,
  headerOf,
  planSplits,
  type FileBase,
  type FormatContext,
  type InputFormat,
  type Split,
} from '@lisping/core';

/** A record and its byte offset. */
export type OffsetRecord<R> = readonly [record: R, offset: number];

export interface SplitRead<R> {
  readonly split: Split;
  readonly records: OffsetRecord<R>[];
  readonly counters: Record<string, number>;
  /** Each occurrence, as `code: message`. */
  readonly warnings: string[];
}

export interface ReadOptions {
  readonly path?: string;
  readonly base?: FileBase;
  /** Lets a format scan the file for its splits. */
  readonly scans?: boolean;
  /** Optional members of the parsers' context. */
  readonly host?: Pick<FormatContext, 'allows' | 'reject' | 'isRewrite'>;
}

/** Reads every split of a file, in file order. */
export function readSplits<R>(
  format: InputFormat<R>,
  bytes: Uint8Array,
  splitBytes: number,
  chunkBytes: number,
  { path = 'f', base, scans = false, host }: ReadOptions = {},
): SplitRead<R>[] {
  const file = { path, size: bytes.length };
  const scan = scans
    ? format.csv?.scanSplits?.(file, splitBytes)
    : format.planSplits?.(file, splitBytes);
  let step = scan?.next();
  while (step?.done === false)
    step = scan!.next(bytes.subarray(step.value.start, step.value.start + step.value.length));
  const splitting = step?.done ? step.value : format.splittable;
  const splits = planSplits([file], splitBytes, () => splitting).sort((a, b) => a.start - b.start);
  return splits.map((split) =>
    readSplit(format, { file: path, base, host }, bytes, split, chunkBytes),
  );
}

function readSplit<R>(
  format: InputFormat<R>,
  { file, base, host }: { file: string; base: FileBase | undefined; host: ReadOptions['host'] },
  bytes: Uint8Array,
  split: Split,
  chunkBytes: number,
): SplitRead<R> {
  const records: OffsetRecord<R>[] = [];
  const counters: Record<string, number> = {};
  const warnings: string[] = [];
  const context: FormatContext = {
    ...host,
    decode: decodeUtf8,
    base,
    readFile: (other) =>
      feedFile(other, bytes.length, ({ start, length }) => bytes.subarray(start, start + length)),
    header:
      split.start > 0 ? headerOf(format, file, bytes.subarray(0, HEADER_BYTES_MAX)) : undefined,
    warn: (code, describe) => warnings.push(`${code}: ${describe().message}`),
    count(counter: string, n: number) {
      counters[counter] = (counters[counter] ?? 0) + n;
    },
  };
  const open = { file, fileSize: bytes.length, start: split.start, length: split.length };
  const parser = format.open(open, (record, offset) => records.push([record, offset]), context);
  // Cover both array types, since Buffer#slice does not copy.
  const buffer = chunkBytes % 2 === 0 ? new Uint8Array(chunkBytes) : Buffer.alloc(chunkBytes);
  for (let range; (range = parser.nextRange?.());)
    parser.write(bytes.subarray(range.start, range.start + range.length));
  for (let at = split.start; at < bytes.length && !parser.nextRange; at += chunkBytes) {
    const piece = bytes.subarray(at, at + chunkBytes);
    buffer.fill(0x2a);
    buffer.set(piece);
    if (!parser.write(buffer.subarray(0, piece.length))) break;
  }
  buffer.fill(0x2a);
  parser.end();
  return { split, records, counters, warnings };
}

export function allRecords<R>(reads: readonly SplitRead<R>[]): OffsetRecord<R>[] {
  return reads.flatMap(({ records }) => records);
}
