// `lisping hdfs mkdir`: creates directories in HDFS.
import { BaseCommand } from '../../base-command.ts';
import { hdfsDescription, namenodeFlag } from '../../flags/common.ts';
import { hdfsArg } from '../../flags/types.ts';
import type { CommandIO } from '../../lifecycle.ts';
import type { Outcome } from '../../outcome.ts';

export class MkdirCommand extends BaseCommand {
  static override summary = 'Create directories in HDFS';
  static override usage = 'hdfs mkdir PATH... [FLAGS]';
  static override description = hdfsDescription('Also creates missing parent directories.');
  static override examples = ['lisping hdfs mkdir /user/ann/books'];

  static override args = {
    path: hdfsArg({ multiple: true, required: true, description: 'Directory to create' }),
  };

  static override flags = { namenode: namenodeFlag };

  protected async execute(io: CommandIO): Promise<Outcome> {
    const { args, flags } = await this.parse(MkdirCommand);
    const { mkdir } = await import('../../handlers/hdfs/operations.ts');
    return await mkdir(args.path, flags, io);
  }
}
