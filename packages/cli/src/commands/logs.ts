// `lisping logs`: shows what the tasks of a job on a live cluster have printed.
import { Flags } from '@oclif/core';
import { BaseCommand } from '../base-command.ts';
import { addressFlag, secretFileFlag } from '../flags/cluster.ts';
import { parser, stringArg } from '../flags/types.ts';
import type { CommandIO } from '../lifecycle.ts';
import { interrupted, success, type Outcome } from '../outcome.ts';
import { lispingBuild } from '../version.ts';

export class LogsCommand extends BaseCommand {
  static override summary = 'Show what the tasks of a job on a cluster printed';
  static override usage = 'logs JOB_ID --on HOST:PORT --secret-file FILE [FLAGS]';
  static override description = `Shows the stdout and stderr of each attempt, including those that are running. The id of any pass of a pipeline covers all passes.

A replica keeps the first and the last 32 KiB of an attempt's output, for 24 hours and up to 64 MiB in total. A warning names each replica that could not be asked, unless it was drained.

Exit codes: 0 success, 2 invalid usage or unknown job, 4 network error, 130 interrupted.`;

  static override examples = [
    {
      description: 'Show what all tasks printed',
      command: 'lisping logs 3fa9c1d207-19cadb1e6a08b7e6 --on host:7070 --secret-file secret',
    },
    {
      description: 'Show the attempts of one task',
      command:
        'lisping logs 3fa9c1d207-19cadb1e6a08b7e6 --task map-3 --on host:7070 --secret-file secret',
    },
  ];

  static override args = {
    job_id: stringArg({
      description: 'The id that "lisping run --on" and "lisping status" show',
      required: true,
    }),
  };

  static override flags = {
    task: Flags.string({
      helpValue: 'TASK',
      summary: 'Show only this task, such as map-3 or reduce-0',
      parse: parser({
        // `lisping status` appends the attempt, as in map-3/1.0.
        parse: (input) => /^((?:map|reduce)-(?:0|[1-9]\d*))(?:\/\d+\.\d+)?$/.exec(input)?.[1],
        expected: 'a task such as map-3 or reduce-0',
      }),
    }),
    on: addressFlag({ required: true, summary: "The primary's address" }),
    'secret-file': secretFileFlag,
  };

  protected async execute(io: CommandIO): Promise<Outcome> {
    const { args, flags } = await this.parse(LogsCommand);
    const { readLogs } = await import('@lisping/runtime/cluster');
    const { formatLogs, formatLogNotes } = await import('../render/logs.ts');
    const { job_id: jobId } = args;
    io.onInterrupt(async () => interrupted('while waiting for the primary'));
    const logs = await readLogs(jobId, flags.task ?? null, {
      on: flags.on,
      secretFile: flags['secret-file'],
      version: lispingBuild(),
      onNotice: io.progress.note,
    });
    if (io.json) return success({ jobId, ...logs }, '');
    io.stdout.write(formatLogs(logs, io.stdout));
    io.stderr.write(formatLogNotes(logs, flags.task, io.stderr));
    return success({}, '');
  }
}
