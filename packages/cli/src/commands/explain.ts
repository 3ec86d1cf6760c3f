// `lisping explain`: prints the passes of a program without running them.
import { BaseCommand } from '../base-command.ts';
import { programArg } from '../flags/common.ts';
import { declareFlags, readOptions } from '../flags/from-table.ts';
import type { CommandIO } from '../lifecycle.ts';
import type { OptionTable } from '../options/option.ts';
import { nameNode, SETTINGS } from '../options/shared.ts';
import { CHECK } from '../options/testing.ts';
import type { Outcome } from '../outcome.ts';

const OPTIONS = {
  input: CHECK.input,
  nameNode,
  recursive: SETTINGS.recursive,
  reduces: SETTINGS.reduces,
  parts: SETTINGS.parts,
  parameters: SETTINGS.parameters,
  env: SETTINGS.env,
  optimize: SETTINGS.optimize,
} satisfies OptionTable;

export class ExplainCommand extends BaseCommand {
  static override summary = 'Show the passes that a program compiles to';
  static override usage = 'explain PROGRAM [--input PATH]... [FLAGS]';
  static override description = `Prints each pass with its inputs, the operators in its map and reduce tasks, and its shuffle key. Progress, summaries and errors use the same numbers and names. With --input, it also lists the files of each input, and the parts of the output. It reads no data.

Exit codes: 0 success, 2 invalid usage, program or path.`;

  static override examples = [
    { description: 'Show the passes', command: 'lisping explain delays.ts' },
    {
      description: 'Also check how the inputs are bound',
      command: 'lisping explain delays.ts --input flights=2013 --input planes=planes.csv',
    },
  ];

  static override args = { program: programArg };

  static override flags = declareFlags(OPTIONS);

  protected async execute(io: CommandIO): Promise<Outcome> {
    const { args, flags } = await this.parse(ExplainCommand);
    const { explainJob } = await import('../handlers/explain.ts');
    return await explainJob(args.program, { input: [], ...readOptions(OPTIONS, flags) }, io);
  }
}
