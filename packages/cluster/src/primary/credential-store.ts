// Stores the credentials with which replicas read a job's remote input. They are files, so that a
// job survives a restart of the primary, but not blobs or journal entries, which outlive the job.
import { readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type JobSpec } from '@lisping/core';
import { nullIfMissing, syncDirectory } from '../disk.ts';

/** Callers validate the job ids. */
export class CredentialStore {
  readonly #directory: string;

  constructor(directory: string) {
    this.#directory = directory;
  }

  /** Need not be atomic: the client submits the job only after this has succeeded. */
  async put(job: string, credentials: string): Promise<void> {
    await writeFile(join(this.#directory, job), credentials, { mode: 0o600, flush: true });
    await syncDirectory(this.#directory);
  }

  async get(job: string): Promise<string | null> {
    return await readFile(join(this.#directory, job), 'utf8').catch(nullIfMissing);
  }

  async delete(job: string): Promise<void> {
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
