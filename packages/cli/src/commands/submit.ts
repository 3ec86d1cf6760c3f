// `lisping submit`: runs a job on a Hadoop cluster.
import { Flags } from '@oclif/core';
import { BaseCommand } from '../base-command.ts';
import {
  clusterFlags,
  HDFS_HELP,
  compressFlag,
  inputFlag,
  programArg,
  noTypesFlag,
  overwriteFlags,
  toClusterOptions,
  toOverwriteOptions,
} from '../flags/common.ts';
import { OUTPUT, TUNING } from '../flags/groups.ts';
import { settingFlags, toSettingOptions } from '../flags/settings.ts';
import { nonEmptyFlag, sizeOrZeroFlag } from '../flags/types.ts';
import type { CommandIO } from '../lifecycle.ts';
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

  static override flags = {
    input: inputFlag(
      'Input file, directory, table, glob or comma-separated list; in HDFS, s3:// or table://',
    ),
    output: nonEmptyFlag({
      ...OUTPUT,
      required: true,
      helpValue: 'PATH',
      summary:
        'Directory to create for the part files and _SUCCESS, or a table; in HDFS, s3:// or table://',
    }),
    ...overwriteFlags,
    fetch: nonEmptyFlag({
      ...OUTPUT,
      helpValue: 'DIR',
      summary: 'Also download the output to this new local directory',
    }),
    compress: compressFlag(),
    resume: Flags.boolean({
      ...OUTPUT,
      allowNo: true,
      summary:
        'Continue an unfinished run of the same command [default: yes, unless the program reads the clock]',
    }),
    'local-bytes': sizeOrZeroFlag({
      ...TUNING,
      summary:
        'Run a pass of a dataset on this machine if it reads at most this much, and is not the first. 0 runs all on YARN [default: 32 MiB]',
    }),
    ...settingFlags,
    'no-types': noTypesFlag,
    ...clusterFlags,
  };

  protected async execute(io: CommandIO): Promise<Outcome> {
    const { args, flags } = await this.parse(SubmitCommand);
    const { submitJob } = await import('../handlers/submit.ts');
    const options = {
      input: flags.input,
      output: flags.output,
      ...toOverwriteOptions(flags),
      compress: flags.compress,
      ...toSettingOptions(flags),
      types: !flags['no-types'],
      fetch: flags.fetch,
      resume: flags.resume,
      localBytes: flags['local-bytes'],
      ...toClusterOptions(flags),
    };
    return await submitJob(args.program, options, io);
  }
}
