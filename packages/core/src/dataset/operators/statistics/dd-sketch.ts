// Estimates quantiles with DDSketch (Masson, Rim and Lee, 2019), which counts values in buckets of
// a bounded relative width. For example, all values from 100 to just below 101 share a bucket, and
// are estimated as 100.5. A quantile is found by adding up the counts in order, until they reach
// its rank.
//
// Two things differ from the paper. A bucket's index is the leading bits of a double, and not a
// logarithm, which could differ between hosts. And buckets are never collapsed, because the result
// would then depend on the order of rows.
//
// Changing the width of the buckets would change users' results.
import type { Aggregate } from '../aggregate.ts';
import type { Getter } from '../keys.ts';
import { asMeasurement, interpolate } from './exact.ts';

/**
 * The mantissa bits in a bucket's index. With 6, a bucket's midpoint is within 2^-7, or 0.78%, of
 * its values.
 */
const FRACTION_BITS = 6;
/** The bits to drop from the upper word of a double, which has 20 bits of the mantissa. */
const DROPPED_BITS = 20 - FRACTION_BITS;

/**
 * The counts by bucket, the extreme values, which are null until there is a value, and the number
 * of buckets.
 */
type Sketch = [
  counts: Record<number, number>,
  min: number | null,
  max: number | null,
  buckets: number,
];
const MIN = 1;
const MAX = 2;
const BUCKETS = 3;
const BUCKET_BYTES = 64;

const bits = new DataView(new ArrayBuffer(8));

export function approxQuantile(select: Getter, q: number): Aggregate<Sketch> {
  return {
    select,
    start: () => [{}, null, null, 0],
    add(sketch, selected) {
      const value = asMeasurement('approxQuantile', selected);
      if (value === null) return sketch;
      addCount(sketch, bucketOf(value), 1);
      return including(sketch, value);
    },
    merge(sketch, [counts, min, max]) {
      for (const [bucket, count] of Object.entries(counts)) addCount(sketch, Number(bucket), count);
      return min === null || max === null ? sketch : including(including(sketch, min), max);
    },
    result: (sketch) => quantileOf(sketch, q),
    bytesOf: ([, , , buckets]) => buckets * BUCKET_BYTES,
  };
}

function addCount(sketch: Sketch, bucket: number, count: number): void {
  const [counts] = sketch;
  const before = counts[bucket];
  if (before === undefined) sketch[BUCKETS]++;
  counts[bucket] = (before ?? 0) + count;
}

/** Extends the minimum and the maximum of a sketch to include `value`. */
function including(sketch: Sketch, value: number): Sketch {
  sketch[MIN] = Math.min(sketch[MIN] ?? value, value);
  sketch[MAX] = Math.max(sketch[MAX] ?? value, value);
  return sketch;
}

/**
 * Returns the index of a value's bucket. Indexes are ordered like their values, and bucket 0 holds
 * only 0.
 */
function bucketOf(value: number): number {
  bits.setFloat64(0, Math.abs(value));
  return Math.sign(value) * ((bits.getUint32(0) >>> DROPPED_BITS) + 1);
}

function middleOf(bucket: number): number {
  if (bucket === 0) return 0;
  bits.setUint32(0, ((Math.abs(bucket) - 1) << DROPPED_BITS) | (1 << (DROPPED_BITS - 1)));
  bits.setUint32(4, 0);
  return Math.sign(bucket) * bits.getFloat64(0);
}

function quantileOf([counts, min, max]: Sketch, q: number): number | null {
  if (min === null || max === null) return null;
  const buckets = Object.entries(counts)
    .map(([bucket, count]) => ({ bucket: Number(bucket), count }))
    .sort((a, b) => a.bucket - b.bucket);
  const total = buckets.reduce((sum, { count }) => sum + count, 0);
  return interpolate(total, q, (rank) => {
    if (rank === 0) return min;
    if (rank === total - 1) return max;
    let upTo = 0;
    const { bucket = 0 } = buckets.find(({ count }) => (upTo += count) > rank) ?? {};
    return Math.min(max, Math.max(min, middleOf(bucket)));
  });
}
