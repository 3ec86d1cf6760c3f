// `lisping hdfs ls`: lists files in HDFS.
import { BaseCommand } from '../../base-command.ts';
import { hdfsDescription, namenodeFlag } from '../../flags/common.ts';
import { hdfsArg } from '../../flags/types.ts';
import type { CommandIO } from '../../lifecycle.ts';
import type { Outcome } from '../../outcome.ts';

export class LsCommand extends BaseCommand {
  static override summary = 'List files in HDFS';
  static override usage = 'hdfs ls [PATH...] [FLAGS]';
  static override description = hdfsDescription(
    'Prints the permissions, owner, size and modification time (UTC) of each file.',
  );
  static override examples = [
    'lisping hdfs ls /user/ann --namenode http://namenode:9870',
    "lisping hdfs ls 'logs/*.txt'",
  ];

  static override args = {
    path: hdfsArg({
      multiple: true,
      description: 'File, directory or quoted glob [default: your HDFS home directory]',
    }),
  };

  static override flags = { namenode: namenodeFlag };

  protected async execute(io: CommandIO): Promise<Outcome> {
    const { args, flags } = await this.parse(LsCommand);
    const { ls } = await import('../../handlers/hdfs/operations.ts');
    return await ls(args.path ?? [], flags, io);
  }
}
