// A hash table that numbers keys in the order in which they are added: after 'b' and then 'a',
// `find` gives 1 for 'a'. Callers keep their data, such as the groups of an aggregate, in arrays
// under those numbers. The table uses open addressing in typed arrays, so the garbage collector has
// no object per key to trace.
//
// A `TypedKey` is a list of 32-bit "words" with a 32-bit "code". An integer from 0 to 2³¹ - 1 is
// its own code, so the code alone identifies it. Any other key has a negative hash as its code, so
// its words are stored and compared too.
import { IntList } from './int-list.ts';
import { FIBONACCI, type TypedKey } from './typed-key.ts';

export const ABSENT = -1;

// A slot is two integers. The first is the key's code. The second is 0 if the slot is empty, and
// otherwise 1 plus a reference: the key's number if the key is its own code, or else the position
// of its entry in `#entries`.
const SLOT_WIDTH = 2;
const INDEX_BITS_MIN = 6;
/**
 * Codes that differ only in these low bits get adjacent slots, so that ascending ids seldom miss
 * the cache.
 */
const RUN_BITS = 3;
const RUN_MASK = 2 ** RUN_BITS - 1;
/**
 * The distance between probes. It leaves a run of adjacent slots at once, and is odd, so it reaches
 * every slot.
 */
const PROBE_STEP = 2 ** RUN_BITS + 1;
/** The memory for the slots of one key. Between a quarter and a half of the slots are in use. */
const SLOTS_BYTES_PER_KEY = 4 * SLOT_WIDTH * Int32Array.BYTES_PER_ELEMENT;

export class KeyIndex {
  count = 0;
  #indexBits = INDEX_BITS_MIN;
  #slots = new Int32Array(SLOT_WIDTH << INDEX_BITS_MIN);
  /** For each key that is not its own code: its number, the count of its words, and the words. */
  readonly #entries = new IntList();

  /** The estimated memory of the keys, including the spare capacity of the arrays. */
  get bytes(): number {
    const entryBytes = this.#entries.length * Int32Array.BYTES_PER_ELEMENT;
    return this.count * SLOTS_BYTES_PER_KEY + 2 * entryBytes;
  }

  /** Returns the number of a key, or `ABSENT`. */
  find(key: TypedKey): number {
    const code = key.code();
    const slots = this.#slots;
    for (let slot = this.#firstSlot(code); ; slot = this.#nextSlot(slot)) {
      const reference = slots[slot + 1]! - 1;
      if (reference < 0) return ABSENT;
      if (slots[slot] !== code) continue;
      if (code >= 0) return reference;
      if (this.#hasWords(reference, key)) return this.#entries.items[reference]!;
    }
  }

  /** Adds a key that is absent, and returns its number. */
  add(key: TypedKey): number {
    const number = this.count++;
    if (2 * this.count > 1 << this.#indexBits) this.#grow();
    const code = key.code();
    this.#insert(code, code >= 0 ? number : this.#addEntry(number, key));
    return number;
  }

  clear(): void {
    this.count = 0;
    this.#slots.fill(0);
    this.#entries.length = 0;
  }

  #firstSlot(code: number): number {
    const run = Math.imul(code >> RUN_BITS, FIBONACCI) >>> (32 - this.#indexBits);
    return ((run + (code & RUN_MASK)) * SLOT_WIDTH) & (this.#slots.length - 1);
  }

  #nextSlot(slot: number): number {
    return (slot + PROBE_STEP * SLOT_WIDTH) & (this.#slots.length - 1);
  }

  #hasWords(entry: number, { words: { items, length } }: TypedKey): boolean {
    const entries = this.#entries.items;
    if (entries[entry + 1] !== length) return false;
    for (let at = 0; at < length; at++) if (entries[entry + 2 + at] !== items[at]) return false;
    return true;
  }

  #addEntry(number: number, { words: { items, length } }: TypedKey): number {
    const entries = this.#entries;
    const position = entries.length;
    entries.push(number);
    entries.push(length);
    for (let at = 0; at < length; at++) entries.push(items[at]!);
    return position;
  }

  #insert(code: number, reference: number): void {
    const slots = this.#slots;
    let slot = this.#firstSlot(code);
    while (slots[slot + 1] !== 0) slot = this.#nextSlot(slot);
    slots[slot] = code;
    slots[slot + 1] = reference + 1;
  }

  #grow(): void {
    const old = this.#slots;
    // The array is already zero, but `fill` makes the first access to each memory page a write,
    // which costs one page fault. `#insert` would read and then write, which costs two.
    this.#slots = new Int32Array(2 * old.length).fill(0);
    this.#indexBits++;
    for (let slot = 0; slot < old.length; slot += SLOT_WIDTH)
      if (old[slot + 1] !== 0) this.#insert(old[slot]!, old[slot + 1]! - 1);
  }
}
