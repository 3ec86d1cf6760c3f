// Implements `simulate()`: validates its arguments, and converts its progress and its result.
import { passesOf } from '../test-options.ts';
import type { SimProgress, SimReply } from '@lisping/testing';
import { toJobPath, type Program } from '../job-path.ts';
import { validateSimulate } from '../options/validate.ts';
import type { BuiltInJob, SimulateOptions, SimulateResult } from './options.ts';
import { simError, simResult } from './result.ts';
import { simulateSubject } from './simulate-subject.ts';

/** Also returns the reply, from which a failure is rendered. */
export async function simulateJob(
  given: Program | string | URL | BuiltInJob,
  options: SimulateOptions,
): Promise<{ result: SimulateResult; reply: SimReply }> {
  const began = performance.now();
  const job = isBuiltIn(given) ? given.builtIn : toJobPath(given);
  validateSimulate(job, options);
  const { onProgress: report, schedules = 1 } = options;
  const onProgress = (event: SimProgress): void => {
    if (event.kind === 'shrinking') return report?.({ phase: 'shrinking', fraction: event.share });
    if (event.kind !== 'schedules') return;
    return report?.({ phase: 'schedules', fraction: event.done / schedules });
  };
  const reply = await simulateSubject(
    isBuiltIn(given) ? { kind: 'built-in' } : subjectOf(job, options),
    {
      ...options,
      onProgress,
    },
  );
  const wallMilliseconds = Math.round(performance.now() - began);
  return { result: simResult(reply, simError(reply), wallMilliseconds), reply };
}

function subjectOf(
  job: Program | string,
  options: SimulateOptions,
): Parameters<typeof simulateSubject>[0] {
  if (typeof job === 'string') return { kind: 'job', path: job };
  return { kind: 'objects', jobs: passesOf(job, options) };
}

function isBuiltIn(job: unknown): job is BuiltInJob {
  return (
    typeof job === 'object' && job !== null && 'builtIn' in job && job.builtIn === 'word-count'
  );
}
