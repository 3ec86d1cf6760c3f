// `lisping primary`: runs the primary of a live cluster.
import { BaseCommand } from '../base-command.ts';
import {
  addressFlag,
  dataDirFlag,
  jsonLinesFlag,
  logLevelFlag,
  REPLICA_DEFAULTS,
  SECRET_FILE,
} from '../flags/cluster.ts';
import { integerFlag, nonEmptyFlag } from '../flags/types.ts';
import type { CommandIO } from '../lifecycle.ts';
import type { Outcome } from '../outcome.ts';
import { lispingBuild } from '../version.ts';

export class PrimaryCommand extends BaseCommand {
  static override summary = 'Start the primary of a cluster';
  static override usage = 'primary --listen HOST:PORT --secret-file FILE --data-dir DIR [FLAGS]';
  static override description = `The primary accepts jobs from "lisping run --on", schedules their tasks on the replicas (its workers), and stores their input and output. It runs until SIGTERM or Ctrl-C. When it is started again on the same data directory, even after a crash, its jobs continue.

Anyone who has the secret can run code on every replica. The log goes to stderr, or with --json to stdout, one object per line.

Exit codes: 0 stopped by a signal, 2 invalid usage, secret file or data directory, 4 port, disk or journal error.`;

  static override examples = [
    {
      description: 'Start a whole cluster on this machine',
      command:
        'lisping primary --listen 127.0.0.1:7070 --secret-file secret --data-dir primary --local-replicas 3',
    },
    {
      description: 'Accept replicas from other machines',
      command: 'lisping primary --listen 0.0.0.0:7070 --secret-file secret --data-dir primary',
    },
  ];

  static override flags = {
    listen: addressFlag({
      required: true,
      summary: 'Address to listen on; 0.0.0.0 is every interface, and port 0 picks a free port',
    }),
    'secret-file': nonEmptyFlag({
      ...SECRET_FILE,
      required: true,
      summary: `${SECRET_FILE.summary}; created if it is missing`,
    }),
    'data-dir': dataDirFlag('Directory for the journal, uploaded input and job output'),
    'local-replicas': integerFlag({
      min: 0,
      max: 64,
      helpValue: 'N',
      summary: 'Also run N replicas on this machine, which share its cores [default: 0]',
    }),
    lease: integerFlag({
      min: 1,
      max: 3600,
      helpValue: 'SECONDS',
      summary:
        'Time after which a replica that cannot reach the primary stops its tasks; they restart elsewhere soon after [default: 10]',
    }),
    'shuffle-timeout': integerFlag({
      min: 1,
      max: 86_400,
      helpValue: 'SECONDS',
      summary:
        'Minimum time that a job keeps retrying if its replicas cannot fetch from each other [default: 60]',
    }),
    retention: integerFlag({
      min: 1,
      max: 100_000,
      helpValue: 'HOURS',
      summary: 'Time to keep uploads and unfetched output after their last use [default: 24]',
    }),
    'log-level': logLevelFlag,
    json: jsonLinesFlag(),
  };

  protected async execute(io: CommandIO): Promise<Outcome> {
    const { flags } = await this.parse(PrimaryCommand);
    const { remoteInput, runDaemon } = await import('../handlers/daemon.ts');
    const { addLocalReplicas, startPrimary } = await import('@lisping/runtime/cluster');
    const { chooseReplicaSize } = await import('../handlers/replica-size.ts');
    return await runDaemon(io, flags['log-level'], async (log) => {
      const { 'secret-file': secretFile, 'data-dir': dataDir, 'local-replicas': count = 0 } = flags;
      const common = { secretFile, dataDir, version: lispingBuild(), log };
      const primary = await startPrimary({
        ...common,
        listen: flags.listen,
        leaseMs: (flags.lease ?? 10) * 1000,
        shuffleTimeoutMs: flags['shuffle-timeout'] && flags['shuffle-timeout'] * 1000,
        retentionMs: (flags.retention ?? 24) * 3_600_000,
      });
      return addLocalReplicas(primary, count, {
        ...common,
        ...REPLICA_DEFAULTS,
        ...chooseReplicaSize(count),
        connectRemote: remoteInput(log),
      });
    });
  }
}
