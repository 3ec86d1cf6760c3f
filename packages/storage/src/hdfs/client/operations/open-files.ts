// Detects a file that a writer has not closed. The NameNode's length of such a file covers only the
// finished blocks and what a flush has reported (Hadoop's INodeFile.computeFileSize), so it can be
// 0, or end within a row.
import { nullOnErrorCode } from '@lisping/storage/io';
import { readChunks } from '../http/body.ts';
import type { Client, Requester } from '../http/client.ts';
import { isSameFile, parseIsOpen } from '../http/schemas.ts';
import { openFileError } from '../failure.ts';
import type { FileVersion } from '../hdfs.ts';
import { readOperation, requestIfSupported, statusOf } from './metadata.ts';
import { assertUnchanged, openAt } from './read.ts';

/** Reads a range of the file, also beyond the length that the NameNode reports. */
type ReadUnchecked = (offset: number, length: number) => AsyncIterable<Uint8Array>;

export async function assertClosed(
  client: Requester,
  listed: FileVersion,
  read: ReadUnchecked,
): Promise<void> {
  const file = await findOriginal(client, listed);
  const offset = Math.max(0, file.length - 1);
  const operation = readOperation('GET_BLOCK_LOCATIONS', file.path, { offset, length: 1 });
  const state = await requestIfSupported(client, operation, parseIsOpen);
  const isOpen = state?.isOpen ?? (await hasUnreportedBytes(file, read));
  // The writer may have closed the file since its length was requested.
  if (state?.length !== file.length) await assertUnchanged(client, file);
  if (isOpen) throw openFileError(file.path);
}

/**
 * For a file in a snapshot, returns the file outside of it, if that is still the same version.
 * Otherwise returns `file`. A snapshot includes open files, but the NameNode never reports one as
 * open there (FSDirStatAndListingOp.getBlockLocations).
 */
async function findOriginal(client: Requester, file: FileVersion): Promise<FileVersion> {
  const path = file.path.replace(/\/\.snapshot\/[^/]+/, '');
  if (path === file.path) return file;
  const original = await nullOnErrorCode(
    statusOf(client, path),
    'LISPING_E_HDFS_MISSING',
    'LISPING_E_HDFS_DENIED',
  );
  return original !== null && isSameFile(file, original) ? original : file;
}

/**
 * The test for a server without block locations, such as an older HttpFS. A read also returns the
 * bytes that only the DataNodes know of (Hadoop's DFSInputStream.getFileLength).
 */
async function hasUnreportedBytes({ length }: FileVersion, read: ReadUnchecked): Promise<boolean> {
  // A NameNode rejects an offset at the end of a file, unless the file is empty.
  let at = Math.max(0, length - 1);
  for await (const chunk of read(at, 2)) at += chunk.length;
  return at > length;
}

export async function* readUnchecked(
  client: Client,
  path: string,
  offset: number,
  length: number,
): AsyncGenerator<Buffer, void, undefined> {
  yield* readChunks(await openAt(client, path, offset, length));
}
