// A streaming k-way merge of sorted segments, using a min-heap of readers. It groups values by key.
//
// For example, the segments [a 1, b 2] and [a 3] give the groups a: 1, 3 and b: 2. Ties go to the
// earlier segment. Most comparisons need only a key's prefix: its first 11 bytes and its length, as
// three integers (key-prefix.ts).
import { appendWords, ByteWriter, WORD_SLACK } from '../../bytes/byte-writer.ts';
import { compareViews } from '../../bytes/compare.ts';
import type { AnyJob } from '../../job/any-job.ts';
import { exceedsPrefix, PREFIX_BYTES, prefixLength, prefixMask } from '../segment/key-prefix.ts';
import { SegmentReader } from '../segment/segment-reader.ts';
import type { SegmentSource } from '../segment/segment.ts';
import { keyEnd } from '../segment/sort-key.ts';

const TAB = 0x09;

/** A cursor over the groups (distinct keys) of some segments, and over each group's values. */
export class GroupMerge {
  /** The encoded key of the current group. A later group may overwrite it. */
  readonly key: ByteWriter = new ByteWriter();
  /** The reader at the current pair. After `nextGroup`, that is the group's first pair. */
  reader: SegmentReader = new SegmentReader({ next: () => null }, -1);
  /** The current value is `reader.bytes[valueStart, reader.valueEnd)`. */
  valueStart = 0;
  /** The number of values so far, including those that `reduce` skipped. */
  valueCount = 0;
  readonly #job: AnyJob;
  readonly #heap: SegmentReader[];
  readonly #sortValues: boolean;
  /** The prefix of the group's first sort key. */
  #first = 0;
  #second = 0;
  #third = 0;
  /**
   * The `prefixLength` of what all its sort keys start with: the key, and a TAB with `sortValues`.
   */
  #sharedLength = 0;
  #state: 'between' | 'at-first' | 'inside' = 'between';

  constructor(job: AnyJob, sources: readonly SegmentSource[]) {
    this.#job = job;
    this.#sortValues = job.sortValues;
    this.#heap = [];
    sources.forEach((source, number) => {
      const reader = new SegmentReader(source, number);
      if (reader.advance()) this.#insert(reader);
    });
  }

  /** Skips the rest of the current group and moves to the next. Returns false at the end. */
  nextGroup(): boolean {
    while (this.#state !== 'between') this.nextValue();
    const top = this.#heap[0];
    if (top === undefined) return false;
    const { bytes, view, keyStart } = top;
    const end = keyEnd(this.#job, bytes, keyStart, top.keyEnd);
    this.key.length = 0;
    if (end + WORD_SLACK <= bytes.length) appendWords(this.key, bytes, view, keyStart, end);
    else this.key.writeBytes(bytes, keyStart, end);
    this.reader = top;
    this.#first = top.first;
    this.#second = top.second;
    this.#third = top.third;
    this.#sharedLength = prefixLength(this.key.length + (this.#sortValues ? 1 : 0));
    this.#state = 'at-first';
    return true;
  }

  /** Moves to the group's next value. Returns false at the end of the group. */
  nextValue(): boolean {
    switch (this.#state) {
      case 'between':
        return false;
      case 'at-first':
        this.#state = 'inside';
        return this.#select(this.#heap[0]!);
      case 'inside': {
        const top = this.#heap[0]!;
        const alive = top.advance();
        // The top reader stays on top as long as its key is unchanged, so skip the heap update.
        // That does not hold with sortValues, where the value is part of the sort key.
        if (alive && !this.#sortValues && this.#isGroup(top)) return this.#select(top);
        if (!alive) this.#removeTop();
        if (this.#heap.length > 1) this.#siftDown(0);
        const next = this.#heap[0];
        if (next !== undefined && this.#isGroup(next)) return this.#select(next);
        this.#state = 'between';
        return false;
      }
    }
  }

  #select(reader: SegmentReader): true {
    this.valueCount++;
    this.reader = reader;
    this.valueStart = this.#sortValues ? reader.keyStart + this.key.length + 1 : reader.keyEnd;
    return true;
  }

  /** Returns true if the reader's pair has the key of the current group. */
  #isGroup(reader: SegmentReader): boolean {
    const length = this.#sharedLength;
    // Without sortValues, the length in the third word must be equal too.
    const difference =
      ((reader.first ^ this.#first) & prefixMask(length, 0)) |
      ((reader.second ^ this.#second) & prefixMask(length, 1)) |
      ((reader.third ^ this.#third) & (this.#sortValues ? prefixMask(length, 2) : -1));
    return difference === 0 && (length <= PREFIX_BYTES || this.#hasRestOfKey(reader));
  }

  #hasRestOfKey({ bytes, view, keyStart, keyEnd: sortKeyEnd }: SegmentReader): boolean {
    const { key } = this;
    const end = keyStart + key.length;
    const hasLength = this.#sortValues
      ? end < sortKeyEnd && bytes[end] === TAB
      : end === sortKeyEnd;
    const from = keyStart + PREFIX_BYTES;
    return hasLength && compareViews(view, from, end, key.view, PREFIX_BYTES, key.length) === 0;
  }

  #removeTop(): void {
    const last = this.#heap.pop()!;
    if (this.#heap.length > 0) this.#heap[0] = last;
  }

  #insert(reader: SegmentReader): void {
    const heap = this.#heap;
    let at = heap.push(reader) - 1;
    while (at > 0) {
      const parent = (at - 1) >>> 1;
      if (!this.#isBefore(reader, heap[parent]!)) break;
      heap[at] = heap[parent]!;
      at = parent;
    }
    heap[at] = reader;
  }

  #siftDown(from: number): void {
    const heap = this.#heap;
    const moving = heap[from]!;
    let at = from;
    for (;;) {
      let child = 2 * at + 1;
      if (child >= heap.length) break;
      if (child + 1 < heap.length && this.#isBefore(heap[child + 1]!, heap[child]!)) child++;
      if (!this.#isBefore(heap[child]!, moving)) break;
      heap[at] = heap[child]!;
      at = child;
    }
    heap[at] = moving;
  }

  #isBefore(a: SegmentReader, b: SegmentReader): boolean {
    if (a.first !== b.first) return a.first < b.first;
    if (a.second !== b.second) return a.second < b.second;
    if (a.third !== b.third) return a.third < b.third;
    if (exceedsPrefix(a.third)) {
      const aRest = a.keyStart + PREFIX_BYTES;
      const bRest = b.keyStart + PREFIX_BYTES;
      const order = compareViews(a.view, aRest, a.keyEnd, b.view, bRest, b.keyEnd);
      if (order !== 0) return order < 0;
    }
    return a.number < b.number;
  }
}
