// Asks the input formats of a pass where to divide its files.
import { BLOCK_BYTES_DEFAULT, type ByteRange } from '@lisping/core';
import type { FileRef } from '@lisping/io';
import type { Program } from './program.ts';

/** Sends one request for all files, since a program in a worker takes one request at a time. */
export async function rangesByFormat(
  program: Pick<Program, 'planSplits'>,
  pass: number,
  files: readonly FileRef[],
  splitBytes: number | null,
): Promise<Map<FileRef, readonly ByteRange[] | undefined>> {
  if (files.length === 0) return new Map();
  const ranges = await program.planSplits({
    pass,
    files: files.map((file) => ({
      file,
      splitBytes: splitBytes ?? file.blockSize ?? BLOCK_BYTES_DEFAULT,
    })),
  });
  return new Map(files.map((file, at) => [file, ranges[at]]));
}
