// Implements `simulate()` with the request, the worker and the result of `lisping sim`.
import { isPipeline, rejectWarnings, type Job, type Pipeline } from '@lisping/core';
import { processWarnings } from '@lisping/runtime';
import { simulateInThread, simulateInWorker } from '@lisping/testing';
import type { SimProgress, SimReply } from '@lisping/testing';
import { toJobPath } from '../job-path.ts';
import { validateSimulate } from '../options/validate.ts';
import { untilStopped } from '../test-options.ts';
import { simulationRequest } from './options.ts';
import type { SimulateOptions, SimulateProgress, SimulateResult } from './options.ts';
import type { BuiltInJob } from './options.ts';
import { simError, simResult } from './result.ts';

/** Also returns the reply, from which a failure is rendered. */
export async function simulateJob(
  given: Job | Pipeline | string | URL | BuiltInJob,
  options: SimulateOptions,
): Promise<{ result: SimulateResult; reply: SimReply }> {
  const began = performance.now();
  const job = isBuiltIn(given) ? given.builtIn : toJobPath(given);
  validateSimulate(job, options);
  const isInThread = typeof job !== 'string';
  const request = {
    ...simulationRequest(isInThread ? 'job.ts' : job, options),
    ...(isBuiltIn(given) && { job: null }),
  };
  const ofProcess = processWarnings(job, { env: options.env });
  const finished = await untilStopped<SimulateProgress, SimReply>(options, isInThread, (report) => {
    const onProgress = (event: SimProgress): void => {
      if (event.kind === 'shrinking') report({ phase: 'shrinking', fraction: event.share });
      if (event.kind !== 'schedules') return;
      report({ phase: 'schedules', fraction: event.done / request.schedules });
    };
    return isInThread
      ? simulateInThread(isPipeline(job) ? job.jobs : [job], request, onProgress)
      : simulateInWorker(request, { onProgress, jobOutput: options.jobOutput ?? process.stdout });
  });
  if (request.strict && finished.verdict === 'passed') rejectWarnings(ofProcess);
  const reply = { ...finished, warnings: [...ofProcess, ...finished.warnings] };
  const wallMilliseconds = Math.round(performance.now() - began);
  return { result: simResult(reply, request, simError(reply), wallMilliseconds), reply };
}

function isBuiltIn(job: unknown): job is BuiltInJob {
  return (
    typeof job === 'object' && job !== null && 'builtIn' in job && job.builtIn === 'word-count'
  );
}
