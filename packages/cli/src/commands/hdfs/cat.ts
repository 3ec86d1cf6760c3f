// `lisping hdfs cat`: prints files in HDFS.
import { BaseCommand } from '../../base-command.ts';
import { hdfsDescription, namenodeFlag } from '../../flags/common.ts';
import { hdfsArg } from '../../flags/types.ts';
import type { CommandIO } from '../../lifecycle.ts';
import type { Outcome } from '../../outcome.ts';

export class CatCommand extends BaseCommand {
  static override summary = 'Print the contents of files in HDFS';
  static override usage = 'hdfs cat PATH... [FLAGS]';
  static override description = hdfsDescription(
    'Writes the raw bytes to stdout, so it does not support --json.',
  );
  static override examples = [
    'lisping hdfs cat hdfs://namenode/user/ann/counts/part-00000',
    "lisping hdfs cat 'counts/part-*' | head",
  ];

  static override args = {
    path: hdfsArg({ multiple: true, required: true, description: 'File or quoted glob' }),
  };

  static override flags = { namenode: namenodeFlag };

  protected async execute(io: CommandIO): Promise<Outcome> {
    const { args, flags } = await this.parse(CatCommand);
    const { cat } = await import('../../handlers/hdfs/operations.ts');
    return await cat(args.path, flags, io);
  }
}
