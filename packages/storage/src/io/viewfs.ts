// Refuses viewfs, Hadoop's mount table. Only Hadoop's Java client resolves its paths, and no server
// does.
import { LispingError } from '@lisping/core';

/** Returns true for a URL such as `viewfs://cluster/data` or `viewfs:/data`. */
export function isViewFs(url: string): boolean {
  return /^viewfs:\//i.test(url);
}

const VIEWFS_HINT =
  "Name the directory behind the mount point, as hdfs://NAMESERVICE/PATH. The properties fs.viewfs.mounttable.* in Hadoop's configuration list the mount points. For `submit` and `doctor`, also pass --property fs.defaultFS=hdfs://NAMESERVICE.";

/**
 * @param source - The setting that holds `url`, unless the user has given it as a path.
 * @throws `LISPING_E_CONFIG` if `url` is in viewfs.
 */
export function assertNotViewFs(url: string | undefined, source?: string): void {
  if (url === undefined || !isViewFs(url)) return;
  const subject = source === undefined ? url : `${url} (${source})`;
  throw new LispingError(
    'LISPING_E_CONFIG',
    `Cannot use ${subject}: Lisping does not support viewfs`,
    { hint: VIEWFS_HINT },
  );
}
