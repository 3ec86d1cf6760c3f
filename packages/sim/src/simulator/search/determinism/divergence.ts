/**
 * Checks that a schedule is deterministic by running it twice, and locates the first event at which
 * the runs diverge. The cause can be in the user's code or in the simulator.
 */
import { formatSeconds } from '@lisping/core';
import { differsOnlyByDateClass, withOtherDateAndLocale } from '../../kernel/date-and-locale.ts';
import { findFirstDifference } from '../../kernel/first-difference.ts';
import type { SimulationOptions } from '../../run/options.ts';
import {
  recordRun,
  type RecordedStep,
  type Recording,
  type ScheduleToRecord,
} from './recording.ts';

/** The first difference between two runs of one schedule. */
export interface Divergence {
  /** The number of identical events before the difference. */
  readonly commonEvents: number;
  /** The differing event of each run, or `null` if the run had ended or was too long to keep. */
  readonly first: RecordedStep | null;
  readonly second: RecordedStep | null;
  /** True if the runs first differ in the result of a task, so the job is the cause. */
  readonly inUserCode: boolean;
}

/**
 * Runs a schedule twice and returns the first difference, or `null` if the runs are identical.
 *
 * To expose hidden dependencies, another schedule and pending microtasks run in between, and the
 * second run sees a different date and locale. `onRun` is called before each of the three runs.
 *
 * @example
 * const { resolved } = simulate(options);
 * const divergence = await checkDeterminism(options, resolved);
 * if (divergence !== null) console.error(describeDivergence(divergence).join('\n'));
 */
export async function checkDeterminism(
  options: SimulationOptions,
  schedule: ScheduleToRecord,
  onRun: (done: number, total: number) => void = () => {},
): Promise<Divergence | null> {
  const record = (): Recording => recordRun(options, schedule);
  onRun(0, 3);
  const first = record();
  onRun(1, 3);
  recordRun(options, { ...schedule, seed: `${schedule.seed} and another`, faults: [] });
  await Promise.resolve();
  onRun(2, 3);
  const second = withOtherDateAndLocale(record);
  const divergence = compareRuns(first, second);
  if (divergence === null) return null;
  const areEqual = (a: Recording, b: Recording): boolean => compareRuns(a, b) === null;
  return differsOnlyByDateClass(record, { plain: first, shifted: second }, areEqual)
    ? null
    : divergence;
}

/** Returns the first difference between two recorded runs, or `null` if they are identical. */
export function compareRuns(first: Recording, second: Recording): Divergence | null {
  const difference = findFirstDifference(first.digests, second.digests);
  if (difference === null && first.hash === second.hash) return null;
  const commonEvents = difference ?? first.digests.length;
  const one = first.steps[commonEvents] ?? null;
  const other = second.steps[commonEvents] ?? null;
  return {
    commonEvents,
    first: one,
    second: other,
    inUserCode: isExecution(one) && isExecution(other),
  };
}

function isExecution(step: RecordedStep | null): boolean {
  return step?.event.event === 'executed';
}

/** Formats a divergence as three lines: a heading, and the differing event of each run. */
export function describeDivergence({ first, second }: Divergence): readonly string[] {
  const excerpts = excerptsAtDifference(first?.output ?? '', second?.output ?? '');
  return [
    'The two runs diverge at this event:',
    `first   ${describeStep(first)}${excerpts === null ? '' : `  ${excerpts[0]}`}`,
    `second  ${describeStep(second)}${excerpts === null ? '' : `  ${excerpts[1]}`}`,
  ];
}

function describeStep(step: RecordedStep | null): string {
  if (step === null) return '(no further events recorded)';
  const { at, node, event, ...fields } = step.event;
  const details = Object.values(fields).filter(
    (value) => typeof value === 'string' && value !== '',
  );
  return `${formatSeconds(at, 6, 's')} ${node} ${event} ${details.join(' ')}`.trimEnd();
}

const EXCERPT_RADIUS = 24;

/** Returns an excerpt of each string around the first difference, or `null` if they are equal. */
function excerptsAtDifference(one: string, other: string): readonly [string, string] | null {
  if (one === other) return null;
  let offset = 0;
  while (offset < one.length && one[offset] === other[offset]) offset++;
  const excerpt = (text: string): string =>
    `…${text.slice(Math.max(0, offset - EXCERPT_RADIUS), offset + EXCERPT_RADIUS)}…`;
  return [excerpt(one), excerpt(other)];
}
