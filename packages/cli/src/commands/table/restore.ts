// `lisping table restore`: makes an old version of a table current again.
import { BaseCommand } from '../../base-command.ts';
import { tableArg } from '../../flags/common.ts';
import { declareFlags, readOptions } from '../../flags/from-table.ts';
import { stringArg } from '../../flags/types.ts';
import type { CommandIO } from '../../lifecycle.ts';
import { RESTORE } from '../../options/upkeep.ts';
import type { Outcome } from '../../outcome.ts';

export class RestoreCommand extends BaseCommand {
  static override summary = 'Give a table the rows of another version';
  static override usage = 'table restore TABLE VERSION [FLAGS]';
  static override description = `The names of the appends return to their state at that version, so an undone load can run again. The schema stays, so it must have all columns of that version. No file is deleted, so a second restore can undo the first.

Exit codes: 0 success, 2 invalid usage or table, 4 a file system or catalog error.`;

  static override examples = [
    'lisping table restore sales 6',
    'lisping table restore sales 2026-03-01T12:00:00Z',
  ];

  static override args = {
    table: tableArg,
    version: stringArg({
      required: true,
      description: 'A version from the history, or a time with its zone',
    }),
  };

  static override flags = declareFlags(RESTORE);

  protected async execute(io: CommandIO): Promise<Outcome> {
    const { args, flags } = await this.parse(RestoreCommand);
    const { restore } = await import('../../handlers/table.ts');
    return await restore(args.table, args.version, readOptions(RESTORE, flags), io);
  }
}
