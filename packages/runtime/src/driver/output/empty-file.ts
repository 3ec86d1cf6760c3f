// Provides the files without rows that a commit adds to what the tasks have written, in two cases:
//
// - A task without rows writes no binary file. But readers take a table's schema from its files,
//   and fail on an empty directory.
// - A load names a partition, and has no rows for it. Without a file, the next job could not tell
//   that empty day from one that has not arrived.
import { gzipSync } from 'node:zlib';
import { partName, type PassOutline, type TableTarget } from '@lisping/core';
import {
  respell,
  type NamedPartitions,
  type OutputFile,
  type PartNaming,
} from '@lisping/storage/io';
import type { Program } from '../program.ts';

export interface EmptyFile {
  /** The file's path within the output. */
  readonly name: string;
  readonly bytes: Uint8Array;
}

/** The empty files that the output of one pass may need. */
export interface EmptyFilePlan {
  /** The content of a file without rows, such as the header of CSV, which other readers expect. */
  readonly bytes: Uint8Array;
  /** The suffix of a binary file, or null if the output is text. */
  readonly binarySuffix: string | null;
  /** True if the output itself needs a file, so that readers find its schema. */
  readonly needsSchema: boolean;
  /** The partitions that get a file even if they get no rows. */
  readonly named: readonly NamedPartitions[];
  readonly alphabet: TableTarget['alphabet'];
}

export async function planEmptyFiles(
  program: Program,
  { index, fileFormat, partitionBy = [] }: PassOutline,
  target: TableTarget | undefined,
  named: readonly NamedPartitions[],
): Promise<EmptyFilePlan> {
  const alphabet = target && (target.alphabet ?? 'ascii');
  if (fileFormat.kind === 'text') {
    // Without partitions, the tasks of a text output write empty parts.
    const bytes = Buffer.from(fileFormat.header);
    return { bytes, binarySuffix: null, needsSchema: false, named, alphabet };
  }
  const bytes =
    target !== undefined && named.length > 0
      ? await program.createEmptyFile({ pass: index, target })
      : fileFormat.emptyFile;
  // A table's metadata has its schema.
  const needsSchema = partitionBy.length === 0 && target === undefined;
  return { bytes, binarySuffix: fileFormat.suffix, needsSchema, named, alphabet };
}

/** Returns the files to add to the output of one pass, given the paths of its `parts`. */
export function listEmptyFiles(
  { directory, emptyFiles }: { readonly directory: string; readonly emptyFiles: EmptyFilePlan },
  parts: readonly string[],
  naming: PartNaming,
): EmptyFile[] {
  const { bytes, binarySuffix, needsSchema, named, alphabet } = emptyFiles;
  const partitions = named.flatMap((each) => each.listEmpty(directory, parts, alphabet));
  if (needsSchema && parts.length === 0) partitions.push('');
  return partitions.map((partition) => {
    const path = [directory, respell(partition, naming), partName(0)].filter(Boolean).join('/');
    if (binarySuffix !== null) return { name: path + binarySuffix, bytes };
    return naming.compress === undefined
      ? { name: path + naming.suffix, bytes }
      : { name: `${path}${naming.suffix}.gz`, bytes: gzipSync(bytes) };
  });
}

export function asOutputFile({ name, bytes }: EmptyFile): OutputFile {
  return {
    name,
    records: 0,
    async *content() {
      yield bytes;
    },
  };
}
