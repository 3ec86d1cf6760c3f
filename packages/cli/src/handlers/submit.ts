// Implements `lisping submit` over the core of `submit()`, adding progress, Ctrl-C and the summary.
import { isLispingError } from '@lisping/core';
import type { SubmitOptions } from '../api/submit/options.ts';
import { JobSubmission } from '../api/submit/submission.ts';
import type { CommandIO } from '../lifecycle.ts';
import { elapsedMilliseconds, failure, interrupted, success, type Outcome } from '../outcome.ts';
import { formatJobSummary } from '../render/run/summary.ts';
import { showSubmission } from '../render/submit.ts';
import { confirm } from '../render/terminal/confirm.ts';
import type { StopReason } from '../signals.ts';
import { enterTimeZone } from './time-zone.ts';

export async function submitJob(
  job: string,
  options: SubmitOptions,
  io: CommandIO,
): Promise<Outcome> {
  enterTimeZone(options.env);
  const kill = new AbortController();
  const submission = new JobSubmission(job, {
    ...options,
    ...showSubmission(io.progress),
    signal: kill.signal,
  });
  const outcome = awaitOutcome(submission, io);
  let interruption: Promise<Outcome> | undefined;
  io.onInterrupt((reason) => (interruption ??= interrupt(submission, outcome, kill, reason)));
  const ended = await outcome;
  // An open prompt must close before the outcome is printed.
  return (await interruption) ?? ended;
}

async function awaitOutcome(
  submission: JobSubmission,
  { stdout, jobOutput }: CommandIO,
): Promise<Outcome> {
  try {
    const result = await submission.run(jobOutput);
    const wallMilliseconds = elapsedMilliseconds();
    const text = formatJobSummary(result, wallMilliseconds, stdout);
    return success({ ...result, wallMilliseconds }, text);
  } catch (error) {
    if (!isLispingError(error)) throw error;
    return failure(error, { application: submission.onCluster?.application ?? undefined });
  }
}

/** Asks whether to kill a running job, then kills it or leaves it running. */
async function interrupt(
  submission: JobSubmission,
  outcome: Promise<Outcome>,
  kill: AbortController,
  reason: StopReason,
): Promise<Outcome> {
  const { onCluster } = submission;
  const application = onCluster?.application ?? null;
  // If the terminal closes, keep following the job, as under nohup.
  if (reason === 'hangup' && application !== null) return await outcome;
  if (application !== null && onCluster?.mayRun()) {
    const prompt = new AbortController();
    const cancelPrompt = (): void => prompt.abort();
    outcome.then(cancelPrompt, cancelPrompt);
    const shouldKill = await confirm(`Kill ${application}?`, prompt.signal);
    if (prompt.signal.aborted) return await outcome;
    if (!shouldKill) {
      // The job ended during the prompt. Let --fetch finish.
      if (!onCluster.mayRun()) return await outcome;
      const hint = `The output stays unchanged until a client commits it. ${onCluster.resumeHint() ?? ''}`;
      await submission.detach();
      return interrupted(`and left ${application} running`, { application }, hint);
    }
  }
  kill.abort();
  return await outcome;
}
