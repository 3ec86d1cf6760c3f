// Pairs each `sent` event with its `delivered` or `undelivered` event. Packets have no ids, so
// identical packets on one link are paired in FIFO order. A mismatch between them is not visible.
import type { TraceEvent } from '@lisping/sim';

/** Returns, for each event, the index of its counterpart, or -1 (for example for a lost packet). */
export function arrowEnds(events: readonly TraceEvent[]): Int32Array {
  const ends = new Int32Array(events.length).fill(-1);
  const inFlight = new Map<string, Flight>();
  events.forEach((event, index) => {
    if (event.event === 'sent') {
      if (event.fate === 'lost' || event.fate === 'cut') return;
      const key = `${event.node}>${event.to} ${event.message} ${event.subject} ${event.detail}`;
      const flight = inFlight.get(key);
      if (flight === undefined) inFlight.set(key, { sends: [index], arrived: 0 });
      else flight.sends.push(index);
    } else if (event.event === 'delivered' || event.event === 'undelivered') {
      const key = `${event.from}>${event.node} ${event.message} ${event.subject} ${event.detail}`;
      const flight = inFlight.get(key);
      const start = flight?.sends[flight.arrived];
      if (flight === undefined || start === undefined) return;
      flight.arrived++;
      ends[start] = index;
      ends[index] = start;
    }
  });
  return ends;
}

interface Flight {
  readonly sends: number[];
  /** How many of `sends` have arrived. */
  arrived: number;
}
