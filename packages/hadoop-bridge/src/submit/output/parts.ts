// Reads the parts of a finished job once, to count and hash them and optionally to download them.
import { createHash } from 'node:crypto';
import { basename } from 'node:path';
import { finished } from 'node:stream/promises';
import { createGunzip } from 'node:zlib';
import {
  compareStrings,
  isLispingError,
  isOutputFormat,
  LispingError,
  type AnyJob,
  type ErrorCode,
} from '@lisping/core';
import type { FileStatus, Hdfs } from '@lisping/hdfs';
import { committing, inParallel, type OutputCommitter } from '@lisping/io';
import { createRecordCounter } from './record-counter.ts';

/** A part of the output in HDFS. */
export interface HdfsPart {
  /** The path within the output, such as `part-00000`. */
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

/** What one pass has written to the output. */
export interface WrittenOutput {
  /** Relative to the output. */
  readonly directory: string;
  /** The number of parts, or null if its tasks wrote files in subdirectories. */
  readonly count: number | null;
  /** The `output` of its job. */
  readonly format: AnyJob['output'];
}

interface ReadPartsOptions {
  readonly outputs: readonly WrittenOutput[];
  /** The expected compression of the parts. */
  readonly compress?: 'gzip' | undefined;
  /** Receives a copy of the parts. */
  readonly fetch: OutputCommitter | null;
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

interface StoredPart extends Pick<WrittenOutput, 'format'> {
  readonly name: string;
  readonly status: FileStatus;
}

async function readAllParts(
  hdfs: Hdfs,
  output: string,
  { outputs, compress, fetch, stop }: ReadPartsOptions,
): Promise<HdfsPart[]> {
  const parts: StoredPart[] = [];
  for (const { directory, count, format } of outputs) {
    const path = directory === '' ? output : `${output}/${directory}`;
    const files = await listParts(hdfs, path, count === null);
    if (count !== null) assertPartCount(path, files.length, count);
    assertCompression(files, compress);
    const inner = isOutputFormat(format) ? (format.archived ?? format) : format;
    for (const status of files)
      parts.push({ name: status.path.slice(output.length + 1), status, format: inner });
  }
  parts.sort((a, b) => compareStrings(a.name, b.name));
  const readAll = async (): Promise<HdfsPart[]> => {
    const read = await inParallel(CONCURRENCY, parts, (part, failed) =>
      readPart(hdfs, part, fetch, AbortSignal.any([stop, failed])),
    );
    if (stop.aborted && fetch !== null) throw interruptedError(output);
    return read;
  };
  if (fetch !== null) return await committing(fetch, readAll);
  if (parts.reduce((sum, { status }) => sum + status.length, 0) <= READ_BYTES_MAX)
    return await readAll();
  return parts.map(({ name, status }) => ({
    name,
    bytes: status.length,
    records: null,
    sha256: null,
  }));
}

async function listParts(hdfs: Hdfs, directory: string, recursive: boolean): Promise<FileStatus[]> {
  const entries = await hdfs.list(directory);
  const below = entries.filter(({ kind }) => recursive && kind === 'directory');
  const nested: FileStatus[][] = [];
  for (const { path } of below) nested.push(await listParts(hdfs, path, true));
  return [
    ...entries.filter(({ kind, path }) => kind === 'file' && basename(path).startsWith('part-')),
    ...nested.flat(),
  ];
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
export function assertPartCount(output: string, found: number, count: number): void {
  if (found === count) return;
  const text = `Found ${found} parts in ${output}, but the job wrote ${count}`;
  throw new LispingError('LISPING_E_HDFS_CHANGED', text, {
    hint: 'Another client is writing to the same directory. Submit again with a different --output.',
  });
}

async function readPart(
  hdfs: Hdfs,
  { name, status, format }: StoredPart,
  fetch: OutputCommitter | null,
  stop: AbortSignal,
): Promise<HdfsPart> {
  const hash = createHash('sha256');
  const records = createRecordCounter(format);
  // The local committer reads this once.
  const content = async function* (): AsyncGenerator<Uint8Array, void> {
    const gunzip = name.endsWith('.gz')
      ? createGunzip().on('data', (chunk: Buffer) => records.add(chunk))
      : null;
    const ended = gunzip && finished(gunzip);
    ended?.catch(() => undefined); // awaited below
    for await (const chunk of chunksOf(hdfs, status)) {
      if (stop.aborted) throw interruptedError(status.path);
      hash.update(chunk);
      if (gunzip === null) records.add(chunk);
      else await Promise.race([ended, new Promise((resolve) => gunzip.write(chunk, resolve))]);
      yield chunk;
    }
    gunzip?.end();
    await ended;
  };
  if (fetch !== null) await fetch.commitTask([{ name, content }]);
  else for await (const _ of content());
  return { name, bytes: status.length, records: records.count(), sha256: hash.digest('hex') };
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
