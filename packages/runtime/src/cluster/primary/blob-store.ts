// The primary's content-addressed files: job bundles, uploaded input and manifests.
import { createHash } from 'node:crypto';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { LispingError } from '@lisping/core';
import { writeError } from '@lisping/storage/io';
import type { Logger } from '../transport/log.ts';
import { contentBytesOf, readVerified, type Extent } from './checksums.ts';
import { corruptError, missingError, receiveFile, renew } from './files.ts';

/**
 * Stores each blob under its SHA-256. A corrupt blob is deleted, so that the next run uploads it
 * again. Callers validate the names.
 */
export class BlobStore {
  readonly directory: string;
  readonly #staging: string;
  readonly #log: Logger;
  /** The blobs that were deleted as corrupt, so that later readers learn why they are missing. */
  readonly #corrupt = new Set<string>();

  constructor(directory: string, staging: string, log: Logger) {
    this.directory = directory;
    this.#staging = staging;
    this.#log = log;
  }

  /** Finds a blob and renews its retention. Returns null if it is missing or truncated. */
  locate(sha256: string): Extent | null {
    const path = join(this.directory, sha256);
    if (!renew(path)) return null;
    const onCorrupt = (): LispingError => {
      rmSync(path, { force: true });
      this.#corrupt.add(sha256);
      this.#log.error({ event: 'file-corrupt', path }, 'Deleted a corrupt upload. Check the disk');
      return corruptError(path);
    };
    const length = contentBytesOf(path);
    if (length !== null) return { path, contentBytes: length, start: 0, length, onCorrupt };
    onCorrupt();
    return null;
  }

  /** Like `locate`, but throws LISPING_E_INPUT_MISSING or LISPING_E_CLUSTER_CORRUPT. */
  get(sha256: string): Extent {
    const extent = this.locate(sha256);
    if (extent !== null) return extent;
    if (this.#corrupt.has(sha256)) throw corruptError(join(this.directory, sha256));
    throw missingError(`blob ${sha256}`);
  }

  async read(sha256: string): Promise<Buffer> {
    return await buffer(readVerified(this.get(sha256)));
  }

  /** @throws LISPING_E_INPUT_CHANGED if `body` has another hash, or LISPING_E_DISK_FULL. */
  async put(sha256: string, body: AsyncIterable<Uint8Array>): Promise<void> {
    try {
      await receiveFile(this.#staging, join(this.directory, sha256), verified(sha256, body));
      this.#corrupt.delete(sha256);
    } catch (error) {
      throw writeError(`${this.directory} on the primary`, error);
    }
  }

  async delete(sha256: string): Promise<void> {
    rmSync(join(this.directory, sha256), { force: true });
    // Deleting a large file is slow. Let heartbeats through before the next one.
    await new Promise(setImmediate);
  }
}

async function* verified(
  sha256: string,
  body: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  const hash = createHash('sha256');
  for await (const chunk of body) {
    hash.update(chunk);
    yield chunk;
  }
  if (hash.digest('hex') === sha256) return;
  throw new LispingError('LISPING_E_INPUT_CHANGED', 'A file changed while it was being uploaded');
}
