// A hash table from encoded keys to numbers, with open addressing. A slot holds its number and a
// key of up to 16 bytes, so a typical lookup touches one cache line and allocates nothing.
import { ByteWriter } from '../../bytes/byte-writer.ts';
import { compareViews } from '../../bytes/compare.ts';

// A slot is eight integers: four of key bytes, the key's length plus 1 (0 if the slot is empty),
// the hash, and two for a double. For a longer key, the first integer is its position in
// `#longKeys`.
const SLOT = 8;
const KEY_WORDS = 4;
const LENGTH = 4;
const HASH = 5;
const VALUE = 3; // in doubles
const SLOTS_MIN = 64;
/** Up to this number of slots, the load is at most 1/2. Beyond, it is at most 3/4. */
const SPARSE_SLOTS_MAX = 2 ** 17;
const BACKSLASH = 0x5c;

/** The length of the longest key that fits in a slot. */
export const SHORT_KEY_BYTES = 16;

/**
 * A row of short keys that are about to be looked up, each with a number. They are laid out like
 * slots.
 */
export class KeyBatch {
  readonly words: Int32Array;
  readonly #bytes: Uint8Array;
  readonly #values: Float64Array;

  constructor(capacity: number) {
    this.words = new Int32Array(capacity * SLOT);
    this.#bytes = new Uint8Array(this.words.buffer);
    this.#values = new Float64Array(this.words.buffer);
  }

  /** Stores a key of the `text()` codec, unless it is long or may differ from its encoded form. */
  setText(entry: number, text: string): boolean {
    const { length } = text;
    if (length > SHORT_KEY_BYTES) return false;
    const bytes = this.#bytes;
    const at = this.#reset(entry, length);
    for (let i = 0; i < length; i++) {
      const unit = text.charCodeAt(i);
      if (unit < 0x20 || unit >= 0x80 || unit === BACKSLASH) return false;
      bytes[at + i] = unit;
    }
    return true;
  }

  /**
   * Stores any short key, and returns false if it has a control character, which a codec may
   * reject.
   */
  setBytes(entry: number, source: Uint8Array, start: number, end: number): boolean {
    const bytes = this.#bytes;
    let signs = 0;
    for (let from = start, to = this.#reset(entry, end - start); from < end; from++, to++) {
      signs |= (bytes[to] = source[from]!) - 0x20;
    }
    return signs >= 0;
  }

  getValue(entry: number): number {
    return this.#values[(entry * SLOT) / 2 + VALUE]!;
  }

  setValue(entry: number, value: number): void {
    this.#values[(entry * SLOT) / 2 + VALUE] = value;
  }

  /** Returns the position of the entry's key in `#bytes`. */
  #reset(entry: number, length: number): number {
    const { words } = this;
    const at = entry * SLOT;
    words[at] = words[at + 1] = words[at + 2] = words[at + 3] = 0;
    words[at + LENGTH] = length + 1;
    return at * 4;
  }
}

/** The `find` methods add a key that is missing, and return the index of its number in `values`. */
export class KeyTable {
  /** An index is valid, and this array current, until the next call of a `find` method. */
  values: Float64Array;
  count = 0;
  /** The total length of all keys. */
  keyBytes = 0;
  readonly #initialValue: number;
  readonly #longKeys = new ByteWriter();
  readonly #single = new KeyBatch(1);
  #slots = new Int32Array(SLOTS_MIN * SLOT);

  /** @param initialValue - The number of a new key. */
  constructor(initialValue: number) {
    this.#initialValue = initialValue;
    this.values = new Float64Array(this.#slots.buffer);
  }

  /** Looks up the encoded key in `key`. */
  find(key: ByteWriter): number {
    if (key.length > SHORT_KEY_BYTES) return this.#findLong(key);
    this.#single.setBytes(0, key.bytes, 0, key.length);
    return this.findInBatch(this.#single, 0);
  }

  /**
   * Reads the slots of the first `count` keys, so that the processor overlaps their cache misses.
   */
  prefetch({ words }: KeyBatch, count: number): void {
    const slots = this.#slots;
    const mask = slots.length - SLOT;
    let prefetched = 0;
    for (let at = 0; at < count * SLOT; at += SLOT) {
      const slot = (hashShort(words, at) * SLOT) & mask;
      prefetched |= slots[slot]! | slots[slot + SLOT - 1]!; // a slot may span two cache lines
    }
    words[HASH] = prefetched; // keeps the compiler from removing the loop
  }

  findInBatch({ words }: KeyBatch, entry: number): number {
    const at = entry * SLOT;
    const slots = this.#slots;
    const mask = slots.length - SLOT;
    const hash = hashShort(words, at);
    let slot = (hash * SLOT) & mask;
    for (; slots[slot + LENGTH] !== 0; slot = (slot + SLOT) & mask) {
      const difference =
        (slots[slot]! ^ words[at]!) |
        (slots[slot + 1]! ^ words[at + 1]!) |
        (slots[slot + 2]! ^ words[at + 2]!) |
        (slots[slot + 3]! ^ words[at + 3]!) |
        (slots[slot + LENGTH]! ^ words[at + LENGTH]!);
      if (difference === 0) return (slot >> 1) + VALUE;
    }
    slot = this.#add(slot, hash, words[at + LENGTH]! - 1);
    for (let i = 0; i < KEY_WORDS; i++) this.#slots[slot + i] = words[at + i]!;
    return (slot >> 1) + VALUE;
  }

  /**
   * Visits every key and its number in an arbitrary but repeatable order, and empties the table.
   */
  drain(visit: (bytes: Uint8Array, start: number, end: number, value: number) => void): void {
    const slots = this.#slots;
    const shortKeys = new Uint8Array(slots.buffer);
    for (let slot = 0; slot < slots.length; slot += SLOT) {
      const length = slots[slot + LENGTH]! - 1;
      if (length < 0) continue;
      const isLong = length > SHORT_KEY_BYTES;
      const start = isLong ? slots[slot]! : slot * 4;
      const value = this.values[(slot >> 1) + VALUE]!;
      visit(isLong ? this.#longKeys.bytes : shortKeys, start, start + length, value);
    }
    slots.fill(0);
    this.count = this.keyBytes = this.#longKeys.length = 0;
  }

  #findLong({ bytes, length, view }: ByteWriter): number {
    const keys = this.#longKeys;
    const slots = this.#slots;
    const mask = slots.length - SLOT;
    let hash = mix(length, view.getInt32(length - 4, true));
    for (let at = 0; at < length - 4; at += 4) hash = mix(hash, view.getInt32(at, true));
    hash = finish(hash);
    let slot = (hash * SLOT) & mask;
    for (; slots[slot + LENGTH] !== 0; slot = (slot + SLOT) & mask) {
      if (slots[slot + HASH] !== hash || slots[slot + LENGTH] !== length + 1) continue;
      const start = slots[slot]!;
      if (compareViews(keys.view, start, start + length, view, 0, length) === 0)
        return (slot >> 1) + VALUE;
    }
    slot = this.#add(slot, hash, length);
    this.#slots[slot] = keys.length;
    keys.writeBytes(bytes, 0, length);
    return (slot >> 1) + VALUE;
  }

  /**
   * Takes the empty slot `free`, or another if the table has to grow. The caller stores the key.
   */
  #add(free: number, hash: number, length: number): number {
    let slot = free;
    const capacity = this.#slots.length / SLOT;
    if (++this.count > capacity * (capacity <= SPARSE_SLOTS_MAX ? 1 / 2 : 3 / 4)) {
      this.#slots = doubled(this.#slots);
      this.values = new Float64Array(this.#slots.buffer);
      slot = emptySlot(this.#slots, hash);
    }
    this.#slots[slot + LENGTH] = length + 1;
    this.#slots[slot + HASH] = hash;
    this.values[(slot >> 1) + VALUE] = this.#initialValue;
    this.keyBytes += length;
    return slot;
  }
}

function doubled(old: Int32Array): Int32Array<ArrayBuffer> {
  // Writing first gives each page one fault. A read followed by a write would give it two.
  const slots = new Int32Array(old.length * 2).fill(0);
  for (let from = 0; from < old.length; from += SLOT) {
    if (old[from + LENGTH] === 0) continue;
    const to = emptySlot(slots, old[from + HASH]!);
    for (let i = 0; i < SLOT; i++) slots[to + i] = old[from + i]!;
  }
  return slots;
}

function emptySlot(slots: Int32Array, hash: number): number {
  const mask = slots.length - SLOT;
  let slot = (hash * SLOT) & mask;
  while (slots[slot + LENGTH] !== 0) slot = (slot + SLOT) & mask;
  return slot;
}

function hashShort(words: Int32Array, at: number): number {
  return finish(mix(mix(mix(mix(0, words[at]!), words[at + 1]!), words[at + 2]!), words[at + 3]!));
}

/** One round of Fibonacci hashing, which then folds the high bits into the low ones. */
function mix(hash: number, word: number): number {
  const product = Math.imul(hash ^ word, 0x9e3779b1);
  return product ^ (product >>> 15);
}

/** Keeps the 27 best bits, so that a hash times `SLOT` is still a small integer. */
function finish(hash: number): number {
  return Math.imul(hash, 0x9e3779b1) >>> 5;
}
