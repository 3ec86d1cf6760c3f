// Encodes pairs directly as Hadoop Streaming lines: `[token TAB] key TAB value LF`. The optional
// token selects the partition. Here the "head" is the part before the key, and the "tail" is the
// part after it. `PairLineReader` parses these lines.
import { ByteWriter } from '../../bytes/byte-writer.ts';
import type { StreamingOutput } from './streaming-output.ts';
import type { PairEncoder } from './pair-encoder.ts';
import type { EncodedPairs } from './pair-writer.ts';
import type { RecordStore } from '../segment/record-store.ts';
import { NO_VALUE } from '../values.ts';

const TAB = 0x09;
const LF = 0x0a;
const CHUNK = 0xe000; // the flush threshold; fits in a 64 KiB pipe buffer without blocking
const SLACK = 0x1000; // room for the pair that crosses the threshold

/** Writes the pairs of one task as lines, and flushes them in chunks. */
export class PairLineWriter implements EncodedPairs {
  readonly #lines: ByteWriter = new ByteWriter(CHUNK + SLACK);
  readonly #encoder: PairEncoder;
  readonly #output: StreamingOutput;
  readonly #headLength: number;
  readonly #tail = new ByteWriter();
  // The value encoded in `#tail`; never an object, which could mutate.
  #tailValue: unknown = NO_VALUE;

  constructor(encoder: PairEncoder, output: StreamingOutput) {
    this.#encoder = encoder;
    this.#output = output;
    const token = output.tokens?.[0];
    this.#headLength = token === undefined ? 0 : token.length + 1;
  }

  /** Encodes one pair. */
  write(key: unknown, value: unknown): void {
    const lines = this.#lines;
    const start = this.#skipHead();
    this.#encoder.writeKey(lines, key);
    // Call the partitioner even if the result is unused, so that its errors are reported.
    const partition = this.#encoder.partitionOf(key, lines.bytes, start, lines.length);
    this.#finish(start, value, partition);
  }

  /** Like `write`, for a key given as a byte range. Requires `encoder.takesRanges`. */
  writeRange(key: Uint8Array, from: number, to: number, value: unknown): void {
    const lines = this.#lines;
    const start = this.#skipHead();
    this.#encoder.writeKeyRange(lines, key, from, to);
    this.#finish(
      start,
      value,
      this.#encoder.partitionOf(undefined, lines.bytes, start, lines.length),
    );
  }

  writeEncoded(key: Uint8Array, from: number, to: number, value: unknown, partition: number): void {
    const start = this.#skipHead();
    this.#lines.writeBytes(key, from, to);
    this.#finish(start, value, partition);
  }

  /** Writes a pair from a store. With `sortValues`, its sort key already contains the value. */
  writeStored(store: RecordStore, pair: number): void {
    const lines = this.#lines;
    const start = this.#skipHead();
    lines.writeBytes(store.arena.bytes, store.startOf(pair), store.middleOf(pair));
    lines.writeByte(TAB);
    lines.writeBytes(store.arena.bytes, store.middleOf(pair), store.endOf(pair));
    lines.writeByte(LF);
    this.#end(start, store.partitionOf(pair));
  }

  /** Passes the buffered lines to the host. */
  flush(): void {
    const lines = this.#lines;
    this.#output.lines(lines.bytes, lines.length);
    lines.length = 0;
  }

  /** Reserves space for the token, which depends on the key. Returns where the key starts. */
  #skipHead(): number {
    this.#lines.reserve(this.#headLength);
    return (this.#lines.length += this.#headLength);
  }

  /** Completes a line. The tail is cached, because most jobs emit the same value repeatedly. */
  #finish(start: number, value: unknown, partition: number): void {
    if (value !== this.#tailValue) this.#encodeTail(value);
    const lines = this.#lines;
    const { bytes: tail, length } = this.#tail;
    lines.reserve(length);
    const { bytes } = lines;
    let at = lines.length;
    for (let i = 0; i < length; i++) bytes[at++] = tail[i]!;
    lines.length = at;
    this.#end(start, partition);
  }

  #encodeTail(value: unknown): void {
    const tail = this.#tail;
    this.#tailValue = NO_VALUE; // in case encoding throws
    tail.length = 0;
    tail.writeByte(TAB);
    this.#encoder.writeValue(tail, value);
    if (this.#encoder.sortValues) tail.writeByte(TAB); // two key fields, then an empty value
    tail.writeByte(LF);
    // 0 === -0, but a codec may distinguish them
    if (typeof value === 'object' || value === 0) return;
    this.#tailValue = value;
  }

  #end(start: number, partition: number): void {
    const { tokens } = this.#output;
    if (tokens !== null) putHead(this.#lines.bytes, start - this.#headLength, tokens[partition]!);
    if (this.#lines.length >= CHUNK) this.flush();
  }
}

function putHead(bytes: Uint8Array, start: number, token: Uint8Array): void {
  let at = start;
  for (let i = 0; i < token.length; i++) bytes[at++] = token[i]!;
  bytes[at] = TAB;
}
