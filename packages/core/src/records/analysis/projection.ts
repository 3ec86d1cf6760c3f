// The parts of a row that the rest of a program can observe. The other parts need not be read or
// shuffled.

/**
 * `WHOLE` keeps a value as it is, with the order of its properties. A map keeps only the properties
 * of a plain object that it names, and applies their projections to them. An array keeps its
 * length, and an element whose index is not named gets `NOTHING`. Any other value, such as a number
 * or a Date, stays whole.
 *
 * @example
 * // What `([sale, shop]) => sale.price` observes:
 * // [{ price: 3, day: 1 }, { id: 7 }] becomes [{ price: 3 }, {}].
 * new Map([['0', new Map([['price', WHOLE]])]]);
 */
export type Projection = ReadonlyMap<string, Projection> | typeof WHOLE;

export const WHOLE = null;

/** Keeps no property. The type of the value, and whether it is null, can still be observed. */
export const NOTHING: Projection = new Map();

/** Returns the projection of one property or element. */
export function projectionAt(projection: Projection, name: string | number): Projection {
  if (projection === WHOLE) return WHOLE;
  const inner = projection.get(String(name));
  return inner === undefined ? NOTHING : inner;
}

/** Returns the projection that keeps one property or element. */
export function projectionOnto(name: string | number, inner: Projection = WHOLE): Projection {
  return new Map([[String(name), inner]]);
}

/** Returns the projection that keeps what either keeps. It is `a` itself if `b` adds nothing. */
export function unionOf(a: Projection, b: Projection): Projection {
  if (a === WHOLE || b === WHOLE) return WHOLE;
  let union: Map<string, Projection> | undefined;
  for (const [name, inner] of b) {
    const merged = a.has(name) ? unionOf(projectionAt(a, name), inner) : inner;
    if (merged !== a.get(name)) (union ??= new Map(a)).set(name, merged);
  }
  return union ?? a;
}
