// Helpers that treat a missing HDFS path as a result instead of an error.
import { nullOnErrorCode } from '@lisping/storage/io';
import type { FileStatus, Hdfs } from './hdfs.ts';

export async function exists(hdfs: Hdfs, path: string): Promise<boolean> {
  return (await statusOrNull(hdfs, path)) !== null;
}

export async function statusOrNull(hdfs: Hdfs, path: string): Promise<FileStatus | null> {
  return await nullIfMissing(hdfs.status(path));
}

/** Resolves to null if the operation fails with LISPING_E_HDFS_MISSING. */
export async function nullIfMissing<T>(operation: Promise<T>): Promise<T | null> {
  return await nullOnErrorCode(operation, 'LISPING_E_HDFS_MISSING');
}
