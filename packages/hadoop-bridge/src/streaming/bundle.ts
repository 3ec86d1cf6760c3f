// Bundles a job with child.ts, the program that Hadoop Streaming starts for each task, so that one file serves as both
// mapper and reducer.
import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import {
  buildPortableBundle,
  type PortableBundle,
  type PortableBundleOptions,
} from '@lisping/bundle';

// Tests run this module from src/, everything else from dist/.
const EXTENSION = import.meta.url.endsWith('.ts') ? 'ts' : 'js';
const siblingPath = (name: string): string =>
  fileURLToPath(new URL(`./${name}.${EXTENSION}`, import.meta.url));

/**
 * Bundles a job file for Hadoop Streaming.
 *
 * @throws LISPING_E_JOB_COMPILE with the file, line and column of the first error.
 *
 * @example
 * const { code, hash } = await bundleForHadoop({ file: '/home/me/job.ts', jobApi });
 */
export async function bundleForHadoop(
  options: Omit<PortableBundleOptions, 'entry'>,
): Promise<PortableBundle> {
  const entry = [
    `import ${JSON.stringify(siblingPath('entry'))};`,
    `import * as exported from ${JSON.stringify(`./${basename(options.file)}`)};`,
    `import { runChild } from ${JSON.stringify(siblingPath('child'))};`,
    'await runChild(exported.default);',
  ];
  return await buildPortableBundle({ ...options, entry: entry.join('\n') });
}

let hdfsAccess: Uint8Array | undefined;

/** Bundles hdfs-access.ts, for the passes whose tasks read or write HDFS themselves. It has no job, so a process builds it once. */
export async function bundleHdfsAccess(): Promise<Uint8Array> {
  const file = siblingPath('hdfs-access');
  const entry = `export * from ${JSON.stringify(file)};`;
  hdfsAccess ??= (await buildPortableBundle({ file, entry, jobApi: import.meta.url })).code;
  return hdfsAccess;
}
