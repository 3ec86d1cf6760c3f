// Commits an output that is a Delta Lake or Iceberg table. The passes write a new directory of the table as they would
// write any other, and the client then adds its files in one commit.
import { parentOf } from '@lisping/hdfs';
import { isS3, splitOrigin } from '@lisping/io';
import type { TablePlan } from '@lisping/tables';
import { runsNear, type Context } from '../context.ts';
import { CLUSTER } from '../engine.ts';
import { assertReachable } from '../preflight.ts';
import type { OpenOutput } from './job-output.ts';
import { setUpStaged } from './staged.ts';
import { setUpUploaded } from './uploaded.ts';

export function toOpenOutput(context: Context, plan: TablePlan): OpenOutput {
  const { fileSystems: files, connectToS3, createDirectory } = context;
  assertReachable(context, plan.root);
  return {
    runsNear: runsNear(context, plan.root),
    target: plan.target,
    setUpInPlace: async () => null,
    async setUp(setup, log) {
      const committer = plan.createCommitter(log.start.runId);
      const location = committer.directory;
      const [origin, path] = splitOrigin(location);
      if (isS3(location))
        return await setUpUploaded(
          { bucket: await connectToS3(origin), files, location },
          committer,
          setup,
          log,
        );
      const staged = await setUpStaged({ files, path }, committer, setup, log);
      return {
        ...staged,
        async commit(parts) {
          await createDirectory(CLUSTER + parentOf(path));
          return await staged.commit(parts);
        },
      };
    },
  };
}
