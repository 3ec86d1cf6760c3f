// The runtime filter of a shuffle join, as in Spark and Impala. Say all orders are joined with the
// customers of one country, who are too many to broadcast. An extra pass builds a Bloom filter from
// the keys of those customers. The map tasks of the orders read that filter, and drop most orders
// of other customers before the shuffle.
//
// The filter holds "codes", the 32-bit hashes of keys. It is stored as rows: the number of its
// codes, which decides its size, then its bits in pieces, then an example of each type of key, for
// the warning about mismatched types.
//
// The shuffle gives the same bytes with and without a filter, so hosts may choose differently. If
// every row has a match, storing one side and building the filter is wasted work, which
// `{ broadcast: false }` avoids.
import { assert, oppositeOf, type JoinSide, type Span } from '@lisping/core';
import type { Join, JoinKeysNode, RuntimeFilterNode } from '../../logical/nodes.ts';
import { BloomFilter } from '../hashing/bloom-filter.ts';
import { IntList } from '../hashing/int-list.ts';
import type { Operator, Push } from '../operator.ts';
import type { MapSide, Shuffle, Step, Task } from '../task.ts';
import { createCodeCollector, createKeyTests } from './key-tests.ts';
import type { JoinKeyTypes } from './key-types.ts';
import { createKeyTyper, keyGetter, keyTypesOf } from './matching.ts';

/**
 * The shuffle keys of the pass that builds a filter, in the order in which its reduce task gets
 * them.
 */
const COUNTS = '1';
const CODES = '2';
const EXAMPLES = '3';
/** The size of one value with codes, and of one row with bits. */
const PIECE_BYTES = 48 * 1024;
const CODE_BYTES = Int32Array.BYTES_PER_ELEMENT;

/**
 * Testing rows is wasted work if nearly all pass. So if the filter drops fewer than
 * `DROPPED_ROWS_MIN` of `WINDOW_ROWS` rows, it pauses, and lets the next `PAUSE_ROWS` pass
 * untested.
 */
const WINDOW_ROWS = 4096;
const DROPPED_ROWS_MIN = WINDOW_ROWS / 16;
const PAUSE_ROWS = 32 * WINDOW_ROWS;

/** Returns the shuffle that builds the filter from the rows of either side. */
export function joinKeys(operator: Operator, join: JoinKeysNode): Shuffle {
  return {
    mapSides: [emitCodes(operator, join, 'left'), emitCodes(operator, join, 'other')],
    sortsValues: true,
    openReduce(push, { codec }) {
      let count = 0;
      const rowOf = ({ block, start }: Span): unknown => codec.read(block, start);
      return (key, values: Iterable<Span>) => {
        if (key === COUNTS) {
          for (const value of values) count += Number(rowOf(value));
          push(count);
        } else if (key === CODES) {
          const filter = new BloomFilter(count);
          for (const value of values) addCodes(filter, rowOf(value) as Uint8Array);
          for (let at = 0; at < filter.bytes.length; at += PIECE_BYTES)
            push(filter.bytes.subarray(at, at + PIECE_BYTES));
        } else {
          for (const value of values) push(rowOf(value));
        }
      };
    },
    showKey: () => 'null',
  };
}

/**
 * The map side of `joinKeys`. It emits the codes of a side's keys in batches, with the size of each
 * batch.
 */
function emitCodes(operator: Operator, join: Join, side: JoinSide): MapSide {
  const keyOf = keyGetter(operator, join, side);
  const typeKey = createKeyTyper(operator);
  return {
    open(emit, { codec, atEnd }) {
      const types = keyTypesOf(join);
      const codes = new IntList();
      const collectCodes = createCodeCollector(join, side, codes);
      const flush = (): void => {
        emit(COUNTS, codec.toText(codes.length));
        emit(CODES, codec.toText(bytesOfCodes(codes.view())));
        codes.length = 0;
      };
      atEnd(flush);
      return (row) => {
        const key = keyOf(row);
        if (typeKey(key).hasNull) return;
        if (types.add(side, key)) emit(EXAMPLES, codec.toText([key]));
        collectCodes(key);
        if (codes.length * CODE_BYTES >= PIECE_BYTES) flush();
      };
    },
  };
}

function bytesOfCodes(codes: Int32Array): Uint8Array {
  const view = new DataView(new ArrayBuffer(codes.byteLength));
  for (const [at, code] of codes.entries()) view.setInt32(at * CODE_BYTES, code);
  return new Uint8Array(view.buffer);
}

function addCodes(filter: BloomFilter, { buffer, byteOffset, length }: Uint8Array): void {
  const view = new DataView(buffer, byteOffset, length);
  for (let at = 0; at < length; at += CODE_BYTES) filter.add(view.getInt32(at));
}

/**
 * Returns the step that drops a row if its key has a null, or is not in the filter, unless it is
 * paused.
 */
export function runtimeFilter(operator: Operator, join: RuntimeFilterNode): Step {
  const keyOf = keyGetter(operator, join, join.side);
  const typeKey = createKeyTyper(operator);
  return (push, task) => {
    const types = keyTypesOf(join);
    const filter = buildFilter(oppositeOf(join.side), types, task);
    task.offerTests?.(createKeyTests(join, join.side, filter, types));
    return whileUseful(push, (row) => {
      const key = keyOf(row);
      const typed = typeKey(key);
      if (typed.hasNull) return false;
      // The first key of each type passes, so that the join can warn if the two sides have
      // different types.
      return types.add(join.side, key) || filter.mayContain(typed.code());
    });
  };
}

/** Reads the filter of `side`, and adds its example keys to `types`. */
function buildFilter(side: JoinSide, types: JoinKeyTypes, { readSide }: Task): BloomFilter {
  let filter: BloomFilter | undefined;
  let filled = 0;
  readSide((row) => {
    if (typeof row === 'number') {
      filter = new BloomFilter(row);
    } else if (Array.isArray(row)) {
      types.add(side, row[0]);
    } else {
      const piece = row as Uint8Array;
      filter?.bytes.set(piece, filled);
      filled += piece.length;
    }
  });
  assert(filter?.bytes.length === filled, 'a stored filter has all its bits');
  return filter;
}

/**
 * Returns a step that pushes the rows that pass a test, and pauses the test while that drops few
 * rows.
 */
function whileUseful(push: Push, mayMatch: (row: unknown) => boolean): Push {
  let untested = 0;
  let tested = 0;
  let dropped = 0;
  return (row) => {
    if (untested > 0) {
      untested--;
      push(row);
      return;
    }
    if (mayMatch(row)) push(row);
    else dropped++;
    if (++tested < WINDOW_ROWS) return;
    if (dropped < DROPPED_ROWS_MIN) untested = PAUSE_ROWS;
    tested = 0;
    dropped = 0;
  };
}
