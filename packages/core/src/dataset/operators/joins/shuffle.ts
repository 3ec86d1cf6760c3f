// The shuffle join, for two sides of any size. In `sales.join(shops, 'shop', 'id')`, the sales are
// the side `left`, and the shops are `other`. Map tasks emit each row under its join key, after a
// tag for its side. Values are sorted, so for the key 7, a reduce task gets
//
//   0{ id: 7, … }   1{ shop: 7, … }   1{ shop: 7, … }
//
// It buffers the rows of `other`, and streams those of `left` past them. This is the repartition
// join of Blanas et al., "A Comparison of Join Algorithms for Log Processing in MapReduce" (SIGMOD
// 2010). The rows of a hot key are spread over several tasks, as hot-keys.ts explains.
import {
  ByteWriter,
  decodeKey,
  numericTypesOf,
  recordText,
  type JoinSide,
  type Span,
} from '@lisping/core';
import type { Join } from '../../logical/nodes.ts';
import { needsOnlyKeys, keepsUnmatched } from '../../logical/properties.ts';
import { hashOf, SEPARATOR, textOf } from '../encoding.ts';
import { createKeyEncoder } from '../keys.ts';
import type { Operator, Push } from '../operator.ts';
import type { Emit, MapSide, Shuffle, Task } from '../task.ts';
import { parsePiece, partOfPiece, readHotKeys, type Pieces } from './hot-keys.ts';
import {
  hasNull,
  keyGetter,
  keyTypesOf,
  matcherOf,
  checkKeyTypes,
  type Match,
} from './matching.ts';
import { mergerOf, type Merger } from './merge.ts';
import { RowBuffer } from '../row-buffer.ts';

/** The tags that prefix a shuffled row with its side. The rows of `other` sort first. */
const OTHER = '0';
const LEFT = '1';
/**
 * The value with which a map task tells the first piece of a hot key that the spread side has that
 * key, although all its rows may have gone to other pieces. It sorts before the rows.
 */
const SEEN = '/';
/** A map task remembers this many hot keys for which it has sent what is needed only once. */
const SENT_KEYS_MAX = 10_000;
/**
 * The prefix of the shuffle key for a row whose join key has a null. No encoded key starts with
 * this character.
 */
const UNMATCHED = '"';
/** The number of shuffle keys over which the rows with null keys are spread. */
const UNMATCHED_KEYS = 1024;
/**
 * The shuffle key under which each map task sends one example of each key type. It is empty so that
 * it goes to the first reduce task, because on Hadoop only that task can report the text of a
 * warning.
 */
const EXAMPLES = '';

/** With `mayReorder`, no output shows which reduce task has joined a row. */
export function shuffleJoin(operator: Operator, join: Join, mayReorder: boolean): Shuffle {
  const openMatch = matcherOf(operator, join);
  const openMerger = join.type === 'merge' ? mergerOf(operator, join) : undefined;
  return {
    mapSides: (['left', 'other'] as const).map((side) => tagRows(operator, join, side, mayReorder)),
    partOf: partOfPiece,
    sortsValues: true,
    openReduce(push, task) {
      const output = { push, match: openMatch(push, task) };
      const merger = openMerger?.(push, task);
      return (key: string, values: Iterable<Span>) => {
        if (key === EXAMPLES) compareExamples(operator, join, values, task);
        else if (merger !== undefined) mergeGroup(merger, key, values, task);
        else joinGroup(join, key, values, output, task);
      };
    },
    showKey(key) {
      if (key === EXAMPLES || key.startsWith(UNMATCHED)) return recordText(null);
      return recordText(decodeKey(parsePiece(key)?.key ?? key));
    },
  };
}

/** The map side of a shuffle join. */
function tagRows(operator: Operator, join: Join, side: JoinSide, mayReorder: boolean): MapSide {
  const keyOf = keyGetter(operator, join, side);
  const encodeKey = createKeyEncoder(operator);
  const tag = side === 'left' ? LEFT : OTHER;
  const isKeyOnly = side === 'other' && needsOnlyKeys(join);
  const keepsNullKeys = keepsUnmatched(join, side);
  const open: MapSide['open'] = (emit, task, projection) => {
    const findPieces = readHotKeys(task);
    const emitHot = createHotEmitter(emit, join, side, mayReorder);
    const writer = task.codec.createWriter({ projection });
    const types = keyTypesOf(join);
    const value = new ByteWriter();
    return (row) => {
      value.length = 0;
      value.writeAscii(tag);
      if (!isKeyOnly) writer.write(value, row); // also validates a row that is then dropped
      const key = keyOf(row);
      const encoded = encodeKey(key);
      if (hasNull(key)) {
        // A key with a null matches nothing, so its row is shuffled only if the join outputs
        // unmatched rows. Null is often the most frequent key, so such rows are spread over the
        // reducers.
        if (keepsNullKeys) emit(UNMATCHED + (hashOf(value) % UNMATCHED_KEYS), value);
        return;
      }
      if (types.add(side, key))
        emit(EXAMPLES, tag + textOf(encoded) + SEPARATOR + numericTypesOf(key));
      const pieces = findPieces?.(encoded);
      if (pieces === undefined) emit(encoded, value);
      else emitHot(pieces, textOf(encoded), value);
    };
  };
  return isKeyOnly ? { open } : { open, encodes: 'projected' };
}

/** Returns the function that sends a row of a hot key to one of its pieces, or to all. */
function createHotEmitter(
  emit: Emit,
  join: Join,
  side: JoinSide,
  mayReorder: boolean,
): (pieces: Pieces, key: string, value: ByteWriter) => void {
  const sent = new Set<string>();
  const isFirstOf = (key: string): boolean => {
    if (sent.has(key)) return false;
    if (sent.size === SENT_KEYS_MAX) sent.clear();
    sent.add(key);
    return true;
  };
  let rows = 0;
  return ({ spread, prefixes }, key, value) => {
    if (side !== spread) {
      // If only the keys of `other` matter, its rows are all alike.
      if (needsOnlyKeys(join) && !isFirstOf(key)) return;
      for (const prefix of prefixes) emit(prefix + key, value);
      return;
    }
    if (isFirstOf(key)) emit(prefixes[0] + key, SEEN);
    // If an output shows a row's task, the task must not depend on the splits. Otherwise identical
    // rows take turns, in an order that a retry of the map task repeats.
    const turn = mayReorder ? rows++ : 0;
    emit(prefixes[(hashOf(value) + turn) % prefixes.length] + key, value);
  };
}

/** Warns if the example keys from the map tasks have different types on the two sides. */
function compareExamples(
  operator: Operator,
  join: Join,
  examples: Iterable<Span>,
  task: Task,
): void {
  const types = keyTypesOf(join);
  for (const span of examples) {
    const example = String(span);
    const [encoded = '', numericTypes] = example.slice(1).split(SEPARATOR);
    types.add(example.startsWith(LEFT) ? 'left' : 'other', decodeKey(encoded, numericTypes));
  }
  checkKeyTypes(operator, types, task);
}

function mergeGroup(merger: Merger, key: string, values: Iterable<Span>, { codec }: Task): void {
  for (const { block, start } of values) {
    const row = codec.read(block, start + 1);
    if (block.bytes[start] === LEFT.charCodeAt(0)) merger.row(row);
    else merger.change(row, key.startsWith(UNMATCHED));
  }
  merger.end();
}

/**
 * Joins the rows of one key: buffers the rows of `other`, and streams the rows of the left side
 * past them.
 */
function joinGroup(
  join: Join,
  key: string,
  values: Iterable<Span>,
  { push, match }: { readonly push: Push; readonly match: Match },
  task: Task,
): void {
  const { codec, rows } = task;
  const piece = parsePiece(key);
  const others = new RowBuffer(task);
  const matchedBefore = rows.matched;
  let isSeen = false;
  let leftRows = 0;
  let otherRows = 0;
  try {
    for (const { block, start } of values) {
      const tag = block.bytes[start];
      if (tag === LEFT.charCodeAt(0)) {
        // All remaining values are left rows too, so none of them has a match if `others` is empty.
        if (others.isEmpty && !isSeen && !keepsUnmatched(join, 'left')) return;
        leftRows++;
        match(codec.read(block, start + 1), others.isEmpty ? null : others);
      } else if (tag === SEEN.charCodeAt(0)) {
        isSeen = true;
      } else if (key.startsWith(UNMATCHED)) {
        push([null, codec.read(block, start + 1)]);
      } else if (!needsOnlyKeys(join)) {
        others.add(codec.read(block, start + 1));
        otherRows++;
      } else if (others.isEmpty) {
        // A semi or anti join only asks whether a match exists, so one placeholder stands for all
        // of them.
        others.add(null);
      }
    }
    // Every piece of a hot key has the copied side's rows, so only the first accounts for them.
    if (piece?.spread === 'other') rows.matched = matchedBefore + (isSeen ? leftRows : 0);
    if (piece?.spread === 'left' && !piece.isFirst) return;
    const isMatched = piece?.spread === 'left' ? isSeen : leftRows > 0;
    if (isMatched) rows.secondMatched += otherRows;
    else if (keepsUnmatched(join, 'other')) for (const other of others) push([null, other]);
  } finally {
    others.close();
  }
}
