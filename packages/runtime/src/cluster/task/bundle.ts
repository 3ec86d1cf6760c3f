// Bundles a job for a task process, as two modules. The host module has Lisping, and is evaluated
// once. The job module is a function, which evaluates the job file and its libraries for each
// attempt.
import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import {
  buildHostBundle,
  buildJobBundle,
  type PortableBundle,
  type PortableBundleOptions,
} from '@lisping/runtime/bundle';
import { HOST_MODULE, JOB_MODULE } from './messages.ts';

/** The host module does not contain this byte, since esbuild escapes it. */
const SEPARATOR = 0;
/** The free variable from which the host module takes the name of the job file. */
const JOB_NAME = '__lispingJobName';

/**
 * Bundles a job file for the live cluster. The same sources always produce the same bytes. In the
 * errors of its tasks, `where.file` is relative to the job file's directory.
 *
 * @throws `LISPING_E_JOB_COMPILE` with the file, line and column of the first error.
 *
 * @example
 * const { code } = await bundleForCluster({ file: '/home/me/job.ts', jobApi });
 */
export async function bundleForCluster(
  options: PortableBundleOptions,
): Promise<{ readonly code: Uint8Array }> {
  const name = basename(options.file);
  const host = await bundleHost(options);
  const job = await buildJobBundle(options.file, host);
  // The declaration shares the first line with esbuild's banner, so the source map stays right.
  const declaration = Buffer.from(`const ${JOB_NAME} = ${JSON.stringify(name)};`);
  const pieces = [declaration, host.code, Buffer.of(SEPARATOR), job.code];
  return { code: Buffer.concat(pieces) };
}

function bundleHost(options: PortableBundleOptions): Promise<PortableBundle> {
  const file = fileURLToPath(new URL('main.ts', import.meta.url));
  const entry = `import { main } from ${JSON.stringify(file)};
import * as api from 'lisping';
export * from 'lisping';
await main(${JOB_NAME}, api);`;
  return buildHostBundle({ ...options, file, entry });
}

/** Splits a bundle into the files of a task process. */
export function modulesOf(code: Buffer): [name: string, text: Buffer][] {
  const end = code.indexOf(SEPARATOR);
  return [
    [HOST_MODULE, code.subarray(0, end)],
    [JOB_MODULE, code.subarray(end + 1)],
  ];
}
