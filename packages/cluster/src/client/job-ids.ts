// The ids of a run's jobs: `DIGEST-RANDOM`, or `DIGEST-RANDOM-1`, `-2` and so on if it may have several. The
// digest covers everything that determines the output, so that a client can attach only with the
// same command. In the second form, RANDOM ends with the most jobs that the run may have, so the id
// of any job gives those of the others (ADR 40). Many runs need fewer, so that number is not set apart.
import { randomBytes } from 'node:crypto';
import { sha256Of } from '@lisping/bundle';
import { formatCount, LispingError } from '@lisping/core';
import { jobId, type JobId } from '@lisping/protocol';
import { tooLargeError } from '../manifest.ts';

const PASSES_MAX = 99_999;
const ID = /^([\da-f]{10}-[\da-f]{8})(?:([1-9]\d{0,4})-[1-9]\d{0,4})?$/;

/** Returns the ids of a run's passes: new ones, or those of the run that `attach` belongs to. */
export function passIds(identity: unknown, passes: number, attach: string | undefined): JobId[] {
  if (passes > PASSES_MAX)
    throw tooLargeError(
      `it may run more than ${formatCount(PASSES_MAX)} passes`,
      'Lower the `times` or `maxIterations` of iterate().',
    );
  const digest = sha256Of(JSON.stringify(identity)).slice(0, 10);
  if (attach === undefined) return idsOf(`${digest}-${randomBytes(4).toString('hex')}`, passes);
  const ids = parseJobId(attach);
  if (attach.startsWith(digest) && ids.length === passes) return ids;
  const message = `Cannot attach to job ${attach}: its code, input or options differ from this command's`;
  throw new LispingError('LISPING_E_USAGE', message, {
    hint: 'Repeat the command that submitted it, with the same job file, --input, --file, --param, --reduces, --parts and --split-bytes. To start a new job instead, remove --attach.',
  });
}

/**
 * Returns the ids of all passes of the run that `id` belongs to.
 *
 * @throws LISPING_E_JOB_UNKNOWN if no client can have created the id.
 */
export function parseJobId(id: string): JobId[] {
  const [, run, passes = 1] = ID.exec(id) ?? [];
  const ids = run === undefined ? [] : idsOf(run, Number(passes));
  if (ids.some((each) => each === id)) return ids;
  throw new LispingError('LISPING_E_JOB_UNKNOWN', `${JSON.stringify(id)} is not a job id`);
}

function idsOf(run: string, passes: number): JobId[] {
  if (passes === 1) return [jobId(run)];
  return Array.from({ length: passes }, (_, pass) => jobId(`${run}${passes}-${pass + 1}`));
}
