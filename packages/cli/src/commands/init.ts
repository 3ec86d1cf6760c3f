// `lisping init`: creates a project with a program, sample input and tests.
import { Flags } from '@oclif/core';
import { BaseCommand } from '../base-command.ts';
import { stringArg } from '../flags/types.ts';
import type { CommandIO } from '../lifecycle.ts';
import type { Outcome } from '../outcome.ts';

export class InitCommand extends BaseCommand {
  static override summary = 'Create a project with a program, sample input and tests';
  static override usage = 'init DIR [--template NAME] [FLAGS]';
  static override description = `The project depends on vendor/lisping.tgz, a copy of this Lisping, so anyone can install it with "npm install". The templates are:

dataset: a dataset program that joins, aggregates and sorts two CSV tables
job: a word count with its own map and reduce functions

Exit codes: 0 created, 2 invalid usage or DIR is not empty, 4 disk error, 130 interrupted.`;

  static override examples = [
    { description: 'Create a dataset program in a new directory', command: 'lisping init my-job' },
    {
      description: 'Create a word count in the current directory, which must be empty',
      command: 'lisping init . --template job',
    },
  ];

  static override args = {
    dir: stringArg({ description: 'A new or empty directory', required: true }),
  };

  static override flags = {
    template: Flags.option({ options: ['dataset', 'job'] as const })({
      summary: 'The program to start from [default: dataset]',
    }),
  };

  protected async execute(io: CommandIO): Promise<Outcome> {
    const { args, flags } = await this.parse(InitCommand);
    const { runInit } = await import('../handlers/init.ts');
    return await runInit(args.dir, flags.template ?? 'dataset', io);
  }
}
