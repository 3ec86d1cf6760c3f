// Finds the directory that an earlier run into the same output has left, and decides whether a
// submission resumes that run, is refused, or starts its own (ADR 70).
import { errorCode, LispingError, plural, shellQuote } from '@lisping/core';
import { ReevaluationRequest } from '@lisping/driver';
import { parentOf } from '@lisping/hdfs';
import { childOf, isTableName, splitOrigin, workspaceTag, type FileSystem } from '@lisping/io';
import { changesBetween, describeChanges, digestOf } from './identity.ts';
import { RunLog, type RunStart } from './run-log.ts';

export interface OpenRequest extends RunStart, ResumeCommands {
  readonly files: FileSystem;
  /**
   * Creates the private directory `name` next to `near`, or inside `near` as a fallback, and returns its
   * location.
   */
  readonly createWorkspace: (near: string, name: string) => Promise<string>;
  /** The location of the output. */
  readonly output: string;
  /**
   * The HDFS location next to which the run directory is created: the output, or an unused path for an output
   * in S3.
   */
  readonly near: string;
  /** Whether different runs may write to the output concurrently, as runs that replace only some partitions may. */
  readonly isShared: boolean;
  readonly resume: boolean;
  readonly onNote: (text: string) => void;
}

/** The values from which hints build their command lines. */
export interface ResumeCommands {
  /** The command line of this submission with `--resume`, if it has one. */
  readonly resumeCommand?: string | undefined;
  readonly nameNode: string;
}

/**
 * Returns the log of the run to resume, which this client then owns, or null if the caller must start a new
 * run.
 *
 * @throws `LISPING_E_USAGE` if the run to resume differs, `LISPING_E_HDFS_EXISTS` if another run is in
 * the way, or `LISPING_E_TABLE_INCOMPLETE` if a run has stopped during its commit. Also a `ReevaluationRequest`.
 */
export async function findRun(request: OpenRequest): Promise<RunLog | null> {
  const runs = await findEarlierRuns(request);
  if (request.resume) {
    const evaluatedAlike = runs.find(
      ({ log }) => log.start.loading?.seed === request.loading?.seed,
    );
    const closest = request.loading === undefined ? runs[0] : (evaluatedAlike ?? runs[0]);
    // The job file has read the clock or drawn a random number, so it must be evaluated as in the run that it resumes.
    const earlier = closest?.log.start.loading;
    if (earlier !== undefined && closest !== evaluatedAlike && request.loading !== undefined)
      throw new ReevaluationRequest({ loading: earlier });
    return await resumeClosest(closest, request);
  }
  for (const run of runs) assertNotInTheWay(run, request);
  return null;
}

/** Returns the log of the earlier run that differs least from this submission. Changes nothing. */
export async function findClosestRun(request: OpenRequest): Promise<RunLog | undefined> {
  return (await findEarlierRuns(request))[0]?.log;
}

/** Returns the earlier runs into the output, the closest first. */
async function findEarlierRuns(request: OpenRequest): Promise<EarlierRun[]> {
  return (await readRuns(request))
    .map((log) => ({ log, changes: changesBetween(log.start.identity, request.identity) }))
    .sort((a, b) => a.changes.length - b.changes.length);
}

interface EarlierRun {
  readonly log: RunLog;
  /** How this submission differs from the earlier run. */
  readonly changes: readonly string[];
}

async function resumeClosest(
  closest: EarlierRun | undefined,
  request: OpenRequest,
): Promise<RunLog | null> {
  const { output, isShared, onNote } = request;
  if (closest === undefined) {
    onNote(`No earlier run into ${nameOf(output)} has left data. Starting a new run`);
    return null;
  }
  const { log, changes } = closest;
  if (log.isPublishing) throw publishingError(log, request);
  if (changes.length > 0) {
    const message = `Cannot resume the run into ${nameOf(output)}: ${describeChanges(changes)}`;
    const remedy = isShared
      ? 'If this is another load into the same table, remove `--resume`, which leaves that run as it is. Otherwise, undo the change or start again.'
      : 'Undo the change, or start again.';
    throw new LispingError('LISPING_E_USAGE', message, {
      hint: `${remedy} ${deleteHint(log, request)}`,
    });
  }
  await log.takeOver();
  onNote(`Resuming after ${plural(log.finishedCount, 'finished pass', 'finished passes')}`);
  return log;
}

/**
 * Throws if an unfinished earlier run blocks a new run. The new run may start only if the output is shared and
 * the two runs differ. In that case, the user gets a note instead.
 */
function assertNotInTheWay({ log, changes }: EarlierRun, request: OpenRequest): void {
  const { output, isShared, nameNode, onNote } = request;
  const isSame = changes.length === 0;
  // The command line of this submission would not resume a different run.
  const hint = resumeHint(log, isSame ? request : { nameNode });
  if (isShared && !isSame) {
    onNote(`${unfinished(output)}. Since it started, ${describeChanges(changes)}. ${hint}`);
    return;
  }
  if (log.isPublishing) throw publishingError(log, request);
  throw new LispingError('LISPING_E_HDFS_EXISTS', unfinished(output), {
    hint: `If its client is still running, wait for it. ${hint}`,
  });
}

/**
 * Creates the directory and the log of a new run.
 *
 * @throws `LISPING_E_HDFS_EXISTS` if another client has just created the same run.
 */
export async function createRun(request: OpenRequest): Promise<RunLog> {
  const { files, output, identity, taskMemoryBytes, loading, runId, tableVersions, isShared } =
    request;
  const name = prefixOf(output) + (isShared ? `-${digestOf(identity)}` : '');
  const directory = await request.createWorkspace(request.near, name);
  const log = await RunLog.create(files, directory, {
    identity,
    taskMemoryBytes,
    loading,
    runId,
    tableVersions,
  });
  if (log !== null) return log;
  const message = `Another client has just started a run into ${nameOf(output)}`;
  throw new LispingError('LISPING_E_HDFS_EXISTS', message, {
    hint: 'Choose another --output, or find out what else writes there.',
  });
}

/** Returns a hint on how to resume a run and how to delete it. Each command is on a line of its own. */
export function resumeHint(log: RunLog, commands: ResumeCommands): string {
  const { resumeCommand } = commands;
  const resume =
    resumeCommand === undefined
      ? 'To continue the run, repeat its `lisping submit` with `--resume`.'
      : `To continue the run:\n${resumeCommand}`;
  return `${resume}\n${deleteHint(log, commands)}`;
}

function deleteHint({ directory, pending }: RunLog, { nameNode }: ResumeCommands): string {
  const [, path] = splitOrigin(directory);
  const words = ['lisping', 'hdfs', 'rm', '--recursive', path, '--namenode', nameNode];
  const when = pending === undefined ? '' : `, once ${pending.application} has ended`;
  return `To delete the data of the run${when}:\n${words.map(shellQuote).join(' ')}`;
}

function publishingError(log: RunLog, request: OpenRequest): LispingError {
  const message = `Another run into ${nameOf(request.output)} has begun its commit, and cannot be resumed`;
  return new LispingError('LISPING_E_TABLE_INCOMPLETE', message, {
    hint: `If its client has died, the output has either all of its files or none. ${deleteHint(log, request)}`,
  });
}

async function readRuns({ files, output, near }: OpenRequest): Promise<RunLog[]> {
  const [origin, path] = splitOrigin(near);
  const parents = [origin + parentOf(path), near];
  const prefix = prefixOf(output);
  const readIn = async (parent: string): Promise<(RunLog | null)[]> => {
    const entries = (await files.list(parent)) ?? [];
    const found = entries.filter(({ name }) => name.startsWith(prefix));
    return await Promise.all(
      found.map(({ name }) => RunLog.read(files, childOf(parent, name)).catch(noneIfDenied)),
    );
  };
  const logs = await Promise.all(parents.map((parent) => readIn(parent).catch(noneIfDenied)));
  return logs.flat().filter((log) => log !== null);
}

/** Turns a permission error into null, and rethrows any other error. The runs of other users may be unreadable. */
function noneIfDenied(error: unknown): null {
  if (!isDenied(error)) throw error;
  return null;
}

function isDenied(error: unknown): boolean {
  return errorCode(error) === 'LISPING_E_HDFS_DENIED';
}

function prefixOf(output: string): string {
  return `.lisping-run-${isTableName(output) ? digestOf(output) : workspaceTag(output)}`;
}

function unfinished(output: string): string {
  return `Another run into ${nameOf(output)} has not finished`;
}

function nameOf(output: string): string {
  return output.replace(/^hdfs:\/\//, '');
}
