/**
 * Draws storms: schedules with dozens of faults at random times, which keep a system in recovery.
 *
 * A storm with every kind of fault would mostly stop the system, and a system that does nothing
 * violates nothing. So each storm has a random subset of the ingredients, each with its own random
 * strength. One storm may have only quick restarts and slow disks, and the next only partitions.
 * See A. Groce et al., "Swarm Testing", ISSTA 2012.
 */
import type { Microseconds } from '@lisping/core/protocol';
import type { Choices } from '../../faults/choices.ts';
import { drawCompoundFault } from '../../faults/compound.ts';
import type { BaseFault } from '../../faults/fault.ts';
import { joinLink } from '../../faults/target.ts';
import { kindOf } from '../protocol.ts';
import { drawTimer, isAllowed, type System } from './system.ts';
import type { TriggerLog } from './triggers.ts';

/** The runs from which a storm learns. */
interface Runs {
  /** The run without faults gives the scale of all times. */
  readonly faultless: TriggerLog;
  /** A run with faults gives the kinds of message, including those that only a recovery sends. */
  readonly latest: TriggerLog;
}

/** What the ingredients of one storm share. */
interface Storm {
  readonly system: System;
  readonly runs: Runs;
  readonly choices: Choices;
  /**
   * The nodes that the option `spare` does not exempt from faults, or all nodes if it lists every
   * one.
   */
  readonly servers: readonly string[];
  /**
   * The length of a timeout that the system may have. The lengths of the faults are scaled by it.
   */
  readonly timer: Microseconds;
  /** No fault begins later. */
  readonly end: Microseconds;
}

interface Interval {
  readonly at: Microseconds;
  readonly until: Microseconds;
}

/** The ingredients, each with the percentage of storms that have it. */
const INGREDIENTS: readonly (readonly [draw: (storm: Storm) => BaseFault[], percent: number])[] = [
  [lossyNetwork, 20],
  [duplicatingNetwork, 40],
  [reorderingNetwork, 30],
  [lateMessages, 30],
  [slowDisks, 50],
  [crashes, 40],
  [crashesAtWrites, 40],
  [partitions, 60],
  [brokenLinks, 25],
  [blockedMessages, 50],
  [nodeFailure, 25],
  [clockJumps, 30],
];

/** The most faults of one ingredient that come and go. */
const OUTAGES_MAX = 30;

export function drawStorm(system: System, runs: Runs, choices: Choices): BaseFault[] {
  const { nodes, spare, duration } = system;
  const unspared = nodes.filter((node) => !spare.includes(node));
  const servers = unspared.length === 0 ? nodes : unspared;
  const timer = drawTimer(system, runs.faultless, choices);
  // Faults prolong the work, so the storm outlasts the busy part of the run without them.
  const end = Math.min(duration, runs.faultless.busyUntil + choices.pick(3, 10, 30) * timer);
  const storm = { system, runs, choices, servers, timer, end };
  const drawn = INGREDIENTS.flatMap(([draw, percent]) =>
    choices.below(100) < percent ? draw : [],
  );
  // Partitions and blocked messages last throughout, so they would hide what a compound fault does.
  if (!drawn.includes(partitions) && !drawn.includes(blockedMessages)) drawn.push(compoundFaults);
  return drawn.flatMap((draw) => draw(storm)).filter((fault) => isAllowed(system, fault));
}

// ------------------------------------------------------------------ faults that last throughout

function everywhere({ end }: Storm): Interval & { readonly target: string } {
  return { at: 0, until: end, target: '*->*' };
}

function lossyNetwork(storm: Storm): BaseFault[] {
  return [{ ...everywhere(storm), kind: 'loss', perMille: storm.choices.between(10, 400) }];
}

function duplicatingNetwork(storm: Storm): BaseFault[] {
  return [{ ...everywhere(storm), kind: 'duplication', perMille: storm.choices.between(10, 500) }];
}

function reorderingNetwork(storm: Storm): BaseFault[] {
  return [{ ...everywhere(storm), kind: 'reorder', by: drawScale(storm) }];
}

/** Some messages arrive after their sender has timed out and tried again. */
function lateMessages(storm: Storm): BaseFault[] {
  const { choices, timer } = storm;
  const by = choices.between(Math.ceil(timer / 2), 2 * timer);
  return [{ ...everywhere(storm), kind: 'delay', perMille: choices.between(50, 500), by }];
}

/** A write takes up to about half a timer, so that other faults can occur in the middle of it. */
function slowDisks({ system, servers, choices, timer, end }: Storm): BaseFault[] {
  const factorMax = Math.max(2, Math.floor(timer / 2 / Math.max(1, system.diskLatency)));
  return servers
    .filter(() => !choices.oneIn(3))
    .map((target) => ({
      at: 0,
      until: end,
      kind: 'disk-slow',
      target,
      factor: choices.between(2, factorMax),
    }));
}

// ------------------------------------------------------------------ faults that come and go

function crashes(storm: Storm): BaseFault[] {
  const { choices } = storm;
  return drawOutages(storm).map((outage) => ({
    ...outage,
    kind: 'crash',
    disk: choices.pick('unsynced-lost', 'unsynced-lost', 'torn', 'kept'),
  }));
}

function crashesAtWrites(storm: Storm): BaseFault[] {
  const { choices, timer } = storm;
  return drawOutages(storm).map(({ at, until, target }) => {
    const when = choices.pick('before', 'torn', 'after');
    return {
      at,
      until: at + timer,
      kind: 'crash-at-write',
      target,
      write: 1,
      when,
      down: until - at,
    };
  });
}

/** Pauses, slow computation or full disks. */
function nodeFailure(storm: Storm): BaseFault[] {
  const { choices } = storm;
  const kind = choices.pick('pause', 'pause', 'slow', 'disk-full');
  return drawOutages(storm).map((outage) => {
    if (kind === 'slow') return { ...outage, kind, factor: choices.pick(2, 10) };
    return { ...outage, kind };
  });
}

/**
 * Clocks jump in both directions, often past a deadline. A lease then ends on one node while its
 * holder still works. A clock is paused for as long as it has jumped back, so a backward jump is
 * no longer than its outage. Dozens of far ones would postpone the healing by minutes.
 */
function clockJumps(storm: Storm): BaseFault[] {
  const { system, choices, timer } = storm;
  const farthest = choices.pick(timer, system.duration, system.timerMax);
  return drawOutages(storm).map((outage) => ({
    ...outage,
    kind: 'clock',
    offset: Math.max(outage.at - outage.until, choices.between(-farthest, farthest)),
    drift: 0,
  }));
}

function brokenLinks(storm: Storm): BaseFault[] {
  const { system, choices } = storm;
  const kind = choices.pick('cut', 'hold');
  return drawOutages(storm).map(({ at, until, target: node }) => {
    const peer = choices.among(system.nodes.filter((other) => other !== node)) ?? '*';
    const target = choices.pick(
      `${node}->${peer}`,
      `${node}<->${peer}`,
      `${node}->*`,
      `*->${node}`,
    );
    return { at, until, kind, target };
  });
}

/** One partition after another, each long enough for a side to time out and go on alone. */
function partitions(storm: Storm): BaseFault[] {
  const { choices, timer } = storm;
  const kind = choices.pick('cut', 'cut', 'hold');
  const phases = drawPhases(storm, choices.pick(2, 4, 6) * timer, drawScale(storm));
  return phases.flatMap((phase) => {
    const target = drawGroups(storm);
    return target === null ? [] : [{ ...phase, kind, target }];
  });
}

/** One compound fault after another, each long enough for the other nodes to time out. */
function compoundFaults(storm: Storm): BaseFault[] {
  const { system, servers, choices, timer } = storm;
  return drawPhases(storm, choices.pick(4, 8, 16) * timer, drawScale(storm)).flatMap((phase) => {
    const target = choices.among(servers) ?? '';
    const peers = system.nodes.filter((node) => node !== target);
    return drawCompoundFault({ ...phase, target }, peers, choices);
  });
}

/**
 * Returns the link between two groups, such as `a,x<->b,c`, or null if a group is empty. A node in
 * neither group reaches both. That lets a client talk to an old leader and to a new one.
 */
function drawGroups({ system, servers, choices }: Storm): string | null {
  const isolated = choices.among(servers);
  const splitsClients = choices.oneIn(2);
  const groups = { left: Array<string>(), right: Array<string>(), both: Array<string>() };
  for (const node of system.nodes) {
    if (node === isolated) groups.left.push(node);
    else if (servers.includes(node))
      groups[choices.oneIn(3) ? choices.pick('left', 'both') : 'right'].push(node);
    else if (splitsClients) groups[choices.pick('left', 'right', 'both')].push(node);
  }
  return groups.right.length === 0 ? null : joinLink({ ...groups, arrow: '<->' });
}

/**
 * One kind of message rarely gets through, while the others do. So one step of the protocol is left
 * half done again and again.
 */
function blockedMessages(storm: Storm): BaseFault[] {
  const { choices, timer } = storm;
  const sent = storm.runs.latest.triggers.filter(({ kind }) => kind === 'message');
  const kinds = sent.map(({ content }) => kindOf(content));
  // Half of the draws favor frequent kinds, and half treat all alike.
  const message = choices.among(choices.pick(kinds, [...new Set(kinds)])) ?? null;
  if (message === null) return [];
  if (choices.oneIn(2))
    return [{ ...everywhere(storm), kind: 'loss', message, perMille: choices.between(600, 950) }];
  const senders = sent.filter((_, index) => kinds[index] === message).map(({ node }) => node);
  const longest = choices.pick(2, 4) * timer;
  const gap = drawScale(storm) / 4;
  // Roles change under faults, so any server may come to send this kind.
  return [...new Set([...storm.servers, ...senders])].flatMap((sender) =>
    drawPhases(storm, longest, Math.ceil(gap)).map((phase) => ({
      ...phase,
      kind: 'hold',
      target: `${sender}->*`,
      message,
    })),
  );
}

// ------------------------------------------------------------------ times

/** From two timers down to a sixteenth of one. */
function drawScale({ timer, choices }: Storm): Microseconds {
  return Math.ceil((2 * timer) / 2 ** choices.below(6));
}

/** Returns intervals at random times, which may overlap, each with a server. */
function drawOutages(storm: Storm): (Interval & { readonly target: string })[] {
  const { choices, servers, end } = storm;
  const longest = drawScale(storm);
  return Array.from({ length: choices.between(1, OUTAGES_MAX) }, () => {
    const at = choices.below(end);
    return { at, until: at + choices.between(1, longest), target: choices.among(servers) ?? '' };
  });
}

/** Returns intervals that follow each other with gaps in between. */
function drawPhases(
  { choices, end }: Storm,
  longest: Microseconds,
  gapMax: Microseconds,
): Interval[] {
  const phases: Interval[] = [];
  let at = choices.below(Math.floor(end / 3));
  while (at < end && phases.length < OUTAGES_MAX) {
    const until = at + choices.between(Math.ceil(longest / 4), longest);
    phases.push({ at, until });
    at = until + choices.between(1, gapMax);
  }
  return phases;
}
