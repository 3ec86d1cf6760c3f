// `lisping sim`: runs a job on a simulated cluster with injected faults.
import { BaseCommand } from '../base-command.ts';
import { PROGRAM_DESCRIPTION } from '../flags/common.ts';
import { declareFlags, readOptions } from '../flags/from-table.ts';
import { stringArg } from '../flags/types.ts';
import type { CommandIO } from '../lifecycle.ts';
import { SIM_COMMAND } from '../options/testing.ts';
import type { Outcome } from '../outcome.ts';

export class SimCommand extends BaseCommand {
  static override summary = 'Test a program on a simulated cluster with injected faults';
  static override usage = 'sim [PROGRAM] [FLAGS]';
  static override description = `Runs the program on a deterministic simulation of a cluster, compares its output with a sequential run, and checks the protocol's invariants. One such run, with all its passes, is called a schedule. A failing schedule is minimized and printed with an ID for "lisping replay". Of a dataset's input that is too large for memory, only the start is simulated.

It then tests, as "lisping check" does, that the output does not depend on the order of values, the splits, the combiner, retries or state.

Exit codes: 0 passed, 1 the program failed, an invariant was violated or the result is inconclusive, 2 invalid usage, program or path, 3 the program did not finish in time, 130 interrupted.`;

  static override examples = [
    {
      description: 'Run the built-in word count, where each replica has a 10% chance to crash',
      command: 'lisping sim --replicas 50 --fail-rate 0.1',
    },
    {
      description: 'Add latency to the network, and plot the job times of 20 schedules',
      command: 'lisping sim --fail-rate 0.1 --latency 20ms..80ms --schedules 20 --report sim.html',
    },
    {
      description: 'Test your program under faults of every kind',
      command: 'lisping sim job.ts --input books --faults swarm --schedules 1000',
    },
    {
      description: 'Use small splits, and write an HTML report',
      command: 'lisping sim job.ts --input books --split-bytes 64KB --report run.html',
    },
  ];

  static override args = {
    program: stringArg({
      description: `${PROGRAM_DESCRIPTION} [default: the built-in word count]`,
    }),
  };

  static override flags = declareFlags(SIM_COMMAND);

  protected async execute(io: CommandIO): Promise<Outcome> {
    const { args, flags } = await this.parse(SimCommand);
    const { simCall } = await import('../handlers/sim/arguments.ts');
    const { runSimulation } = await import('../handlers/sim/run-simulation.ts');
    return await runSimulation(simCall(args.program, readOptions(SIM_COMMAND, flags)), io);
  }
}
