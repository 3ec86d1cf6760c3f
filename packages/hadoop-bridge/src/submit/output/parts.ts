// Reads the parts of a finished job once, to count and hash them and optionally to download them.
import { createHash } from 'node:crypto';
import { constants } from 'node:fs';
import {
  access,
  chmod,
  lstat,
  mkdir,
  mkdtemp,
  open,
  rename,
  rm,
  stat,
  writeFile,
} from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createGunzip } from 'node:zlib';
import {
  compareStrings,
  isLispingError,
  LispingError,
  type AnyJob,
  type ErrorCode,
} from '@lisping/core';
import type { FileStatus, Hdfs } from '../../hdfs/hdfs.ts';
import { toWriteError } from '../../hdfs/transfer.ts';
import { inParallel } from '../in-parallel.ts';
import { createRecordCounter } from './record-counter.ts';

/** A part of the output in HDFS. */
export interface HdfsPart {
  /** The file name, such as `part-00000`. */
  readonly name: string;
  /** The size of the file. For a compressed part, its compressed size. */
  readonly bytes: number;
  /** The number of output records, or null if the output was too large to read. */
  readonly records: number | null;
  /** The SHA-256 of the file in hexadecimal, or null if the output was too large to read. */
  readonly sha256: string | null;
}

const CONCURRENCY = 4;
/** Output larger than this is not downloaded merely to count and hash it. */
const READ_BYTES_MAX = 256 * 1024 * 1024;

export interface ReadPartsOptions {
  /** The expected number of parts. */
  readonly count: number;
  /** The expected compression of the parts. */
  readonly compress?: 'gzip' | undefined;
  /** The `output` of the job that wrote the parts. */
  readonly format?: AnyJob['output'];
  /** The local directory to copy the parts to, or null. */
  readonly directory: string | null;
  /** Aborts the download and removes the partial copy. */
  readonly stop: AbortSignal;
}

/** Reads the parts of a finished job, and returns them in order. */
export async function readParts(
  hdfs: Hdfs,
  output: string,
  reading: ReadPartsOptions,
): Promise<HdfsPart[]> {
  try {
    return await readAllParts(hdfs, output, reading);
  } catch (error) {
    throw isLispingError(error) && !UNWRAPPED_CODES.includes(error.code)
      ? fetchError(error)
      : error;
  }
}

const UNWRAPPED_CODES: readonly ErrorCode[] = [
  'LISPING_E_INTERRUPTED',
  'LISPING_E_HDFS_CHANGED',
  'LISPING_E_HADOOP_JOB',
];

/** Points out that the job succeeded, so that the user does not rerun it. */
function fetchError(error: LispingError): LispingError {
  const { code, message, hint } = error;
  const text = `The job succeeded and its output is complete in HDFS, but fetching it failed. ${message}`;
  return new LispingError(code, text, { hint, cause: error });
}

async function readAllParts(
  hdfs: Hdfs,
  output: string,
  { count, compress, format = null, directory, stop }: ReadPartsOptions,
): Promise<HdfsPart[]> {
  const files = (await hdfs.list(output)).filter(({ kind }) => kind === 'file');
  const parts = files.filter(({ path }) => basename(path).startsWith('part-'));
  parts.sort((a, b) => compareStrings(a.path, b.path));
  assertPartCount(output, parts, count);
  assertCompression(parts, compress);
  const readAll = async (copies: string | null): Promise<HdfsPart[]> =>
    await inParallel(CONCURRENCY, parts, (part, failed) =>
      readPart(hdfs, part, { format, directory: copies, stop: AbortSignal.any([stop, failed]) }),
    );
  if (directory === null) {
    const bytes = parts.reduce((sum, { length }) => sum + length, 0);
    return bytes > READ_BYTES_MAX ? parts.map(listed) : await readAll(null);
  }
  return await createAtomically(directory, async (temporary) => {
    const copied = await readAll(temporary);
    await writeFile(join(temporary, '_SUCCESS'), '');
    if (stop.aborted) throw interruptedError(output);
    return copied;
  });
}

function listed({ path, length }: FileStatus): HdfsPart {
  return { name: basename(path), bytes: length, records: null, sha256: null };
}

/** Lisping sets the output compression, but a cluster can override it. */
function assertCompression(parts: readonly FileStatus[], compress: 'gzip' | undefined): void {
  const expected = compress === undefined ? /\/part-\d+$/ : /\/part-\d+\.gz$/;
  const other = parts.find(({ path }) => !expected.test(path));
  if (other === undefined) return;
  const text = `The job succeeded, but the cluster overrode the compression of its output: ${other.path}`;
  throw new LispingError('LISPING_E_HADOOP_JOB', text, {
    hint: 'The cluster marks mapreduce.output.fileoutputformat.compress as final. Read the output with `hdfs dfs -text`.',
  });
}

/** Hadoop writes exactly one part per task, even an empty one. */
function assertPartCount(output: string, parts: readonly FileStatus[], count: number): void {
  if (parts.length === count) return;
  const text = `Found ${parts.length} parts in ${output}, but the job wrote ${count}`;
  throw new LispingError('LISPING_E_HDFS_CHANGED', text, {
    hint: 'Another client is writing to the same directory. Submit again with a different --output.',
  });
}

/** @throws LISPING_E_FILE if the local directory already exists or cannot be created. */
export async function checkFetchDirectory(directory: string): Promise<void> {
  await assertMissing(directory);
  const nearest = await nearestExisting(dirname(resolve(directory)));
  const isWritable = await access(nearest, constants.W_OK | constants.X_OK).then(
    () => true,
    () => false,
  );
  if (isWritable && (await stat(nearest)).isDirectory()) return;
  const text = `--fetch ${directory}: ${nearest} is not a writable directory`;
  throw new LispingError('LISPING_E_FILE', text, { hint: 'Choose another directory.' });
}

async function nearestExisting(path: string): Promise<string> {
  const existing = await lstat(path).catch(() => null);
  return existing === null && path !== dirname(path) ? await nearestExisting(dirname(path)) : path;
}

async function assertMissing(directory: string): Promise<void> {
  const existing = await lstat(directory).catch(() => null); // lstat also finds a dangling symlink
  if (existing === null) return;
  throw new LispingError('LISPING_E_FILE', `--fetch ${directory}: the directory already exists`, {
    hint: 'Choose a directory that does not exist yet.',
  });
}

/** Fills a temporary directory and renames it, so that `directory` is never partial. */
async function createAtomically<T>(
  directory: string,
  fill: (temporary: string) => Promise<T>,
): Promise<T> {
  const parent = dirname(resolve(directory));
  try {
    await mkdir(parent, { recursive: true });
    const temporary = await mkdtemp(join(parent, '.lisping-fetch-'));
    try {
      const result = await fill(temporary);
      await assertMissing(directory);
      await chmod(temporary, 0o777 & ~process.umask()); // mkdtemp creates it with mode 700
      await rename(temporary, directory);
      return result;
    } catch (error) {
      await rm(temporary, { recursive: true, force: true });
      throw error;
    }
  } catch (error) {
    throw toWriteError(error, directory);
  }
}

async function readPart(
  hdfs: Hdfs,
  status: FileStatus,
  { format = null, directory, stop }: Omit<ReadPartsOptions, 'count'>,
): Promise<HdfsPart> {
  const name = basename(status.path);
  const hash = createHash('sha256');
  const copy = directory === null ? null : await open(join(directory, name), 'wx');
  const records = createRecordCounter(format);
  let bytes = 0;
  const stored = async function* (): AsyncGenerator<Uint8Array> {
    for await (const chunk of chunksOf(hdfs, status)) {
      if (stop.aborted) throw interruptedError(status.path);
      hash.update(chunk);
      bytes += chunk.length;
      await copy?.writeFile(chunk);
      yield chunk;
    }
  };
  const countRecords = async (chunks: AsyncIterable<Uint8Array>): Promise<void> => {
    for await (const chunk of chunks) records.add(chunk);
  };
  try {
    if (name.endsWith('.gz')) await pipeline(stored(), createGunzip(), countRecords);
    else await countRecords(stored());
    await copy?.sync();
  } finally {
    await copy?.close();
  }
  return { name, bytes, records: records.count(), sha256: hash.digest('hex') };
}

async function* chunksOf(hdfs: Hdfs, status: FileStatus): AsyncGenerator<Uint8Array> {
  try {
    yield* hdfs.open(status.path, { status });
  } catch (error) {
    if (!isLispingError(error)) throw error;
    const { code, message, hint } = error;
    const text = `Cannot read ${status.path}: ${message}`;
    throw new LispingError(code, text, { hint, cause: error });
  }
}

function interruptedError(path: string): LispingError {
  return new LispingError('LISPING_E_INTERRUPTED', `Interrupted while reading ${path}`);
}
