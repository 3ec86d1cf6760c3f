// `lisping doctor`: checks that a Hadoop cluster can run a job.
import { Flags } from '@oclif/core';
import { BaseCommand } from '../base-command.ts';
import { clusterFlags, inputFlag, PROGRAM_DESCRIPTION, toClusterOptions } from '../flags/common.ts';
import { OUTPUT } from '../flags/groups.ts';
import { settingFlags, toSettingOptions } from '../flags/settings.ts';
import { nonEmptyFlag, stringArg } from '../flags/types.ts';
import type { CommandIO } from '../lifecycle.ts';
import type { Outcome } from '../outcome.ts';

export class DoctorCommand extends BaseCommand {
  static override summary = "Check a Hadoop cluster's prerequisites";
  static override usage = 'doctor [PROGRAM] [FLAGS]';
  static override description = `Checks this machine, the program, HDFS, YARN and any configured Hive metastore, and suggests a fix for each problem.

The last check submits a trial job with one map task, to verify that the nodes have Node.js and the Hadoop Streaming jar. It takes about 30 seconds. Its files in HDFS are deleted afterward.

The first failed check sets the exit code: 0 none failed, 1 the trial job failed, 2 invalid program or configuration, 4 HDFS, YARN or network error, 130 interrupted.`;

  static override examples = [
    {
      description: 'Check a cluster',
      command: 'lisping doctor --resource-manager http://rm:8088',
    },
    {
      description: 'Also check a program and its paths',
      command: 'lisping doctor word-count.ts --input /books --output counts',
    },
  ];

  static override args = { program: stringArg({ description: PROGRAM_DESCRIPTION }) };

  static override flags = {
    input: inputFlag('Check that this input exists in HDFS'),
    recursive: settingFlags.recursive,
    output: nonEmptyFlag({
      ...OUTPUT,
      helpValue: 'PATH',
      summary: 'Check that this output directory can be created in HDFS',
    }),
    param: settingFlags.param,
    env: settingFlags.env,
    'no-trial': Flags.boolean({ summary: 'Do not submit the trial job' }),
    ...clusterFlags,
  };

  protected async execute(io: CommandIO): Promise<Outcome> {
    const { args, flags } = await this.parse(DoctorCommand);
    const { clusterOptions } = await import('../api/submit/prepare.ts');
    const { runDoctor } = await import('../handlers/doctor.ts');
    const options = {
      ...clusterOptions(toClusterOptions(flags)),
      inputs: flags.input ?? [],
      recursive: flags.recursive,
      output: flags.output ?? null,
      trial: !flags['no-trial'],
    };
    return await runDoctor(args.program, toSettingOptions(flags), options, io);
  }
}
