// Finds the values that a recursion cannot walk in linear time.
//
// A recursion follows every path through a value. If each node of a document links to its parent,
// the paths never end, and a limit on the depth still leaves exponentially many. The same holds for
// `value = [value, value]` repeated 40 times, which has 80 links and a trillion paths. We call such
// a value "tangled". Code that copies, measures, hashes or shows an arbitrary value first asks
// whether it is tangled, and can then use a plain recursion.

/** The most levels of nesting in a key, a value or a row. */
export const DEPTH_MAX = 2000;
/**
 * An encoding or a copy holds a shared object once for each path to it. This limits the extra
 * parts.
 */
export const REPEATS_MAX = 10_000_000;

/** A value is tangled if it has more paths than this, and many more than it has links. */
const PATHS_FREE = 100_000;
const PATHS_PER_LINK_MAX = 16;
/** An object with fewer paths is walked again for each link to it, which is faster than a Map. */
const REMEMBERED_PATHS_MIN = 64;

/**
 * Returns what a recursion enters in place of an object: an array for its elements, another object
 * for its enumerable properties, or null for nothing.
 */
export type PartsOf = (object: object) => object | null;

/** Enters every object except a typed array. */
export const allParts: PartsOf = (object) => (ArrayBuffer.isView(object) ? null : object);

/**
 * Returns whether a value is circular, deeper than `DEPTH_MAX`, or has far more paths than links.
 * It takes linear time, and stops at the first cycle.
 */
export function isTangled(value: unknown, partsOf: PartsOf = allParts): boolean {
  return typeof value === 'object' && value !== null && countRepeats(value, 0, partsOf) > 0;
}

/** Returns whether an object is circular, or has more than `levels` levels of nesting. */
export function isDeeperThan(object: object, levels: number): boolean {
  return countRepeats(object, DEPTH_MAX - levels) === Infinity;
}

/**
 * Returns Infinity if a value at `depth` is circular or too deep. For any other tangled value, it
 * returns the number of paths that only repeat a shared object, and otherwise 0.
 */
export function countRepeats(value: object, depth: number, partsOf: PartsOf = allParts): number {
  const walk: Walk = { partsOf, links: 0, known: null };
  const paths = countPaths(value, depth, null, walk);
  return paths > PATHS_FREE + PATHS_PER_LINK_MAX * walk.links ? paths - walk.links : 0;
}

interface Walk {
  readonly partsOf: PartsOf;
  /** The elements and properties that have been read. */
  links: number;
  /** The number of paths from each large object that has been walked. */
  known: Map<object, number> | null;
}

/**
 * Returns the number of paths from an object, or Infinity. `landmark` is its ancestor at the latest
 * depth that is a power of two. A cycle soon leads back to a landmark, as in Brent's algorithm.
 */
function countPaths(object: object, depth: number, landmark: object | null, walk: Walk): number {
  if (object === landmark || depth === DEPTH_MAX) return Infinity;
  const known = walk.known?.get(object);
  if (known !== undefined) return known;
  const parts = Array.isArray(object) ? object : walk.partsOf(object);
  if (parts === null) return 0;
  const next = (depth & (depth - 1)) === 0 ? object : landmark;
  let links = 0;
  let paths = 0;
  if (Array.isArray(parts)) {
    for (; links < parts.length && paths < Infinity; links++) {
      const part: unknown = parts[links];
      if (typeof part === 'object' && part !== null)
        paths += countPaths(part, depth + 1, next, walk);
    }
  } else {
    for (const name in parts) {
      const part: unknown = parts[name as never];
      links++;
      if (typeof part !== 'object' || part === null) continue;
      paths += countPaths(part, depth + 1, next, walk);
      if (paths === Infinity) break;
    }
  }
  walk.links += links;
  if (paths === Infinity) return paths;
  // The cap keeps a sum of huge counts from overflowing to Infinity.
  paths = Math.min(paths + links, Number.MAX_SAFE_INTEGER);
  if (paths >= REMEMBERED_PATHS_MIN) (walk.known ??= new Map()).set(object, paths);
  return paths;
}
