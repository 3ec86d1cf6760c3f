// `lisping replica`: runs a worker of a live cluster.
import { usageError } from '@lisping/core';
import { MAX_SLOTS } from '@lisping/core/protocol/limits';
import { BaseCommand } from '../base-command.ts';
import {
  addressFlag,
  dataDirFlag,
  jsonLinesFlag,
  logLevelFlag,
  REPLICA_DEFAULTS,
  secretFileFlag,
} from '../flags/cluster.ts';
import { integerFlag, memoryFlag } from '../flags/types.ts';
import type { CommandIO } from '../lifecycle.ts';
import type { Outcome } from '../outcome.ts';
import { lispingBuild } from '../version.ts';

const TASK_MEMORY_MIB_MIN = 32;
const SECONDS_MAX = 7 * 24 * 3600;

export class ReplicaCommand extends BaseCommand {
  static override summary = 'Run tasks for the primary of a cluster';
  static override usage = 'replica --join HOST:PORT --secret-file FILE --data-dir DIR [FLAGS]';
  static override description = `A replica is a worker. Start one on each machine, at any time: it waits for the primary, and reconnects if the primary restarts. Replicas fetch map output from each other, so they must be able to reach each other's --listen port.

Tasks run in child processes, with an empty environment, no network, and no access to files outside their working directory. \`lisping logs\` shows what a program prints.

SIGTERM or Ctrl-C lets the running tasks finish, then exits with 0. A second one exits at once.`;

  static override examples = [
    {
      description: 'Join a cluster',
      command: 'lisping replica --join host:7070 --secret-file secret --data-dir replica',
    },
    {
      description: 'Use a fixed port, for a firewall',
      command:
        'lisping replica --join host:7070 --secret-file secret --data-dir replica --listen 0.0.0.0:7071',
    },
  ];

  static override flags = {
    join: addressFlag({ required: true, summary: 'Address of the primary' }),
    'secret-file': secretFileFlag,
    'data-dir': dataDirFlag("Directory for map output and this replica's identity"),
    listen: addressFlag({
      summary: 'Address on which to serve map output [default: a free port on all interfaces]',
    }),
    advertise: addressFlag({
      summary: 'Address at which other replicas reach this one [default: as the primary sees it]',
    }),
    slots: integerFlag({
      min: 1,
      max: MAX_SLOTS,
      helpValue: 'N',
      summary: 'Tasks to run at the same time [default: the available cores, if memory allows]',
    }),
    'task-memory': memoryFlag({
      summary: `Heap limit of a task. Its sort buffers take up to 256 MiB more [default: ${REPLICA_DEFAULTS.taskMemoryMiB}, if memory allows]`,
    }),
    'task-timeout': integerFlag({
      min: 1,
      max: SECONDS_MAX,
      helpValue: 'SECONDS',
      summary: `Fail an attempt that makes no progress for this long [default: ${REPLICA_DEFAULTS.taskTimeoutSeconds}]`,
    }),
    'drain-timeout': integerFlag({
      min: 0,
      max: SECONDS_MAX,
      helpValue: 'SECONDS',
      summary: `Time that running tasks get to finish after SIGTERM [default: ${REPLICA_DEFAULTS.drainTimeoutSeconds}]`,
    }),
    'log-level': logLevelFlag,
    json: jsonLinesFlag(),
  };

  protected async execute(io: CommandIO): Promise<Outcome> {
    const { flags } = await this.parse(ReplicaCommand);
    const { chooseReplicaSize } = await import('../handlers/replica-size.ts');
    const size = chooseReplicaSize(1, flags['task-memory']);
    const taskMemoryMiB = Math.floor(size.taskMemoryMiB);
    if (taskMemoryMiB < TASK_MEMORY_MIB_MIN) {
      throw usageError(
        `--task-memory of ${taskMemoryMiB} MiB is too small to start a task`,
        `Pass at least ${TASK_MEMORY_MIB_MIN}.`,
      );
    }
    const { startReplica } = await import('@lisping/runtime/cluster');
    const { remoteInput, runDaemon } = await import('../handlers/daemon.ts');
    return await runDaemon(io, flags['log-level'], (log) =>
      startReplica({
        join: flags.join,
        secretFile: flags['secret-file'],
        dataDir: flags['data-dir'],
        listen: flags.listen,
        advertise: flags.advertise,
        slots: flags.slots ?? size.slots,
        taskMemoryMiB,
        taskTimeoutSeconds: flags['task-timeout'] ?? REPLICA_DEFAULTS.taskTimeoutSeconds,
        drainTimeoutSeconds: flags['drain-timeout'] ?? REPLICA_DEFAULTS.drainTimeoutSeconds,
        version: lispingBuild(),
        log,
        connectRemote: remoteInput(log),
      }),
    );
  }
}
