// Reads the variables that a function has captured, so that a task can verify that it
// has the constants by which the driver has skipped files.
//
// A bundle itself provides them (bundle/guards/closures.ts), since a replica's sandbox denies V8's
// inspector, and a variable may have another name in a task's bundle. The tasks of an imported
// program run in the driver's process, and so can ask the inspector for a name.
import { hash } from 'node:crypto';
import { findCaptured, inspectFunction } from '../inspector.ts';
import { findHook } from './site.ts';

/** Returns the captured variables of a bundle's function, by the places of their declarations. */
export function readClosure(f: object): Readonly<Record<string, unknown>> {
  try {
    return findHook().closures.get(f)?.() ?? {};
  } catch {
    return {}; // a variable is declared after a `return`
  }
}

/** Such as `3_7`. The name of a variable cannot start with a digit. */
const PLACE = /^\d/;

/** Implements `ProgramHost.digestCaptured`. */
export function digestCaptured(f: object, path: readonly string[]): string | undefined {
  let value: unknown = path.length === 0 ? listZoneOffsets() : f;
  for (const key of path) {
    const owner = Object(value) as object; // a primitive has its wrapper's properties
    if (typeof owner !== 'function') value = Reflect.get(owner, key);
    else if (!PLACE.test(key)) value = findCaptured(inspectFunction(owner), key);
    else if (key in readClosure(owner)) value = readClosure(owner)[key];
    else return undefined;
  }
  return hash('sha256', JSON.stringify(value, toExactJson), 'base64');
}

/** Describes the time zone by its offset in each week of a year, since names have aliases. */
function listZoneOffsets(): number[] {
  return Array.from({ length: 53 }, (_, week) => new Date(2026, 0, 7 * week).getTimezoneOffset());
}

/** Keeps apart the values that JSON would confuse or refuse, such as 1n and 1, or two Sets. */
function toExactJson(_: string, value: unknown): unknown {
  if (value instanceof Set || value instanceof Map) return [...value];
  const isContainer = typeof value === 'object' && !(value instanceof RegExp);
  // oxlint-disable-next-line no-base-to-string -- a RegExp has a text of its own
  return isContainer ? value : `${typeof value} ${String(value)}`;
}
