// Stores the versions of the lake tables that a run reads. A client that continues the run with
// `--attach` then finds the same files, even if a table has changed since.
import { readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parseJson } from '@lisping/core';
import type { TableVersions } from '@lisping/runtime/driver';
import type { JobSpec } from '@lisping/core/protocol';
import { nullIfMissing, syncDirectory } from '../disk.ts';

/** A run is named by the text that the ids of all its jobs contain. Callers validate that name. */
export class VersionStore {
  readonly #directory: string;

  constructor(directory: string) {
    this.#directory = directory;
  }

  /**
   * Stores a run's versions. The write need not be atomic, since the client submits its first job
   * only afterward.
   */
  async put(run: string, versions: TableVersions): Promise<void> {
    await writeFile(join(this.#directory, run), JSON.stringify(versions), { flush: true });
    await syncDirectory(this.#directory);
  }

  /** Returns what `put` has stored, or an empty object. */
  async get(run: string): Promise<unknown> {
    return parseJson(await readFile(join(this.#directory, run), 'utf8').catch(nullIfMissing)) ?? {};
  }

  /**
   * Deletes the versions that were stored before `cutoff`, unless a job of their run is running.
   */
  async sweep(running: readonly JobSpec[], cutoff: number): Promise<void> {
    for (const run of await readdir(this.#directory)) {
      if (running.some(({ job }) => job.includes(run))) continue;
      const file = await stat(join(this.#directory, run)).catch(nullIfMissing);
      if (file !== null && file.mtimeMs < cutoff)
        await rm(join(this.#directory, run), { force: true });
    }
  }
}
