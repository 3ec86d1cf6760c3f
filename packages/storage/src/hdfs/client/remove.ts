// Deletes an HDFS path with the semantics of `rm`: a missing path is an error.
import { LispingError } from '@lisping/core';
import { statusOrNull } from './exists.ts';
import type { Hdfs } from './hdfs.ts';

/**
 * Deletes a path and returns its normalized form.
 *
 * @throws LISPING_E_HDFS_MISSING if it does not exist, LISPING_E_HDFS if HDFS did not delete it.
 */
export async function removePath(
  hdfs: Hdfs,
  given: string,
  options: { readonly recursive: boolean },
): Promise<string> {
  const { path } = await hdfs.status(given);
  if (await hdfs.delete(path, options)) return path;
  // If the response to a successful delete was lost, the retry returns false.
  if ((await statusOrNull(hdfs, path)) === null) return path;
  const hint =
    path === '/' ? 'The root directory cannot be deleted. Delete its entries instead.' : undefined;
  throw new LispingError('LISPING_E_HDFS', `HDFS could not delete ${path}`, { hint });
}
