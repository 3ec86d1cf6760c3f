// `lisping table vacuum`: deletes the files of old versions.
import { BaseCommand } from '../../base-command.ts';
import { tableArg } from '../../flags/common.ts';
import { declareFlags, readOptions } from '../../flags/from-table.ts';
import type { CommandIO } from '../../lifecycle.ts';
import { VACUUM } from '../../options/upkeep.ts';
import type { Outcome } from '../../outcome.ts';

export class VacuumCommand extends BaseCommand {
  static override summary = 'Delete the files that only old versions of a table need';
  static override usage = 'table vacuum TABLE [FLAGS]';
  static override description = `Deletes files for good. It keeps each version that was created or current within the retention, and Iceberg's tags and branches.

A data file that no version lists may belong to a load that is still running. It is kept until it is 7 days old, even with --force. Nothing is deleted if the directory also has another table's metadata.

Exit codes: 0 success, 2 invalid usage or table, 4 a file system or catalog error.`;

  static override examples = [
    'lisping table vacuum sales --dry-run',
    'lisping table vacuum sales --retain 0s --force',
  ];

  static override args = { table: tableArg };

  static override flags = declareFlags(VACUUM);

  protected async execute(io: CommandIO): Promise<Outcome> {
    const { args, flags } = await this.parse(VacuumCommand);
    const { vacuum } = await import('../../handlers/table.ts');
    return await vacuum(args.table, readOptions(VACUUM, flags), io);
  }
}
