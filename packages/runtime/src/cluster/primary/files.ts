// What the blob store and the output store share. An upload is written and synced in the staging
// directory, and only then renamed into a store, so neither ever holds a partial file.
import { randomUUID } from 'node:crypto';
import { utimesSync } from 'node:fs';
import { rm, statfs } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { errorCode, LispingError } from '@lisping/core';
import { replaceFile } from '../disk.ts';
import { withChecksums } from './checksums.ts';

/**
 * Uploads leave this much space, or 5% of a small disk, because a full journal stops the primary.
 */
const RESERVE_BYTES = 256 * 1024 * 1024;
const WRITE_BYTES = 256 * 1024;

/** The error for a file that is in neither store. */
export function missingError(what: string): LispingError {
  return new LispingError('LISPING_E_INPUT_MISSING', `The primary does not have ${what}`, {
    hint: 'The primary deletes unused files after its --retention. Run the job again.',
  });
}

/** The error for a file that does not match its checksums. */
export function corruptError(path: string): LispingError {
  return new LispingError('LISPING_E_CLUSTER_CORRUPT', `The primary's file ${path} is corrupt`);
}

/** Starts the retention period of a file or directory again. Returns false if it is missing. */
export function renew(path: string): boolean {
  try {
    const now = new Date();
    utimesSync(path, now, now);
    return true;
  } catch (error) {
    if (errorCode(error) === 'ENOENT') return false;
    throw error;
  }
}

/**
 * Stores `chunks` and their checksums atomically and durably. If `chunks` throws, nothing is left.
 */
export async function receiveFile(
  staging: string,
  path: string,
  chunks: AsyncIterable<Uint8Array>,
): Promise<void> {
  const staged = join(staging, randomUUID());
  try {
    await replaceFile(path, withinReserve(staging, withChecksums(chunks)), staged);
  } catch (error) {
    await rm(staged, { force: true });
    throw error;
  }
}

/** Joins the 16 KB records of TLS into larger writes, and checks the free space before each. */
async function* withinReserve(
  directory: string,
  chunks: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  const batch: Uint8Array[] = [];
  let bytes = 0;
  const take = async (): Promise<Uint8Array> => {
    const { bavail, blocks, bsize } = await statfs(directory);
    if (blocks > 0 && bavail * bsize - bytes < Math.min(RESERVE_BYTES, (blocks * bsize) / 20)) {
      throw new LispingError('LISPING_E_DISK_FULL', "The primary's disk is full", {
        hint: `Free some space in ${dirname(directory)} on the primary, or restart it with a shorter --retention.`,
      });
    }
    bytes = 0;
    return Buffer.concat(batch.splice(0));
  };
  for await (const chunk of chunks) {
    batch.push(chunk);
    bytes += chunk.length;
    if (bytes >= WRITE_BYTES) yield await take();
  }
  yield await take();
}
