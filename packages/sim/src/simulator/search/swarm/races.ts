/**
 * Makes task reports race. The primary kills a losing attempt within a heartbeat, and a commit
 * takes milliseconds, so two reports of one task rarely meet by chance.
 *
 * A race has two steps. One replica falls behind, so that the primary runs its tasks a second time.
 * Then the network holds the reports until both attempts have ended, and releases them together.
 *
 * One trial run aims both. It stops at each event that a fault must follow, and goes on with that
 * fault added. A fault whose end depends on a later event gets a distant one at first.
 */
import type { Microseconds } from '@lisping/core/protocol';
import type { FaultDraws, SwarmOptions } from '../../cluster/faults/draws.ts';
import type { Fault, TaskFault } from '../../cluster/faults/fault.ts';
import type {
  InjectionPoint,
  StartTrialRun,
  TrialRun,
} from '../../cluster/faults/injection-point.ts';
import { NEVER } from '../../cluster/knobs.ts';

type HoldFault = Extract<Fault, { kind: 'hold' }>;

/** Long enough for the primary to expire a replica, and for another attempt to run. */
const HOLD_TIME: Microseconds = 16_000_000;
/** The end of a fault whose real end is not known yet: one day. */
const OPEN_END: Microseconds = 86_400_000_000;

/**
 * Returns the faults of one race between maps and one between reduces, which commit differently.
 *
 * @param others The other faults of the schedule. The races are aimed at the run that has them.
 */
export function raceReports(
  draws: FaultDraws,
  { replicas, maps, reduces, makespan, timing }: SwarmOptions,
  others: readonly Fault[],
  startTrialRun: StartTrialRun,
): readonly Fault[] {
  if (replicas === 1) return [];
  // Healing would end the races' faults, so it must wait until they have all been aimed.
  const trial = startTrialRun(others, 10 * makespan);
  const speculates = timing.speculationDelay < NEVER;
  const faults = race(draws, trial, `map-${draws.below(maps)}`, speculates);
  if (reduces === 0) return faults;
  return [...faults, ...race(draws, trial, `reduce-${draws.below(reduces)}`, speculates)];
}

/** Makes the next attempt of a task race. Returns no faults if the jobs end before it can. */
function race(draws: FaultDraws, trial: TrialRun, task: string, speculates: boolean): Fault[] {
  // Make the attempt fail in three of five races. The replica's other attempts race too, and cover
  // success.
  const failure = draws.below(5) < 3 ? drawFailure(draws, task, trial.now + 1) : null;
  if (failure !== null) trial.add(failure);
  const start = trial.runTo((point) => point.kind === 'start' && point.task === task);
  if (start === undefined) return [];
  const { node: replica } = start;
  const at = trial.now + 1;
  const faults: Fault[] = [];
  if (failure !== null) {
    trial.end(failure, at);
    // A task fault affects the attempts that start while it is active.
    faults.push({ ...failure, target: replica, at: start.at - 1, until: at });
  }

  // The replica slows down until the task gets a speculative attempt. If its report comes first,
  // it is cut off instead, so that the primary revokes the attempt.
  const ownHold = holdReports(replica, at, OPEN_END);
  const slow = { at, kind: 'slow', target: replica, until: OPEN_END, factor: 20 } as const;
  const isSlow = speculates && !draws.oneIn(5);
  trial.add(ownHold);
  if (isSlow) trial.add(slow);
  const isOvertaken = ({ kind, peer }: InjectionPoint): boolean =>
    kind === 'assign' && peer !== replica;
  const next = trial.runTo(
    (point) =>
      point.task === task &&
      (isOvertaken(point) || (point.kind === 'report' && point.node === replica)),
  );
  if (next === undefined) return [];
  const holdFrom = trial.now + 1;
  if (isSlow) {
    trial.end(slow, holdFrom);
    faults.push({ ...slow, until: holdFrom });
  }
  const holdUntil = holdFrom + HOLD_TIME;
  const ownUntil = holdUntil + drawLag(draws);
  trial.end(ownHold, ownUntil);
  const later: Fault[] = [holdReports('*', holdFrom, holdUntil)];
  if (!isOvertaken(next)) {
    const until = holdFrom + draws.pastExpiry();
    later.push({ at: holdFrom, kind: 'cut', target: `${replica}->primary`, until });
  }
  for (const fault of later) trial.add(fault);
  return [...faults, { ...ownHold, until: ownUntil }, ...later];
}

/** Fails the task on whichever replica starts it. */
function drawFailure(draws: FaultDraws, task: string, at: Microseconds): TaskFault {
  const fault = { at, kind: 'task', target: '*', until: OPEN_END, task } as const;
  return draws.pick<TaskFault>(
    { ...fault, effect: 'throws' },
    { ...fault, effect: 'killed', record: draws.pick(null, 0) },
  );
}

function holdReports(from: string, at: Microseconds, until: Microseconds): HoldFault {
  return { at, kind: 'hold', target: `${from}->primary`, until, message: 'report' };
}

/** Draws how long after the other reports those of the attempt's replica arrive. */
function drawLag(draws: FaultDraws): Microseconds {
  if (draws.oneIn(8)) return 0;
  // A journal write takes up to 3 ms, and a job ends soon after its last commit.
  const duringCommit = draws.between(1, 1_000);
  const afterCommit = draws.between(5_000, draws.pick(12_000, 12_000, 1_000_000));
  return draws.pick(duringCommit, afterCommit);
}
