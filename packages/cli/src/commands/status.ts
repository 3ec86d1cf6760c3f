// `lisping status`: shows the jobs and replicas of a live cluster.
import { Flags } from '@oclif/core';
import { BaseCommand } from '../base-command.ts';
import { addressArg, jsonLinesFlag, secretFileFlag } from '../flags/cluster.ts';
import { integerFlag } from '../flags/types.ts';
import type { CommandIO } from '../lifecycle.ts';
import type { Outcome } from '../outcome.ts';

export class StatusCommand extends BaseCommand {
  static override summary = "Show a live cluster's jobs and replicas";
  static override usage = 'status HOST:PORT --secret-file FILE [FLAGS]';
  static override description = `Prints the running and recent jobs, the replicas, and recent task failures. --json adds running attempts and counters.

--watch and --web ask the primary every second until Ctrl-C, and keep trying while it is unreachable. With --json, they print one object per line.

--web has no authentication, so it listens only on 127.0.0.1. Every user of this machine can read it.`;

  static override examples = [
    {
      description: 'Follow a cluster in the terminal',
      command: 'lisping status host:7070 --secret-file secret --watch',
    },
    {
      description: 'Serve a dashboard on http://127.0.0.1:8080/',
      command: 'lisping status host:7070 --secret-file secret --web 8080',
    },
  ];

  static override args = {
    'host:port': addressArg({ required: true, description: "The primary's address" }),
  };

  static override flags = {
    'secret-file': secretFileFlag,
    watch: Flags.boolean({ summary: 'Update the status every second' }),
    web: integerFlag({
      min: 0,
      max: 65_535,
      helpValue: 'PORT',
      summary: 'Serve a dashboard and Prometheus /metrics; 0 picks a free port',
    }),
    json: jsonLinesFlag('Print one JSON object on stdout, or one per line with --watch or --web'),
  };

  protected async execute(io: CommandIO): Promise<Outcome> {
    const { args, flags } = await this.parse(StatusCommand);
    const { showStatus } = await import('../handlers/status/show.ts');
    const { watch, web, 'secret-file': secretFile } = flags;
    return await showStatus({ address: args['host:port'], secretFile, watch, web }, io);
  }
}
