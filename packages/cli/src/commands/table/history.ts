// `lisping table history`: lists the versions of a table.
import { BaseCommand } from '../../base-command.ts';
import { tableArg } from '../../flags/common.ts';
import { declareFlags, readOptions } from '../../flags/from-table.ts';
import type { CommandIO } from '../../lifecycle.ts';
import { HISTORY } from '../../options/upkeep.ts';
import type { Outcome } from '../../outcome.ts';

export class HistoryCommand extends BaseCommand {
  static override summary = 'List the versions of a table';
  static override usage = 'table history TABLE [FLAGS]';
  static override description = `Lists the versions, newest first. An input reads one as TABLE@VERSION or TABLE@TIME. The program and the mode are known only for the commits of Lisping.

Exit codes: 0 success, 2 invalid usage or table, 4 a file system or catalog error.`;

  static override examples = [
    'lisping table history sales',
    'lisping table history table://shop.sales --json',
  ];

  static override args = { table: tableArg };

  static override flags = declareFlags(HISTORY);

  protected async execute(io: CommandIO): Promise<Outcome> {
    const { args, flags } = await this.parse(HistoryCommand);
    const { history } = await import('../../handlers/table.ts');
    return await history(args.table, readOptions(HISTORY, flags), io);
  }
}
