// `lisping hdfs put`: uploads local files and directories to HDFS.
import { Flags } from '@oclif/core';
import { BaseCommand } from '../../base-command.ts';
import { hdfsDescription, namenodeFlag } from '../../flags/common.ts';
import { hdfsArg } from '../../flags/types.ts';
import type { CommandIO } from '../../lifecycle.ts';
import type { Outcome } from '../../outcome.ts';

export class PutCommand extends BaseCommand {
  static override summary = 'Upload local files and directories to HDFS';
  static override usage = 'hdfs put LOCAL... PATH [FLAGS]';
  static override description = hdfsDescription(
    'Each file appears under its final name only once it is complete. If PATH is an existing directory, the copies go into it. A directory is copied with everything in it, and its _SUCCESS last.',
  );
  static override examples = [
    'lisping hdfs put books /user/ann/books',
    'lisping hdfs put *.txt /user/ann/books',
  ];

  static override args = {
    local: hdfsArg({ multiple: true, required: true, description: 'Local file or directory' }),
    path: hdfsArg({ required: true, description: 'Target file or directory in HDFS' }),
  };

  static override flags = {
    namenode: namenodeFlag,
    overwrite: Flags.boolean({ summary: 'Replace existing files' }),
  };

  protected async execute(io: CommandIO): Promise<Outcome> {
    const { args, flags } = await this.parse(PutCommand);
    const { put } = await import('../../handlers/hdfs/operations.ts');
    return await put(args.local, args.path, flags, io);
  }
}
