// Compresses the finished parts in the workspace, before they are committed. Tasks therefore write
// the same bytes with and without `compress`, on this machine and on a live cluster.
import { createReadStream, rmSync } from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import type { TaskPaths } from './output-plan.ts';
import { createPart, type Part } from './part-file.ts';
import { writeError } from './write-errors.ts';

/** The size of Node's thread pool, in which zlib runs. */
const CONCURRENCY = 4;
const CHUNK_BYTES = 1024 * 1024;

/** Replaces each part by `NAME.gz`. No file is open once the promise has settled. */
export async function gzipParts(
  plan: TaskPaths,
  parts: readonly Part[],
  signal: AbortSignal | undefined,
): Promise<Part[]> {
  const compressed: Part[] = [];
  const queue = parts.entries();
  const lanes = Array.from({ length: CONCURRENCY }, async () => {
    for (const [index, part] of queue) compressed[index] = await gzipPart(plan, part, signal);
  });
  await Promise.allSettled(lanes); // so that no lane still writes when the first error is thrown
  await Promise.all(lanes);
  return compressed;
}

async function gzipPart(
  plan: TaskPaths,
  { name, records }: Part,
  signal: AbortSignal | undefined,
): Promise<Part> {
  const path = join(plan.parts, name);
  const target = createPart(plan, `${name}.gz`);
  try {
    await pipeline(
      createReadStream(path, { highWaterMark: CHUNK_BYTES }),
      createGzip({ chunkSize: CHUNK_BYTES }),
      async (chunks: AsyncIterable<Buffer>) => {
        for await (const chunk of chunks) target.write(chunk);
      },
      { signal },
    );
    rmSync(path);
    return target.finish(records);
  } catch (error) {
    throw writeError(join(plan.displayPath, `${name}.gz`), error);
  } finally {
    target.abandon();
  }
}
