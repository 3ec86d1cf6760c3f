// Stages and commits the output of a submission. Tasks write to the workspace of the run, and the
// client commits. For a lake table, they write a new directory as they would write any other, and
// one commit then adds its files.
//
// Hadoop could commit a single pass by itself, in place. But a retry could not tell its own partial
// output from another job's, and so could not safely delete it.
import { assert } from '@lisping/core';
import { asOutputFile, commitJob, loadLayouts, type CommitResult } from '@lisping/runtime/driver';
import { childOf, isS3, isWithin, type CommitTracker, type StagingArea } from '@lisping/storage/io';
import type { Context } from '../context.ts';
import type { PartPlacement } from '../pass-runner.ts';
import type { SubmitSummary } from '../result.ts';
import type { PlannedRun, Run } from '../resume/open-run.ts';
import type { PlannedCommit, PlannedPart, RunLog } from '../resume/run-log.ts';
import { openInHdfs, openInS3, type Destination } from './destinations.ts';
import type { FoundParts } from './parts.ts';

/** An output that is set up, so that passes can write to it. */
export interface JobOutput extends PartPlacement {
  /**
   * Commits `parts`. Just before the output changes, it logs them with the `summary` of the run.
   */
  commit(parts: FoundParts, summary: SubmitSummary): Promise<CommitResult<PlannedPart>>;
  /** Removes the staged output of a run that can no longer be resumed. No pass may be running. */
  abort(): Promise<void>;
}

/** @throws The errors of `Committer.setupJob`, if the program does not fit the output. */
export async function setUpOutput(
  context: Context,
  { plan, inputs }: PlannedRun,
  { log, workspace }: Run,
): Promise<JobOutput> {
  const { runId, earlierRunIds } = log.start;
  const committer = plan.createCommitter(runId);
  let report: Omit<PlannedCommit, 'record'> | undefined;
  const tracker: CommitTracker = {
    runId,
    earlierRunIds,
    async beforeCommit() {
      assert(report !== undefined, 'the passes have finished');
      if (log.state === 'committing') await log.assertOwned();
      else await log.recordCommitting({ ...report, record: committer.describeCommit() });
    },
  };
  const setup = {
    layouts: loadLayouts(context.program),
    input: inputs.asRunInput,
    tracker,
  };
  // There is one destination, under the name '', unless each member of `outputs()` is a table.
  const destinations = new Map<string, Destination>();
  for (const [name, member] of committer.members ?? new Map([['', committer]])) {
    const open = isS3(member.location) ? openInS3 : openInHdfs;
    const destination = await open(context, {
      location: member.location,
      isLakeTable: plan.targets !== undefined,
      workspace: workspace.own,
      taskOutput: childOf(workspace.output, name),
    });
    await member.setupJob(setup, keepWhileResumable(destination.staging, log));
    destinations.set(name, destination);
  }
  const planPart = (name: string, version?: string): PlannedPart => {
    const { bucket, location } = locate(destinations, name);
    return bucket === null ? { name, location, version } : { name, location };
  };
  return {
    namingOf: (directory) => committer.namingOf(directory),
    s3Of(directory) {
      const { bucket, location } = locate(destinations, directory);
      return bucket && { bucket, directory: location };
    },
    async commit({ stored, empty }, summary) {
      for (const [member, destination] of destinations)
        await destination.beforeCommit(
          stored.filter(({ name }) => isWithin(name, member)).map(({ file }) => file),
        );
      await committer.commitTask(empty.map(asOutputFile));
      const parts = [
        ...stored.map(({ name, file }) => planPart(name, file.version)),
        ...empty.map(({ name }) => planPart(name)),
      ];
      report = { summary, parts };
      return await commitJob(committer, parts, plan);
    },
    async abort() {
      for (const destination of destinations.values()) await destination.beforeAbort();
      await committer.abortJob();
    },
  };
}

/**
 * Returns a staging area that a failing committer cannot discard while another client may resume
 * the run.
 */
function keepWhileResumable(area: StagingArea, log: RunLog): StagingArea {
  return {
    ...area,
    async discard() {
      if (log.state !== 'running') await area.discard();
    },
  };
}

/** Says where a path within the output, such as `sales/day=1`, is after the commit. */
function locate(
  destinations: ReadonlyMap<string, Destination>,
  path: string,
): Pick<Destination, 'bucket' | 'location'> {
  const found = [...destinations].find(([name]) => isWithin(path, name));
  assert(found !== undefined, 'every member has a destination');
  const [member, { bucket, location }] = found;
  return {
    bucket,
    location: childOf(location, member === '' ? path : path.slice(member.length + 1)),
  };
}
