/**
 * Makes task reports race. The primary kills a losing attempt within a heartbeat, and a commit
 * takes milliseconds, so two reports of one task rarely meet by chance.
 *
 * A race has two steps. One replica falls behind, so that the primary runs its tasks a second time.
 * Then the network holds the reports until both attempts have ended, and releases them together.
 */
import type { Microseconds } from '@lisping/core/protocol';
import type { FaultDraws, SwarmOptions } from '../../cluster/faults/draws.ts';
import type { Fault } from '../../cluster/faults/fault.ts';
import { taskKindOf, type InjectionPoint } from '../../cluster/faults/injection-point.ts';

/** An attempt that a preliminary run has shown, and the time at which its user code can start. */
interface Attempt {
  readonly replica: string;
  readonly task: string;
  readonly at: Microseconds;
}

/** A fault that makes an attempt fall behind, and the time from which reports must be held. */
interface Setback {
  readonly fault: Fault;
  readonly holdFrom: Microseconds;
}

type TaskKind = 'map' | 'reduce';
/**
 * Runs the job under the given faults, and returns its events, so that further faults can be timed
 * by them.
 */
type TrialRun = SwarmOptions['injectionPoints'];

/** Long enough for the primary to expire a replica, and for another attempt to run. */
const HOLD_TIME: Microseconds = 16_000_000;

/**
 * Returns the faults of one race between maps and one between reduces, which commit differently.
 *
 * @param others The other faults of the schedule. The races are aimed at the run that has them.
 */
export function raceReports(
  draws: FaultDraws,
  { replicas, reduces, injectionPoints }: SwarmOptions,
  others: readonly Fault[],
): readonly Fault[] {
  if (replicas === 1) return [];
  const maps = race(draws, 'map', (faults) => injectionPoints([...others, ...faults]));
  if (reduces === 0) return maps;
  const trial: TrialRun = (faults) => injectionPoints([...others, ...maps, ...faults]);
  return [...maps, ...race(draws, 'reduce', trial)];
}

/** Returns no faults if the chosen attempt cannot be made to fall behind. */
function race(draws: FaultDraws, kind: TaskKind, baseline: TrialRun): readonly Fault[] {
  const attempt = pickAttempt(draws, kind, baseline([]));
  if (attempt === null) return [];
  // Make the attempt fail in three of five races. The replica's other attempts race too, and cover
  // success.
  const failures = draws.below(5) < 3 ? [fail(draws, attempt)] : [];
  const trial: TrialRun = (faults) => baseline([...failures, ...faults]);
  const setback =
    (draws.oneIn(5) ? null : straggle(draws, attempt, trial)) ?? expire(draws, attempt, trial);
  if (setback === null) return [];
  return [...failures, setback.fault, ...holdReports(draws, attempt, setback.holdFrom)];
}

/** Picks an attempt that runs until it sends a report. */
function pickAttempt(
  draws: FaultDraws,
  kind: TaskKind,
  points: readonly InjectionPoint[],
): Attempt | null {
  const report = draws.among(
    points.filter((point) => point.kind === 'report' && taskKindOf(point.task) === kind),
  );
  if (report === undefined || report.task === null) return null;
  const { node: replica, task } = report;
  // A reduce waits for the maps after it has been assigned.
  const start = points.findLast(
    (point) =>
      point.at < report.at &&
      ((point.kind === 'assign' && point.task === task && point.peer === replica) ||
        (point.kind === 'map-committed' && kind === 'reduce')),
  );
  return start === undefined ? null : { replica, task, at: start.at };
}

function fail(draws: FaultDraws, { replica, task, at }: Attempt): Fault {
  const fault = { at, kind: 'task', target: replica, until: at + HOLD_TIME, task } as const;
  return draws.pick<Fault>(
    { ...fault, effect: 'throws' },
    { ...fault, effect: 'killed', record: draws.pick(null, 0) },
  );
}

/** Slows the replica until the task gets a speculative attempt. Both attempts stay live. */
function straggle(
  draws: FaultDraws,
  { replica, task, at }: Attempt,
  trial: TrialRun,
): Setback | null {
  const until = at + 2 * draws.wholeRun();
  const slow = { at, kind: 'slow', target: replica, until, factor: 20 } as const;
  const second = trial([slow]).find(
    (point) =>
      point.kind === 'assign' && point.task === task && point.at > at && point.peer !== replica,
  );
  if (second === undefined) return null;
  return { fault: { ...slow, until: second.at }, holdFrom: second.at };
}

/**
 * Cuts the replica off just after it has sent the report, so that the primary revokes the attempt.
 */
function expire(
  draws: FaultDraws,
  { replica, task, at }: Attempt,
  trial: TrialRun,
): Setback | null {
  const report = trial([]).find(
    (point) =>
      point.kind === 'report' && point.task === task && point.at > at && point.node === replica,
  );
  if (report === undefined) return null;
  const cutAt = report.at + 1;
  const until = cutAt + draws.pastExpiry();
  return {
    fault: { at: cutAt, kind: 'cut', target: `${replica}->primary`, until },
    holdFrom: report.at - 1,
  };
}

/** Holds all reports. Those of the attempt's replica arrive with the others, or soon after them. */
function holdReports(draws: FaultDraws, { replica }: Attempt, at: Microseconds): readonly Fault[] {
  const until = at + HOLD_TIME;
  const all = { at, kind: 'hold', target: '*->primary', until, message: 'report' } as const;
  if (draws.oneIn(8)) return [all];
  // A journal write takes up to 3 ms, and a job ends soon after its last commit.
  const duringCommit = draws.between(1, 1_000);
  const afterCommit = draws.between(5_000, draws.pick(12_000, 12_000, 1_000_000));
  const lag = draws.pick(duringCommit, afterCommit);
  return [all, { ...all, target: `${replica}->primary`, until: until + lag }];
}
