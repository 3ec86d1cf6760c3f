/** Parses and validates the `target` of a fault. */
import { didYouMean, nearestName, shorten } from '@lisping/core';
import type { NodeId } from '@lisping/core/protocol';
import { ANY_NODE } from '../kernel/network.ts';

/**
 * A node that a group names twice gets the fault twice. In a link with more pairs than this, it
 * gets the fault once, so that a long target cannot fill the memory with directions.
 */
const REPEATED_PAIRS_MAX = 1_000_000;
/** The most characters of an invalid name or value that a message shows. */
const SHOWN_LENGTH_MAX = 200;

/** One direction of a link. Either end may be {@link ANY_NODE}. */
export interface Direction {
  readonly from: number;
  readonly to: number;
}

/** Resolves a node name. Returns null if there is no such node. */
export type NodeOf = (name: string) => NodeId | null;

/** The parts of a link's name. `a,b<->c` has the groups `['a', 'b']` and `['c']`. */
export interface Link {
  readonly left: readonly string[];
  readonly arrow: '->' | '<->';
  readonly right: readonly string[];
}

/** Returns null unless the target has exactly one arrow. */
export function splitLink(target: string): Link | null {
  const arrow = target.includes('<->') ? '<->' : '->';
  const [left, right, more] = target.split(arrow);
  if (left === undefined || right === undefined || more !== undefined) return null;
  return { left: left.split(','), arrow, right: right.split(',') };
}

export function joinLink({ left, arrow, right }: Link): string {
  return `${left.join(',')}${arrow}${right.join(',')}`;
}

/** Returns the nodes at the ends of a link, or null if the link is invalid. */
function resolveEnds(link: Link, nodeOf: NodeOf): [left: number[], right: number[]] | null {
  const resolve = (name: string): number | null => (name === '*' ? ANY_NODE : nodeOf(name));
  const left = link.left.map(resolve);
  const right = link.right.map(resolve);
  if (!left.every((node) => node !== null) || !right.every((node) => node !== null)) return null;
  const senders = new Set(left);
  // Loopback packets bypass link faults.
  if (right.some((node) => node !== ANY_NODE && senders.has(node))) return null;
  if (left.length * right.length <= REPEATED_PAIRS_MAX) return [left, right];
  return [[...senders], [...new Set(right)]];
}

/**
 * Parses `a->b` or `a<->b`. Either end can also be a group, as in `a,b<->c`, or `*` for any node.
 * Returns null if the link is invalid.
 */
export function parseLink(target: string, nodeOf: NodeOf): readonly Direction[] | null {
  const link = splitLink(target);
  const ends = link && resolveEnds(link, nodeOf);
  if (link === null || ends === null) return null;
  const [left, right] = ends;
  const directions: Direction[] = [];
  for (const from of left) {
    for (const to of right) {
      directions.push({ from, to });
      // `*->*` already covers both directions.
      if (link.arrow === '<->' && from !== to) directions.push({ from: to, to: from });
    }
  }
  return directions;
}

/** Returns an error message unless `target` is a valid link. `nodes` lists the names for it. */
export function checkLink(target: string, nodeOf: NodeOf, nodes: string): string | null {
  const link = splitLink(target);
  if (link !== null && resolveEnds(link, nodeOf) !== null) return null;
  const fix = `Use a->b, a<->b, a->* or a,b<->c with different nodes of: ${nodes}`;
  return `${quote(target)} is not a valid link. ${fix}`;
}

/** Returns an error message unless `target` is one of the fixed targets that `kind` allows. */
export function checkFixedTarget(
  kind: string,
  target: string,
  ...allowed: string[]
): string | null {
  if (allowed.includes(target)) return null;
  return `the target of "${kind}" must be ${listChoices(allowed)}, got ${quote(target)}`;
}

/** Quotes a name from a schedule for a message. */
export function quote(name: string): string {
  return JSON.stringify(shorten(name, SHOWN_LENGTH_MAX));
}

/** Formats choices as `"a", "b" or "c"`. */
export function listChoices(choices: readonly string[]): string {
  const quoted = choices.map((choice) => JSON.stringify(choice));
  return [quoted.slice(0, -1).join(', '), quoted.at(-1)].filter(Boolean).join(' or ');
}

/** Compares only the start of a very long name, which is no typo. */
export function findNearest(name: string, valid: readonly string[]): string | undefined {
  return nearestName(shorten(name, SHOWN_LENGTH_MAX), valid);
}

/** The sentence that follows an unknown name: the nearest valid name, or else all of them. */
export function suggest(name: string, valid: readonly string[], plural: string): string {
  const nearest = findNearest(name, valid);
  if (nearest !== undefined) return didYouMean(nearest);
  return `Valid ${plural}: ${valid.join(', ')}`;
}
