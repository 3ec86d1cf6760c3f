// The driver's view of the user's program: a description as plain data, and the few calls into its
// filters and formats that planning needs. The calls are asynchronous, since the job file may have
// been evaluated in another thread.
import {
  assert,
  isOutputFormat,
  outlineProgram,
  passAt,
  validRecordsOf,
  withInput,
  type AnyJob,
  type ByteRange,
  type CompiledProgram,
  type InputDirectory,
  type MissingPartition,
  type PartitionVerdict,
  type TableTarget,
  type ProgramOutline,
  type RangeReader,
  type SimilarField,
} from '@lisping/core';
import { firstRecords, visitRecords } from '@lisping/core/formats/first-records';
import { isClockReplaced, observingImpureSources } from '@lisping/runtime/host';
import {
  nullOnLispingError,
  requestAll,
  runRangeReader,
  type FileRef,
  type FileSystem,
} from '@lisping/storage/io';
import { ReadCache } from './read-cache.ts';

export interface Program extends ProgramOutline {
  /** Calls the `PartitionFilter` of an input. The input must have a `partitionFilter`. */
  filterPartitions(request: PartitionRequest): Promise<PartitionVerdicts>;
  /** Calls `findMissing` of that filter. The request has all partitions of the input. */
  findMissingPartitions(request: PartitionRequest): Promise<readonly MissingPartition[]>;
  /** Calls the `planSplits` or `csv.scanSplits` of the format of each file, concurrently. */
  planSplits(request: SplitRequest): Promise<readonly (readonly ByteRange[])[]>;
  /** Reads the header of each file whose format takes its column names from a header. */
  readHeaders(request: FilesRequest): Promise<readonly Header[]>;
  /**
   * Reads each file up to its first valid record, and returns those that have none. The input of
   * each file must have `needsValidRecords` set.
   */
  findInvalidFiles(request: ValidityRequest): Promise<readonly InvalidFile[]>;
  /** Returns the similar fields of each file. Only JSON with a schema has any. */
  findSimilarFields(request: FilesRequest): Promise<readonly (readonly SimilarField[])[]>;
  /** Counts the records of a binary file that a pass has written. */
  countRecords(request: CountRequest): Promise<number>;
  /** Returns a binary file without rows, as a pass would write it into a table. */
  createEmptyFile(request: EmptyFileRequest): Promise<Uint8Array>;
}

interface PartitionRequest {
  /** The name of the input. */
  readonly input: string;
  readonly directories: readonly InputDirectory[];
}

interface PartitionVerdicts {
  /** The verdict on each requested directory. */
  readonly verdicts: readonly PartitionVerdict[];
  /** The `ProgramFacts.parametersRead`, plus the parameters that the filters have read. */
  readonly parametersRead: readonly string[];
}

interface CountRequest {
  readonly pass: number;
  readonly file: FileRef;
}

interface EmptyFileRequest {
  readonly pass: number;
  readonly target: TableTarget;
}

interface FilesRequest {
  readonly pass: number;
  readonly files: readonly FileRef[];
}

interface ValidityRequest extends FilesRequest {
  /** The locations of the side files, which the function of a `tryMap` may read. */
  readonly sideFiles: Readonly<Record<string, string>>;
}

/** The columns of a file, without the optional ones. */
export interface Header {
  readonly file: FileRef;
  readonly names: readonly string[];
}

/** A file without a valid record. */
export interface InvalidFile {
  readonly file: FileRef;
  /** The number of its malformed records. It is 0 for an empty file. */
  readonly records: number;
  /** What is wrong with the first of them. */
  readonly problem: string | undefined;
}

interface SplitRequest {
  readonly pass: number;
  readonly files: readonly { readonly file: FileRef; readonly splitBytes: number }[];
}

/**
 * Returns the `Program` for a job file that was evaluated on this thread. All programs of one run
 * must share a `cache`.
 */
export function programOf(
  compiled: CompiledProgram,
  files: Pick<FileSystem, 'read'>,
  cache: ReadCache = new ReadCache(files),
): Program {
  return {
    ...outlineProgram(compiled),
    async filterPartitions({ input, directories }) {
      const judge = compiled.partitionFilters.get(input)?.judge;
      assert(judge !== undefined, 'the input has a partition filter');
      const observed = observingImpureSources(() =>
        directories.map((directory) => ({ directory, verdict: judge(directory) })),
      );
      // The tasks of a program object have the real `Date`, and its filter may compare that class.
      // So a partition is skipped only if the filter also rejects it with the real class.
      const verdicts = observed.map(({ directory, verdict }) =>
        verdict === 'skip' && !isClockReplaced() ? judge(directory) : verdict,
      );
      return { verdicts, parametersRead: [...new Set(compiled.facts.parametersRead)] };
    },
    async findMissingPartitions({ input, directories }) {
      const findMissing = compiled.partitionFilters.get(input)?.findMissing;
      assert(findMissing !== undefined, 'the input has a partition filter');
      return observingImpureSources(() => findMissing(directories));
    },
    planSplits: ({ pass, files: given }) =>
      requestAll(given, ({ file, splitBytes }) => {
        const { input } = withInput(passAt(compiled, pass), file.input);
        if (input?.planSplits)
          return runRangeReader(cache, file, input.planSplits(file, splitBytes));
        const scan = input?.csv?.scanSplits?.(file, splitBytes);
        assert(scan !== undefined, 'the format plans its splits, or scans for them');
        // A scan reads most of the file, which would fill the cache.
        return runRangeReader(files, file, scan);
      }),
    async readHeaders({ pass, files: given }) {
      const headers = await requestAll(given, (file) =>
        readHeader(passAt(compiled, pass), cache, file),
      );
      return headers.filter((header) => header !== null);
    },
    async findInvalidFiles({ pass, files: given, sideFiles }) {
      // A side file is parsed once for each such function, so all files share one.
      const sideFile = (name: string): string => sideFiles[name] ?? '';
      const found = await requestAll(given, (file) =>
        runRangeReader(files, file, readIfInvalid(passAt(compiled, pass), file, sideFile)),
      );
      return found.filter((file) => file !== null);
    },
    findSimilarFields: ({ pass, files: given }) =>
      requestAll(given, (file) =>
        runRangeReader(files, file, readSimilarFields(passAt(compiled, pass), file)),
      ),
    countRecords({ pass, file }) {
      const { output } = passAt(compiled, pass);
      const binary = isOutputFormat(output) ? (output.archived ?? output).binary : undefined;
      assert(binary !== undefined, 'the pass writes binary files');
      return runRangeReader(files, file, binary.countRecords(file.size));
    },
    async createEmptyFile({ pass, target }) {
      const { output } = passAt(compiled, pass);
      const binary = isOutputFormat(output) ? output.into?.(target).archived?.binary : undefined;
      assert(binary !== undefined, 'the pass writes binary files into a table');
      return binary.emptyFile();
    },
  };
}

async function readHeader(job: AnyJob, cache: ReadCache, file: FileRef): Promise<Header | null> {
  const columns = withInput(job, file.input).input?.csv?.columns;
  if (!columns) return null;
  const first = firstRecords(
    columns.rows(),
    file,
    { min: 1, max: 1, chunkBytes: 16_384 },
    () => {},
  );
  // If the header is unreadable, the task that reads the file reports the error.
  const rows = await nullOnLispingError(runRangeReader(cache, file, first));
  const [row] = (rows ?? []) as string[][]; // see `CsvInput.columns`
  return row ? { file, names: row.filter((name) => !columns.optional.includes(name)) } : null;
}

/** Reads the first MiB of a file, and goes on only while a declared field seems to be renamed. */
function* readSimilarFields(job: AnyJob, file: FileRef): RangeReader<readonly SimilarField[]> {
  const format = withInput(job, file.input).input;
  if (format?.name !== 'jsonLines' && format?.name !== 'json') return [];
  let found: readonly SimilarField[] | undefined;
  yield* visitRecords(format, file, {
    chunkBytes: 1024 * 1024,
    onSimilarFields(fields) {
      found = fields;
    },
    beforeRead: () => found === undefined,
    // Only a format without a schema gives records.
    onRecord: () => false,
    warn() {},
  });
  return found ?? [];
}

/** Returns null at the first valid record of a file. */
function* readIfInvalid(
  job: AnyJob,
  file: FileRef,
  sideFile: (name: string) => string,
): RangeReader<InvalidFile | null> {
  const format = validRecordsOf(withInput(job, file.input).input);
  assert(format !== null, 'the input needs valid records');
  let isValid = false;
  let records = 0;
  let problem: string | undefined;
  yield* visitRecords(format, file, {
    chunkBytes: 65_536,
    sideFile,
    onRecord() {
      isValid = true;
      return false;
    },
    warn(kind, describe) {
      if (kind !== 'LISPING_W_MALFORMED_RECORD') return;
      records++;
      problem ??= describe().message;
    },
  });
  return isValid ? null : { file, records, problem };
}
