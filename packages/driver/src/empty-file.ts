// A task without rows writes no binary file. Readers take a table's columns from its files, and fail
// on a directory without one, so a result without any rows gets a file from the driver.
import { partName, type PassOutline } from '@lisping/core';
import type { OutputFile } from '@lisping/io';

export interface EmptyFile {
  /** Its path within the output. */
  readonly name: string;
  readonly bytes: Uint8Array;
}

/** Returns null for text, which has empty parts, and for partitions, which no row has named. */
export function emptyFileOf(
  { fileFormat, partitionBy = [] }: Pick<PassOutline, 'fileFormat' | 'partitionBy'>,
  directory: string,
): EmptyFile | null {
  if (fileFormat.kind === 'text' || partitionBy.length > 0) return null;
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
