// Prepares side files for Hadoop's distributed cache. A file in HDFS is referenced where it is, and
// any other is uploaded with the job.
import { sideFileSuffix } from '@lisping/core';
import { isHdfs, readAll, splitOrigin, type FileRef, type FileSystem } from '@lisping/storage/io';
import type { CacheEntry, ShippedFile } from './streaming-job.ts';

interface SideFiles {
  /** Maps the name of each side file to its file name in a task's working directory. */
  readonly linkNames: Readonly<Record<string, string>>;
  readonly files: readonly ShippedFile[];
  readonly links: readonly CacheEntry[];
}

/**
 * Matches the paths that the distributed cache can link in place. Hadoop stores the cache as a
 * comma-separated list of URIs, which it does not escape reliably.
 */
const SAFE_PATH = /^[\w./=@-]+$/;

export async function prepareSideFiles(
  fileSystem: FileSystem,
  sideFiles: Readonly<Record<string, FileRef>>,
): Promise<SideFiles> {
  const files: ShippedFile[] = [];
  const links: CacheEntry[] = [];
  const linkNames: Record<string, string> = {};
  for (const [index, [given, file]] of Object.entries(sideFiles).entries()) {
    const name = (linkNames[given] = `lisping-file-${index}${sideFileSuffix(file.path)}`);
    const [origin, path] = splitOrigin(file.location);
    if (isHdfs(origin) && SAFE_PATH.test(path)) links.push({ name, path });
    else files.push({ name, bytes: await readAll(fileSystem, file) });
  }
  return { linkNames, files, links };
}
