// The notes in the summary of `lisping sim`. They point out what the verdict alone would hide.
import { formatCount, plural, type ErrorCode } from '@lisping/core';
import type { SimReply } from '@lisping/sim/engine';
import { JOB_COST } from '../check/summary.ts';
import { escapeLine } from '../terminal/escape.ts';

/** The fault behind each error with which a job may fail in a schedule that passes. */
const FATAL_FAULTS: Partial<Record<ErrorCode, string>> = {
  LISPING_E_TASK_FAILED: 'a task was made to throw in every attempt',
  LISPING_E_TASK_STUCK: 'a task was made to hang in every attempt',
  LISPING_E_TASK_DIED: 'a task was made to crash in every attempt',
  LISPING_E_DISK_FULL: 'a disk or the output store was full',
  LISPING_E_SHUFFLE_STALLED: 'the replicas could not reach each other for the shuffle',
  LISPING_E_NONDETERMINISTIC_MAP: 'a map task was made to give other output when it was rerun',
  LISPING_E_JOB_EXPIRED: 'the client was away until the primary had forgotten the job',
  LISPING_E_INPUT_MISSING: 'the input was removed',
  LISPING_E_OUTPUT_DELETED: 'the output directory was deleted',
  LISPING_E_OUTPUT_EXISTS: 'the output directory was created before the job',
  LISPING_E_OUTPUT_TAKEN: 'another job wrote a part of the output',
};

export function simNotes(reply: SimReply, isReplay: boolean): string[] {
  const { forcedRestarts, cancelled, verdict, schedules, inputShare } = reply;
  const inSchedules = (count: number): string =>
    schedules === 1 ? '' : ` in ${formatCount(count)} of ${formatCount(schedules)} schedules`;
  const isOnePass = reply.title.passes.length === 1;
  const subject = isOnePass ? 'The job' : 'A pass';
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
  for (const { pass: index, count, schedule, error } of reply.expectedFailures ?? []) {
    const name = escapeLine(reply.title.passes[index]?.job ?? '');
    const failed = isOnePass ? 'The job' : `Pass ${index + 1} (${name})`;
    const fault = FATAL_FAULTS[error.code] ?? `a fault that ends in "${escapeLine(error.message)}"`;
    const where = schedules === 1 ? '' : ` in schedule ${formatCount(schedule)}`;
    notes.push(`${failed} failed as expected${inSchedules(count)}. The fault${where}: ${fault}.`);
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
