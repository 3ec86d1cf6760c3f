/**
 * Chooses the records (trace events) that the event list shows. Internal events, such as heartbeats
 * and journal writes, are hidden unless the user asks for them.
 */
import type { Shape } from '../format/report.ts';
import type { Run } from './model.ts';

const INTERNAL_EVENTS = new Set(['journal', 'timer', 'epoch', 'scoreboard', 'executed']);
/** Effects and messages that only keep the cluster running. */
const INTERNAL_PREFIXES = ['journal', 'heartbeat', 'location', 'store', 'register', 'epoch-notice'];
const INTERNAL_SUFFIXES = ['-ack', 'job-status'];

function isInternal([event, what]: Shape): boolean {
  // Most changes of a replica's state are routine. `suspect` and `lost` show that the primary has
  // noticed a fault.
  if (event === 'scoreboard' && (what === 'suspect' || what === 'lost')) return false;
  return (
    INTERNAL_EVENTS.has(event) ||
    what === 'fetch' ||
    INTERNAL_PREFIXES.some((prefix) => what.startsWith(prefix)) ||
    INTERNAL_SUFFIXES.some((suffix) => what.endsWith(suffix))
  );
}

export interface Listed {
  readonly all: Uint32Array;
  readonly ofNode: readonly Uint32Array[];
}

/** Returns the indexes of the records to list, for the whole run and for each node. */
export function listedRecords(run: Run, showsInternal: boolean): Listed {
  const isShown = run.shapes.map((shape) => showsInternal || !isInternal(shape));
  const shown = (records: Uint32Array): Uint32Array =>
    records.filter((record) => isShown[run.shape[record] ?? 0]);
  return { all: shown(Uint32Array.from(run.shape.keys())), ofNode: run.ofNode.map(shown) };
}
