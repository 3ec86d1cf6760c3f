// The notes in the summary of `lisping sim`. They point out what the verdict alone would hide.
import { formatCount, plural } from '@lisping/core';
import type { SimReply } from '@lisping/testing';

export function simNotes(reply: SimReply, isReplay: boolean): string[] {
  const { forcedRestarts, cancelled, failedJobs, passes, verdict, title, sample } = reply;
  const schedules = passes.reduce((sum, pass) => sum + pass.schedules, 0);
  const inSchedules = (count: number): string =>
    schedules === 1 ? '' : ` in ${formatCount(count)} of ${formatCount(schedules)} schedules`;
  const subject = passes.length === 1 ? 'The job' : 'A pass';

  const notes: string[] = [];
  if (forcedRestarts > 0) {
    notes.push(`Restarted ${plural(forcedRestarts, 'failed node')} so that the job could finish.`);
  }
  if (cancelled > 0) {
    notes.push(`${subject} was canceled${inSchedules(cancelled)} and wrote no output.`);
  }
  if (verdict !== 'passed') return notes;
  if (sample !== undefined) {
    const owner =
      passes.length === 1 ? "The job's properties" : `The properties of pass ${sample.pass + 1}`;
    const hint = isReplay ? '' : ' To test every record, add --sample all.';
    notes.push(`${owner} were tested on a sample of ${plural(sample.records, 'record')}.${hint}`);
  }
  if (failedJobs > 0) {
    notes.push(`${subject} failed${inSchedules(failedJobs)}, as expected under these faults.`);
  }

  // The remaining notes are about weak tests. Replays do not test a job.
  if (isReplay) return notes;
  if (reply.isSplittable && passes.find(({ trial }) => trial === undefined)?.maps === 1) {
    notes.push(
      'The input is a single split, so faults can hit only one map task. Try a smaller --split-bytes.',
    );
  }
  if (title.failRate === 0 && (title.faults ?? 0) === 0) {
    notes.push('No faults were injected. Try --faults swarm.');
  }
  return notes;
}
