// Finds the hot keys of a shuffle join, and spreads their rows over several reduce tasks, as Pig's
// skewed join does.
//
// Say 40% of the clicks in `clicks.join(users, 'user')` are those of the user 7, and the join has
// 32 reduce tasks. A sample pass counts the rows of each key, and gives 7 all 32 tasks. Each click
// of 7 then goes to one of them, and the user's row to all. The clicks are here the "spread" side,
// and the users the "copied" side. An inner join may spread either side, and any other only `left`.
//
// The sample counts "buckets", which are ranges of the keys' hashes, and not keys. So its memory is
// bounded, and its sums do not depend on how the rows are divided among tasks. The few rare keys
// that share a bucket with a hot key are spread with it.
import { assert, type ByteWriter, type JoinSide, type KeySample, type Span } from '@lisping/core';
import type { Join } from '../../logical/nodes.ts';
import { hashOf } from '../encoding.ts';
import { createKeyEncoder } from '../keys.ts';
import type { Operator } from '../operator.ts';
import type { MapSide, Shuffle, Task } from '../task.ts';
import { hasNull, keyGetter } from './matching.ts';

const BUCKETS = 2 ** 16;
/**
 * A "share" is the rows of one side that an average task gets. The join is skewed if a key has more
 * than a share. Every key is then cut into pieces of at most this fraction of a share.
 */
const PIECE_SHARE = 1 / 4;
/** With fewer probes, a sample cannot tell a hot key from a run of sorted rows. */
const COMPARED_PROBES_MIN = 4;
/** The settings of a sample that runs without the driver, as when a failure is minimized. */
const NO_SAMPLE: KeySample = { reduces: 1, rowsPerProbe: null, hotRowsMin: Infinity };

/**
 * A row of the sample's output. The pieces of all buckets are numbered consecutively, and a piece's
 * "position" in that sequence, modulo the number of reduces, is its task.
 */
type HotBucket = readonly [bucket: number, side: JoinSide, firstPosition: number, pieces: number];

/** What one probe has seen: the rows of each bucket, for one side. */
type Histogram = readonly [
  side: JoinSide,
  weight: number,
  counts: readonly (readonly [number, number])[],
];

/** The rows of one side in one bucket. A "load" is a number of rows times their probe's weight. */
interface Count {
  rows: number;
  load: number;
  /** The greatest load that one probe has seen. */
  loadOfOneProbe: number;
}

/** What the sample has seen of one side. */
interface SideCounts {
  readonly buckets: Map<number, Count>;
  load: number;
  probes: number;
}

function bucketOf(key: ByteWriter): number {
  return hashOf(key) >>> 16;
}

/** Returns the shuffle of the sample pass. It gives a `HotBucket` for each bucket to spread. */
export function sampleJoinKeys(operator: Operator, join: Join): Shuffle {
  return {
    mapSides: [countBuckets(operator, join, 'left'), countBuckets(operator, join, 'other')],
    openReduce:
      (push, { codec, instructions: { keySample = NO_SAMPLE } }) =>
      (_: string, values: Iterable<Span>) => {
        const histograms = Iterator.from(values).map(
          ({ block, start }) => codec.read(block, start) as Histogram,
        );
        for (const bucket of chooseHotBuckets(join, histograms, keySample)) push(bucket);
      },
    showKey: () => 'null',
  };
}

function countBuckets(operator: Operator, join: Join, side: JoinSide): MapSide {
  const keyOf = keyGetter(operator, join, side);
  const encodeKey = createKeyEncoder(operator);
  return {
    open(emit, { codec, index, instructions: { keySample = NO_SAMPLE }, atEnd, skipRest }) {
      const rowsPerProbe = keySample.rowsPerProbe ?? Infinity;
      const [probes, weight] = keySample.tasks?.[index] ?? [1, 1];
      const counts = new Map<number, number>();
      const flush = (): void => {
        if (counts.size > 0)
          emit('', codec.toText([side, weight, [...counts]] satisfies Histogram));
        counts.clear();
      };
      atEnd(flush);
      let rows = 0;
      return (row) => {
        if (rows === probes * rowsPerProbe) return skipRest();
        if (rows++ % rowsPerProbe === 0) flush();
        const key = keyOf(row);
        // The shuffle spreads the rows with null keys anyway.
        if (hasNull(key)) return;
        const bucket = bucketOf(encodeKey(key));
        counts.set(bucket, (counts.get(bucket) ?? 0) + 1);
      };
    },
  };
}

function sumHistograms(histograms: Iterable<Histogram>): Record<JoinSide, SideCounts> {
  const empty = (): SideCounts => ({ buckets: new Map(), load: 0, probes: 0 });
  const sides = { left: empty(), other: empty() };
  for (const [side, weight, counts] of histograms) {
    const total = sides[side];
    total.probes++;
    for (const [bucket, rows] of counts) {
      const count = total.buckets.getOrInsert(bucket, { rows: 0, load: 0, loadOfOneProbe: 0 });
      count.rows += rows;
      count.load += weight * rows;
      count.loadOfOneProbe = Math.max(count.loadOfOneProbe, weight * rows);
      total.load += weight * rows;
    }
  }
  return sides;
}

function chooseHotBuckets(
  { type }: Join,
  histograms: Iterable<Histogram>,
  { reduces, rowsPerProbe, hotRowsMin }: KeySample,
): HotBucket[] {
  const sides = sumHistograms(histograms);
  const hot: HotBucket[] = [];
  let isSkewed = false;
  let position = 0;
  for (let bucket = 0; bucket < BUCKETS; bucket++) {
    const loadOf = (side: JoinSide): number => sides[side].buckets.get(bucket)?.load ?? 0;
    const side = type === 'inner' && loadOf('other') > loadOf('left') ? 'other' : 'left';
    const { buckets, load, probes } = sides[side];
    const count = buckets.get(bucket);
    if (count === undefined || count.rows < hotRowsMin) continue;
    // With very many tasks, even an average bucket would exceed a piece.
    const share = load / Math.min(reduces, BUCKETS / 16);
    // A key that fills one probe need not be frequent elsewhere, so its best probe is left out.
    const isPartial = rowsPerProbe !== null && probes >= COMPARED_PROBES_MIN;
    const certainLoad = count.load - (isPartial ? count.loadOfOneProbe : 0);
    if (certainLoad <= PIECE_SHARE * share) continue;
    isSkewed ||= certainLoad > share;
    // With no more pieces than rows, there are never more copies than pairs of rows.
    const pieces = Math.min(reduces, count.rows, Math.ceil(count.load / (PIECE_SHARE * share)));
    hot.push([bucket, side, position, pieces]);
    position += pieces;
  }
  return isSkewed ? hot : [];
}

/**
 * One piece of a hot key. Its shuffle key is `PIECE`, its position, the spread side, its number in
 * the bucket and the join key, such as `*35:l:3:$7`. No encoded key starts with that character.
 */
export interface Piece {
  readonly spread: JoinSide;
  /** The first piece of a key accounts for the rows of the copied side. */
  readonly isFirst: boolean;
  readonly key: string;
}

const PIECE = '*';
const PIECE_KEY = /^\*\d+:([lo]):(\d+):/;

/** Returns the piece that a shuffle key names, or undefined for the key of any other group. */
export function parsePiece(key: string): Piece | undefined {
  if (!key.startsWith(PIECE)) return undefined;
  const [prefix, side, piece] = PIECE_KEY.exec(key) ?? [];
  assert(prefix !== undefined, 'the key of a piece is well formed');
  const spread = side === 'l' ? 'left' : 'other';
  return { spread, isFirst: piece === '0', key: key.slice(prefix.length) };
}

/** Returns the reduce task of a piece's shuffle key, or undefined for any other key. */
export function partOfPiece({ bytes, length }: ByteWriter, parts: number): number | undefined {
  if (length === 0 || bytes[0] !== PIECE.charCodeAt(0)) return undefined;
  let position = 0;
  for (let at = 1; bytes[at] !== ':'.charCodeAt(0); at++)
    position = 10 * position + bytes[at]! - '0'.charCodeAt(0);
  return position % parts;
}

/** The pieces of a hot bucket: the side that is spread, and the prefix of each piece's keys. */
export interface Pieces {
  readonly spread: JoinSide;
  readonly prefixes: readonly string[];
}

/** Returns the function that finds the pieces of an encoded key, or undefined if no key is hot. */
export function readHotKeys({
  readSide,
}: Task): ((key: ByteWriter) => Pieces | undefined) | undefined {
  const buckets = new Map<number, Pieces>();
  readSide((row) => {
    const [bucket, spread, firstPosition, length] = row as HotBucket;
    const prefixOf = (piece: number): string =>
      `${PIECE}${firstPosition + piece}:${spread[0]}:${piece}:`;
    buckets.set(bucket, { spread, prefixes: Array.from({ length }, (_, at) => prefixOf(at)) });
  });
  return buckets.size === 0 ? undefined : (key) => buckets.get(bucketOf(key));
}
