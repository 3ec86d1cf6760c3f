// The primary's content-addressed files: job bundles, uploaded input and manifests.
import { createHash } from 'node:crypto';
import { rmSync, statSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { LispingError } from '@lisping/core';
import { writeError } from '@lisping/runtime';
import { receiveFile, renew, type Extent } from './files.ts';

/** Stores each blob under its SHA-256. Callers validate the names. */
export class BlobStore {
  readonly directory: string;
  readonly #staging: string;

  constructor(directory: string, staging: string) {
    this.directory = directory;
    this.#staging = staging;
  }

  /** Finds a blob and renews its retention. Returns null if it is missing. */
  locate(sha256: string): Extent | null {
    const path = join(this.directory, sha256);
    return renew(path) ? { path, start: 0, length: statSync(path).size } : null;
  }

  read(sha256: string): Promise<Buffer> {
    return readFile(join(this.directory, sha256));
  }

  /** @throws LISPING_E_INPUT_CHANGED if `body` has another hash, or LISPING_E_DISK_FULL. */
  async put(sha256: string, body: AsyncIterable<Uint8Array>): Promise<void> {
    try {
      await receiveFile(this.#staging, join(this.directory, sha256), verified(sha256, body));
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
