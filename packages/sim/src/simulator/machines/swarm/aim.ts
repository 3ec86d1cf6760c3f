/**
 * Creates a fault that starts at an event of an earlier run, which is called its trigger. For
 * example, if `a` sent a vote to `b` at 2 s, the fault may cut `a->b` at that instant, or crash `a`
 * one microsecond later. A fault at a random time would rarely hit such a moment.
 */
import type { Microseconds } from '@lisping/core/protocol';
import { BASE_FAULT_KINDS, type BaseFault, type BaseFaultKind } from '../../faults/fault.ts';
import type { Choices } from '../../faults/choices.ts';
import { kindOf } from '../protocol.ts';
import { groupBySteps } from './steps.ts';
import { drawTimer, isAllowed, type System } from './system.ts';
import type { Trigger, TriggerLog } from './triggers.ts';

/** The kinds of fault that can affect each kind of event, with their relative frequencies. */
const WEIGHTS: Readonly<Record<Trigger['kind'], Partial<Record<BaseFaultKind, number>>>> = {
  message: {
    cut: 6,
    delay: 3,
    duplication: 5,
    hold: 2,
    loss: 1,
    reorder: 1,
    crash: 4,
    pause: 1,
    clock: 1,
    tie: 1,
  },
  write: { 'crash-at-write': 5, 'disk-full': 2, 'disk-slow': 2 },
  work: { slow: 2, pause: 1, crash: 1 },
  timer: { crash: 1, pause: 1, clock: 1, tie: 1 },
};

/** A fault of one microsecond affects only the messages or writes of one event. */
const ONE_EVENT: Microseconds = 1;
/** The longest fault, as a multiple of a timer. It outlasts several retries. */
const TIMERS_MAX = 10;
/**
 * The number of draws after which a system counts as having no event at which an allowed fault can
 * start.
 */
const DRAWS_MAX = 100;

/** Returns null if the run has no event at which an allowed fault can start. */
export function drawAimedFault(
  system: System,
  log: TriggerLog,
  choices: Choices,
): BaseFault | null {
  const steps = groupBySteps(log.triggers);
  for (let draw = 0; draw < DRAWS_MAX; draw++) {
    // A step is a group of like events, such as all heartbeats on one link. Drawing the step first
    // keeps frequent events from crowding out rare ones.
    const repetitions = choices.among(steps) ?? [];
    // The first repetition gets half of the draws, since it usually changes the state.
    const trigger = choices.pick(repetitions[0], choices.among(repetitions));
    if (trigger === undefined) return null;
    const kind = drawKind(trigger, choices);
    const fault = aimFault(kind, trigger, drawTimer(system, log, choices), choices);
    if (isAllowed(system, fault)) return fault;
  }
  return null;
}

function drawKind({ kind }: Trigger, choices: Choices): BaseFaultKind {
  const weighted = BASE_FAULT_KINDS.flatMap((each) =>
    Array<BaseFaultKind>(WEIGHTS[kind][each] ?? 0).fill(each),
  );
  return choices.among(weighted) ?? 'crash';
}

/** `timer` scales the fault's times. Disks survive, and crashed nodes restart. */
function aimFault(
  kind: BaseFaultKind,
  trigger: Trigger,
  timer: Microseconds,
  choices: Choices,
): BaseFault {
  const { at, node, peer } = trigger;
  const duration = (): Microseconds => drawDuration(timer, choices);
  const until = at + duration();
  // Here and below, a value that is listed twice is twice as likely.
  const link = choices.pick(
    `${node}->${peer}`,
    `${node}->${peer}`,
    `${node}<->${peer}`,
    `${node}->*`,
    `*->${peer}`,
    `${node}<->*`,
  );
  const message = kindOf(trigger.content);
  const selection = message !== null && choices.oneIn(2) ? { message } : {};
  switch (kind) {
    case 'cut':
      return { at, kind, target: link, until };
    case 'hold':
      return { at, kind, target: link, until, ...selection };
    case 'loss':
      return { at, kind, target: link, until, perMille: choices.pick(300, 700), ...selection };
    case 'delay':
      return { at, kind, target: link, until, perMille: 1000, by: duration() };
    case 'duplication': {
      // Duplicates block nothing, so they can affect all links without hiding what another fault
      // does.
      const fault = { at, kind, target: choices.pick(link, '*->*'), until, perMille: 1000 };
      return choices.pick<BaseFault>(fault, { ...fault, by: duration() });
    }
    case 'reorder':
      return { at, kind, target: link, until, by: duration() };
    case 'crash': {
      // Either the node crashes right after the event, or its peer crashes before it can react.
      const disk = choices.pick('kept', 'unsynced-lost', 'torn');
      return { at: at + 1, kind, target: choices.pick(node, node, peer), disk, until: until + 1 };
    }
    case 'crash-at-write': {
      const when = choices.pick('before', 'torn', 'after');
      return { at, kind, target: node, until: at + timer, write: 1, when, down: duration() };
    }
    case 'pause':
      // The sender has already acted, so the recipient pauses.
      return { at, kind, target: peer, until };
    case 'slow':
      return { at, kind, target: node, until, factor: choices.pick(2, 10) };
    case 'clock': {
      const offset = choices.pick(duration(), -duration(), choices.below(86_400_000_000));
      return { at, kind, target: node, until, offset, drift: choices.pick(0, 250, -250) };
    }
    case 'disk-full':
      return { at, kind, target: node, until };
    case 'disk-slow':
      return { at, kind, target: node, until, factor: choices.pick(3, 30, 600) };
    case 'tie': {
      const grain = choices.pick(100, 1_000, 10_000, 100_000);
      return { at, kind, target: '*', until, grain, prefer: choices.pick('last', 'shuffled') };
    }
  }
}

/**
 * Returns a duration at one of four scales: one event, any order of magnitude below a timer, about
 * a timer, or several timers.
 */
function drawDuration(timer: Microseconds, choices: Choices): Microseconds {
  const belowTimer = choices.below(Math.floor(timer / 2 ** choices.below(12))) + 1;
  const nearTimer = Math.max(1, timer + choices.pick(-belowTimer, belowTimer));
  const long = choices.between(timer, TIMERS_MAX * timer);
  return choices.pick(ONE_EVENT, belowTimer, nearTimer, long);
}
