// Reads the headers of input files before a pass is submitted. A Streaming mapper sees only its own
// split, so the headers travel with the job's settings.
import {
  compressionOf,
  HEADER_BYTES_MAX,
  headerOf,
  type InputFile,
  type PassOutline,
  type Split,
} from '@lisping/core';
import type { Program } from '@lisping/driver';
import { inParallel } from '@lisping/io';

const CONCURRENCY = 8;

/**
 * Returns the files that have several splits. If a file has only one split, its task reads the
 * header itself.
 */
export function dividedFiles(files: readonly InputFile[], splits: readonly Split[]): InputFile[] {
  const divided = new Set(splits.filter(({ start }) => start > 0).map(({ file }) => file));
  return files.filter((_, at) => divided.has(at));
}

/**
 * Returns the header of each file in base64, by path, if the pass's input format needs headers.
 * Compressed files are left out, since they are read from their start.
 *
 * @param read - Yields the first `length` bytes of a file.
 */
export async function readHeaders(
  program: Pick<Program, 'headerLength'>,
  { index: pass, inputs }: Pick<PassOutline, 'index' | 'inputs'>,
  files: readonly InputFile[],
  read: (path: string, length: number) => AsyncIterable<Uint8Array>,
): Promise<Record<string, string>> {
  const needsHeader = ({ input = 0 }: InputFile): boolean => {
    const { splitting, hasHeader = false } = inputs[input]!;
    return hasHeader && (splitting === 'bytes' || splitting === 'format');
  };
  const plain = files.filter(
    (file) => file.size > 0 && compressionOf(file.path) === null && needsHeader(file),
  );
  const entries = await inParallel(CONCURRENCY, plain, async ({ path, size, input }) => {
    let head = Buffer.alloc(0);
    let length: number | null = null;
    for await (const chunk of read(path, Math.min(size, HEADER_BYTES_MAX))) {
      head = Buffer.concat([head, chunk]);
      length = await program.headerLength({ pass, input, head });
      if (length !== null) break;
    }
    const header = headerOf({ headerLength: () => length }, path, head);
    return [path, Buffer.from(header ?? []).toString('base64')] as const;
  });
  return Object.fromEntries(entries);
}
