// Reads the headers of input files before a pass is submitted. A Streaming mapper sees only its own
// split, so the headers travel with the job's settings.
import {
  type AnyJob,
  compressionOf,
  HEADER_BYTES_MAX,
  headerOf,
  type InputFile,
} from '@lisping/core';
import { inputFormatOf } from '@lisping/formats';
import { inParallel } from './in-parallel.ts';

const CONCURRENCY = 8;

/**
 * Returns the header of each file in base64, by path, if the job's input format needs headers.
 * Compressed files are left out, since they are read from their start.
 *
 * @param read - Yields the first `length` bytes of a file.
 */
export async function readHeaders(
  job: AnyJob,
  files: readonly InputFile[],
  read: (path: string, length: number) => AsyncIterable<Uint8Array>,
): Promise<Record<string, string>> {
  const format = inputFormatOf(job);
  if (format.headerLength === undefined) return {};
  const plain = files.filter(({ path, size }) => size > 0 && compressionOf(path) === null);
  const entries = await inParallel(CONCURRENCY, plain, async ({ path, size }) => {
    let head = Buffer.alloc(0);
    for await (const chunk of read(path, Math.min(size, HEADER_BYTES_MAX))) {
      head = Buffer.concat([head, chunk]);
      if (format.headerLength?.(head) !== null) break;
    }
    return [path, Buffer.from(headerOf(format, path, head) ?? []).toString('base64')] as const;
  });
  return Object.fromEntries(entries);
}
