// `lisping submit`: runs a job on a Hadoop cluster.
import { BaseCommand } from '../base-command.ts';
import { HDFS_HELP, programArg } from '../flags/common.ts';
import { declareFlags, readOptions } from '../flags/from-table.ts';
import type { CommandIO } from '../lifecycle.ts';
import { SUBMIT } from '../options/run.ts';
import type { Outcome } from '../outcome.ts';

export class SubmitCommand extends BaseCommand {
  static override summary = 'Run a program on a Hadoop cluster';
  static override usage = 'submit PROGRAM --input PATH... --output PATH [FLAGS]';
  static override description = `Bundles the program, runs it with Hadoop Streaming and waits for it to finish. Ctrl-C asks whether to kill it on the cluster.

${HDFS_HELP}

Exit codes: 0 success, 1 the program failed, 2 invalid usage, program or configuration, 4 HDFS, S3, YARN or network error, 130 interrupted.`;

  static override examples = [
    {
      description: 'Use the cluster in $HADOOP_CONF_DIR, and download the output',
      command: 'lisping submit job.ts --input books --output counts --fetch counts',
    },
    {
      description: 'Name the cluster',
      command:
        'lisping submit job.ts --input /books --output /counts --resource-manager http://rm:8088',
    },
    {
      description: 'Give the map tasks more memory',
      command:
        'lisping submit job.ts --input books --output counts --property mapreduce.map.memory.mb=2048',
    },
  ];

  static override args = { program: programArg };

  static override flags = declareFlags(SUBMIT);

  protected async execute(io: CommandIO): Promise<Outcome> {
    const { args, flags } = await this.parse(SubmitCommand);
    const { submitJob } = await import('../handlers/submit.ts');
    return await submitJob(args.program, readOptions(SUBMIT, flags), io);
  }
}
