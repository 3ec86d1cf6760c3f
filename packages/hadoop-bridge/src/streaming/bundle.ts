// Bundles a job with child.ts, the program that Hadoop Streaming starts for each task, so that one
// file serves as both mapper and reducer. The file has the job's module as a string, which the task
// loads apart from Lisping's own code.
import { fileURLToPath } from 'node:url';
import {
  buildHostBundle,
  buildJobBundle,
  sha256Of,
  type PortableBundle,
  type PortableBundleOptions,
} from '@lisping/runtime/bundle';
import { NODE_CHECK } from './node-check.ts';

/** The free variable from which the host module takes the text of the job's module. */
const JOB_CODE = '__lispingJobCode';

/**
 * Bundles a job file for Hadoop Streaming.
 *
 * @throws LISPING_E_JOB_COMPILE with the file, line and column of the first error.
 *
 * @example
 * const { code, hash } = await bundleForHadoop({ file: '/home/me/job.ts', jobApi });
 */
export async function bundleForHadoop(options: PortableBundleOptions): Promise<PortableBundle> {
  const file = fileURLToPath(new URL('child.ts', import.meta.url));
  const entry = `import { runChild } from ${JSON.stringify(file)};
import * as api from 'lisping';
export * from 'lisping';
await runChild(${JOB_CODE}, api);`;
  const host = await buildHostBundle({ ...options, file, entry });
  const job = await buildJobBundle(options.file, host);
  // These statements share the first line with esbuild's banner, so the source map stays right.
  const declaration = `const ${JOB_CODE} = ${JSON.stringify(Buffer.from(job.code).toString())};`;
  const code = Buffer.concat([Buffer.from(NODE_CHECK + declaration), host.code]);
  return {
    code,
    hash: sha256Of(code),
    programHash: sha256Of(host.programHash + job.programHash),
    exports: host.exports,
    sources: job.sources,
    warnings: job.warnings,
  };
}

let hdfsAccess: Uint8Array | undefined;

/**
 * Bundles hdfs-access.ts, for the passes whose tasks read or write HDFS themselves. It has no job,
 * so a process builds it once.
 */
export async function bundleHdfsAccess(): Promise<Uint8Array> {
  const file = fileURLToPath(new URL('hdfs-access.ts', import.meta.url));
  const entry = `export * from ${JSON.stringify(file)};`;
  hdfsAccess ??= (await buildHostBundle({ file, entry, jobApi: import.meta.url })).code;
  return hdfsAccess;
}
