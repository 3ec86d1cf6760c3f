// Bundles a job with the code of a task process, so that the process needs to read only one module.
import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import {
  buildPortableBundle,
  type PortableBundle,
  type PortableBundleOptions,
} from '@lisping/bundle';

// Tests run this module from src/, everything else from dist/.
const MAIN = import.meta.url.endsWith('.ts') ? './main.ts' : './main.js';

/**
 * Bundles a job file for the live cluster. The same sources always produce the same bytes. In the
 * errors of its tasks, `where.file` is relative to the job file's directory.
 *
 * @throws `LISPING_E_JOB_COMPILE` with the file, line and column of the first error.
 *
 * @example
 * const { code, hash } = await bundleForCluster({ file: '/home/me/job.ts', jobApi });
 */
export function bundleForCluster(
  options: Omit<PortableBundleOptions, 'entry'>,
): Promise<PortableBundle> {
  const name = basename(options.file);
  const entry = [
    `import { main } from ${JSON.stringify(fileURLToPath(new URL(MAIN, import.meta.url)))};`,
    `await main(${JSON.stringify(name)}, () => import(${JSON.stringify(`./${name}`)}));`,
  ];
  return buildPortableBundle({ ...options, entry: entry.join('\n') });
}
