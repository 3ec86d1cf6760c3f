// The fold table for `sum`, `min` and `max`. This is the inner loop of a word count.
import { ByteWriter } from '../../bytes/byte-writer.ts';
import { cloneValue } from './clone-value.ts';
import {
  foldError,
  KEY_BYTES,
  KEYS_MAX,
  type AnyFold,
  type FoldTable,
  type TaskState,
} from './fold-table.ts';
import { KeyBatch, KeyTable, SHORT_KEY_BYTES } from './key-table.ts';
import type { PairEncoder } from './pair-encoder.ts';
import type { EncodedPairs } from './pair-writer.ts';

/** The number of pairs that the table collects before it looks up their keys together. */
const BATCH = 128;

/**
 * The accumulators lie in the slots of their keys. Pairs
 * that cannot fail are deferred and applied in batches, so that their cache misses overlap.
 */
export class NumberTable implements FoldTable {
  readonly #operation: 'sum' | 'min' | 'max';
  readonly #fold: AnyFold;
  readonly #encoder: PairEncoder;
  readonly #task: TaskState;
  readonly #hasTextKeys: boolean;
  readonly #keys: KeyTable;
  readonly #batch = new KeyBatch(BATCH);
  readonly #scratch = new ByteWriter();
  #deferred = 0;
  /**
   * The sum of all absolute values. While it is a safe integer, no sum can overflow. It lies in an
   * array, where V8 updates a double without allocating.
   */
  readonly #magnitude = new Float64Array(1);

  constructor(
    operation: 'sum' | 'min' | 'max',
    fold: AnyFold,
    encoder: PairEncoder,
    task: TaskState,
  ) {
    this.#operation = operation;
    this.#fold = fold;
    this.#encoder = encoder;
    this.#task = task;
    this.#hasTextKeys = encoder.keyWire.name === 'text';
    this.#keys = new KeyTable(Number(fold.start()));
  }

  add(key: unknown, value: unknown): void {
    const isSafe = this.#admit(value);
    const isText = this.#hasTextKeys && typeof key === 'string';
    if (isSafe && isText && this.#batch.setText(this.#deferred, key)) this.#defer(value);
    else this.#addNow(key, value, isSafe);
  }

  addRange(bytes: Uint8Array, start: number, end: number, value: unknown): void {
    const isSafe = this.#admit(value);
    const isShort = end - start <= SHORT_KEY_BYTES;
    if (isSafe && isShort && this.#batch.setBytes(this.#deferred, bytes, start, end))
      this.#defer(value);
    else this.#addNow(bytes.subarray(start, end), value, isSafe);
  }

  isFull(bytes: number): boolean {
    if (!this.#exceeds(bytes)) return false;
    this.#flush();
    return this.#exceeds(bytes);
  }

  drain(pairs: EncodedPairs): void {
    this.#flush();
    this.#keys.drain((bytes, start, end, value) => {
      const partition = this.#encoder.partitionOf(undefined, bytes, start, end);
      pairs.writeEncoded(bytes, start, end, value, partition);
    });
    this.#magnitude[0] = 0;
  }

  /**
   * Returns true if the table may be over its limits, assuming that every deferred pair has a new
   * key.
   */
  #exceeds(bytes: number): boolean {
    const count = this.#keys.count + this.#deferred;
    const keyBytes = this.#keys.keyBytes + this.#deferred * SHORT_KEY_BYTES;
    return count >= KEYS_MAX || count * KEY_BYTES + keyBytes > bytes;
  }

  /**
   * Adds a value to `#magnitude`, and returns whether the fold accepts it in any order with the
   * others.
   */
  #admit(value: unknown): value is number {
    if (typeof value !== 'number') return false;
    if (this.#operation !== 'sum') return Number.isFinite(value);
    const magnitude = (this.#magnitude[0]! += Math.abs(value));
    return magnitude <= Number.MAX_SAFE_INTEGER && Math.trunc(value) === value;
  }

  /** Completes the batch's next entry, whose key has been set. */
  #defer(value: number): void {
    this.#batch.setValue(this.#deferred, value + 0); // normalizes -0
    if (++this.#deferred === BATCH) this.#flush();
  }

  #flush(): void {
    const keys = this.#keys;
    const batch = this.#batch;
    const count = this.#deferred;
    const isSum = this.#operation === 'sum';
    const isMax = this.#operation === 'max';
    keys.prefetch(batch, count);
    for (let entry = 0; entry < count; entry++) {
      const index = keys.findInBatch(batch, entry);
      const before = keys.values[index]!;
      const value = batch.getValue(entry);
      if (isSum) keys.values[index] = before + value;
      else if (isMax ? value > before : value < before) keys.values[index] = value;
    }
    this.#deferred = 0;
  }

  /** Applies any pair at once, through the codec and the fold, which report the errors. */
  #addNow(key: unknown, value: unknown, isSafe: boolean): void {
    const keys = this.#keys;
    this.#scratch.length = 0;
    this.#encoder.writeKey(this.#scratch, key);
    if (!isSafe && this.#deferred > 0) this.#flush(); // the fold must see the true total
    const index = keys.find(this.#scratch);
    try {
      keys.values[index] = Number(this.#fold.add(keys.values[index], cloneValue(value)));
    } catch (cause) {
      throw foldError(this.#task, cause);
    }
  }
}
