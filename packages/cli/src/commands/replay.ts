// `lisping replay`: reproduces one simulated schedule from its ID.
import { shellQuote } from '@lisping/core';
import { BaseCommand } from '../base-command.ts';
import { replayFlags } from '../flags/simulation.ts';
import { stringArg } from '../flags/types.ts';
import type { CommandIO } from '../lifecycle.ts';
import type { Outcome } from '../outcome.ts';

export class ReplayCommand extends BaseCommand {
  static override summary = 'Reproduce a simulated schedule, event for event';
  static override usage = 'replay ID [JOB] [FLAGS]';
  static override description = `A replay ID records the options, the seed or the list of faults, and hashes of the job, the input and Lisping's protocol code. The replay is refused if any of these has changed.

The exit codes are those of "lisping sim".`;

  static override examples = [
    {
      description: 'Inspect a failure in the browser',
      command: 'lisping replay ~/.cache/lisping/replays/3f9a1c2b7d.replay --report failure.html',
    },
    {
      description: 'Turn a failure into a regression test',
      command: 'lisping replay r1.eJx9j... --as-test test/lost-count.test.ts',
    },
  ];

  static override args = {
    id: stringArg({
      required: true,
      description: 'Replay ID printed by "lisping sim", or a file that contains one',
    }),
    job: stringArg({ description: 'New location of the job or workload file, if it has moved' }),
  };

  static override flags = replayFlags;

  protected async execute(io: CommandIO): Promise<Outcome> {
    const { args, flags } = await this.parse(ReplayCommand);
    const { replayRequest } = await import('../handlers/sim/request.ts');
    const { runSimulation } = await import('../handlers/sim/simulation.ts');
    const words = ['lisping', 'replay', args.id];
    if (args.job !== undefined) words.push(args.job);
    for (const input of flags.input ?? []) words.push('--input', input);
    if (flags.recursive) words.push('--recursive');
    if (flags.anyway) words.push('--anyway');
    const request = replayRequest(args.id, args.job, flags);
    return await runSimulation(request, words.map(shellQuote).join(' '), io);
  }
}
