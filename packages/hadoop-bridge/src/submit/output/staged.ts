// Commits an output that Hadoop's own committer cannot: one that has partitions or several directories, may replace
// existing files, takes several passes, or lies in S3. Tasks write to the directory of the run, and the client commits.
// For a lake table, they write a new directory as they would write any other, and one commit then adds its files.
import { assert } from '@lisping/core';
import { asOutputFile, commitJob, type OutputPlan } from '@lisping/driver';
import { childOf, isS3, isWithin, splitOrigin, type JobSetup } from '@lisping/io';
import type { Context } from '../context.ts';
import type { RunLog } from '../resume/run-log.ts';
import { loggedStaging } from '../resume/staging.ts';
import { openInHdfs, openInS3, type Destination } from './destinations.ts';
import { rethrowAsHdfsExists } from './directory.ts';
import type { JobOutput } from './job-output.ts';
import { locateParts } from './locate-parts.ts';

/** Stages the output in the directory of a run, which `commit` and `abort` delete. */
export async function setUpStaged(
  context: Context,
  plan: OutputPlan,
  setup: JobSetup,
  log: RunLog,
): Promise<JobOutput> {
  const committer = plan.createCommitter(log.start.runId);
  const taskOutput = childOf(log.staging, 'output');
  const rethrow = isS3(committer.location) ? undefined : rethrowAsHdfsExists;
  // There is one destination, under the name '', unless each member of `outputs()` is a table.
  const destinations = new Map<string, Destination>();
  for (const [name, member] of committer.members ?? new Map([['', committer]])) {
    const open = isS3(member.location) ? openInS3 : openInHdfs;
    const destination = await open(context, {
      location: member.location,
      isLakeTable: plan.targets !== undefined,
      workspace: log.staging,
      taskOutput: childOf(taskOutput, name),
    });
    await member.setupJob(setup, loggedStaging(destination.staging, log)).catch(rethrow);
    destinations.set(name, destination);
  }
  return {
    location: committer.location,
    directory: splitOrigin(taskOutput)[1],
    work: splitOrigin(log.work)[1],
    isInPlace: false,
    namingOf: (directory) => committer.namingOf(directory),
    s3Of(directory) {
      const { bucket, location } = locate(destinations, directory);
      return bucket && { bucket, directory: location };
    },
    async commit({ stored, empty }) {
      for (const [member, destination] of destinations)
        await destination.beforeCommit(
          stored.filter(({ name }) => isWithin(name, member)).map(({ file }) => file),
        );
      await committer.commitTask(empty.map(asOutputFile));
      const result = await commitJob(committer, [...stored, ...empty]).catch(rethrow);
      const parts = await locateParts(
        context.fileSystems,
        result.parts,
        (name) => locate(destinations, name).location,
      );
      return { ...result, parts };
    },
    async abort() {
      for (const destination of destinations.values()) await destination.beforeAbort();
      await committer.abortJob();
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
