// `lisping repair`: completes or undoes an interrupted commit.
import { BaseCommand } from '../base-command.ts';
import { declareFlags, readOptions } from '../flags/from-table.ts';
import { stringArg } from '../flags/types.ts';
import type { CommandIO } from '../lifecycle.ts';
import { NON_EMPTY, repeated } from '../options/kinds.ts';
import type { OptionTable } from '../options/option.ts';
import { nameNode } from '../options/shared.ts';
import type { Outcome } from '../outcome.ts';

const OPTIONS = {
  takeOver: {
    ...repeated(NON_EMPTY, 'ID'),
    summary: 'Break the lock with this id. Its owner must have ended',
  },
  deleteWorkspaces: {
    ...repeated(NON_EMPTY, 'ID'),
    flag: 'delete-workspace',
    summary: 'Delete the workspace with this id. Its run must have ended',
  },
  nameNode,
} satisfies OptionTable;

export class RepairCommand extends BaseCommand {
  static override summary = 'Complete or undo an interrupted commit to a table';
  static override usage = 'repair TABLE [FLAGS]';
  static override description = `If a run dies while it commits, Lisping refuses to read its output until the commit is completed or undone. This command does that, and so does the next run into the table. Afterward, the table has either all changes of the interrupted run, or none.

If the run was on another machine, this command cannot tell whether it has died. The error then prints this command with --take-over.

A dead run also leaves its workspace. On a local disk, this command deletes it. In HDFS, in S3 and on a network disk, it lists each workspace with its age and the command that deletes it.

Exit codes: 0 success, 2 invalid usage or path, 4 the table is locked, or a file system error.`;

  static override examples = ['lisping repair sales', 'lisping repair s3://lake/sales'];

  static override args = {
    table: stringArg({
      required: true,
      description: 'Output directory of the interrupted run; local, hdfs:// or s3://',
    }),
  };

  static override flags = declareFlags(OPTIONS);

  protected async execute(io: CommandIO): Promise<Outcome> {
    const { args, flags } = await this.parse(RepairCommand);
    const { repair } = await import('../handlers/repair.ts');
    return await repair(args.table, readOptions(OPTIONS, flags), io);
  }
}
