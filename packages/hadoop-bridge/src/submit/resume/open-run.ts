// Decides whether a submission resumes the run that an earlier client of the same command has left,
// or starts a new run. It never refuses, so that a scheduler can always repeat the command.
import { randomUUID } from 'node:crypto';
import { plural, type Warning } from '@lisping/core';
import { restartWith, type OutputPlan, type ResolvedInputs } from '@lisping/runtime/driver';
import { newEvaluationConditions } from '@lisping/runtime/host';
import { childOf, splitOrigin } from '@lisping/storage/io';
import { runsNear, type Context } from '../context.ts';
import { dataBytesOfTask } from '../memory.ts';
import type { PlannedMemory } from '../room.ts';
import { endRun, LOG_PREFIX } from './clean-up.ts';
import { isIdempotent } from './earlier-commit.ts';
import { findChangedSource, identifyCommand, identifyInputs } from './identity.ts';
import { RunLog, type RunStart } from './run-log.ts';
import { Workspace } from './workspace.ts';

/** A run that this client owns. */
export interface Run {
  readonly log: RunLog;
  readonly workspace: Workspace;
}

/** What a submission reads and writes. Both have passed their checks. */
export interface PlannedRun {
  readonly plan: OutputPlan;
  readonly inputs: ResolvedInputs;
  readonly memory: PlannedMemory;
  /** The warnings about an earlier run of the command. */
  readonly warnings: readonly Warning[];
}

/**
 * Returns the log that an earlier client of the same command has left, or null. It changes nothing.
 *
 * Restarts the run if `--resume` continues a program that has read the clock or drawn a random
 * number. The job file must then be evaluated with the earlier time and seed.
 */
export async function readEarlierLog(context: Context): Promise<RunLog | null> {
  const { resume, settings } = context.options;
  const log = await RunLog.read(context.fileSystems, locateLog(context));
  const loading = log?.state === 'running' && resume === true ? log.start.loading : undefined;
  if (loading !== undefined && loading.seed !== settings.loading.seed) restartWith({ loading });
  return log;
}

/**
 * Resumes the run in the `earlier` log if it equals this one, and otherwise starts a new run.
 *
 * @throws `LISPING_E_OUTPUT_TAKEN` if another client is faster.
 */
export async function openRun(
  context: Context,
  planned: PlannedRun,
  earlier: RunLog | null,
): Promise<Run> {
  const start = await describeRun(context, planned);
  if (earlier === null) return await createRun(context, start);
  await earlier.takeOver();
  const obstacle = findObstacle(context, earlier, start);
  const workspace = obstacle === null ? await Workspace.find(context, earlier) : null;
  if (workspace === null) {
    context.onNote(
      `Starting over in place of an earlier run of this command: ${obstacle ?? 'its files were deleted'}`,
    );
    return await replaceRun(context, earlier, start);
  }
  context.onNote(
    `Resuming after ${plural(earlier.finishedCount, 'finished pass', 'finished passes')}`,
  );
  return { log: earlier, workspace };
}

/** Returns why the logged run cannot be resumed as the run `start`, or null if it can. */
function findObstacle({ options, program }: Context, log: RunLog, start: RunStart): string | null {
  const earlier = log.start;
  if (options.resume === false) return '`--no-resume` is set';
  const changed = findChangedSource(earlier.inputs, start.inputs);
  if (changed !== undefined) return `${changed} has changed`;
  if (log.state === 'committing') return 'its commit was not completed';
  if (log.state === 'committed') return 'its output may be out of date';
  if (log.state === 'discarded') return 'its files were deleted';
  if (earlier.inputs.output !== start.inputs.output || earlier.roots.join() !== start.roots.join())
    return 'the output table has changed';
  if (earlier.loading?.seed === start.loading?.seed) return null;
  const { conditionReaders = [] } = program.facts;
  const where = conditionReaders.length === 0 ? '' : `, in ${conditionReaders.join(' and ')}`;
  return `the program reads the clock or draws a random number as it loads${where}, and so is resumed only with \`--resume\``;
}

async function createRun(context: Context, start: RunStart): Promise<Run> {
  const directory = locateLog(context);
  await context.hdfs.mkdirs(splitOrigin(directory)[1], '700');
  const log = await RunLog.create(context.fileSystems, directory, start);
  return { log, workspace: await Workspace.create(context, log) };
}

async function replaceRun(context: Context, log: RunLog, start: RunStart): Promise<Run> {
  await endRun(context, log);
  // A new run must not use the earlier run's time, with which `--resume` has evaluated the job
  // file.
  if (start.loading !== undefined && start.loading.seed === log.start.loading?.seed)
    restartWith({ loading: newEvaluationConditions() });
  await log.recordStarted({ ...start, earlierRunIds: listUndecidedRuns(context, log, start) });
  return { log, workspace: await Workspace.create(context, log) };
}

/**
 * Returns the logged runs that have begun to commit the same change as `start` to a lake table.
 * Nothing can stop a request that their clients have already sent, so the new run must look for
 * their commits before it makes its own.
 */
function listUndecidedRuns(context: Context, log: RunLog, start: RunStart): readonly string[] {
  const { runId, earlierRunIds, inputs } = log.start;
  const isUndecided = log.plannedCommit?.record.kind === 'lake tables' && log.state !== 'committed';
  const isSameChange =
    context.options.resume !== false && findChangedSource(inputs, start.inputs) === undefined;
  if (!isUndecided || !isSameChange || isIdempotent(context, start)) return [];
  return log.state === 'committing' ? [runId, ...earlierRunIds] : earlierRunIds;
}

async function describeRun(
  context: Context,
  { plan, inputs, memory }: PlannedRun,
): Promise<RunStart> {
  const { fileSystems, program, options } = context;
  const { targets, tableRoots: roots = [plan.root], ownInputs = [] } = plan;
  return {
    runId: randomUUID(),
    earlierRunIds: [],
    inputs: await identifyInputs(fileSystems, inputs, { roots, targets }),
    roots,
    readsOutput: ownInputs.length > 0,
    near: runsNear(context, plan.root),
    taskMemoryBytes: dataBytesOfTask(memory),
    loading: program.facts.usesEvaluationConditions === true ? options.settings.loading : undefined,
  };
}

function locateLog({ logs, options, output }: Context): string {
  return childOf(logs, LOG_PREFIX + identifyCommand(options, output));
}
