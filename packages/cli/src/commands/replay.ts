// `lisping replay`: reproduces one simulated schedule from its ID.
import { BaseCommand } from '../base-command.ts';
import { declareFlags, readOptions } from '../flags/from-table.ts';
import { stringArg } from '../flags/types.ts';
import type { CommandIO } from '../lifecycle.ts';
import { REPLAY_COMMAND } from '../options/testing.ts';
import type { Outcome } from '../outcome.ts';

export class ReplayCommand extends BaseCommand {
  static override summary = 'Reproduce a simulated schedule, event for event';
  static override usage = 'replay ID [PROGRAM] [FLAGS]';
  static override description = `A replay ID records the options, the seed or the list of faults, and hashes of the program, the input and Lisping's protocol code. The replay is refused if any of these has changed.

An ID cannot choose the code that runs: you name the program, and you pass again any variable that controls Node or other tools, such as NODE_ENV.

The exit codes are those of "lisping sim".`;

  static override examples = [
    {
      description: 'Inspect a failure in the browser',
      command:
        'lisping replay ~/.cache/lisping/replays/3f9a1c2b7d.replay job.ts --report failure.html',
    },
    {
      description: 'Turn a failure into a regression test',
      command: 'lisping replay r1.eJx9j... job.ts --as-test test/lost-count.test.ts',
    },
  ];

  static override args = {
    id: stringArg({
      required: true,
      description: 'Replay ID printed by "lisping sim", or a file that contains one',
    }),
    program: stringArg({
      description: "The program's file. Omit it only if the ID is for a built-in program",
    }),
  };

  static override flags = declareFlags(REPLAY_COMMAND);

  protected async execute(io: CommandIO): Promise<Outcome> {
    const { args, flags } = await this.parse(ReplayCommand);
    const { replayCall } = await import('../handlers/sim/arguments.ts');
    const { runSimulation } = await import('../handlers/sim/run-simulation.ts');
    const options = readOptions(REPLAY_COMMAND, flags);
    return await runSimulation(replayCall(args.id, args.program, options), io);
  }
}
