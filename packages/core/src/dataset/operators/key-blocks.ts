// Shuffles the groups of an aggregate in blocks of consecutive integer keys (ADR 96).
// Up to 64 consecutive keys therefore go to one reduce task, with the steps after the aggregate.
// The plan decides on blocks, since all tasks of a pass must agree. An output, an audit and
// `--no-optimize` do not use them.
//
// The engine encodes, sorts and merges each pair of a shuffle, which is most of the work if groups
// are small, as in `items.groupBy('orderId')`. So one pair carries all the groups that a map task
// has among 64 consecutive keys:
//
//   groups   128: 5     130: 7     200: 1     'none': 2
//   pairs    block 2 → [0: 5, 2: 7]     block 3 → [8: 1]     'none' → [0: 2]
//
// A value is a list of entries. An entry is one digit for the group's place in its block, the
// accumulators, and a separator. A key that is not an integer from 0 to 2⁵³ - 1 keeps its usual
// encoding, and is a block of one group.
//
// Blocks change which reduce task gets a group, so a pass that writes an output must not use them.
import {
  ByteWriter,
  decodeKey,
  keyFormOf,
  packedCodec,
  recordText,
  wireOf,
  type Encoded,
  type RowCodec,
  type Span,
  type TotalsSink,
} from '@lisping/core';
import { createToObject } from '@lisping/core/formats';
import type { Aggregation } from '../logical/aggregations.ts';
import type { Totals } from './aggregate.ts';
import { createAggregate } from './aggregators.ts';
import { asWriter, SEPARATOR_BYTE, textOf } from './encoding.ts';
import { addingToTable } from './folds.ts';
import type { Grouping } from './grouping.ts';
import { canonicalScalar } from './keys.ts';
import type { Operator, Push } from './operator.ts';
import type { Emit, MapSide, Shuffle } from './task.ts';
import { createTotalsFold, packingOf, type TotalsFold } from './totals.ts';

type Wire = ReturnType<typeof wireOf>;

const DIGIT_BITS = 6;
/**
 * The keys per block. Keys are written in this base, so the last digit is a key's place in its
 * block. Larger blocks would gain little, and would send a few thousand consecutive keys to a
 * single reduce task.
 */
const BLOCK_KEYS = 2 ** DIGIT_BITS;
const DIGIT_ZERO = 0x30;
/**
 * Starts an integer key, which goes on with the digits of its block and then its place. Other keys
 * start with an array's tag.
 */
const INTEGER_TAG = 0x22;

/** The engine combines two values of a block by joining their lists of entries. */
const CONCATENATION: NonNullable<Shuffle['fold']> = {
  fold: {
    start: () => '',
    add: (entries: string, entry: string) => entries + entry,
    merge: (left: Encoded, right: Encoded) => textOf(left) + textOf(right),
  },
  isBuiltIn: true,
};

/**
 * Returns a shuffle with the same rows as that of `aggregate`, in another order. Returns undefined
 * unless the key is one column and all accumulators have a fixed size, so that a block of them fits
 * in memory.
 */
export function aggregateInBlocks(
  operator: Operator,
  codec: RowCodec,
  plain: Grouping,
  columns: Readonly<Record<string, Aggregation>>,
): Shuffle | undefined {
  const [column, ...others] = plain.columns ?? [];
  if (column === undefined || others.length > 0 || Object.hasOwn(columns, column)) return undefined;
  const aggregates = Object.values(columns).map((each) => createAggregate(operator, codec, each));
  const packing = packingOf(aggregates);
  if (packing === undefined) return undefined;

  const unpacked = codec.forValues((error) => operator.invalid('value', error));
  const wire = wireOf(packedCodec(packing, unpacked));
  const fold = createTotalsFold(operator, aggregates);
  const grouping = withIntegerKeys(plain);
  const toRow = createToObject<unknown>([column, ...Object.keys(columns)]);
  const merger = new BlockMerger(wire, fold);

  const open: MapSide['open'] = (emit, task) => {
    const sink = task.totalsSink();
    if (sink === undefined) return emittingEntries(grouping, fold, wire, emit);
    const blocks = new BlockWriter(wire, sink);
    const push = addingToTable(operator, { grouping, aggregates }, task, blocks);
    task.atEnd(() => blocks.flush());
    return push;
  };
  /** Returns the key as a list of one value. `form` restores its numeric type, such as 7n for 7. */
  const valuesOf = (key: string | number, form: string): unknown[] => {
    if (typeof key === 'number' && form === '') return [key];
    const encoded = typeof key === 'number' ? textOf(plain.encode([key]).key) : key;
    return decodeKey(encoded, form) as unknown[];
  };
  return {
    mapSides: [{ open }],
    fold: CONCATENATION,
    foldsEncodedValues: true,
    openReduce(push, { report }) {
      const finish = (key: string | number, totals: Totals): void => {
        const values = valuesOf(key, fold.formOf(totals));
        for (const result of fold.resultsOf(totals)) values.push(result);
        operator.pass(toRow(values), push);
      };
      return (block: string, values: Iterable<Span>) => {
        const groups = merger.merge(block, values, finish);
        // The engine counts the block as one.
        if (groups > 1) report('reduceInputGroups', groups - 1);
      };
    },
    showKey(block) {
      const first = firstKeyOf(block);
      return recordText(first === null ? plain.decode(block) : { [column]: first + merger.place });
    },
  };
}

/**
 * Returns a grouping that encodes integers by block and place. Equal keys, such as 1, 1n and
 * decimal(1), still meet.
 */
function withIntegerKeys(plain: Grouping): Grouping {
  const out = new ByteWriter();
  const writeDigits = (word: number, digits: number): void => {
    for (let shift = DIGIT_BITS * (digits - 1); shift >= 0; shift -= DIGIT_BITS)
      out.writeByte(DIGIT_ZERO + ((word >> shift) & (BLOCK_KEYS - 1)));
  };
  return {
    ...plain,
    encode(key: readonly unknown[]) {
      const value = typeof key[0] === 'number' ? key[0] : canonicalScalar(key[0]);
      if (typeof value !== 'number' || value < 0 || !Number.isSafeInteger(value))
        return plain.encode(key);
      out.length = 0;
      out.writeByte(INTEGER_TAG);
      // Shifts work on 32 bits, so the lowest five digits are written apart from the others.
      writeDigits(Math.floor(value / BLOCK_KEYS ** 5), 4);
      writeDigits(value | 0, 5);
      return { key: out, form: keyFormOf(key), cluster: value >>> DIGIT_BITS };
    },
  };
}

/** Returns the smallest key of a block of integers, or null for any other shuffle key. */
function firstKeyOf(block: string): number | null {
  if (block.charCodeAt(0) !== INTEGER_TAG) return null;
  let first = 0;
  for (let at = 1; at < block.length; at++)
    first = (first + block.charCodeAt(at) - DIGIT_ZERO) * BLOCK_KEYS;
  return first;
}

/**
 * Returns the map side for a task without a `TotalsSink`, as in the sequential run that tests
 * compare with. It adds up nothing itself, and emits one entry for each row.
 */
function emittingEntries(grouping: Grouping, fold: TotalsFold, wire: Wire, emit: Emit): Push {
  const scratch = new ByteWriter();
  const write = (block: Encoded, entry: Encoded): void => emit(block, textOf(entry));
  const blocks = new BlockWriter(wire, { tableBytes: 0, write, spill() {} });
  return (row) => {
    const { key, form } = grouping.encode(grouping.keyOf(row));
    blocks.write(asWriter(key, scratch), fold.add(fold.start(), [form, row]));
    blocks.flush();
  };
}

/** Takes groups, and writes one pair for each run of groups that have the same block. */
class BlockWriter implements TotalsSink {
  readonly tableBytes: number;
  readonly #wire: Wire;
  readonly #sink: TotalsSink;
  readonly #block = new ByteWriter();
  readonly #entries = new ByteWriter();

  constructor(wire: Wire, sink: TotalsSink) {
    this.tableBytes = sink.tableBytes;
    this.#wire = wire;
    this.#sink = sink;
  }

  write(key: ByteWriter, totals: unknown): void {
    const { bytes, length } = key;
    if (bytes[0] !== INTEGER_TAG) {
      this.flush();
      this.#addEntry(DIGIT_ZERO, totals);
      this.flush(key);
      return;
    }
    if (!this.#isInBlock(bytes)) {
      this.flush();
      this.#block.length = 0;
      this.#block.writeBytes(bytes, 0, length - 1);
    }
    this.#addEntry(bytes[length - 1]!, totals);
  }

  flush(key: ByteWriter = this.#block): void {
    if (this.#entries.length > 0) this.#sink.write(key, this.#entries);
    this.#entries.length = 0;
  }

  spill(): void {
    this.flush();
    this.#sink.spill();
  }

  #isInBlock(key: Uint8Array): boolean {
    const { bytes, length } = this.#block;
    for (let at = length - 1; at >= 0; at--) if (key[at] !== bytes[at]) return false;
    return length > 0;
  }

  #addEntry(placeDigit: number, totals: unknown): void {
    this.#entries.writeByte(placeDigit);
    this.#wire.write(this.#entries, totals, 'value');
    this.#entries.writeByte(SEPARATOR_BYTE);
  }
}

/** Merges the values of one block at a time, in a reduce task. */
class BlockMerger {
  /** The place of the group that is being merged or finished, so that an error can name its key. */
  place = 0;
  readonly #wire: Wire;
  readonly #fold: TotalsFold;

  constructor(wire: Wire, fold: TotalsFold) {
    this.#wire = wire;
    this.#fold = fold;
  }

  /**
   * Calls `finish` for each group, in ascending order, with its integer or its encoded key. Returns
   * their number.
   */
  merge(
    block: string,
    values: Iterable<Span>,
    finish: (key: string | number, totals: Totals) => void,
  ): number {
    const byPlace: (Totals | undefined)[] = [];
    for (const value of values) this.#addEntries(value, byPlace);
    const first = firstKeyOf(block);
    let groups = 0;
    for (let place = 0; place < byPlace.length; place++) {
      const totals = byPlace[place];
      if (totals === undefined) continue;
      this.place = place;
      groups++;
      finish(first === null ? block : first + place, totals);
    }
    return groups;
  }

  #addEntries({ block: buffer, start, end }: Span, byPlace: (Totals | undefined)[]): void {
    const { bytes } = buffer;
    for (let at = start; at < end;) {
      let stop = at + 1;
      while (stop < end && bytes[stop] !== SEPARATOR_BYTE) stop++;
      this.place = bytes[at]! - DIGIT_ZERO;
      const totals = this.#wire.read(bytes, at + 1, stop, 'value', buffer) as Totals;
      const before = byPlace[this.place];
      byPlace[this.place] = before === undefined ? totals : this.#fold.merge(before, totals);
      at = stop + 1;
    }
  }
}
