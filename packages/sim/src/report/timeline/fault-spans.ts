// Derives from a trace when each fault was injected and when it healed.
import type { Microseconds } from '@lisping/core/protocol';
import type { Fault, TraceEvent } from '@lisping/sim';

export interface FaultSpan {
  readonly fault: Fault;
  readonly at: Microseconds;
  /** `null` for an instantaneous fault. */
  readonly until: Microseconds | null;
}

/** Returns the faults in injection order. A fault that never heals ends with the run. */
export function faultSpans(events: readonly TraceEvent[]): FaultSpan[] {
  const spans: Span[] = [];
  const active = new Map<string, Span[]>();
  const permanent: Span[] = [];
  for (const event of events) {
    if (event.event === 'fault') {
      const { fault, at } = event;
      const span: Span = { fault, at, until: null };
      spans.push(span);
      if (!('until' in fault)) continue;
      if (fault.until === null) permanent.push(span);
      else active.set(keyOf(fault), [...(active.get(keyOf(fault)) ?? []), span]);
    } else if (event.event === 'repaired') {
      const span = active.get(keyOf(event.fault))?.shift();
      if (span !== undefined) span.until = event.at;
    } else if (event.event === 'started') {
      // The simulator may restart even a node whose crash was permanent.
      const span = permanent.find(
        ({ fault, until }) => until === null && fault.target === event.node,
      );
      if (span !== undefined) span.until = event.at;
    }
  }
  const end = events.at(-1)?.at ?? 0;
  for (const span of [...active.values()].flat().concat(permanent)) span.until ??= end;
  return spans;
}

interface Span extends FaultSpan {
  until: Microseconds | null;
}

function keyOf(fault: Fault): string {
  return JSON.stringify(fault);
}

/** Parses a link such as `replica-7<->*`. Returns `null` for a fault that targets a node. */
export function linkOf({ target }: Fault): { from: string; to: string } | null {
  const match = /^(.+?)(?:<->|->)(.+)$/.exec(target);
  if (match === null) return null;
  const [, from = '', to = ''] = match;
  return { from, to };
}

/** Formats a fault's parameters, such as `disk wiped` or `factor 10`. */
export function faultDetail(fault: Fault): string {
  return Object.entries(fault)
    .filter(([name]) => name !== 'kind' && name !== 'target' && name !== 'at' && name !== 'until')
    .map(([name, value]) => `${name} ${String(value)}`)
    .join(', ');
}
