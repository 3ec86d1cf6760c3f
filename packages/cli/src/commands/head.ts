// `lisping head`: shows the first rows of a file, and the call that reads it.
import { BaseCommand } from '../base-command.ts';
import { namenodeFlag, recursiveFlag } from '../flags/common.ts';
import { integerFlag, stringArg } from '../flags/types.ts';
import type { CommandIO } from '../lifecycle.ts';
import type { Outcome } from '../outcome.ts';

export class HeadCommand extends BaseCommand {
  static override summary = 'Show the first rows of a file, and the call that reads it';
  static override usage = 'head PATH [-n N] [FLAGS]';
  static override description = `Recognizes Parquet, Avro, SequenceFiles, CSV and JSON Lines by their content, also if the text is compressed. It reads only the start of the file, which for Parquet means the footer and at least one whole row group. For CSV and JSON Lines, the types are a guess from up to 1,000 rows.

With --json, bigints, NaN and infinities are strings, and bytes are hexadecimal.

Exit codes: 0 success, 1 a value cannot be read, 2 invalid usage, path or format, 4 corrupt file, or file system error.`;

  static override examples = [
    { description: 'Show a local file', command: 'lisping head orders.csv.gz' },
    {
      description: 'Show three rows of a partitioned table',
      command: 'lisping head hdfs://prod/warehouse/trips -n 3',
    },
  ];

  static override args = {
    path: stringArg({
      required: true,
      description:
        'Path or URL. A directory or a quoted glob stands for its first file that is not empty',
    }),
  };

  static override flags = {
    rows: integerFlag({
      char: 'n',
      min: 0,
      max: 100_000,
      helpValue: 'N',
      summary: 'Number of rows to show [default: 10]',
    }),
    namenode: namenodeFlag,
    recursive: recursiveFlag,
  };

  protected async execute(io: CommandIO): Promise<Outcome> {
    const { args, flags } = await this.parse(HeadCommand);
    const { head } = await import('../handlers/head.ts');
    const { rows = 10, namenode: nameNode, recursive } = flags;
    return await head({ input: args.path, rows, nameNode, recursive }, io);
  }
}
