// Reads the headers of input files before a pass is submitted. A Streaming mapper sees only its own
// split, so the headers travel with the job's settings.
import {
  type AnyJob,
  compressionOf,
  HEADER_BYTES_MAX,
  headerOf,
  type InputFile,
  type InputFormat,
  withInput,
} from '@lisping/core';
import { inputFormatOf } from '@lisping/formats';
import { inParallel } from '@lisping/io';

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
  const formatOf = ({ input }: InputFile): InputFormat<unknown> =>
    inputFormatOf(withInput(job, input));
  const plain = files.filter(
    (file) =>
      file.size > 0 &&
      compressionOf(file.path) === null &&
      formatOf(file).splittable &&
      'headerLength' in formatOf(file),
  );
  const entries = await inParallel(CONCURRENCY, plain, async (file) => {
    const { path, size } = file;
    const format = formatOf(file);
    let head = Buffer.alloc(0);
    for await (const chunk of read(path, Math.min(size, HEADER_BYTES_MAX))) {
      head = Buffer.concat([head, chunk]);
      if (format.headerLength?.(head) !== null) break;
    }
    return [path, Buffer.from(headerOf(format, path, head) ?? []).toString('base64')] as const;
  });
  return Object.fromEntries(entries);
}
