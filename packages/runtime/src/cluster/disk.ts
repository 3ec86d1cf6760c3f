// The file operations that the primary and the replicas share.
import { open, rm, writeFile, type FileHandle } from 'node:fs/promises';
import { dirname } from 'node:path';
import { errorCode } from '@lisping/core';
import { renameWithRetry } from '@lisping/storage/io';

const REMOVE_RETRIES = 5;

/**
 * Returns whether a file's mode says who can access it. Windows has access control lists instead.
 */
export function hasFileModes(): boolean {
  return process.platform !== 'win32';
}

/**
 * Deletes a file or a directory, if it exists. It retries for a short time, because Windows refuses
 * while another program, such as a virus scanner, has one of the files open.
 */
export function removeWithRetry(path: string): Promise<void> {
  return rm(path, { recursive: true, force: true, maxRetries: REMOVE_RETRIES });
}

/**
 * Makes the creation, renaming or deletion of a directory's entries durable, except on Windows,
 * which refuses.
 */
export async function syncDirectory(path: string): Promise<void> {
  if (process.platform === 'win32') return;
  await using directory = await open(path, 'r');
  await directory.sync();
}

/**
 * Replaces a file atomically and durably. The data is first written to `temporary`, which a crash
 * or an error may leave behind.
 */
export async function replaceFile(
  path: string,
  data: string | Uint8Array | AsyncIterable<Uint8Array>,
  temporary = `${path}.new`,
): Promise<void> {
  await writeFile(temporary, data, { flush: true });
  await renameWithRetry(temporary, path);
  await syncDirectory(dirname(path));
}

/** Writes all of `bytes`. A write is short just before the disk is full. */
export async function writeAt(
  file: FileHandle,
  bytes: Uint8Array,
  position: number,
): Promise<void> {
  for (let done = 0; done < bytes.length;) {
    done += (await file.write(bytes, done, bytes.length - done, position + done)).bytesWritten;
  }
}

/** A rejection handler that returns null for a missing file, and rethrows any other error. */
export function nullIfMissing(error: unknown): null {
  if (errorCode(error) === 'ENOENT') return null;
  throw error;
}
