// `lisping cancel`: cancels a job on a live cluster.
import { BaseCommand } from '../base-command.ts';
import { addressFlag, secretFileFlag } from '../flags/cluster.ts';
import { stringArg } from '../flags/types.ts';
import type { CommandIO } from '../lifecycle.ts';
import { interrupted, success, type Outcome } from '../outcome.ts';
import { lispingBuild } from '../version.ts';

const ENDINGS = {
  succeeded: 'has already succeeded',
  failed: 'has already failed',
  cancelled: 'was already canceled',
} as const;

export class CancelCommand extends BaseCommand {
  static override summary = 'Cancel a job on a cluster';
  static override usage = 'cancel JOB_ID --on HOST:PORT --secret-file FILE [FLAGS]';
  static override description = `The id of any pass of a pipeline cancels the whole pipeline. A job that has already ended is left as it is.

Exit codes: 0 the job was canceled or had already ended, 2 invalid usage or unknown job, 4 network error, 130 interrupted.`;

  static override examples = [
    {
      description: 'Cancel a job',
      command: 'lisping cancel 3fa9c1d207-19cadb1e6a08b7e6 --on host:7070 --secret-file secret',
    },
  ];

  static override args = {
    job_id: stringArg({
      description: 'The id that "lisping run --on" and "lisping status" show',
      required: true,
    }),
  };

  static override flags = {
    on: addressFlag({ required: true, summary: "The primary's address" }),
    'secret-file': secretFileFlag,
  };

  protected async execute(io: CommandIO): Promise<Outcome> {
    const { args, flags } = await this.parse(CancelCommand);
    const { cancelJob } = await import('@lisping/runtime/cluster');
    const { job_id: jobId } = args;
    const hint = 'The job may still be running. Run the command again.';
    io.onInterrupt(async () => interrupted('while waiting for the primary', {}, hint));
    const { status, hadEnded } = await cancelJob(jobId, {
      on: flags.on,
      secretFile: flags['secret-file'],
      version: lispingBuild(),
      onNotice: io.progress.note,
    });
    const text = hadEnded ? `Job ${jobId} ${ENDINGS[status]}` : `Canceled job ${jobId}`;
    return success({ jobId, status, hadEnded }, `${text}\n`);
  }
}
