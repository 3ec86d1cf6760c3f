// `lisping table compact`: merges small files.
import { Flags } from '@oclif/core';
import { BaseCommand } from '../../base-command.ts';
import { localResourceFlags, namenodeFlag, tableArg } from '../../flags/common.ts';
import { sizeFlag } from '../../flags/types.ts';
import type { CommandIO } from '../../lifecycle.ts';
import type { Outcome } from '../../outcome.ts';

export class CompactCommand extends BaseCommand {
  static override summary = 'Merge the small files of a table, and change no row';
  static override usage = 'table compact TABLE [FLAGS]';
  static override description = `Merges the files of each partition that has several small ones, on this machine. The commit is marked as no change of data, so appends, ranges such as TABLE@3.. and streaming readers go on.

The old files stay in storage until a vacuum.

Exit codes: 0 success, 1 a value cannot be copied or another commit conflicts, 2 invalid usage or table, 4 a file system or catalog error.`;

  static override examples = [
    'lisping table compact sales --dry-run',
    'lisping table compact table://shop.sales',
  ];

  static override args = { table: tableArg };

  static override flags = {
    'target-bytes': sizeFlag({
      summary: 'Merge this much into one file; a file below half of it is small [default: 128 MiB]',
    }),
    'dry-run': Flags.boolean({ summary: 'List the files to merge, and change nothing' }),
    ...localResourceFlags,
    namenode: namenodeFlag,
  };

  protected async execute(io: CommandIO): Promise<Outcome> {
    const { args, flags } = await this.parse(CompactCommand);
    const { compact } = await import('../../handlers/compact.ts');
    return await compact(
      args.table,
      {
        targetBytes: flags['target-bytes'],
        dryRun: flags['dry-run'],
        workers: flags.workers,
        maxMemory: flags['max-memory'],
        nameNode: flags.namenode,
      },
      io,
    );
  }
}
