/** Creates a fault that starts at an event of a run. */
import type { Microseconds } from '@lisping/protocol';
import type { BaseFault, BaseFaultKind } from '../../faults/fault.ts';
import type { Choices } from '../../faults/choices.ts';
import type { Trigger } from './triggers.ts';

/** The kinds of fault that can affect each kind of event, with their relative frequencies. */
export const WEIGHTS: Readonly<Record<Trigger['kind'], Partial<Record<BaseFaultKind, number>>>> = {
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
/** Stands in for the timers of a system that sets none. */
const DEFAULT_TIMER = 1_000_000;
/** The longest fault, as a multiple of a timer. It outlasts several retries. */
const TIMERS_MAX = 10;

/** `timers` are the durations of the system's timers. Disks survive, and crashed nodes restart. */
export function aimFault(
  kind: BaseFaultKind,
  trigger: Trigger,
  timers: readonly Microseconds[],
  choices: Choices,
): BaseFault {
  const { at, node, peer } = trigger;
  const timer = Math.max(1, choices.among(timers) ?? DEFAULT_TIMER);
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
  switch (kind) {
    case 'cut':
    case 'hold':
      return { at, kind, target: link, until };
    case 'loss':
      return { at, kind, target: link, until, perMille: choices.pick(300, 700) };
    case 'delay':
      return { at, kind, target: link, until, perMille: 1000, by: duration() };
    case 'duplication': {
      // Duplicates block nothing, so they can affect all links without hiding what another fault does.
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

/** Returns a duration at one of four scales: one event, any order of magnitude below a timer, about a timer, or several timers. */
function drawDuration(timer: Microseconds, choices: Choices): Microseconds {
  const belowTimer = choices.below(Math.floor(timer / 2 ** choices.below(12))) + 1;
  const nearTimer = Math.max(1, timer + choices.pick(-belowTimer, belowTimer));
  const long = choices.between(timer, TIMERS_MAX * timer);
  return choices.pick(ONE_EVENT, belowTimer, nearTimer, long);
}
