/** Describes what a crash has left of a write in progress. */
import type { InterruptedWrite } from '../protocol.ts';

/** A longer list of properties is shortened in the middle. */
const NAMES_MAX = 12;

/**
 * Returns a line such as `write {a: 1, b: 1} is torn: only "a" reaches the disk, and "b" is lost`.
 * `content` is the text of the written values.
 */
export function describeInterruptedWrite(
  { write, persisted }: InterruptedWrite,
  content: string,
): string {
  const names = Object.keys(write.values);
  if (persisted === 0) return `write ${content} is lost: no part of it reaches the disk`;
  if (persisted === names.length) return `write ${content} still reaches the disk in full`;
  const kept = names.slice(0, persisted);
  const lost = names.slice(persisted);
  const reach = kept.length === 1 ? 'reaches' : 'reach';
  const are = lost.length === 1 ? 'is' : 'are';
  return `write ${content} is torn: only ${listNames(kept)} ${reach} the disk, and ${listNames(lost)} ${are} lost`;
}

function listNames(names: readonly string[]): string {
  const quoted = names.map((name) => JSON.stringify(name));
  if (quoted.length <= NAMES_MAX) return quoted.join(', ');
  const omitted = quoted.length - NAMES_MAX;
  return quoted.toSpliced(NAMES_MAX / 2, omitted, `… ${omitted} more`).join(', ');
}
