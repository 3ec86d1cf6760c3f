/** Parses and validates the `target` of a fault. */
import { nearestName } from '@lisping/core';
import type { NodeId } from '@lisping/protocol';
import { ANY_NODE } from '../kernel/network.ts';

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

/**
 * Parses `a->b` or `a<->b`. Either end can also be a group, as in `a,b<->c`, or `*` for any node.
 * Returns null if the link is invalid.
 */
export function parseLink(target: string, nodeOf: NodeOf): readonly Direction[] | null {
  const link = splitLink(target);
  if (link === null) return null;
  const directions: Direction[] = [];
  const resolve = (name: string): number | null => (name === '*' ? ANY_NODE : nodeOf(name));
  for (const from of link.left.map(resolve)) {
    for (const to of link.right.map(resolve)) {
      if (from === null || to === null) return null;
      if (from === to && from !== ANY_NODE) return null; // loopback packets bypass link faults
      directions.push({ from, to });
      // `*->*` already covers both directions.
      if (link.arrow === '<->' && from !== to) directions.push({ from: to, to: from });
    }
  }
  return directions;
}

/** Returns an error message unless `target` is a valid link. `nodes` lists the names for it. */
export function checkLink(target: string, nodeOf: NodeOf, nodes: string): string | null {
  if (parseLink(target, nodeOf) !== null) return null;
  const fix = `Use a->b, a<->b, a->* or a,b<->c with different nodes of: ${nodes}`;
  return `${JSON.stringify(target)} is not a valid link. ${fix}`;
}

/** Returns an error message unless `target` is one of the fixed targets that `kind` allows. */
export function checkFixedTarget(
  kind: string,
  target: string,
  ...allowed: string[]
): string | null {
  if (allowed.includes(target)) return null;
  return `the target of "${kind}" must be ${listChoices(allowed)}, got ${JSON.stringify(target)}`;
}

/** Formats choices as `"a", "b" or "c"`. */
export function listChoices(choices: readonly string[]): string {
  const quoted = choices.map((choice) => JSON.stringify(choice));
  return [quoted.slice(0, -1).join(', '), quoted.at(-1)].filter(Boolean).join(' or ');
}

/** The sentence that follows an unknown name: the nearest valid name, or else all of them. */
export function suggest(name: string, valid: readonly string[], plural: string): string {
  const nearest = nearestName(name, valid);
  if (nearest !== undefined) return `Did you mean "${nearest}"?`;
  return `Valid ${plural}: ${valid.join(', ')}`;
}
