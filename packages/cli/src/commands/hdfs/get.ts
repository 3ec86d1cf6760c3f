// `lisping hdfs get`: downloads files and directories from HDFS.
import { Flags } from '@oclif/core';
import { BaseCommand } from '../../base-command.ts';
import { hdfsDescription, namenodeFlag } from '../../flags/common.ts';
import { hdfsArg } from '../../flags/types.ts';
import type { CommandIO } from '../../lifecycle.ts';
import type { Outcome } from '../../outcome.ts';

export class GetCommand extends BaseCommand {
  static override summary = 'Download files and directories from HDFS';
  static override usage = 'hdfs get PATH... LOCAL [FLAGS]';
  static override description = hdfsDescription(
    'Each file appears under its final name only once it is complete. If LOCAL is an existing directory, the copies go into it. A directory is copied with everything in it, and its _SUCCESS last.',
  );
  static override examples = [
    'lisping hdfs get counts/part-00000 counts.tsv',
    'lisping hdfs get counts .',
  ];

  static override args = {
    path: hdfsArg({
      multiple: true,
      required: true,
      description: 'File, directory or quoted glob in HDFS',
    }),
    local: hdfsArg({ required: true, description: 'Local target file or directory' }),
  };

  static override flags = {
    namenode: namenodeFlag,
    overwrite: Flags.boolean({ summary: 'Replace existing files' }),
  };

  protected async execute(io: CommandIO): Promise<Outcome> {
    const { args, flags } = await this.parse(GetCommand);
    const { get } = await import('../../handlers/hdfs/operations.ts');
    return await get(args.path, args.local, flags, io);
  }
}
