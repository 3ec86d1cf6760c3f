// `lisping table compact`: merges small files.
import { BaseCommand } from '../../base-command.ts';
import { tableArg } from '../../flags/common.ts';
import { declareFlags, readOptions } from '../../flags/from-table.ts';
import type { CommandIO } from '../../lifecycle.ts';
import { COMPACT } from '../../options/upkeep.ts';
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

  static override flags = declareFlags(COMPACT);

  protected async execute(io: CommandIO): Promise<Outcome> {
    const { args, flags } = await this.parse(CompactCommand);
    const { compact } = await import('../../handlers/compact.ts');
    return await compact(args.table, readOptions(COMPACT, flags), io);
  }
}
