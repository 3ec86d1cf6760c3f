// A demand says which parts of a value a function can observe. From the least to the most, the
// demand on `row.shop` is:
//
//   UNUSED            in `(row) => row.id`          the property can be dropped
//   NOTHING           in `(row) => !row.shop`       the object must exist, but needs none of its properties
//   { city: WHOLE }   in `(row) => row.shop.city`   the object needs only the named properties
//   WHOLE             in `(row) => row.shop`        the value must stay as it is
import { NOTHING, projectionOnto, unionOf, WHOLE, type Projection } from '@lisping/core';

/**
 * The demand on a value that is never observed. Unlike with `NOTHING`, the property that holds it
 * can be dropped.
 */
export const UNUSED = undefined;

export type Demand = Projection | typeof UNUSED;

/** Returns the demand that satisfies both. It is `a` itself if `b` adds nothing. */
export function combine(a: Demand, b: Demand): Demand {
  if (a === UNUSED) return b;
  return b === UNUSED ? a : unionOf(a, b);
}

/**
 * Returns the demand on a value that is also tested for its type, for null or for truthiness: at
 * least `NOTHING`.
 */
export function tested(demand: Demand): Projection {
  return demand === UNUSED ? NOTHING : demand;
}

/**
 * Returns the demand on `object`, given the demand on `object[name]`. The object is needed even if
 * the property is unused, because reading a property of null throws.
 */
export function throughProperty(name: string | number, demand: Demand): Projection {
  return demand === UNUSED ? NOTHING : projectionOnto(name, demand);
}

const DEPTH_MAX = 8;

/**
 * Replaces the parts deeper than `DEPTH_MAX` by `WHOLE`. Without a limit, a loop such as
 * `node = node.next` would deepen a demand in every round of the analysis, which would never
 * converge.
 */
export function truncated(projection: Projection, depth = 0): Projection {
  if (projection === WHOLE || depth > DEPTH_MAX) return WHOLE;
  return new Map([...projection].map(([name, inner]) => [name, truncated(inner, depth + 1)]));
}

/** Returns the number of properties at all depths. */
export function sizeOf(projection: Projection): number {
  if (projection === WHOLE) return 0;
  return [...projection.values()].reduce((size, inner) => size + sizeOf(inner), projection.size);
}
