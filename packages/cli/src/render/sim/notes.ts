// The notes in the summary of `lisping sim`. They point out what the verdict alone would hide.
import { formatCount, plural } from '@lisping/core';
import type { SimReply } from '@lisping/sim-engine';
import { JOB_COST } from '../check/summary.ts';
import { escapeLine } from '../terminal/escape.ts';

export function simNotes(reply: SimReply, isReplay: boolean): string[] {
  const { forcedRestarts, cancelled, failedJobs, passes, verdict, schedules, inputShare } = reply;
  const inSchedules = (count: number): string =>
    schedules === 1 ? '' : ` in ${formatCount(count)} of ${formatCount(schedules)} schedules`;
  const subject = passes.length === 1 ? 'The job' : 'A pass';
  const hint = isReplay ? '' : ' For all of it, add --sample all.';

  const notes: string[] = [];
  if (inputShare < 1) {
    const part = `the start of each table was simulated, ${percent(inputShare)} in all`;
    notes.push(`A simulation holds its input in memory. Only ${part}.${hint}`);
  }
  if (forcedRestarts > 0) {
    notes.push(`Restarted ${plural(forcedRestarts, 'failed node')} so that the job could finish.`);
  }
  if (verdict !== 'passed') return notes;
  if (cancelled > 0) {
    notes.push(`${subject} was canceled${inSchedules(cancelled)} and wrote no output.`);
  }
  if (failedJobs > 0) {
    notes.push(`${subject} failed${inSchedules(failedJobs)}, as expected under these faults.`);
  }
  // A replay only repeats one recorded run, so notes on how thoroughly the job was tested do not
  // apply.
  return isReplay ? notes : [...notes, ...propertyNotes(reply), ...weakFaultNotes(reply)];
}

function propertyNotes({ checked, title }: SimReply): string[] {
  if (checked === undefined) return [];
  const notes: string[] = [];
  if (!checked.isWhole) {
    const { share } = checked;
    const part = share !== null && share < 1 ? `${percent(share)} of the input` : 'a sample';
    const cost = title.kind === 'job' ? `, which takes ${JOB_COST}` : '';
    notes.push(
      `The properties were tested on ${part}. To test every record, add --sample all${cost}.`,
    );
  } else if (checked.compared?.isWhole === false) {
    const { records, obstacle } = checked.compared;
    const advice = obstacle ?? 'To compare all, add --sample all';
    notes.push(
      `The run in reverse order was compared on only ${plural(records, 'record')}. ${escapeLine(advice)}.`,
    );
  }
  if (checked.sampleError !== undefined) {
    const error = escapeLine(checked.sampleError);
    notes.push(`Some properties may be untested, because the sample gave an error: ${error}`);
  }
  if (checked.unreached.length > 0) {
    const names = checked.unreached.map(({ name, where }) =>
      where === undefined ? `${name}()` : `${name}() at ${where.file}:${where.line}`,
    );
    notes.push(`The test of the properties gave no row to ${escapeLine(names.join(', '))}.`);
  }
  return notes;
}

function weakFaultNotes(reply: SimReply): string[] {
  const { title, passes, isSplittable, endedAttempts } = reply;
  const notes: string[] = [];
  // The driver has already made the splits of a dataset as small as it can.
  if (isSplittable && title.kind === 'job' && passes[0]?.maps === 1) {
    notes.push(
      'The input is a single split, so faults can hit only one map task. Try a smaller --split-bytes.',
    );
  }
  if (title.failRate === 0 && (title.faults ?? 0) === 0) {
    // The swarm cannot be combined with --latency.
    const flags = title.latency === null ? '--faults swarm' : '--fail-rate 0.5';
    notes.push(`No faults were injected. Try ${flags}.`);
  } else if (title.failRate > 0 && endedAttempts === 0) {
    notes.push(missedCrashesNote(reply));
  }
  return notes;
}

/**
 * Explains why no crash has ended an attempt. For a small program, it suggests a cluster whose two
 * slots per replica the tasks fill, and enough schedules that even a single replica will crash.
 */
function missedCrashesNote({ title, passes, schedules }: SimReply): string {
  const tasks = Math.max(1, ...passes.flatMap(({ maps, reduces }) => [maps, reduces]));
  // The primary spreads tasks over the replicas, so each task keeps at most one replica busy.
  if (tasks >= title.replicas / 2)
    return 'No crash hit a running attempt. Try more --schedules, or a higher --fail-rate.';
  const cause = `most of the ${formatCount(title.replicas)} replicas were idle: the program needs at most ${plural(tasks, 'task')} at a time`;
  const flags = `--replicas ${Math.ceil(tasks / 2)} --fail-rate 0.5 --schedules ${Math.max(10, schedules)}`;
  return `No crash hit a running attempt, because ${cause}. Try ${flags}.`;
}

function percent(share: number): string {
  return share < 0.01 ? 'less than 1%' : `${Math.floor(share * 100)}%`;
}
