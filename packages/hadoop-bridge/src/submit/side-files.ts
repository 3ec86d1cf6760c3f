// Prepares side files for Hadoop's distributed cache. A local file is uploaded with the job, and a
// file in HDFS is referenced where it is.
import { readFile } from 'node:fs/promises';
import {
  checkSideFileName,
  isLispingError,
  isUrl,
  sideFileError,
  sideFileSuffix,
} from '@lisping/core';
import type { Hdfs } from '../hdfs/hdfs.ts';
import { toClusterPath, type PathContext } from './hdfs-location.ts';
import type { CacheEntry, ShippedFile } from './streaming-job.ts';

export interface SideFiles {
  /** For each name, the file name in a task's working directory. */
  readonly linkNames: Readonly<Record<string, string>>;
  readonly files: readonly ShippedFile[];
  readonly links: readonly CacheEntry[];
}

/** Hadoop keeps the cache as a comma-separated list of URIs, which it does not escape reliably. */
const SAFE_PATH = /^[\w./=@-]+$/;

/** Reads the local files and checks the others. @throws `LISPING_E_SIDE_FILE` */
export async function prepareSideFiles(
  hdfs: Pick<Hdfs, 'status'>,
  paths: Readonly<Record<string, string>>,
  home: PathContext,
): Promise<SideFiles> {
  const files: ShippedFile[] = [];
  const links: CacheEntry[] = [];
  const linkNames: Record<string, string> = {};
  for (const [index, [name, given]] of Object.entries(paths).entries()) {
    checkSideFileName(name);
    const link = `lisping-file-${index}${sideFileSuffix(given)}`;
    linkNames[name] = link;
    const refuse = (problem: string): never => {
      throw sideFileError(name, given, problem);
    };
    if (!isUrl(given)) {
      const bytes = await readFile(given).catch(({ code }: NodeJS.ErrnoException) =>
        refuse(code === 'ENOENT' ? 'does not exist on this machine' : `cannot be read (${code})`),
      );
      files.push({ name: link, bytes });
      continue;
    }
    const path = toClusterPath(given, home);
    if (!SAFE_PATH.test(path)) refuse('may contain only letters, digits and _ . / = @ - on Hadoop');
    const { kind } = await hdfs.status(path).catch((error: unknown) => {
      if (isLispingError(error) && error.code === 'LISPING_E_HDFS_MISSING')
        refuse('does not exist');
      throw error;
    });
    if (kind !== 'file') refuse('is not a regular file');
    links.push({ name: link, path });
  }
  return { linkNames, files, links };
}
