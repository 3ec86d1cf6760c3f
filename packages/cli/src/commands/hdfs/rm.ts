// `lisping hdfs rm`: deletes files in HDFS.
import { Flags } from '@oclif/core';
import { BaseCommand } from '../../base-command.ts';
import { hdfsDescription, namenodeFlag } from '../../flags/common.ts';
import { hdfsArg } from '../../flags/types.ts';
import type { CommandIO } from '../../lifecycle.ts';
import type { Outcome } from '../../outcome.ts';

export class RmCommand extends BaseCommand {
  static override summary = 'Delete files in HDFS';
  static override usage = 'hdfs rm PATH... [FLAGS]';
  static override description = hdfsDescription(
    'Deletes permanently, without using the HDFS trash.',
  );
  static override examples = ['lisping hdfs rm counts --recursive'];

  static override args = {
    path: hdfsArg({
      multiple: true,
      required: true,
      description: 'File, directory or quoted glob',
    }),
  };

  static override flags = {
    namenode: namenodeFlag,
    recursive: Flags.boolean({ char: 'r', summary: 'Delete directories and their contents' }),
  };

  protected async execute(io: CommandIO): Promise<Outcome> {
    const { args, flags } = await this.parse(RmCommand);
    const { rm } = await import('../../handlers/hdfs/operations.ts');
    return await rm(args.path, flags, io);
  }
}
