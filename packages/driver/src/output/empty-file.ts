// Provides the file for a binary output that has no rows. A task without rows writes no binary
// file, but readers take a table's schema from its files, and fail on an empty directory.
import { partName } from '@lisping/core';
import type { OutputFile } from '@lisping/io';
import type { PassPlan } from '../engine.ts';

export interface EmptyFile {
  /** The file's path within the output. */
  readonly name: string;
  readonly bytes: Uint8Array;
}

/**
 * Returns the file to commit if a pass writes no rows. Returns null for text, whose tasks write
 * empty parts, for a partitioned output, which has no partition to hold the file, and for a lake
 * table, whose metadata has the schema.
 */
export function emptyFileOf(
  { fileFormat, partitionBy = [], target }: Pick<PassPlan, 'fileFormat' | 'partitionBy' | 'target'>,
  directory: string,
): EmptyFile | null {
  if (fileFormat.kind === 'text' || partitionBy.length > 0 || target !== undefined) return null;
  const name = [directory, partName(0) + fileFormat.suffix].filter(Boolean).join('/');
  return { name, bytes: fileFormat.emptyFile };
}

export function asOutputFile({ name, bytes }: EmptyFile): OutputFile {
  return {
    name,
    async *content() {
      yield bytes;
    },
  };
}
