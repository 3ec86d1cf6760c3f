// `lisping doctor`: checks that a Hadoop cluster can run a job.
import { BaseCommand } from '../base-command.ts';
import { PROGRAM_DESCRIPTION } from '../flags/common.ts';
import { declareFlags, readOptions } from '../flags/from-table.ts';
import { stringArg } from '../flags/types.ts';
import type { CommandIO } from '../lifecycle.ts';
import { inputFlag } from '../options/input.ts';
import { boolean, NON_EMPTY, once } from '../options/kinds.ts';
import type { OptionTable } from '../options/option.ts';
import { HADOOP, SETTINGS } from '../options/shared.ts';
import type { Outcome } from '../outcome.ts';

const OPTIONS = {
  input: inputFlag('Check that this input exists in HDFS'),
  recursive: SETTINGS.recursive,
  output: {
    ...once(NON_EMPTY, 'PATH'),
    group: 'OUTPUT',
    summary: 'Check that this output directory can be created in HDFS',
  },
  parameters: SETTINGS.parameters,
  env: SETTINGS.env,
  trial: { ...boolean, isNegated: true, summary: 'Do not submit the trial job' },
  ...HADOOP,
} satisfies OptionTable;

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

  static override flags = declareFlags(OPTIONS);

  protected async execute(io: CommandIO): Promise<Outcome> {
    const { args, flags } = await this.parse(DoctorCommand);
    const { clusterOptions } = await import('../api/submit/prepare.ts');
    const { runDoctor } = await import('../handlers/doctor.ts');
    const given = readOptions(OPTIONS, flags);
    const { input: inputs = [], recursive = false, output = null, trial = true } = given;
    const options = { ...clusterOptions(given), inputs, recursive, output, trial };
    return await runDoctor(args.program, given, options, io);
  }
}
