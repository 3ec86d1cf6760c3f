// The doctor's last check runs a one-task job. It proves that containers start and that the cluster
// nodes have both the Streaming jar and Node.
import { randomBytes } from 'node:crypto';
import { buffer } from 'node:stream/consumers';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { compileJobs, outlineProgram } from '@lisping/core';
import { programOf, resolveSettings } from '@lisping/runtime/driver';
import type { Hdfs } from '@lisping/storage/hdfs';
import { toLocation } from '@lisping/storage/io';
import { bundleForHadoop } from '../streaming/bundle.ts';
import type { SubmitOptions } from '../submit/options.ts';
import { Submission } from '../submit/submission.ts';
import trialJob from './trial-job.ts';

/** The trial job is submitted with the same options as the user's jobs. */
export type TrialOptions = Pick<
  SubmitOptions,
  | 'via'
  | 'resourceManager'
  | 'nameNodes'
  | 'user'
  | 'hdfs'
  | 'queue'
  | 'properties'
  | 'shipNode'
  | 'environment'
  | 'onEvent'
>;

export interface Trial {
  /** The output of the task. */
  readonly message: Promise<string>;
  /** Kills the application, which makes `message` reject. */
  kill(): Promise<void>;
}

/** Submits the trial job with its output under the HDFS `directory`, which the caller removes. */
export async function startTrial(
  hdfs: Hdfs,
  directory: string,
  settings: TrialOptions,
): Promise<Trial> {
  const file = fileURLToPath(new URL('trial-job.ts', import.meta.url));
  const compiled = compileJobs(trialJob);
  const submission = new Submission({
    ...settings,
    outline: outlineProgram(compiled),
    connect: (files) => programOf(compiled, files),
    // Any module, since the job does not import 'lisping'.
    bundle: await bundleForHadoop({ file, jobApi: pathToFileURL(file).href }),
    inputs: [],
    output: toLocation(`${directory}/trial-${randomBytes(4).toString('hex')}`),
    settings: resolveSettings({ splitBytes: 1 }),
    mode: { kind: 'create' },
    fetch: null,
  });
  return { message: readTrialOutput(hdfs, submission), kill: () => submission.kill() };
}

async function readTrialOutput(hdfs: Hdfs, { result }: Submission): Promise<string> {
  const { output } = await result;
  return (await buffer(hdfs.open(`${output}/part-00000`))).toString('utf8').trimEnd();
}
