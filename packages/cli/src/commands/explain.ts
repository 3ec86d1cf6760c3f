// `lisping explain`: prints the passes of a program without running them.
import { BaseCommand } from '../base-command.ts';
import { checkFlags } from '../flags/check.ts';
import { programArg } from '../flags/common.ts';
import { settingFlags, toSettingOptions } from '../flags/settings.ts';
import type { CommandIO } from '../lifecycle.ts';
import type { Outcome } from '../outcome.ts';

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

  static override flags = {
    input: checkFlags.input,
    namenode: checkFlags.namenode,
    recursive: settingFlags.recursive,
    reduces: settingFlags.reduces,
    parts: settingFlags.parts,
    param: settingFlags.param,
    env: settingFlags.env,
    'no-optimize': settingFlags['no-optimize'],
  };

  protected async execute(io: CommandIO): Promise<Outcome> {
    const { args, flags } = await this.parse(ExplainCommand);
    const { explainJob } = await import('../handlers/explain.ts');
    const { input = [], namenode: nameNode } = flags;
    return await explainJob(args.program, { input, nameNode, ...toSettingOptions(flags) }, io);
  }
}
