// `lisping table restore`: makes an old version of a table current again.
import { Flags } from '@oclif/core';
import { BaseCommand } from '../../base-command.ts';
import { namenodeFlag, tableArg } from '../../flags/common.ts';
import { stringArg } from '../../flags/types.ts';
import type { CommandIO } from '../../lifecycle.ts';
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

  static override flags = {
    force: Flags.boolean({
      summary: 'Allow a version from before the retention. No vacuum may be running',
    }),
    namenode: namenodeFlag,
  };

  protected async execute(io: CommandIO): Promise<Outcome> {
    const { args, flags } = await this.parse(RestoreCommand);
    const { restore } = await import('../../handlers/table.ts');
    return await restore(
      args.table,
      args.version,
      { force: flags.force, nameNode: flags.namenode },
      io,
    );
  }
}
