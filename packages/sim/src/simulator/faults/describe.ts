/** Describes the base faults in words, for timelines and reports. */
import { formatSeconds } from '@lisping/core';
import type { Microseconds } from '@lisping/core/protocol';
import type { DelayFault, DuplicationFault, HoldFault, LossFault } from '../kernel/link-faults.ts';
import { isLinkKind, type BaseFault, type BaseFaultKind, type FaultRecord } from './fault.ts';

/** The name under which a timeline shows the fault: a node, `network` or `all nodes`. */
export function faultLocation(fault: FaultRecord): string {
  if (isLinkKind(fault.kind)) return 'network';
  return fault.target === '*' ? 'all nodes' : fault.target;
}

const DISK_TEXT = {
  kept: '',
  wiped: ' and loses its disk',
  'unsynced-lost': ' and loses unsynced writes',
  torn: ' with a torn write',
} as const;

const WHEN_TEXT = { before: 'before', torn: 'during', after: 'right after' } as const;

/** What happens when the fault is injected. The subject is its {@link faultLocation}. */
export function baseFaultText(fault: BaseFault): string {
  switch (fault.kind) {
    case 'crash':
      return `${crashes(fault.until)}${DISK_TEXT[fault.disk]}`;
    case 'crash-at-write':
      return `${crashes(fault.down)} ${WHEN_TEXT[fault.when]} ${nthWrite(fault.write)} since ${formatSeconds(fault.at)}`;
    case 'pause':
      return `pauses for ${formatSeconds(fault.until - fault.at)}`;
    case 'slow':
      return `runs ${fault.factor} times slower`;
    case 'clock': {
      const jump = `clock jumps by ${formatSeconds(fault.offset)}`;
      return fault.drift === 0 ? jump : `${jump} and drifts by ${fault.drift} ppm`;
    }
    case 'cut':
      return `✂ ${formatLink(fault.target)}`;
    case 'loss':
      return `drops ${formatPackets(fault)}`;
    case 'duplication':
      return `duplicates ${formatPackets(fault)}`;
    case 'delay':
      return `delays ${formatPackets(fault)} by ${formatSeconds(fault.by)}`;
    case 'reorder':
      return `reorders ${formatLink(fault.target)} within ${formatSeconds(fault.by)}`;
    case 'hold':
      return `holds ${formatTraffic(fault)}`;
    case 'disk-full':
      return 'disk is full';
    case 'disk-slow':
      return `disk is ${fault.factor} times slower`;
    case 'tie': {
      const order = fault.prefer === 'last' ? 'reversed' : 'shuffled';
      return `events within ${formatSeconds(fault.grain)} of each other are ${order}`;
    }
  }
}

const END_TEXT: Readonly<Partial<Record<BaseFaultKind, string>>> = {
  pause: 'resumes',
  slow: 'runs at normal speed again',
  clock: 'clock stops drifting',
  'disk-full': 'disk has free space again',
  'disk-slow': 'disk runs at normal speed again',
  tie: 'event order is back to normal',
};

/**
 * What happens when the fault ends. Null for a crash, because the restart is its own event, and for
 * a jump of a clock, which remains.
 */
export function baseFaultEndText(fault: BaseFault): string | null {
  if (fault.kind === 'clock' && fault.drift === 0) return null;
  if (isLinkKind(fault.kind)) return `heals ${formatLink(fault.target)}`;
  return END_TEXT[fault.kind] ?? null;
}

function nthWrite(n: number): string {
  return n === 1 ? 'its first write' : `write ${n}`;
}

function crashes(restart: Microseconds | null): string {
  return restart === null ? 'crashes permanently' : 'crashes';
}

/** `20% of a ⇢ b`, `the next packet a ⇢ b` or `packet 3 of a ⇢ b`. */
function formatPackets(fault: LossFault | DuplicationFault | DelayFault): string {
  const link = formatTraffic(fault);
  if (fault.packet === undefined) return `${fault.perMille / 10}% of ${link}`;
  return fault.packet === 1 ? `the next packet ${link}` : `packet ${fault.packet} of ${link}`;
}

/** `a ⇢ b`, or `vote messages a ⇢ b` for a fault that affects one kind of message. */
function formatTraffic({ target, message }: Pick<HoldFault, 'target' | 'message'>): string {
  const link = formatLink(target);
  return message === undefined ? link : `${message} messages ${link}`;
}

function formatLink(target: string): string {
  return target.replace('<->', ' ⇹ ').replace('->', ' ⇢ ').replaceAll('*', 'all nodes');
}
