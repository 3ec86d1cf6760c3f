// The hash table in which a map task adds up the groups of built-in aggregates before the shuffle.
//
// Groups are numbered as they appear, and their state lies in arrays under that number. Numeric
// accumulators are "packed" in one array of doubles, and updated in place. A count takes 1 double
// and a sum 6, so with both, group 2 has the doubles 14 to 20. A value that doubles cannot hold,
// such as a bigint in a sum, goes to a second accumulator, an object. The two are merged when the
// group is written.
//
// Encoding a key for the shuffle is slow. So a row finds its group by a cheaper `TypedKey`, and a
// key is encoded only when its group is new. A full table writes all groups to the shuffle, and
// starts again.
//
// A custom fold, the audit of `check` and the simulator's reference run do not use this table, and
// emit each row instead. So the simulator compares the two ways.
import { appendEncoded, ByteWriter, type TotalsSink } from '@lisping/core';
import { createAddRow, type AddRow } from './add-row.ts';
import type { Aggregate, Totals } from './aggregate.ts';
import type { EncodedKey, Grouping } from './grouping.ts';
import { IntList } from './hashing/int-list.ts';
import { ABSENT, KeyIndex } from './hashing/key-index.ts';
import { TypedKey } from './hashing/typed-key.ts';
import { PLAIN_FORM } from './totals.ts';

/**
 * The estimated memory of an accumulator before it grows, including the spare capacity of its
 * arrays.
 */
export const ACCUMULATOR_BYTES = 250;
/**
 * The estimated memory of an unpacked accumulator whose aggregate usually packs it, such as a
 * maximum of strings.
 */
const UNPACKED_BYTES = 64;
/** The memory of a key's form, apart from its characters. */
const FORM_BYTES = 32;
/**
 * The table counts as full once a single accumulator exceeds this share of its memory. An
 * accumulator is encoded in one piece, which takes many times its size.
 */
const ACCUMULATOR_SHARE = 1 / 32;
/** Keeps positions in the arrays within 32 bits. */
const TABLE_BYTES_MAX = 2 ** 30;

/** The accumulators of one aggregate. */
interface Column {
  readonly aggregate: Aggregate;
  /** The position of the packed accumulator among the numbers of a group. */
  readonly offset: number;
  /**
   * By group: the accumulator of the values that could not be added in place, if there were any.
   */
  objects: unknown[];
}

/** The packed accumulators of all groups. Each group has `width` numbers. */
interface Packed {
  numbers: Float64Array;
  readonly width: number;
}

export class GroupTable {
  readonly #grouping: Grouping;
  readonly #sink: TotalsSink;
  readonly #bytesMax: number;
  readonly #columns: readonly Column[];
  readonly #packed: Packed;
  /** The numbers of a group without rows. */
  readonly #initial: Float64Array;
  readonly #addRow: AddRow;
  // Equal keys of different types, such as 1 and 1n, are separate groups here, so that each keeps
  // the "form" that records its type. They have the same encoding, so the reduce task gets them
  // together.
  readonly #key = new TypedKey({ forms: 'distinct' });
  readonly #index = new KeyIndex();
  /** The encoded keys of all groups, and the end of each. */
  readonly #encodedKeys = new ByteWriter();
  readonly #keyEnds = new IntList();
  /**
   * By group: a number that is equal for groups which should be written together. See
   * `EncodedKey.cluster`.
   */
  readonly #clusters = new IntList();
  /** By group: the form of its key (see `EncodedKey`), unless that is empty. */
  #forms: (string | undefined)[] = [];
  /** The estimated memory of the forms, and of the accumulators that are objects. */
  #objectBytes = 0;
  #isFull = false;
  /** The key columns and the group of the previous row. */
  readonly #lastKey: unknown[] = [];
  #lastGroup = ABSENT;

  constructor(grouping: Grouping, aggregates: readonly Aggregate[], sink: TotalsSink) {
    this.#grouping = grouping;
    this.#sink = sink;
    this.#bytesMax = Math.min(sink.tableBytes, TABLE_BYTES_MAX);
    let width = 0;
    this.#columns = aggregates.map((aggregate) => {
      const offset = width;
      width += aggregate.packing?.width ?? 0;
      return { aggregate, offset, objects: [] };
    });
    this.#packed = { numbers: new Float64Array(0), width };
    this.#initial = new Float64Array(width);
    for (const { aggregate, offset } of this.#columns)
      aggregate.packing?.pack(aggregate.start(), this.#initial, offset);
    this.#addRow = createAddRow(
      this.#columns.map((column) => ({
        aggregate: column.aggregate,
        offset: column.offset,
        addUnpacked: (group, value) => this.#addToObject(column, group, value),
      })),
    );
  }

  /**
   * Adds a row to the group of `key`. If the table is then full, it writes all groups to the sink.
   */
  add(key: unknown, row: unknown): void {
    if (!this.#repeatsKey(key)) this.#lastGroup = this.#groupOf(key);
    const group = this.#lastGroup;
    const { numbers, width } = this.#packed;
    this.#addRow(numbers, group * width, group, row);
    if (!this.#isFull) return;
    this.drain();
    this.#sink.spill();
  }

  /** Writes all groups to the sink, ordered by `orderByCluster`, and empties the table. */
  drain(): void {
    const key = new ByteWriter();
    // Without forms and objects, the shuffle can take the numbers of a group as they are.
    const isPacked = this.#objectBytes === 0;
    const numbers = new Float64Array(this.#packed.width);
    const keyEnds = this.#keyEnds.items;
    const order = orderByCluster(this.#clusters.view());
    for (let at = 0; at < order.length; at++) {
      const group = order[at]!;
      key.length = 0;
      key.writeBytes(this.#encodedKeys.bytes, group === 0 ? 0 : keyEnds[group - 1], keyEnds[group]);
      this.#sink.write(key, isPacked ? this.#copyNumbers(group, numbers) : this.#totalsOf(group));
    }
    this.#index.clear();
    this.#lastGroup = ABSENT;
    this.#encodedKeys.length = 0;
    this.#keyEnds.length = 0;
    this.#clusters.length = 0;
    this.#forms = [];
    for (const column of this.#columns) column.objects = [];
    this.#objectBytes = 0;
    this.#isFull = false;
  }

  /**
   * Remembers the key columns, and returns whether the previous row had the same. That is common,
   * as among the items of an order, and saves a lookup. An object never counts as the same, since
   * it may have changed.
   */
  #repeatsKey(key: unknown): boolean {
    if (this.#grouping.columns === undefined || !Array.isArray(key)) return false;
    const last = this.#lastKey;
    let isSame = this.#lastGroup !== ABSENT;
    for (let at = 0; at < key.length; at++) {
      const value: unknown = key[at];
      isSame &&= typeof value !== 'object' && value === last[at];
      last[at] = value;
    }
    return isSame;
  }

  #groupOf(key: unknown): number {
    const words = this.#key;
    words.clear();
    this.#grouping.identify(key, words);
    const found = this.#index.find(words);
    return found === ABSENT ? this.#addGroup(this.#grouping.encode(key)) : found;
  }

  /** Adds the group whose words are in `#key`, and returns its number. */
  #addGroup({ key, form, cluster = 0 }: EncodedKey): number {
    const group = this.#index.add(this.#key);
    appendEncoded(this.#encodedKeys, key);
    this.#keyEnds.push(this.#encodedKeys.length);
    this.#clusters.push(cluster);
    if (form !== '') {
      this.#forms[group] = form;
      this.#objectBytes += FORM_BYTES + form.length;
    }
    const packed = this.#packed;
    const start = group * packed.width;
    if (start + packed.width > packed.numbers.length) {
      const grown = new Float64Array(2 * start + packed.width);
      grown.set(packed.numbers);
      packed.numbers = grown;
    }
    for (let at = 0; at < packed.width; at++) packed.numbers[start + at] = this.#initial[at]!;
    this.#checkSize();
    return group;
  }

  /**
   * Adds a value to a group's unpacked accumulator, and accounts for the memory by which that
   * grows.
   */
  #addToObject({ aggregate, objects }: Column, group: number, value: unknown): void {
    const before = objects[group];
    const bytesBefore = before === undefined ? 0 : objectBytesOf(aggregate, before);
    const after = aggregate.add(before === undefined ? aggregate.start() : before, value);
    objects[group] = after;
    const bytes = objectBytesOf(aggregate, after);
    if (bytes === bytesBefore) return;
    this.#objectBytes += bytes - bytesBefore;
    if (bytes > this.#bytesMax * ACCUMULATOR_SHARE) this.#isFull = true;
    this.#checkSize();
  }

  #checkSize(): void {
    const groupBytes = Float64Array.BYTES_PER_ELEMENT * (this.#packed.width + 2);
    // An array that has just grown has twice the capacity that it needs.
    const arrayBytes = 2 * (this.#index.count * groupBytes + this.#encodedKeys.length);
    if (this.#index.bytes + arrayBytes + this.#objectBytes > this.#bytesMax) this.#isFull = true;
  }

  #copyNumbers(group: number, into: Float64Array): Float64Array {
    const { numbers, width } = this.#packed;
    for (let at = 0; at < width; at++) into[at] = numbers[group * width + at]!;
    return into;
  }

  #totalsOf(group: number): Totals {
    const { numbers, width } = this.#packed;
    const totals: Totals = [];
    for (const { aggregate, offset, objects } of this.#columns) {
      const object = group < objects.length ? objects[group] : undefined;
      const packed = aggregate.packing?.unpack(numbers, group * width + offset);
      if (packed === undefined) totals.push(object);
      else totals.push(object === undefined ? packed : aggregate.merge(packed, object));
    }
    totals.push(group < this.#forms.length ? (this.#forms[group] ?? PLAIN_FORM) : PLAIN_FORM);
    return totals;
  }
}

function objectBytesOf(aggregate: Aggregate, total: unknown): number {
  const fixedBytes = aggregate.packing === undefined ? ACCUMULATOR_BYTES : UNPACKED_BYTES;
  return fixedBytes + (aggregate.bytesOf?.(total) ?? 0);
}

/**
 * Returns the group numbers in an order that brings equal clusters together. It is a stable
 * counting sort by the cluster modulo the number of groups, so two clusters can interleave only if
 * they are at least that far apart.
 */
function orderByCluster(clusters: Int32Array): Int32Array {
  const { length } = clusters;
  const starts = new Int32Array(length + 1);
  for (let group = 0; group < length; group++) starts[(clusters[group]! % length) + 1]!++;
  for (let bucket = 1; bucket < length; bucket++) starts[bucket]! += starts[bucket - 1]!;
  const order = new Int32Array(length);
  for (let group = 0; group < length; group++) order[starts[clusters[group]! % length]!++] = group;
  return order;
}
