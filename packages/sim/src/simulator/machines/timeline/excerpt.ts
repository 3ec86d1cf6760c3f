/**
 * Chooses the few dozen entries of a run that explain its failure. The last entry is the focus: the
 * event that violated a check, or the response that fits no order. An excerpt has
 *
 * - all faults and restarts,
 * - the chain of messages and writes that led to the focus, however long ago it began,
 * - the last calls on the same object, if a history is not linearizable, and
 * - the entries closest to the focus or to a fault, not counting repetitions. Late messages, and
 *   those that served the last calls, count as closer than they are. Idle heartbeats come last.
 */
import { plural } from '@lisping/core';
import type { Microseconds } from '@lisping/core/protocol';
import { omittedLines, type TimelineLine } from '../../kernel/timeline.ts';
import type { Violation } from '../run.ts';

/** One event of a run. */
export interface Entry {
  readonly at: Microseconds;
  readonly node: string;
  readonly text: string;
  /** The text including timer effects, which readers do not need. Used to compare two runs. */
  readonly exactText: string;
  /**
   * - `fault`: a fault begins or ends, or a node restarts.
   * - `record`: the node records an output, a call or a response.
   * - `write`: a write begins or ends.
   * - `idle`: a first start, a timer, a read or work, which has no effect other than on timers.
   * - `traffic`: anything else.
   */
  readonly category: 'fault' | 'record' | 'write' | 'traffic' | 'idle';
  /** The entry that sent the message, or began the operation, which this one handles. */
  readonly cause?: Entry | undefined;
}

/** The number of entries that are shown for being close to the focus or to a fault. */
const NEARBY_MAX = 24;
const CAUSES_MAX = 8;
const RELATED_CALLS_MAX = 5;
/** An entry after a fault counts as this many times as distant as one before the focus. */
const FAULT_DISTANCE = 3;
/**
 * A record, which is what checks look at, counts as this many times closer to the focus than it is.
 * So does a message that is likely to have led to the violation.
 */
const SUSPECT_CLOSENESS = 6;
/** A message is late if it takes more than this many times as long as the median one. */
const LATE_FACTOR = 10;
/**
 * The second of two like entries can be the duplicate that causes the failure, so only later ones
 * are folded.
 */
const REPEATS_SHOWN = 2;

/** Returns the lines that lead up to the violation, without a line for the violation itself. */
export function excerpt(all: readonly Entry[], violation: Violation): TimelineLine[] {
  const entries = upToFocus(all, violation);
  const repeats = findRepeats(entries, violation);
  const calls = relatedCalls(entries, violation);
  const suspects = new Set([...calls.flatMap(chainOfCauses), ...lateMessages(entries)]);
  // If a system is stuck, its idle traffic is what there is to explain.
  const heartbeats = violation.isLiveness ? new Set<Entry>() : findHeartbeats(entries);
  const candidates = entries.filter((entry) => !repeats.has(entry));
  const shown = new Set([
    ...entries.filter(({ category }) => category === 'fault'),
    ...chainOfCauses(entries.at(-1)),
    ...calls,
    ...nearby(candidates, suspects, heartbeats),
  ]);
  const lines: TimelineLine[] = [];
  let skipped: Entry[] = [];
  for (const entry of entries) {
    if (shown.has(entry)) {
      lines.push(...summarize(skipped, repeats), lineOf(entry));
      skipped = [];
    } else skipped.push(entry);
  }
  return lines;
}

/**
 * The time at which the violation showed. An `atEnd` check notices a wrong response only seconds
 * later.
 */
export function focusTime({ at, unorderable }: Violation): Microseconds {
  return unorderable?.call.ended ?? at;
}

function upToFocus(all: readonly Entry[], violation: Violation): Entry[] {
  const end = focusTime(violation);
  const entries = all.filter(({ at, category }) => at <= end && category !== 'idle');
  const client = violation.unorderable?.call.client;
  const response = entries.findLastIndex((entry) => isRecordAt(entry, client, end));
  return response < 0 ? entries : entries.slice(0, response + 1);
}

function isRecordAt(entry: Entry, node: string | undefined, at: Microseconds | null): boolean {
  return entry.category === 'record' && entry.node === node && entry.at === at;
}

/**
 * Finds the traffic that has been seen before. Either its text is the same, or it differs only in
 * numbers, as a heartbeat with a counter does, and nothing but traffic has happened in between. A
 * system that is stuck may also write in every round of its loop. So after a timeout, writes count
 * as traffic, and what remains is the start of that loop.
 */
function findRepeats(entries: readonly Entry[], { isLiveness }: Violation): Set<Entry> {
  const repeats = new Set<Entry>();
  const byText = new Map<string, number>();
  const byShape = new Map<string, number>();
  for (const entry of entries) {
    const isTraffic = entry.category === 'traffic' || (isLiveness && entry.category === 'write');
    if (!isTraffic) {
      byShape.clear();
      continue;
    }
    const sameText = count(byText, `${entry.node} ${entry.text}`);
    if (Math.max(sameText, count(byShape, shapeOf(entry))) > REPEATS_SHOWN) repeats.add(entry);
  }
  return repeats;
}

/** The node and the text, without the numbers. */
function shapeOf({ node, text }: Entry): string {
  // A number follows a space or a bracket. The digits in a name such as `worker-1` do not.
  return `${node} ${text}`.replaceAll(/(?<=[ [])-?[\d.,]+/g, '#');
}

/**
 * Finds the idle heartbeats: traffic of a shape that has been seen before, in an exchange that
 * records and writes nothing. An exchange is all that follows from one timer or start.
 */
function findHeartbeats(entries: readonly Entry[]): Set<Entry> {
  const roots = new Map<Entry | undefined, Entry>();
  for (const entry of entries) roots.set(entry, roots.get(entry.cause) ?? entry);
  const byShape = new Map<string, number>();
  const seenBefore = new Set(entries.filter((entry) => count(byShape, shapeOf(entry)) > 1));
  const exchanges = [...Map.groupBy(entries, (entry) => roots.get(entry)).values()];
  const idle = exchanges.filter((all) => all.every(({ category }) => category === 'traffic'));
  return seenBefore.intersection(new Set(idle.flat()));
}

/** Returns the deliveries that a fault has delayed, since their messages may be stale. */
function lateMessages(entries: readonly Entry[]): Entry[] {
  const delayOf = ({ at, cause }: Entry): Microseconds => at - (cause?.at ?? at);
  const delayed = entries.filter((entry) => entry.category === 'traffic' && delayOf(entry) > 0);
  const median = delayed.map(delayOf).sort((a, b) => a - b)[delayed.length >> 1] ?? 0;
  return delayed.filter((entry) => delayOf(entry) > LATE_FACTOR * median);
}

/** Counts an occurrence of the key, and returns the new total. */
function count(counts: Map<string, number>, key: string): number {
  const total = (counts.get(key) ?? 0) + 1;
  counts.set(key, total);
  return total;
}

function chainOfCauses(focus: Entry | undefined): Entry[] {
  const chain: Entry[] = [];
  for (let entry = focus; entry !== undefined && chain.length < CAUSES_MAX; entry = entry.cause)
    chain.push(entry);
  return chain;
}

function relatedCalls(entries: readonly Entry[], { unorderable }: Violation): Entry[] {
  if (unorderable === undefined) return [];
  const calls = [unorderable.call, ...unorderable.related.slice(-RELATED_CALLS_MAX)];
  return entries.filter((entry) =>
    calls.some(
      ({ client, began, ended }) =>
        isRecordAt(entry, client, began) || isRecordAt(entry, client, ended),
    ),
  );
}

function nearby(
  entries: readonly Entry[],
  suspects: ReadonlySet<Entry>,
  heartbeats: ReadonlySet<Entry>,
): Entry[] {
  const candidates: { readonly entry: Entry; readonly distance: number }[] = [];
  let lastFault = -Infinity;
  for (const [index, entry] of entries.entries()) {
    if (entry.category === 'fault') {
      lastFault = index;
      continue;
    }
    const closeness = entry.category === 'record' || suspects.has(entry) ? SUSPECT_CLOSENESS : 1;
    const toFocus = (entries.length - index) / closeness;
    candidates.push({ entry, distance: Math.min(toFocus, (index - lastFault) * FAULT_DISTANCE) });
  }
  const rank = (entry: Entry): number => (heartbeats.has(entry) && !suspects.has(entry) ? 1 : 0);
  candidates.sort((a, b) => rank(a.entry) - rank(b.entry) || a.distance - b.distance);
  return candidates.slice(0, NEARBY_MAX).map(({ entry }) => entry);
}

/** Returns the line that stands for consecutive entries. A single entry stands for itself. */
function summarize(skipped: readonly Entry[], repeats: ReadonlySet<Entry>): TimelineLine[] {
  const [first] = skipped;
  if (first === undefined || skipped.length === 1) return skipped.map(lineOf);
  const line = omittedLines(first.at, skipped.length);
  if (!skipped.every((entry) => repeats.has(entry))) return [line];
  return [{ ...line, text: `${plural(skipped.length, 'event')} that repeat earlier ones` }];
}

export function lineOf({ at, node, text }: Entry): TimelineLine {
  return { at, node, text, isViolation: false };
}
