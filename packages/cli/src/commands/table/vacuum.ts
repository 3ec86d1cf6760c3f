// `lisping table vacuum`: deletes the files of old versions.
import { Flags } from '@oclif/core';
import { BaseCommand } from '../../base-command.ts';
import { namenodeFlag, tableArg } from '../../flags/common.ts';
import { nonEmptyFlag } from '../../flags/types.ts';
import type { CommandIO } from '../../lifecycle.ts';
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

  static override flags = {
    retain: nonEmptyFlag({
      helpValue: 'DURATION',
      summary:
        "Keep the versions of this time, in s, m, h or d [default: the table's setting, or 7d]",
    }),
    force: Flags.boolean({ summary: 'Allow a --retain below its default' }),
    'dry-run': Flags.boolean({ summary: 'List the files to delete, and change nothing' }),
    namenode: namenodeFlag,
  };

  protected async execute(io: CommandIO): Promise<Outcome> {
    const { args, flags } = await this.parse(VacuumCommand);
    const { vacuum } = await import('../../handlers/table.ts');
    return await vacuum(
      args.table,
      {
        retain: flags.retain,
        force: flags.force,
        dryRun: flags['dry-run'],
        nameNode: flags.namenode,
      },
      io,
    );
  }
}
