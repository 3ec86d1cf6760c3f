// Stores the credentials with which replicas read a job's remote input. They are files, so that a
// job survives a restart of the primary, but not blobs or journal entries, which outlive the job.
// Keys for S3 stay in memory only. The client sends them again after a restart.
import { readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { JobSpec } from '@lisping/core/protocol';
import { withoutIrrevocableKeys } from '@lisping/storage/io';
import { nullIfMissing, syncDirectory } from '../disk.ts';

/** Stores one file per job. A job's id becomes the file name, so callers must validate it. */
export class CredentialStore {
  readonly #directory: string;
  readonly #inMemory = new Map<string, string>();

  constructor(directory: string) {
    this.#directory = directory;
  }

  /**
   * Stores a job's credentials. The write need not be atomic, since the client submits the job only
   * afterward.
   */
  async put(job: string, credentials: string): Promise<void> {
    const stored = withoutIrrevocableKeys(credentials);
    if (stored !== (await this.#read(job))) {
      await writeFile(join(this.#directory, job), stored, { mode: 0o600, flush: true });
      await syncDirectory(this.#directory);
    }
    this.#inMemory.set(job, credentials);
  }

  async get(job: string): Promise<string | null> {
    return this.#inMemory.get(job) ?? (await this.#read(job));
  }

  async #read(job: string): Promise<string | null> {
    return await readFile(join(this.#directory, job), 'utf8').catch(nullIfMissing);
  }

  async delete(job: string): Promise<void> {
    this.#inMemory.delete(job);
    await rm(join(this.#directory, job), { force: true });
  }

  /** Deletes the credentials that were stored before `cutoff`, unless their job is running. */
  async sweep(running: readonly JobSpec[], cutoff: number): Promise<void> {
    for (const name of await readdir(this.#directory)) {
      if (running.some(({ job }) => job === name)) continue;
      const file = await stat(join(this.#directory, name)).catch(nullIfMissing);
      if (file !== null && file.mtimeMs < cutoff) await this.delete(name);
    }
  }
}
