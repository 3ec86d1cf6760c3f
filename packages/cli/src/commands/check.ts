// `lisping check`: tests the properties that a job needs to give one result on any cluster.
import { BaseCommand } from '../base-command.ts';
import { checkFlags } from '../flags/check.ts';
import { jobArg } from '../flags/common.ts';
import type { CommandIO } from '../lifecycle.ts';
import type { Outcome } from '../outcome.ts';

export class CheckCommand extends BaseCommand {
  static override summary = 'Find bugs in a job that would only show on a cluster';
  static override usage = 'check JOB [--input PATH]... [FLAGS]';
  static override description = `Runs the job many times on a sample of its input, which may have any size. The output must not depend on the order of values, the splits, how often the combiner runs, or a retry. The job must not keep state between records, have side effects, or hang on unusual records. A failure is minimized to the fewest records that show it.

Also reports skew: the heaviest keys, the largest partition, and what the combiner saves.

Exit codes: 0 passed, 1 failed or inconclusive, 2 invalid usage, job file or path, 130 interrupted.`;

  static override examples = [
    { description: 'Check a job on its input', command: 'lisping check job.ts --input books' },
    {
      description: 'Pass a parameter, and see the balance of 32 reduce tasks',
      command: 'lisping check grep.ts --input logs --param pattern=GET --reduces 32',
    },
    {
      description: 'In CI, use a fixed seed and fail on warnings',
      command: 'lisping check job.ts --input test/data --seed ci --strict',
    },
  ];

  static override args = { job: jobArg };

  static override flags = checkFlags;

  protected async execute(io: CommandIO): Promise<Outcome> {
    const { args, flags } = await this.parse(CheckCommand);
    const { runCheck } = await import('../handlers/check/check.ts');
    return await runCheck(args.job, flags, this.argv, io);
  }
}
