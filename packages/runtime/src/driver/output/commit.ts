// Turns the parts of a run into the files of its output. A part is the one file that a task writes.
// If the task's rows belong in several files, as in a partitioned output, its part is an archive of
// those files. For example, the archive of task 3 may become `day=1/part-00003.parquet` and
// `day=2/part-00003.parquet`.
//
// Archives are unpacked and text is compressed here, and not in the tasks, so that tasks write the
// same bytes for any output.
import { createHash } from 'node:crypto';
import { pipeline, Readable } from 'node:stream';
import { createGzip } from 'node:zlib';
import {
  assert,
  listArchive,
  partName,
  totalLength,
  type ByteRange,
  type Warning,
} from '@lisping/core';
import {
  hashContent,
  inParallel,
  isWithin,
  respell,
  runRangeReader,
  type FileRef,
  type FileSystem,
  type Committer,
  type Part,
  type PartitionChanges,
  type PartNaming,
  type TableCommits,
} from '@lisping/storage/io';
import type { TaskPart } from '../engine.ts';
import type { OutputPlan } from './output-target.ts';
import type { PassOutput } from './pass-output.ts';

/**
 * The number of files to commit at once. It is the default size of Node's thread pool, in which
 * zlib runs.
 */
export const CONCURRENCY = 4;
/**
 * More files are committed at once if all are small and need no gzip, since they mostly wait for
 * their requests.
 */
const SMALL_FILES = { concurrency: 32, bytesMax: 256 * 1024 };
const CHUNK_BYTES = 1024 * 1024;
/** Limits `partitionsWithoutRows`, since a range of integers may be huge. */
const GAPS_MAX = 1000;

/** Changes the files of parts, so that their data need not be on the disk twice. */
export interface TemporaryParts {
  /** Shortens a file durably, and returns its new version. */
  truncate(file: FileRef, size: number): FileRef;
  /** Deletes a file, unless it has been moved. */
  delete(file: FileRef): void;
}

export interface CommitOptions {
  /** The file system that holds the parts. */
  readonly files: Pick<FileSystem, 'read'>;
  readonly committer: Pick<Committer, 'commitTask' | 'namingOf'>;
  /** Present if nothing else reads the parts. */
  readonly temporaryParts?: TemporaryParts;
  /** Aborts the commit, which then throws the signal's reason. */
  readonly signal?: AbortSignal | undefined;
}

/** What the commit of a run adds to its result. */
export interface CommitResult<P> extends TableCommits {
  readonly parts: readonly P[];
  readonly partitions?: PartitionChanges;
  readonly partitionsWithoutRows?: readonly string[];
  readonly warnings: readonly Warning[];
}

/**
 * Publishes the staged `parts`. A lake table that has already received this run's append does not
 * commit it again, so the result omits the parts of such a table.
 */
export async function commitJob<P extends { readonly name: string }>(
  committer: Committer,
  parts: readonly P[],
  { named = [] }: Pick<OutputPlan, 'named'>,
): Promise<CommitResult<P>> {
  const names = parts.map(({ name }) => name);
  const gaps = named.flatMap((each) => [...each.findGaps(names).take(GAPS_MAX)]);
  const partitions = await committer.commitJob();
  const { commit, commits, metastore, warnings = [] } = committer;
  const skipped = Object.entries(commits ?? { '': commit }).filter(([, each]) => each?.isDuplicate);
  return {
    parts: parts.filter(({ name }) => !skipped.some(([member]) => isWithin(name, member))),
    ...(partitions && { partitions }),
    ...(gaps.length > 0 && { partitionsWithoutRows: gaps }),
    ...(commit && { commit }),
    ...(commits && { commits }),
    ...(metastore && { metastore }),
    warnings,
  };
}

/** Commits the files of one task. */
export async function commitPart(
  { directory, writesArchives }: Pick<PassOutput, 'directory' | 'writesArchives'>,
  { file, summary }: TaskPart,
  task: number,
  options: CommitOptions,
): Promise<Part[]> {
  const { files, committer, temporaryParts } = options;
  const naming = committer.namingOf(directory);
  const { compress } = naming;
  const textSuffix = naming.suffix + (compress === undefined ? '' : '.gz');
  const nameIn = (inner: string, binarySuffix = ''): string =>
    [directory, respell(inner, naming), partName(task) + (binarySuffix || textSuffix)]
      .filter(Boolean)
      .join('/');
  if (writesArchives) {
    const archived = await runRangeReader(files, file, listArchive(file.size));
    const [only] = archived.length === 1 ? archived : [];
    if (temporaryParts && only && only.suffix !== '' && isPrefix(only.ranges)) {
      // Without its index, the archive of one binary file is that file.
      const whole = temporaryParts.truncate(file, totalLength(only.ranges));
      const name = nameIn(only.directory, only.suffix);
      const sha256 = await hashFile(whole, options);
      await move(whole, { name, records: only.records }, options);
      return [{ name, bytes: whole.size, records: only.records, sha256 }];
    }
    const areSmall = archived.every(({ ranges }) => totalLength(ranges) <= SMALL_FILES.bytesMax);
    return await inParallel(
      areSmall && compress === undefined ? SMALL_FILES.concurrency : CONCURRENCY,
      archived,
      ({ directory: inner, suffix, records, ranges }) => {
        // Only text files, which have no suffix in the archive, get gzip. A binary format
        // compresses its own blocks.
        const how = suffix === '' ? { ...options, compress } : options;
        return copy(file, ranges, { name: nameIn(inner, suffix), records }, how);
      },
    );
  }
  assert(summary !== undefined, 'the engine has described the part');
  const name = nameIn('');
  const ranges = [{ start: 0, length: file.size }];
  if (compress !== undefined)
    return [await copy(file, ranges, { name, records: summary.records }, { ...options, compress })];
  // The committer gets no count, since a task on Hadoop has not counted the records of its summary.
  await move(file, { name }, options);
  return [{ name, bytes: file.size, records: summary.records, sha256: summary.sha256 }];
}

/** Returns true if the ranges follow each other without gaps, from the start of the file. */
function isPrefix(ranges: readonly ByteRange[]): boolean {
  let end = 0;
  for (const { start, length } of ranges) {
    if (start !== end) return false;
    end += length;
  }
  return true;
}

async function hashFile(file: FileRef, options: CommitOptions): Promise<string> {
  return (await hashContent(chunksOf(file, [{ start: 0, length: file.size }], options))).value;
}

/** Commits a whole file. The staging area renames the file if it can, and otherwise copies it. */
async function move(
  file: FileRef,
  description: { readonly name: string; readonly records?: number },
  options: CommitOptions,
): Promise<void> {
  const ranges = [{ start: 0, length: file.size }];
  await options.committer.commitTask([
    { ...description, location: file.location, content: () => chunksOf(file, ranges, options) },
  ]);
}

/**
 * Commits `ranges` of a file as one output file, which is compressed if `options.compress` is set.
 */
async function copy(
  file: FileRef,
  ranges: readonly ByteRange[],
  { name, records }: Pick<Part, 'name' | 'records'>,
  options: CommitOptions & Pick<PartNaming, 'compress'>,
): Promise<Part> {
  let hash = createHash('sha256');
  let bytes = 0;
  const content = async function* (): AsyncGenerator<Uint8Array, void> {
    hash = createHash('sha256');
    bytes = 0;
    const plain = chunksOf(file, ranges, options);
    // The callback can ignore errors: a read error destroys the gzip stream, and the loop below
    // then throws it.
    const stored: AsyncIterable<Uint8Array> =
      options.compress === undefined
        ? plain
        : pipeline(Readable.from(plain), createGzip({ chunkSize: CHUNK_BYTES }), () => {});
    for await (const chunk of stored) {
      hash.update(chunk);
      bytes += chunk.length;
      yield chunk;
    }
  };
  await options.committer.commitTask([{ name, content, records }]);
  return { name, bytes, records, sha256: hash.digest('hex') };
}

async function* chunksOf(
  file: FileRef,
  ranges: readonly ByteRange[],
  { files, signal }: CommitOptions,
): AsyncGenerator<Uint8Array, void> {
  for (const range of ranges) {
    for await (const chunk of files.read(file, range)) {
      signal?.throwIfAborted();
      yield chunk;
    }
  }
}
