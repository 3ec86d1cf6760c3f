// The table in which a map task adds up the groups of built-in aggregates (ADR 82). It finds a row's group by its typed
// key, and encodes a key only when its group is new. Numeric accumulators lie in one array, and are updated in place.
import { appendEncoded, ByteWriter, type TotalsSink } from '@lisping/core';
import { specialize } from '@lisping/formats';
import type { Aggregate, Totals, TryAdd } from './aggregate.ts';
import type { EncodedKey, Grouping } from './grouping.ts';
import { IntList } from './hashing/int-list.ts';
import { ABSENT, KeyIndex } from './hashing/key-index.ts';
import { TypedKey } from './hashing/typed-key.ts';
import type { Getter } from './keys.ts';

/** The estimated memory of an accumulator before it grows, including the spare capacity of its arrays. */
export const ACCUMULATOR_BYTES = 250;
/** The same for an accumulator that is usually packed, such as the maximum of strings. */
const UNPACKED_BYTES = 64;
/** The memory of a key's form, apart from its characters. */
const FORM_BYTES = 32;
/** An accumulator is encoded in one piece, which takes many times its size. So it gets only this share of the table. */
const ACCUMULATOR_SHARE = 1 / 32;
/** Keeps positions in the arrays within 32 bits. */
const TABLE_BYTES_MAX = 2 ** 30;

/** Adds a row to some of the accumulators of a group. */
type AddRow = (group: number, row: unknown) => void;

/** The accumulators of one aggregate. */
interface Column {
  readonly aggregate: Aggregate;
  /** The position of the packed accumulator among the numbers of a group. */
  readonly offset: number;
  /** By group: the accumulator of the values that could not be added in place, if there were any. */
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
  // Keys with different numeric types have different forms, so they are separate groups until the reduce task.
  readonly #key = new TypedKey({ forms: 'distinct' });
  readonly #index = new KeyIndex();
  /** The encoded keys of all groups, and the end of each. */
  readonly #encodedKeys = new ByteWriter();
  readonly #keyEnds = new IntList();
  /** By group: the form of its key (see `EncodedKey`), unless that is empty. */
  #forms: (string | undefined)[] = [];
  /** The estimated memory of the forms, and of the accumulators that are objects. */
  #objectBytes = 0;
  #isFull = false;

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
    this.#addRow = this.#columns.reduceRight<AddRow>(
      (next, column, at) => this.#createAddRow(column, at, next),
      () => {},
    );
  }

  /** Adds a row to the group of `key`. If the table is then full, it writes all groups to the sink. */
  add(key: unknown, row: unknown): void {
    const words = this.#key;
    words.clear();
    this.#grouping.identify(key, words);
    const found = this.#index.find(words);
    this.#addRow(found === ABSENT ? this.#addGroup(this.#grouping.encode(key)) : found, row);
    if (!this.#isFull) return;
    this.drain();
    this.#sink.spill();
  }

  /** Writes the groups to the sink in the order of their first rows, and empties the table. */
  drain(): void {
    const key = new ByteWriter();
    let keyStart = 0;
    for (let group = 0; group < this.#index.count; group++) {
      const keyEnd = this.#keyEnds.items[group]!;
      key.length = 0;
      key.writeBytes(this.#encodedKeys.bytes, keyStart, keyEnd);
      keyStart = keyEnd;
      this.#sink.write(key, this.#totalsOf(group));
    }
    this.#index.clear();
    this.#encodedKeys.length = 0;
    this.#keyEnds.length = 0;
    this.#forms = [];
    for (const column of this.#columns) column.objects = [];
    this.#objectBytes = 0;
    this.#isFull = false;
  }

  /** Returns a function that adds a row to one aggregate and then calls `next`. V8 can inline such a chain. */
  #createAddRow(column: Column, position: number, next: AddRow): AddRow {
    const { select, packing } = column.aggregate;
    const tryAdd: TryAdd = packing?.tryAdd ?? (() => false);
    // The name only tells the links of different chains apart, so that each gets its own machine code.
    const create = specialize(
      `${position} of ${this.#columns.length} ${String(tryAdd)} ${String(select)}`,
      (
        packed: Packed,
        offset: number,
        get: Getter,
        add: TryAdd,
        otherwise: AddRow,
        then: AddRow,
      ): AddRow =>
        (group, row) => {
          const value = get(row);
          if (!add(packed.numbers, group * packed.width + offset, value)) otherwise(group, value);
          then(group, row);
        },
    );
    const addToObject: AddRow = (group, value) => this.#addToObject(column, group, value);
    return create(this.#packed, column.offset, select, tryAdd, addToObject, next);
  }

  /** Adds the group whose words are in `#key`, and returns its number. */
  #addGroup({ key, form }: EncodedKey): number {
    const group = this.#index.add(this.#key);
    appendEncoded(this.#encodedKeys, key);
    this.#keyEnds.push(this.#encodedKeys.length);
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
    const groupBytes = Float64Array.BYTES_PER_ELEMENT * (this.#packed.width + 1);
    // An array that has just grown has twice the capacity that it needs.
    const arrayBytes = 2 * (this.#index.count * groupBytes + this.#encodedKeys.length);
    if (this.#index.bytes + arrayBytes + this.#objectBytes > this.#bytesMax) this.#isFull = true;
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
    totals.push(group < this.#forms.length ? (this.#forms[group] ?? '') : '');
    return totals;
  }
}

function objectBytesOf(aggregate: Aggregate, total: unknown): number {
  const fixedBytes = aggregate.packing === undefined ? ACCUMULATOR_BYTES : UNPACKED_BYTES;
  return fixedBytes + (aggregate.bytesOf?.(total) ?? 0);
}
