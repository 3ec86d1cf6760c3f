// `lisping head`: shows the first rows of a data file and the call that reads it, or the first rows
// of a program.
import { BaseCommand } from '../base-command.ts';
import { declareFlags, readOptions } from '../flags/from-table.ts';
import { stringArg } from '../flags/types.ts';
import type { CommandIO } from '../lifecycle.ts';
import { inputFlag } from '../options/input.ts';
import { integerSyntax, NON_EMPTY, once } from '../options/kinds.ts';
import type { OptionTable } from '../options/option.ts';
import { nameNode, SETTINGS } from '../options/shared.ts';
import type { Outcome } from '../outcome.ts';

const OPTIONS = {
  rows: {
    ...once(integerSyntax(0, 100_000), 'N'),
    char: 'n',
    summary: 'Number of rows to show [default: 10]',
  },
  nameNode,
  recursive: SETTINGS.recursive,
  input: inputFlag('Input of the program, as for "lisping run"'),
  export: {
    ...once(NON_EMPTY, 'NAME'),
    group: 'PROGRAM',
    summary: 'Named export, or member of outputs(), to show [default: the default export]',
  },
  parameters: SETTINGS.parameters,
  files: SETTINGS.files,
  env: SETTINGS.env,
} satisfies OptionTable;

export class HeadCommand extends BaseCommand {
  static override summary = 'Show the first rows of a data file or of a program';
  static override usage = 'head PATH|PROGRAM [-n N] [FLAGS]';
  static override description = `For a data file, it also prints the call that reads it. It recognizes Parquet, ORC, Avro, SequenceFiles, CSV, JSON and JSON Lines by their content, also if the text is compressed. It reads only the start of the file, which for Parquet means the footer and at least one whole row group. For CSV and JSON, the call is a guess, which is checked on up to 4 MiB of text from up to 64 files. It also looks for a row of totals at the end of a CSV file. For prose and logs, it suggests lines().

The argument is a program if it ends in .ts, .mts, .js or .mjs, or with --input, --export, --param, --file or --env. The program runs on this machine, and stops once it has enough rows. The passes before a shuffle run completely. Nothing is written, and a job() shows its keys and values.

With --json, bigints, decimals, NaN and infinities are strings, and bytes are hexadecimal.

Exit codes: 0 success, 1 a value cannot be read or the program failed, 2 invalid usage, path or format, 4 corrupt file, or file system error.`;

  static override examples = [
    { description: 'Show a local file', command: 'lisping head orders.csv.gz' },
    {
      description: 'Show three rows of a partitioned table',
      command: 'lisping head hdfs://prod/warehouse/trips -n 3',
    },
    {
      description: 'Show a step of a program',
      command: 'lisping head job.ts --input store --export cleaned',
    },
  ];

  static override args = {
    path: stringArg({
      required: true,
      description:
        'A program, or the path or URL of data. A directory or a quoted glob shows the rows of its first file that is not empty',
    }),
  };

  static override flags = declareFlags(OPTIONS);

  protected async execute(io: CommandIO): Promise<Outcome> {
    const { args, flags } = await this.parse(HeadCommand);
    const { rows = 10, export: exportName, ...options } = readOptions(OPTIONS, flags);
    const { hasJobExtension } = await import('@lisping/runtime/bundle/evaluate');
    const forProgram = [options.input, exportName, options.parameters, options.files, options.env];
    if (hasJobExtension(args.path) || forProgram.some((option) => option !== undefined)) {
      const { headProgram } = await import('../handlers/head-program.ts');
      const request = { exportName: exportName ?? 'default', limit: rows };
      return await headProgram(args.path, request, options, io);
    }
    const { head } = await import('../handlers/head.ts');
    return await head(args.path, { ...options, rows }, io);
  }
}
