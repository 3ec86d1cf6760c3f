// Reads the pairs of a segment, one block at a time.
import { assert } from '../../errors/assert.ts';
import { PREFIX_READ_BYTES, prefixLength, prefixWord } from './key-prefix.ts';
import type { SegmentSource } from './segment.ts';

const padded = new Uint8Array(PREFIX_READ_BYTES); // used only during a call of `advance`
const paddedView = new DataView(padded.buffer);

/** A cursor. The key is `bytes[keyStart, keyEnd)`, and the value runs from there to `valueEnd`. */
export class SegmentReader {
  readonly number: number;
  /** The current block, and a view of it. */
  bytes: Uint8Array = padded.subarray(0, 0);
  view: DataView = paddedView;
  keyStart = 0;
  keyEnd = 0;
  valueEnd = 0;
  /** The three words of the key's prefix. */
  first = 0;
  second = 0;
  third = 0;
  /** A cache for `PlainStrings`: the block from `textStart` on, with one character per byte. */
  text = '';
  textStart = 0;
  readonly #source: SegmentSource;

  constructor(source: SegmentSource, number: number) {
    this.#source = source;
    this.number = number;
  }

  /** Moves to the next pair and invalidates the current one. Returns false at the end. */
  advance(): boolean {
    while (this.valueEnd === this.bytes.length) if (!this.#nextBlock()) return false;
    const { bytes, valueEnd: at } = this;
    let keyLength = bytes[at]!;
    let valueLength = bytes[at + 1]!;
    this.keyStart = at + 2;
    if ((keyLength | valueLength) >= 0x80) {
      this.keyStart = at;
      keyLength = this.#readVarint();
      valueLength = this.#readVarint();
    }
    this.keyEnd = this.keyStart + keyLength;
    this.valueEnd = this.keyEnd + valueLength;
    assert(this.valueEnd <= bytes.length, 'a block does not end in the middle of a pair');
    if (this.keyStart + PREFIX_READ_BYTES <= bytes.length) {
      this.#loadPrefix(this.view, this.keyStart, prefixLength(keyLength));
    } else {
      padded.set(bytes.subarray(this.keyStart, this.keyEnd));
      this.#loadPrefix(paddedView, 0, keyLength);
    }
    return true;
  }

  #nextBlock(): boolean {
    const block = this.#source.next();
    if (block === null) return false;
    this.bytes = block;
    this.view = new DataView(block.buffer, block.byteOffset, block.length);
    this.text = '';
    this.textStart = this.valueEnd = 0;
    return true;
  }

  #loadPrefix(view: DataView, start: number, length: number): void {
    this.first = prefixWord(view, start, length, 0);
    this.second = prefixWord(view, start, length, 1);
    this.third = prefixWord(view, start, length, 2);
  }

  /** Reads the varint at `keyStart`, and moves `keyStart` past it. */
  #readVarint(): number {
    let value = 0;
    for (let shift = 0; ; shift += 7) {
      const byte = this.bytes[this.keyStart++] ?? 0;
      value |= (byte & 0x7f) << shift;
      if (byte < 0x80) return value >>> 0;
    }
  }
}
