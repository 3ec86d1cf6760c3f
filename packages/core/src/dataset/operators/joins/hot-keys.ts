// Finds the hot keys of a shuffle join, and spreads their rows over several reduce tasks, as Pig's
// skewed join does.
//
// Say 40% of the clicks in `clicks.join(users, 'user')` are those of the user 7, and the join has 32
// reduce tasks. A sample pass counts the rows of each key, and gives 7 all 32 tasks. Each click of 7
// then goes to one of them, and the user's row to all. `left` is here the "spread" side, and `other`
// the "copied" side. An inner join may spread either side.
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
 * Measured in fair shares, that is, in the rows of an average task. A join is skewed if one key has
 * more than a whole share. It then cuts every key that has more than `PIECE_SHARE` into such pieces.
 */
const PIECE_SHARE = 1 / 4;
/** With fewer probes, a sample cannot tell a hot key from a run of sorted rows. */
const COMPARED_PROBES_MIN = 4;
/** The settings of a sample that runs without the driver, as when a failure is minimized. */
const NO_SAMPLE: KeySample = { reduces: 1, probes: 0, rowsPerProbe: null, hotRowsMin: Infinity };

/** A row of the sample's output. The pieces of a bucket go to consecutive tasks from `firstSlot`. */
type HotBucket = readonly [bucket: number, side: JoinSide, firstSlot: number, pieces: number];

/** What one probe of the sample has seen: the rows of each bucket, for one side. */
type Histogram = readonly [side: JoinSide, counts: readonly (readonly [number, number])[]];

/** The rows of one side in one bucket: in all probes, and in the probe that had the most. */
interface Count {
  rows: number;
  inOneProbe: number;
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
      const rowsMax = rowsPerProbe * (keySample.probesOfTasks?.[index] ?? 1);
      const counts = new Map<number, number>();
      const flush = (): void => {
        if (counts.size > 0) emit('', codec.toText([side, [...counts]] satisfies Histogram));
        counts.clear();
      };
      atEnd(flush);
      let rows = 0;
      return (row) => {
        if (rows === rowsMax) return skipRest();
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

function chooseHotBuckets(
  { type }: Join,
  histograms: Iterable<Histogram>,
  { reduces, rowsPerProbe, hotRowsMin }: KeySample,
): HotBucket[] {
  const sides = { left: new Map<number, Count>(), other: new Map<number, Count>() };
  let total = 0;
  let probes = 0;
  for (const [side, counts] of histograms) {
    probes++;
    for (const [bucket, rows] of counts) {
      const count = sides[side].getOrInsertComputed(bucket, () => ({ rows: 0, inOneProbe: 0 }));
      count.rows += rows;
      count.inOneProbe = Math.max(count.inOneProbe, rows);
      total += rows;
    }
  }
  // A key that fills one probe need not be frequent elsewhere, so its best probe is left out.
  const isPartial = rowsPerProbe !== null && probes >= COMPARED_PROBES_MIN;
  // With very many tasks, even an average bucket would exceed a piece.
  const share = Math.max(total / reduces, (16 * total) / BUCKETS);
  const hot: HotBucket[] = [];
  let isSkewed = false;
  let slot = 0;
  for (let bucket = 0; bucket < BUCKETS; bucket++) {
    const rowsOf = (side: JoinSide): number => sides[side].get(bucket)?.rows ?? 0;
    const side = type === 'inner' && rowsOf('other') > rowsOf('left') ? 'other' : 'left';
    const count = sides[side].get(bucket);
    if (count === undefined) continue;
    const certainRows = count.rows - (isPartial ? count.inOneProbe : 0);
    if (certainRows < hotRowsMin || certainRows <= PIECE_SHARE * share) continue;
    isSkewed ||= certainRows > share;
    const pieces = Math.min(reduces, Math.ceil(count.rows / (PIECE_SHARE * share)));
    hot.push([bucket, side, slot, pieces]);
    slot += pieces;
  }
  return isSkewed ? hot : [];
}

/**
 * One piece of a hot key. Its shuffle key is `PIECE`, the slot, the spread side, the piece's number
 * and the join key, such as `*35:l:3:$7`. No encoded key starts with that character.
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
  let slot = 0;
  for (let at = 1; bytes[at] !== ':'.charCodeAt(0); at++)
    slot = 10 * slot + bytes[at]! - '0'.charCodeAt(0);
  return slot % parts;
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
    const [bucket, spread, firstSlot, length] = row as HotBucket;
    const prefixOf = (piece: number): string =>
      `${PIECE}${firstSlot + piece}:${spread[0]}:${piece}:`;
    buckets.set(bucket, { spread, prefixes: Array.from({ length }, (_, at) => prefixOf(at)) });
  });
  return buckets.size === 0 ? undefined : (key) => buckets.get(bucketOf(key));
}
