// Deletes the blobs and job outputs that have not been used for the retention period. The time of
// the last use is the modification time, so it survives a restart.
import { statSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { JobSpec } from '@lisping/core/protocol';
import { allFilesOf, decodeManifest, type FileSource } from '../manifest.ts';
import type { BlobStore } from './blob-store.ts';
import { renew } from './files.ts';
import type { OutputStore } from './output-store.ts';

export interface Stores {
  readonly blobs: BlobStore;
  readonly outputs: OutputStore;
}

/** The names of the blobs and outputs that must be kept. */
export type InUse = Readonly<Record<keyof Stores, ReadonlySet<string>>>;

/** Returns the code, manifests, input and output of `jobs`. */
export async function usedBy(jobs: readonly JobSpec[], { blobs }: Stores): Promise<InUse> {
  const inUse = { blobs: new Set<string>(), outputs: new Set<string>() };
  const add = (source: FileSource): void => {
    if (source.kind === 'blob') inUse.blobs.add(source.sha256);
    if (source.kind === 'part') inUse.outputs.add(source.job);
  };
  for (const { job, code, input } of jobs) {
    inUse.outputs.add(job);
    inUse.blobs.add(code).add(input);
    if (blobs.locate(input) === null) continue;
    for (const { source } of allFilesOf(decodeManifest(await blobs.read(input)))) add(source);
  }
  return inUse;
}

/**
 * Deletes what was last used before `cutoff`, unless a job in `running` needs it. A job that starts
 * in the meantime is safe too, because planning renews its files. Returns the number deleted.
 */
export async function sweep(
  stores: Stores,
  running: readonly JobSpec[],
  cutoff: number,
): Promise<Record<keyof Stores, number>> {
  const inUse = await usedBy(running, stores);
  const deleted = { blobs: 0, outputs: 0 };
  for (const kind of ['blobs', 'outputs'] as const) {
    const store = stores[kind];
    for (const name of await readdir(store.directory)) {
      const path = join(store.directory, name);
      if (inUse[kind].has(name)) renew(path);
      else if ((statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? cutoff) < cutoff) {
        // `delete` hides the entry before it yields, so no renewal can come in between.
        await store.delete(name);
        deleted[kind]++;
      }
    }
  }
  return deleted;
}
