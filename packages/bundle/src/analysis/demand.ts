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

const DEPTH_MAX = 12;
const SIZE_MAX = 2000;

/** A loop such as `node = node.next` would make a demand grow without end. */
export function isTooLarge(demand: Demand): boolean {
  let size = 0;
  const exceeds = (projection: Projection, depth: number): boolean => {
    if (++size > SIZE_MAX || depth > DEPTH_MAX) return true;
    return (
      projection !== WHOLE && [...projection.values()].some((each) => exceeds(each, depth + 1))
    );
  };
  return exceeds(tested(demand), 0);
}
