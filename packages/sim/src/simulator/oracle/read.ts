/**
 * Reads the input of each map task, differently from the engine so that errors show up:
 *
 * - Each file is parsed whole, and each record is then assigned to the split that owns it. If the
 *   engine reads a record in two splits or in none, the outputs differ.
 * - The parser is fed one line at a time, and not in the engine's chunks. If its records depend on
 *   where a chunk ends, the outputs differ.
 */
import {
  createAllows,
  HEADER_BYTES_MAX,
  headerOf,
  inputNameOf,
  instructionsIn,
  isLispingError,
  runParser,
  SOURCE_FILE,
  type AnyJob,
  type ByteRange,
  type FormatContext,
  type InputBytes,
  type Split,
} from '@lisping/core';
import { inputFormatOf, layoutOf } from '@lisping/core/formats';
import { readsOnlySource } from '../workload/job-workload.ts';
import type { OracleInput } from './input.ts';

const LF = 0x0a;
const CR = 0x0d;

/** A record and its byte offset in its file, or its index in a `source`. */
interface OracleRecord {
  readonly record: unknown;
  readonly offset: number;
}

const FORMAT_CONTEXT: FormatContext = {
  decode: (bytes, start, end) => Buffer.from(bytes.subarray(start, end)).toString('utf8'),
  count: () => {},
  warn: () => {},
};

/** The input of one map task. */
export interface TaskInput {
  /** `file` indexes the inputs. */
  readonly records: readonly (OracleRecord & { readonly file: number })[];
  /** Present if the job's `source` threw after it had produced `records`. */
  readonly sourceFailure?: { readonly thrown: unknown };
}

/**
 * Returns the input of each map task, in split order.
 *
 * @throws LISPING_E_RECORD if a file cannot be parsed.
 */
export function readTasks({ job, inputs, splits, parameters }: OracleInput): TaskInput[] {
  if (readsOnlySource(job)) return [drain(job.source!)];
  const rangesOfTasks = splits.map((split) =>
    [split, ...(split.rest ?? [])].map((range) => ({ range, records: [] as OracleRecord[] })),
  );
  const ranges = rangesOfTasks.flat();
  inputs.forEach((input, file) => {
    const mapper = mapperOf(job, input);
    const format = layoutOf(inputFormatOf(mapper), input.path);
    const own = ranges.filter(({ range }) => range.file === file);
    if (mapper.source !== null) return;
    // The sample of a join cuts CSV without a scan. A cut within quotes gives records that the
    // whole file lacks, so each such probe is parsed by itself.
    const isProbed = instructionsIn(parameters).keySample?.tasks !== undefined;
    if (isProbed && !format.splittable && inputFormatOf(mapper).csv?.scanSplits) {
      for (const each of own) each.records = readProbe(mapper, input, parameters, each.range);
      return;
    }
    const isWhole = !format.splittable && own.length === 1;
    if (!format.splittable)
      for (const each of own) each.range = alignToLines(each.range, input.bytes);
    // A split that was cut at an arbitrary byte follows Hadoop's rule. Other splits, which a format
    // has planned or which were aligned above, start exactly at a record, so they own the records
    // within their range.
    const belongs = format.splittable && format.planSplits === undefined ? owns : contains;
    runParser(input.path, () => {
      for (const read of readFile(mapper, input, parameters))
        own.find(({ range }) => isWhole || belongs(range, read.offset))?.records.push(read);
    });
  });
  return rangesOfTasks.map((own, task) => {
    const first = splits[task]?.file ?? 0;
    const { source } = mapperOf(job, inputs[first]);
    if (source !== null) return drain(source, first);
    return {
      records: own.flatMap(({ range: { file }, records }) =>
        records.map(({ record, offset }) => ({ record, offset, file })),
      ),
    };
  });
}

/** Returns the job with the format and the mapper of a file's input. */
export function mapperOf(job: AnyJob, file: InputBytes | undefined): AnyJob {
  return { ...job, ...job.mappers?.[file?.input ?? 0] };
}

/**
 * Returns all records of a job's input or source, with the positions that `context.input` shows.
 *
 * @throws LISPING_E_RECORD if a file cannot be parsed.
 */
export function readRecords(
  job: AnyJob,
  inputs: readonly InputBytes[],
  parameters: OracleInput['parameters'] = {},
): { file: string; offset: number; value: unknown }[] {
  const inFile = (file: string, records: readonly OracleRecord[]) =>
    records.map(({ record, offset }) => ({ file, offset, value: record }));
  if (readsOnlySource(job)) return inFile(SOURCE_FILE, drain(job.source!).records);
  return inputs.flatMap((input) =>
    runParser(input.path, () =>
      inFile(input.path, readFile(mapperOf(job, input), input, parameters)),
    ),
  );
}

function drain(source: NonNullable<AnyJob['source']>, file = 0): TaskInput {
  const records: TaskInput['records'][number][] = [];
  try {
    for (const record of typeof source === 'function' ? source() : source) {
      records.push({ record, offset: records.length, file });
    }
    return { records };
  } catch (thrown) {
    return { records, sourceFailure: { thrown } };
  }
}

/**
 * Moves both ends of a split of a scanned CSV file past the next line feed. The start of the file
 * stays.
 */
function alignToLines({ file, start, length }: Split, bytes: Uint8Array): Split {
  const nextLine = (offset: number): number => {
    const lineFeed = bytes.indexOf(0x0a, offset);
    return lineFeed < 0 ? bytes.length : lineFeed + 1;
  };
  const first = start === 0 ? 0 : nextLine(start);
  return { file, start: first, length: nextLine(start + length) - first };
}

/** Hadoop's rule: a split owns the records that start in (start, start + length], and byte 0. */
function owns({ start, length }: Split, offset: number): boolean {
  return offset === 0 ? start === 0 : start < offset && offset <= start + length;
}

function contains({ start, length }: Split, offset: number): boolean {
  return start <= offset && offset < start + length;
}

/** Returns the records of a range up to its first error, as the sample of a join reads them. */
function readProbe(
  job: AnyJob,
  input: InputBytes,
  parameters: OracleInput['parameters'],
  range: ByteRange,
): OracleRecord[] {
  const records: OracleRecord[] = [];
  try {
    readFile(job, input, parameters, range, records);
  } catch (error) {
    if (!isLispingError(error)) throw error;
  }
  return records;
}

function readFile(
  job: AnyJob,
  { path, base, bytes }: InputBytes,
  parameters: OracleInput['parameters'],
  { start, length }: ByteRange = { start: 0, length: bytes.length },
  records: OracleRecord[] = [],
): OracleRecord[] {
  const format = inputFormatOf(job);
  const parser = format.open(
    { file: path, fileSize: bytes.length, start, length },
    (record, offset) => records.push({ record, offset }),
    {
      ...FORMAT_CONTEXT,
      base,
      header: start > 0 ? headerOf(format, path, bytes.subarray(0, HEADER_BYTES_MAX)) : undefined,
      allows: createAllows(parameters, inputNameOf(job)),
      readFile(other) {
        other.write(bytes);
        other.end();
      },
    },
  );
  for (let range; (range = parser.nextRange?.());)
    parser.write(bytes.subarray(range.start, range.start + range.length));
  for (let at = start; at < bytes.length && !parser.nextRange;) {
    let end = at;
    while (end < bytes.length && bytes[end] !== LF && bytes[end] !== CR) end++;
    const hasMore = parser.write(bytes.subarray(at, ++end));
    if (!hasMore && length < bytes.length) break;
    at = end;
  }
  parser.end();
  return records;
}
