// Copies files and directories between the local disk and HDFS. On both sides a file appears only
// when complete.
import { randomBytes } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { lstat, link, mkdir, open, readdir, rename, rm, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { compareStrings, errorCode, hasErrorCode, LispingError, shellCommand } from '@lisping/core';
import { writeError } from '@lisping/storage/io';
import { statusOrNull } from './exists.ts';
import type { FileStatus, Hdfs } from './hdfs.ts';
import { childOf } from './hdfs-path.ts';

/** The result of a copy. */
export interface Transferred {
  readonly from: string;
  readonly to: string;
  readonly bytes: number;
}

interface TransferOptions {
  /** Replace an existing file. */
  readonly overwrite: boolean;
  /** Aborts the copy and removes the partial file. */
  readonly stop?: AbortSignal;
}

/**
 * Uploads a local file or directory to `target`, or into it if it is a directory.
 *
 * @throws LISPING_E_FILE if a local file cannot be read, or one of the LISPING_E_HDFS codes.
 */
export async function upload(
  hdfs: Hdfs,
  local: string,
  target: string,
  options: TransferOptions,
): Promise<Transferred[]> {
  const copy = async (from: string, to: string, isTree: boolean): Promise<Transferred[]> => {
    if (!isTree) return [await putFile(hdfs, from, to, options)];
    const entries = await readdir(from, { withFileTypes: true }).catch((cause: unknown) => {
      throw new LispingError('LISPING_E_FILE', `Cannot read ${from} (${errorCode(cause)})`, {
        cause,
      });
    });
    await hdfs.mkdirs(to);
    return await inOrder(
      entries,
      ({ name }) => name,
      (entry) => copy(join(from, entry.name), childOf(to, entry.name), entry.isDirectory()),
    );
  };
  const existing = await statusOrNull(hdfs, target);
  const to = existing?.kind === 'directory' ? childOf(existing.path, basename(local)) : target;
  return await copy(local, to, await isDirectory(local));
}

/**
 * Downloads an HDFS file or directory to `local`, or into it if it is a directory.
 *
 * @throws LISPING_E_FILE, LISPING_E_OUTPUT_WRITE or LISPING_E_DISK_FULL for the local side, or one
 * of the LISPING_E_HDFS codes.
 */
export async function download(
  hdfs: Hdfs,
  path: string,
  local: string,
  options: TransferOptions,
): Promise<Transferred[]> {
  const copy = async (from: FileStatus, to: string): Promise<Transferred[]> => {
    if (from.kind !== 'directory') return [await getFile(hdfs, from, to, options)];
    const entries = await hdfs.list(from.path);
    if (!(await isDirectory(to)))
      await mkdir(to).catch((error: unknown) => Promise.reject(localFailure(error, to)));
    const nameOf = (entry: FileStatus): string => basename(entry.path);
    return await inOrder(entries, nameOf, (entry) => copy(entry, join(to, nameOf(entry))));
  };
  const status = await hdfs.status(path);
  return await copy(
    status,
    (await isDirectory(local)) ? join(local, basename(status.path)) : local,
  );
}

/** Copies the entries of a directory by name. `_SUCCESS` is last, so a partial copy lacks it. */
async function inOrder<T>(
  entries: readonly T[],
  nameOf: (entry: T) => string,
  copy: (entry: T) => Promise<Transferred[]>,
): Promise<Transferred[]> {
  const keyOf = (entry: T): string => `${Number(nameOf(entry) === '_SUCCESS')}${nameOf(entry)}`;
  const copied: Transferred[][] = [];
  for (const entry of entries.toSorted((a, b) => compareStrings(keyOf(a), keyOf(b))))
    copied.push(await copy(entry));
  return copied.flat();
}

async function putFile(
  hdfs: Hdfs,
  local: string,
  to: string,
  { overwrite, stop }: TransferOptions,
): Promise<Transferred> {
  const before = await localFile(local);
  // Read only up to the initial size, so that a growing log file is copied as it was.
  const source = (): AsyncIterable<Buffer, void, undefined> =>
    readLocalFile(local, before.size, stop);
  const old = overwrite ? await statusOrNull(hdfs, to) : null;
  const kept = old?.kind === 'file' && { permission: old.permission };
  const status = await hdfs.create(to, source, { overwrite, ...kept });
  return { from: local, to: status.path, bytes: status.length };
}

/**
 * Yields `size` bytes of a local file. Throws if there are fewer, before the upload can replace
 * anything. A size of 0 reads to the end, because files in /proc report that size.
 */
async function* readLocalFile(
  local: string,
  size: number,
  stop: AbortSignal | undefined,
): AsyncGenerator<Buffer, void, undefined> {
  let bytes = 0;
  const end = size === 0 ? {} : { end: size - 1 };
  const chunks = createReadStream(local, { ...end, ...(stop && { signal: stop }) });
  try {
    for await (const chunk of chunks as AsyncIterable<Buffer>) {
      bytes += chunk.length;
      yield chunk;
    }
  } catch (cause) {
    if (stop?.aborted === true || !hasErrorCode(cause)) throw cause;
    const message = `Cannot read ${local} (${String(cause.code)})`;
    throw new LispingError('LISPING_E_FILE', message, { cause });
  }
  if (bytes >= size) return;
  throw new LispingError('LISPING_E_FILE', `${local} was truncated while it was being read`);
}

async function getFile(
  hdfs: Hdfs,
  status: FileStatus,
  to: string,
  { overwrite, stop }: TransferOptions,
): Promise<Transferred> {
  if (!overwrite && (await exists(to))) throw existsError(to);
  if (await isDevice(to)) throw specialFileError(to, status.path);
  const temporary = join(dirname(to), `.lisping-${randomBytes(8).toString('hex')}`);
  try {
    await writeTemporary(hdfs, status, temporary, to, stop);
    if (overwrite) await rename(temporary, to);
    else await publishExclusively(temporary, to);
  } catch (error) {
    throw localFailure(error, to);
  } finally {
    await rm(temporary, { force: true }).catch(() => undefined); // the directory may not exist
  }
  return { from: status.path, to, bytes: status.length };
}

/**
 * Gives a downloaded file its final name, which must be unused. A hard link never overwrites,
 * unlike a rename. Without links, check first and then rename.
 */
async function publishExclusively(temporary: string, to: string): Promise<void> {
  try {
    await link(temporary, to);
  } catch (error) {
    if (!['EPERM', 'ENOTSUP', 'EOPNOTSUPP', 'ENOSYS'].includes(errorCode(error))) throw error;
    if (await exists(to)) throw existsError(to);
    await rename(temporary, to);
  }
}

/** The file gets no wider permissions than `replaced` has, if that exists. */
async function writeTemporary(
  hdfs: Hdfs,
  status: FileStatus,
  temporary: string,
  replaced: string,
  stop: AbortSignal | undefined,
): Promise<void> {
  await hdfs.assertClosed(status);
  const old = await stat(replaced).catch(() => null);
  const file = await open(temporary, 'wx', (old?.mode ?? 0o666) & 0o666);
  try {
    // If the file cannot get the old group, its own group gets no access.
    if (old !== null && (await file.stat()).gid !== old.gid)
      await file.chown(-1, old.gid).catch(() => file.chmod(old.mode & 0o606));
    for await (const chunk of hdfs.open(status.path, { status })) {
      stop?.throwIfAborted();
      await file.writeFile(chunk);
    }
    await file.sync();
  } finally {
    await file.close();
  }
}

async function localFile(local: string): Promise<{ size: number }> {
  try {
    const stats = await stat(local);
    if (stats.isFile()) return stats;
  } catch (cause) {
    throw new LispingError('LISPING_E_FILE', `No such file: ${local}`, { cause });
  }
  throw new LispingError('LISPING_E_FILE', `${local} is not a regular file`);
}

async function isDirectory(local: string): Promise<boolean> {
  return (await stat(local).catch(() => null))?.isDirectory() ?? false;
}

/** Whether the path is a device or a pipe, which a download must not replace. */
async function isDevice(local: string): Promise<boolean> {
  const stats = await stat(local).catch(() => null);
  return stats !== null && !stats.isFile() && !stats.isDirectory();
}

async function exists(local: string): Promise<boolean> {
  return (await lstat(local).catch(() => null)) !== null;
}

function existsError(local: string): LispingError {
  return new LispingError('LISPING_E_FILE', `${local} already exists`, {
    hint: 'Choose another name, or pass --overwrite.',
  });
}

function specialFileError(local: string, path: string): LispingError {
  return new LispingError('LISPING_E_FILE', `${local} is a pipe or a device, not a regular file`, {
    hint: `Run ${shellCommand`lisping hdfs cat ${path} > ${local}`} instead.`,
  });
}

function localFailure(error: unknown, to: string): unknown {
  const isThere = errorCode(error) === 'EEXIST';
  return isThere ? existsError(to) : writeError(to, error);
}
