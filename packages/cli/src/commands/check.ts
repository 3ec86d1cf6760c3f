// `lisping check`: tests the properties that a job needs to give one result on any cluster.
import { BaseCommand } from '../base-command.ts';
import { programArg } from '../flags/common.ts';
import { declareFlags, readOptions } from '../flags/from-table.ts';
import type { CommandIO } from '../lifecycle.ts';
import { CHECK_COMMAND } from '../options/testing.ts';
import type { Outcome } from '../outcome.ts';

export class CheckCommand extends BaseCommand {
  static override summary = 'Find bugs in a program that would only show on a cluster';
  static override usage = 'check PROGRAM [--input PATH]... [FLAGS]';
  static override description = `Runs the TypeScript compiler on the program, and then tests it on its input. No output is written.

A dataset program runs once while its functions are audited. They must give one result for a row, leave it unchanged, keep no state, have no side effects, and not depend on the clock, the host or random numbers. The summary lists the rows that reached each function.

A job() runs many times on a sample, which grows while time is left. Its output must also not depend on the order of values, the splits, or how often the combiner runs. A failure is minimized to the fewest records that show it.

Either kind then runs twice on as much of the input as time allows, the second time in reverse order and in other tasks. If time is left, a run with shuffled rows follows. The outputs must agree.

Exit codes: 0 passed, 1 failed or inconclusive, 2 invalid usage, program or path, 130 interrupted.`;

  static override examples = [
    { description: 'Check a program on its input', command: 'lisping check job.ts --input books' },
    {
      description: 'Pass a parameter, and see the balance of 32 reduce tasks',
      command: 'lisping check grep.ts --input logs --param pattern=GET --reduces 32',
    },
    {
      description: 'Allow more time, so that more of a large input is read',
      command: 'lisping check job.ts --input warehouse --time-limit 5m',
    },
    {
      description: 'In CI, use a fixed seed and fail on warnings',
      command: 'lisping check job.ts --input test/data --seed ci --strict',
    },
  ];

  static override args = { program: programArg };

  static override flags = declareFlags(CHECK_COMMAND);

  protected async execute(io: CommandIO): Promise<Outcome> {
    const { args, flags } = await this.parse(CheckCommand);
    const { runCheck } = await import('../handlers/check/check.ts');
    return await runCheck(args.program, readOptions(CHECK_COMMAND, flags), this.argv, io);
  }
}
