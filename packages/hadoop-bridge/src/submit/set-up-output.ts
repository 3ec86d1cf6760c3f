// Opens the output of a submission, and prepares the place to which its passes write.
import { randomUUID } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { isLispingError } from '@lisping/core';
import {
  outputLayouts,
  stepsMax,
  tentativeInputsOf,
  versionsOf,
  type ResolvedInputs,
  type TableVersions,
} from '@lisping/driver';
import { isS3, keepsPartitions, overwriteRulesOf, splitOrigin } from '@lisping/io';
import { runsNear, type Context } from './context.ts';
import { dataBytesOfTask, type TaskMemory } from './memory.ts';
import { openHdfsOutput } from './output/hdfs-output.ts';
import type { JobOutput, OpenOutput } from './output/job-output.ts';
import { openS3Output } from './output/uploaded.ts';
import { identityOf } from './resume/identity.ts';
import { keepOrAbort, type OwnedRun } from './resume/keep-or-abort.ts';
import { createRun, findClosestRun, findRun, type OpenRequest } from './resume/open-run.ts';

/**
 * Opens an output that is no Delta Lake or Iceberg table, and checks that it can be written. Call this function before the inputs are resolved, since
 * it may repair a table that the job also reads.
 */
export async function openDirectory(context: Context): Promise<OpenOutput> {
  const { options, route, launcher, hdfs, fileSystems: files, output: location } = context;
  const [origin, path] = splitOrigin(location);
  const rules = {
    ...overwriteRulesOf(options),
    compress: options.compress,
    nameNode: route.nameNodes.join(),
    onNotice: context.onNote,
    signal: context.stop,
  };
  if (isS3(location)) {
    const bucket = await context.connectToS3(origin);
    return await openS3Output({ bucket, files, location }, runsNear(context, location), rules);
  }
  const { configuration } = route;
  const launcherCreatesOutput = launcher.createsOutput;
  try {
    return await openHdfsOutput({ hdfs, files, path, configuration, launcherCreatesOutput }, rules);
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

/** Returns the versions of the tables that the run to resume has read, if this submission has found others. */
export async function findEarlierVersions(
  context: Context,
  opened: OpenOutput,
  inputs: ResolvedInputs,
  memory: TaskMemory,
): Promise<TableVersions | null> {
  if (context.options.resume !== true || inputs.tables?.length === 0) return null;
  const earlier = (await findClosestRun(describeRun(context, opened, inputs, memory)))?.start
    .tableVersions;
  return earlier === undefined || isDeepStrictEqual(earlier, versionsOf(inputs.tables))
    ? null
    : earlier;
}

function describeRun(
  context: Context,
  opened: OpenOutput,
  inputs: ResolvedInputs,
  memory: TaskMemory,
): OpenRequest {
  const { options, route, output } = context;
  const { bundle, settings, compress, resume = false, resumeCommand } = options;
  const replacesSome = keepsPartitions(overwriteRulesOf(options).mode);
  const flags = {
    '--compress': compress,
    '--overwrite-partitions': replacesSome && String(options.overwritePartitions),
    '--append': options.append,
  };
  return {
    files: context.fileSystems,
    createWorkspace: context.createWorkspace,
    output,
    near: opened.runsNear,
    isShared: replacesSome || options.append !== undefined,
    identity: identityOf({ program: bundle.hash, settings, flags, inputs, target: opened.target }),
    runId: randomUUID(),
    tableVersions: versionsOf(inputs.tables),
    taskMemoryBytes: dataBytesOfTask(memory),
    loading: context.program.facts.usesLoadConditions === true ? settings.loading : undefined,
    resume,
    resumeCommand,
    nameNode: route.nameNodes.join(),
    onNote: context.onNote,
  };
}
