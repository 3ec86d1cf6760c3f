// Derives the error, the exit code and the public result from a simulation's reply.
import {
  ERRORS,
  isInfrastructureError,
  LispingError,
  type ErrorCode,
  type ErrorReport,
} from '@lisping/core';
import type { SimReply } from '@lisping/sim/engine';
import { describeCheck } from '../../render/sim/checks.ts';
import type { SimulateResult } from './options.ts';

/** The checks that a bug in the job can violate. Any other violation is LISPING_E_INVARIANT. */
const ERROR_CODE_BY_CHECK: ReadonlyMap<string, ErrorCode> = new Map([
  ['output-equals-oracle', 'LISPING_E_OUTPUT_DIFFERS'],
]);

/** Returns the job's error, or one that describes the first violated check. */
export function simError(reply: SimReply): ErrorReport | null {
  const { verdict, error, checks, shrunk, failedPassAt } = reply;
  if (error !== null && isInfrastructureError(error.code)) {
    return { ...error, hint: 'An injected fault caused this error in the simulated cluster.' };
  }
  if (error !== null) return LispingError.from(error).with({ where: failedPassAt }).toJSON();
  if (verdict === 'passed') return null;
  // Describe the minimized failure if there is one, because the summary shows its input.
  const violated = shrunk?.check ?? checks.find((check) => !check.ok);
  const code =
    verdict === 'failed'
      ? (ERROR_CODE_BY_CHECK.get(violated?.name ?? '') ?? 'LISPING_E_INVARIANT')
      : 'LISPING_E_NO_CONVERGENCE';
  const message = violated === undefined ? 'The simulation did not pass' : describeCheck(violated);
  const where = code === 'LISPING_E_OUTPUT_DIFFERS' ? failedPassAt : undefined;
  return new LispingError(code, message, { where }).toJSON();
}

export function exitCode({ verdict, error }: SimReply): number {
  switch (verdict) {
    case 'passed':
      return 0;
    case 'failed':
      // Exit code 4 means that a real disk or network has failed, so a simulated one gives 1.
      return error === null || isInfrastructureError(error.code) ? 1 : ERRORS[error.code].exit;
    case 'inconclusive':
      return 1;
    case 'no-convergence':
      return 3;
  }
}

/** The result of `simulate()`. `JSON.stringify` omits the fields that are undefined. */
export function simResult(
  reply: SimReply,
  error: ErrorReport | null,
  wallMilliseconds: number,
): SimulateResult {
  return {
    job: reply.title.job,
    seed: reply.title.seed,
    replicas: reply.title.replicas,
    latency: reply.title.latency,
    verdict: reply.verdict,
    schedules: reply.schedules,
    jobTime: reply.jobTime,
    events: reply.events,
    simulatedMicroseconds: reply.simulatedMicroseconds,
    wallMilliseconds,
    faults: reply.faults,
    ineffectiveFaults: reply.ineffectiveFaults,
    endedAttempts: reply.endedAttempts,
    forcedRestarts: reply.forcedRestarts,
    tasks: reply.tasks,
    cancelled: reply.cancelled,
    failedJobs: reply.failedJobs,
    traceHash: reply.traceHash,
    replay: reply.replay,
    checks: reply.checks,
    properties: reply.properties,
    inputShare: reply.inputShare,
    checked: reply.checked,
    passes: reply.passes.map(({ maps: _, reduces: __, ...pass }) => pass),
    counters: reply.counters,
    operators: reply.operators,
    warnings: reply.warnings,
    output: reply.output,
    memo: reply.memo,
    failing: failingJson(reply),
    failures: reply.failures,
    divergence: reply.divergence,
    shrunk: reply.shrunk ?? undefined,
    error: error ?? undefined,
  };
}

/**
 * Describes the first schedule (simulated run) that failed, with the same field names as the
 * minimized one in `shrunk`. Schedules are numbered from 1, as in the printed summary.
 */
function failingJson({ failing, replay }: SimReply): SimulateResult['failing'] {
  if (failing === undefined) return undefined;
  const { schedule, faults, ...rest } = failing;
  return { number: schedule + 1, faults: faults.length, replay, schedule: faults, ...rest };
}
