// What a function observes of one of its values.
import { NOTHING, projectionOnto, unionOf, WHOLE, type Projection } from '@lisping/core';

/** Less than `NOTHING`: the value may be replaced by any other, so its property can be dropped. */
export const UNUSED = undefined;

export type Demand = Projection | typeof UNUSED;

/** Returns the demand that satisfies both. It is `a` itself if `b` adds nothing. */
export function combine(a: Demand, b: Demand): Demand {
  if (a === UNUSED) return b;
  return b === UNUSED ? a : unionOf(a, b);
}

/** Adds the type of a value, and whether it is null or truthy. */
export function tested(demand: Demand): Projection {
  return demand === UNUSED ? NOTHING : demand;
}

/** Returns the demand on an object whose property is read. Reading from null throws, even if the result is unused. */
export function throughProperty(name: string | number, demand: Demand): Projection {
  return demand === UNUSED ? NOTHING : projectionOnto(name, demand);
}

const DEPTH_MAX = 8;

/** Makes the deep parts whole, since a loop such as `node = node.next` would let a demand grow without end. */
export function truncated(projection: Projection, depth = 0): Projection {
  if (projection === WHOLE || depth > DEPTH_MAX) return WHOLE;
  return new Map([...projection].map(([name, inner]) => [name, truncated(inner, depth + 1)]));
}

/** Returns the number of properties at all depths. */
export function sizeOf(projection: Projection): number {
  if (projection === WHOLE) return 0;
  return [...projection.values()].reduce((size, inner) => size + sizeOf(inner), projection.size);
}
