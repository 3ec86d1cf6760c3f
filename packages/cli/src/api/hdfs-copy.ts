// The public `withHdfsCopy()`, with which a program submits a job on local data.
import { randomUUID } from 'node:crypto';
import type { SubmitOptions } from './submit/options.ts';

/**
 * Uploads a local file or directory into a new private directory under `/tmp` in HDFS, and calls
 * `use` with the path of that directory. The copy keeps its name. When `use` ends, also with an
 * error, the directory is deleted with everything in it. The NameNode and the credentials are those
 * of `lisping hdfs`.
 *
 * @returns The result of `use`.
 * @throws The error of `use`, or a `LispingError` if the upload or the deletion fails.
 * @example
 * await withHdfsCopy('data/books', (remote) =>
 *   submit('word-count.ts', {
 *     input: `${remote}/books`,
 *     output: `${remote}/out`,
 *     fetch: 'counts',
 *   }),
 * );
 */
export async function withHdfsCopy<T>(
  source: string,
  use: (directory: string) => Promise<T>,
  {
    nameNode,
    signal = new AbortController().signal,
  }: Pick<SubmitOptions, 'nameNode' | 'signal'> = {},
): Promise<T> {
  const environment = { ...process.env };
  // Imported on demand, because every job file that imports `lisping` loads this module.
  const { createHdfsResolver, upload, webHdfs, withKerberosSession } =
    await import('@lisping/storage/hdfs');
  const { options, path } = createHdfsResolver({ nameNode, environment })(
    `/tmp/lisping-${randomUUID()}`,
  );
  return await withKerberosSession(environment, async () => {
    const hdfs = webHdfs(options);
    const remove = () => hdfs.delete(path, { recursive: true });
    try {
      await hdfs.mkdirs(path, '700');
      let result: T;
      try {
        await upload(hdfs, source, path, { overwrite: false, stop: signal });
        result = await use(path);
      } catch (error) {
        await remove().catch(() => {}); // the first error is the one to report
        throw error;
      }
      await remove();
      return result;
    } finally {
      await hdfs.close();
    }
  });
}
