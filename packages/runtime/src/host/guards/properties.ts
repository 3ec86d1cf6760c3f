// Watches the reads of a property that may be misspelled. A task cannot know that it is, since the
// property may be optional, and occur only in another split. So the task reports in its counters
// what it has found and missed, and the driver decides at the end of the run.
import {
  foundCounterOf,
  guards,
  isPlainObject,
  isTypoOf,
  unfoundCounterOf,
  type GuardListener,
} from '@lisping/core';
import { findHook, type ReadSite } from './site.ts';

/** A name that fits into a counter. A shorter one is too often one letter away from another. */
export const WATCHED_NAME: RegExp = /^[A-Za-z_$][\w$]{3,39}$/;

/** The objects whose keys a task compares with the name. A sparse property is missed very often. */
const MISSES_MAX = 100;

/** Each task reports a fact once, so that its counters depend only on its own rows. */
const reported = new WeakMap<GuardListener, Set<string>>();

export function watchRead(site: ReadSite, object: unknown, value: unknown): void {
  const { listener } = guards;
  if (listener?.add === undefined) return;
  const { name, place, declared } = site;
  if (value !== undefined) {
    site.foundBy = listener;
    return reportOnce(listener, foundCounterOf(name));
  }
  if (site.misses?.listener !== listener) site.misses = { listener, count: 0 };
  if (typeof object !== 'object' || object === null) return;
  if (++site.misses.count > MISSES_MAX || !isPlainObject(object)) return;
  const keys = Object.getOwnPropertyNames(object);
  if (keys.includes(name)) return watchRead(site, object, null);
  const { modules } = findHook();
  if (modules.some((each) => each.keys.includes(name) || each.strings.includes(name))) return;
  const key =
    findTypo(name, keys) ??
    declared ??
    findTypo(
      name,
      modules.flatMap(({ columns }) => columns),
    );
  if (key !== undefined) reportOnce(listener, unfoundCounterOf({ name, key, place }));
}

/** Returns the first of the `known` names for which `name` may be a typo. */
export function findTypo(name: string, known: readonly string[]): string | undefined {
  return known.find((each) => isTypoOf(name, each) && /^[\w$]+$/.test(each));
}

function reportOnce(listener: GuardListener, counter: string): void {
  const counters = reported.getOrInsertComputed(listener, () => new Set());
  if (!counters.has(counter)) listener.add?.(counter, 1);
  counters.add(counter);
}
