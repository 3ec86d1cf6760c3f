// Opens the output of a submission, and prepares the place to which its passes write.
import { isLispingError } from '@lisping/core';
import { outputLayouts, stepsMax, tentativeInputsOf, type ResolvedInputs } from '@lisping/driver';
import { keepsPartitions, overwriteRulesOf } from '@lisping/io';
import type { Context } from './context.ts';
import { CLUSTER } from './engine.ts';
import { dataBytesOfTask, type TaskMemory } from './memory.ts';
import { openHdfsOutput } from './output/hdfs-output.ts';
import type { JobOutput, OpenOutput } from './output/job-output.ts';
import { openS3Output } from './output/uploaded.ts';
import { identityOf } from './resume/identity.ts';
import { keepOrAbort, type OwnedRun } from './resume/keep-or-abort.ts';
import { createRun, findRun, type OpenRequest } from './resume/open-run.ts';

/**
 * Opens the output, and checks that it can be written. Call this function before the inputs are resolved, since
 * it may repair a table that the job also reads.
 */
export async function openOutput(context: Context): Promise<OpenOutput> {
  const { options, route, launcher, hdfs, fileSystems: files, output, bucket } = context;
  const rules = {
    ...overwriteRulesOf(options),
    compress: options.compress,
    nameNode: route.nameNodes.join(),
    onNotice: context.onNote,
    signal: context.stop,
  };
  if (bucket !== null) {
    const place = { bucket, files, location: options.output, runsNear: CLUSTER + output };
    return await openS3Output(place, rules);
  }
  const { configuration } = route;
  const launcherCreatesOutput = launcher.createsOutput;
  try {
    return await openHdfsOutput(
      { hdfs, files, path: output, configuration, launcherCreatesOutput },
      rules,
    );
  } catch (error) {
    throw options.resume === true ? withNothingToResumeHint(error) : error;
  }
}

/** Explains why `--resume` found an existing output: the run has succeeded, or has a single pass. */
function withNothingToResumeHint(error: unknown): unknown {
  if (!isLispingError(error) || error.code !== 'LISPING_E_HDFS_EXISTS') return error;
  const cause =
    'There is nothing to resume if the run has succeeded, or has a single pass: Hadoop finishes that without a client, and then writes _SUCCESS.';
  return error.replacing({ hint: `${cause} ${error.hint}` });
}

/** Where the passes of a submission write. */
export interface Destination {
  readonly output: JobOutput;
  /** The run's directory, or null if Hadoop commits the only pass in place. */
  readonly run: OwnedRun | null;
}

/** Resumes or creates the directory of the run, unless Hadoop can commit its only pass in place. */
export async function setUpOutput(
  context: Context,
  opened: OpenOutput,
  inputs: ResolvedInputs,
  memory: TaskMemory,
): Promise<Destination> {
  const { passes } = context.program;
  const layouts = outputLayouts(passes);
  const request = describeRun(context, opened, inputs, memory);
  const resumed = await findRun(request);
  const mayRepeat = tentativeInputsOf(passes, inputs, context.options.settings.splitBytes).size > 0;
  const isSinglePass = resumed === null && stepsMax(passes) === 1 && !mayRepeat;
  const inPlace = isSinglePass ? await opened.setUpInPlace(layouts) : null;
  if (inPlace !== null) return { output: inPlace, run: null };

  const log = resumed ?? (await createRun(request));
  const run = { log, commands: request };
  try {
    return { output: await opened.setUp({ layouts, input: inputs.asRunInput }, log), run };
  } catch (error) {
    const settled = await keepOrAbort({ error, run, mayRun: false, abort: () => log.delete() });
    throw settled.error;
  }
}

function describeRun(
  context: Context,
  opened: OpenOutput,
  inputs: ResolvedInputs,
  memory: TaskMemory,
): OpenRequest {
  const { options, route, output, bucket } = context;
  const { bundle, settings, compress, resume = false, resumeCommand } = options;
  const isShared = keepsPartitions(overwriteRulesOf(options).mode);
  const flags = {
    '--compress': compress,
    '--overwrite-partitions': isShared && String(options.overwritePartitions),
  };
  return {
    files: context.fileSystems,
    createWorkspace: context.createWorkspace,
    output: bucket === null ? CLUSTER + output : options.output,
    near: opened.runsNear,
    isShared,
    identity: identityOf({ program: bundle.hash, settings, flags, inputs }),
    taskMemoryBytes: dataBytesOfTask(memory),
    loading: context.program.facts.usesLoadConditions === true ? settings.loading : undefined,
    resume,
    resumeCommand,
    nameNode: route.nameNodes.join(),
    onNote: context.onNote,
  };
}
