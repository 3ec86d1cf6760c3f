// The ids of a run's jobs. Each pass is one job on the cluster. The only job of a run is
// `DIGEST-START`, and the jobs of a run with at most three passes are `DIGEST-START3-1`,
// `DIGEST-START3-2` and `DIGEST-START3-3`. So the id of any job gives those of the others. The 3 is
// not set apart, since many runs need fewer jobs than their maximum.
//
// With `--attach ID`, a second client continues a run. DIGEST is a hash of everything that
// determines the output, so that only the same command can attach. START is the time at which the
// run started and some random digits, so that the second client can evaluate the job file with the
// same clock and random numbers as the first.
import { createHmac, randomBytes } from 'node:crypto';
import { sha256Of } from '@lisping/runtime/bundle';
import { formatCount, LispingError } from '@lisping/core';
import type { EvaluationConditions } from '@lisping/runtime/host';
import { jobId, type JobId } from '@lisping/core/protocol';
import { tooLargeError } from '../manifest.ts';
import type { Secret } from '../transport/secret.ts';

const PASSES_MAX = 99_999;
const DIGEST_LENGTH = 10;
const TIME_LENGTH = 11;
const START_LENGTH = 16;
const ID = /^([\da-f]{10}-[\da-f]{16})(?:([1-9]\d{0,4})-[1-9]\d{0,4})?$/;

/**
 * Returns the START of a new run, or of the run that `attach` belongs to.
 *
 * @throws LISPING_E_JOB_UNKNOWN if no client can have created `attach`.
 */
export function startOfRun(attach: string | undefined): string {
  if (attach === undefined) {
    const time = Date.now().toString(16).padStart(TIME_LENGTH, '0');
    return (time + randomBytes(4).toString('hex')).slice(0, START_LENGTH);
  }
  parseJobId(attach);
  return attach.slice(DIGEST_LENGTH + 1, DIGEST_LENGTH + 1 + START_LENGTH);
}

/**
 * Returns the time and the random seed with which a run evaluates its job file. The seed also
 * depends on the cluster's secret, since the ids of jobs are not secret.
 */
export function evaluationConditionsOf(start: string, { key }: Secret): EvaluationConditions {
  const seed = createHmac('sha256', key).update(`load ${start}`).digest('hex');
  return { time: Number.parseInt(start.slice(0, TIME_LENGTH), 16), seed };
}

/** Returns the ids of a run's passes: new ones, or those of the run that `attach` belongs to. */
export function passIds(
  identity: unknown,
  start: string,
  passes: number,
  attach: string | undefined,
): JobId[] {
  if (passes > PASSES_MAX)
    throw tooLargeError(
      `it may run more than ${formatCount(PASSES_MAX)} passes`,
      'Lower the `times` or `maxIterations` of iterate().',
    );
  const digest = sha256Of(JSON.stringify(identity)).slice(0, DIGEST_LENGTH);
  if (attach === undefined) return idsOf(`${digest}-${start}`, passes);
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
