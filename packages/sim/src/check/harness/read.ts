// Reads a bounded number of records from input of any size. Every file gets an equal share of the
// budget, so the small side of a join is read whole, and a large file is read at several places.
//
// Files are read smallest first, and pass on what they do not use. With a budget of 2,000 KiB, a
// file of 100 KiB is read whole, and a text file of 1 GiB supplies the other 1,900 KiB from 16
// evenly spaced ranges, called windows.
import {
  compressionOf,
  CounterSet,
  createAllows,
  decodeUtf8,
  describeValue,
  feedParser,
  inputNameOf,
  readSource,
  recordText,
  runParser,
  SOURCE_FILE,
  sumCounters,
  warningKindOf,
  type AnyJob,
  type Counters,
  type MapInput,
  type TaskConfig,
} from '@lisping/core';
import { inputFormatOf } from '@lisping/core/formats';
import { readRange, readSplit, type FileRef, type OpenFile } from '@lisping/storage/io';
import { findObjects } from '../circular.ts';
import { CALL_TIMEOUT_MS, guarded } from '../guard.ts';
import { CIRCULAR_OBJECTS_MAX, snapshot, type InputRecord } from '../records.ts';

/** A job, the parameters of its pass, and the way to open its files. */
interface Reader extends Partial<Pick<TaskConfig, 'parameters'>> {
  readonly job: AnyJob;
  readonly open: OpenFile;
}

/** An amount of input. */
interface Budget {
  readonly records: number;
  readonly bytes: number;
}

type Quota = Budget & { readonly strideMax?: number };

/** The records that were read, in input order. */
export interface SampleRead {
  readonly records: readonly InputRecord[];
  readonly isWhole: boolean;
  /** The counters and warnings of the input format. */
  readonly counters: Counters;
}

/** The number of places at which a splittable file is read if it exceeds its share. */
const WINDOWS = 16;
/** A smaller share than this is not divided any further. */
const WINDOW_BYTES_MIN = 16 * 1024;
/** Input that can be read only from its start is read for up to this many times its share. */
const STRIDE_MAX = 8;
/** CSV that may have quoted line breaks is scanned for places to start, but only this far. */
const SCAN_BYTES_MAX = 2 ** 30;
/** Records are dropped in blocks, because neighbors often share a key. */
const BLOCK_RECORDS = 32;
/** The size that is assumed for each object of a circular record, as for a short XML element. */
const CIRCULAR_OBJECT_BYTES = 16;

/** Thrown from the record callback to stop a parser or a source once the quota is spent. */
const FULL = new Error('The budget is spent');

/** Reads the job's `source` or its files. Errors are those of a real run. */
export function readRecords(
  reader: Reader,
  files: readonly FileRef[],
  budget: Budget & { readonly files: number },
  onProgress: (fraction: number) => void,
): SampleRead {
  const { job } = reader;
  if (job.source !== null)
    return collect(SOURCE_FILE, null, { ...budget, strideMax: STRIDE_MAX }, (onRecord) =>
      readSource(job, onRecord),
    );
  const bySize = spread(
    files.toSorted((a, b) => a.size - b.size),
    budget.files,
  );
  const sampleReads = new Map<FileRef, SampleRead>();
  divide(budget, bySize, (file, share) => {
    onProgress(sampleReads.size / bySize.length);
    const sampleRead = readFile(reader, file, share);
    sampleReads.set(file, sampleRead);
    return sampleRead;
  });
  const all = concatenate(files.flatMap((file) => sampleReads.get(file) ?? []));
  return { ...all, isWhole: all.isWhole && bySize.length === files.length };
}

/** Returns the approximate size of records in bytes. */
export function bytesOf(records: readonly InputRecord[]): number {
  return records.reduce((sum, { bytes }) => sum + bytes, 0);
}

/** Returns at most `count` evenly spaced items, including the first and the last. */
export function spread<T>(items: readonly T[], count: number): readonly T[] {
  if (items.length <= count) return items;
  const step = (items.length - 1) / Math.max(1, count - 1);
  return Array.from({ length: count }, (_, index) => items[Math.round(index * step)]!);
}

/**
 * Returns the length of a record's text. A circular record has no text, so its objects are counted
 * instead. Many records may link to one document, so the `counted` objects are not counted again.
 */
function sizeOf(value: unknown, counted: WeakSet<object>): number {
  if (value instanceof Uint8Array) return 1 + value.length;
  const text = recordText(value);
  const hasText = typeof value !== 'object' || text !== describeValue(value);
  if (hasText) return 1 + text.length;
  const objects = findObjects(value, CIRCULAR_OBJECTS_MAX, counted);
  for (const object of objects) counted.add(object);
  return 1 + Math.max(text.length, CIRCULAR_OBJECT_BYTES * objects.size);
}

/** Gives each item an equal share of what the earlier ones have left. */
function divide<T>(
  budget: Budget,
  items: readonly T[],
  read: (item: T, share: Budget) => SampleRead,
): SampleRead[] {
  let { records, bytes } = budget;
  return items.map((item, index) => {
    const left = items.length - index;
    // Every record of a format such as wholeFiles() may exceed its share.
    if (bytes <= 0 && index > 1) return { records: [], isWhole: false, counters: {} };
    const sampleRead = read(item, { records: records / left, bytes: bytes / left });
    records -= sampleRead.records.length;
    bytes -= bytesOf(sampleRead.records);
    return sampleRead;
  });
}

function concatenate(sampleReads: readonly SampleRead[]): SampleRead {
  return {
    records: sampleReads.flatMap(({ records }) => records),
    isWhole: sampleReads.every(({ isWhole }) => isWhole),
    counters: sumCounters(sampleReads.map(({ counters }) => counters)),
  };
}

/**
 * Where a parser can start: as in a compressed file, as in lines, or as in Parquet and in CSV with
 * quoted line breaks.
 */
type ParserStart = 'file start' | 'any offset' | 'planned offsets';

function findParserStart(job: AnyJob, { path }: FileRef): ParserStart {
  const format = inputFormatOf(job);
  if (compressionOf(path) !== null) return 'file start';
  if (format.splittable) return format.planSplits ? 'planned offsets' : 'any offset';
  return format.csv?.scanSplits ? 'planned offsets' : 'file start';
}

function readFile(reader: Reader, file: FileRef, share: Budget): SampleRead {
  const { size } = file;
  const parserStart = findParserStart(reader.job, file);
  if (parserStart === 'file start')
    return sampleRange(reader, file, 0, size, { ...share, strideMax: STRIDE_MAX });
  const head = sampleRange(reader, file, 0, size, share);
  if (head.isWhole) return head;

  const windows = Math.min(WINDOWS, Math.floor(Math.min(size, share.bytes) / WINDOW_BYTES_MIN));
  if (parserStart === 'planned offsets') {
    const starts = plannedStarts(reader, file, Math.max(1, windows));
    // A file may have few places to start at, such as one row group. Each is then read further.
    return readWindows(reader, file, starts, { ...share, strideMax: STRIDE_MAX / starts.length });
  }
  // A window could start inside a record that spans lines.
  const spansLines = Object.keys(head.counters).some(
    (name) => warningKindOf(name) === 'LISPING_W_MULTILINE_RECORD',
  );
  if (spansLines || windows < 2) return head;
  const starts = Array.from({ length: windows }, (_, window) =>
    Math.floor((window * size) / windows),
  );
  return readWindows(reader, file, starts, share);
}

function readWindows(
  reader: Reader,
  file: FileRef,
  starts: readonly number[],
  quota: Quota,
): SampleRead {
  return concatenate(
    divide(quota, [...starts.entries()], ([window, start], share) =>
      sampleRange(reader, file, start, starts[window + 1] ?? file.size, { ...quota, ...share }),
    ),
  );
}

/** Asks the format for up to about `count` offsets at which a parser can start. */
function plannedStarts({ job, open }: Reader, file: FileRef, count: number): number[] {
  const format = inputFormatOf(job);
  const size = format.planSplits ? file.size : Math.min(file.size, SCAN_BYTES_MAX);
  const input = { path: file.path, size };
  const splitBytes = Math.ceil(size / count);
  const plan = format.planSplits?.(input, splitBytes) ?? format.csv!.scanSplits!(input, splitBytes);
  let step = runParser(file.path, () => plan.next());
  while (step.done !== true) {
    const bytes = readRange(open, file, step.value);
    step = runParser(file.path, () => plan.next(bytes));
  }
  return step.value.map(({ start }) => start);
}

function sampleRange(
  { job, open, parameters = {} }: Reader,
  file: FileRef,
  start: number,
  end: number,
  quota: Quota,
): SampleRead {
  const { path } = file;
  const split = { start, length: end - start };
  // The offsets in a compressed file count decompressed bytes, and those in another encoding may
  // count bytes of UTF-8. A format that plans its splits, such as Parquet, does not store a record
  // in one place.
  const format = inputFormatOf(job);
  const hasByteOffsets =
    compressionOf(path) === null && format.encoding === undefined && !format.planSplits;
  return collect(path, hasByteOffsets ? end : null, quota, (onRecord, counters) => {
    const parse = (input: MapInput): void =>
      feedParser(path, input, onRecord, {
        decode: decodeUtf8,
        allows: createAllows(parameters, inputNameOf(job)),
        count: (counter, n) => counters.add(counter, n),
        warn: (kind, describe) => counters.warn(kind, describe),
      });
    readSplit({ format, open, file, split }, parse);
  });
}

/**
 * Collects the records of `read` until the quota is spent, but at least one. To reach further into
 * the input, it may then drop every other block of records and read on, keeping one block in 2,
 * then one in 4, up to `strideMax`.
 *
 * @param end - The offset at which the range of `read` ends, in the file. Null if the records'
 * offsets count something else, such as decompressed bytes.
 */
function collect(
  file: string,
  end: number | null,
  quota: Quota,
  read: (onRecord: (value: unknown, offset: number) => void, counters: CounterSet) => void,
): SampleRead {
  return guarded((tracker) => {
    const counters = new CounterSet();
    let records: InputRecord[] = [];
    let bytes = 0;
    let seen = 0;
    let stride = 1;
    let isStopped = false;
    const spans = new RecordSpans(end);
    const counted = new WeakSet<object>();
    const onRecord = (value: unknown, offset: number): void => {
      tracker.step();
      spans.noteOffset(offset);
      if (seen > 0 && (records.length >= quota.records || bytes >= quota.bytes)) {
        isStopped = stride >= (quota.strideMax ?? 1) || records.length < 2 * BLOCK_RECORDS;
        if (isStopped) throw FULL;
        stride *= 2;
        records = records.filter((_, index) => blockOf(index) % 2 === 0);
        bytes = bytesOf(records);
      }
      if (blockOf(seen++) % stride !== 0) return;
      const copy = snapshot(value);
      const size = sizeOf(copy, counted);
      records.push({ file, offset, value: copy, bytes: size });
      bytes += size;
    };
    try {
      read(onRecord, counters);
    } catch (error) {
      if (!isStopped) throw error;
    }
    return {
      records: spans.withFileBytes(records),
      isWhole: !isStopped && stride === 1,
      counters: counters.snapshot(),
    };
  }, READ_TIMEOUT_MS);
}

/** Derives the bytes that each record of a range takes in its file from the offset of the next. */
class RecordSpans {
  /** The offset at which the range ends. Null if the offsets do not tell the records' sizes. */
  #end: number | null;
  readonly #offsets: number[] = [];

  constructor(end: number | null) {
    this.#end = end;
  }

  /** Called for every record, in order. */
  noteOffset(offset: number): void {
    // The records of one compressed block, as in Avro, share that block's offset.
    if (offset <= (this.#offsets.at(-1) ?? -1)) this.#end = null;
    if (this.#end !== null) this.#offsets.push(offset);
  }

  /** `records` are some of those that were noted, in order. */
  withFileBytes(records: readonly InputRecord[]): readonly InputRecord[] {
    const end = this.#end;
    // A user's format may pass the numbers of its records, which then seem to take one byte each.
    const areNumbers = this.#offsets.at(-1) === (this.#offsets[0] ?? 0) + this.#offsets.length - 1;
    if (end === null || (areNumbers && this.#offsets.length > 1)) return records;
    let next = 0;
    return records.map((record) => {
      const { offset } = record;
      while ((this.#offsets[next] ?? Infinity) <= offset) next++;
      return { ...record, fileBytes: Math.max(0, (this.#offsets[next] ?? end) - offset) };
    });
  }
}

function blockOf(index: number): number {
  return Math.floor(index / BLOCK_RECORDS);
}

/**
 * The timeout for a record. It is long, since a `source` may do all its work first, and a disk may
 * be slow.
 */
const READ_TIMEOUT_MS = 4 * CALL_TIMEOUT_MS;
