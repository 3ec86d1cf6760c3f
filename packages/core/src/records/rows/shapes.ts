// The shape of an object is the list of its property names. It is encoded as its items and END. An
// item is a name as a string, or a run of consecutive columns of the program's schemas as one small
// number. So the shape of a table's row takes a few bytes, and no dictionary has to travel with the
// rows.
//
// For example, with the columns `id`, `day` and `price`, the shape of `{ day, price, note }` has
// two items: the run of 2 columns from column 1, and the string 'note'.
import type { ByteWriter } from '../bytes/byte-writer.ts';
import { decodeUtf8 } from '../bytes/native-text.ts';
import type { Block } from '../codec/codec.ts';
import { LispingError } from '../errors/lisping-error.ts';
import {
  END,
  fromTagged,
  SMALL,
  SMALL_LIMIT,
  toTagged,
  type CreateToObject,
} from './row-format.ts';
import { setProperty } from './row.ts';
import { unescapeString, writeEscapedString } from './strings.ts';

/** A run is `first * RUN_LIMIT + length`. */
const RUN_LIMIT = 64;
/** Further columns are written by name, since a run must be a small number. */
const NUMBERED_COLUMNS_MAX = SMALL_LIMIT / RUN_LIMIT;
/**
 * Bounds the shapes that a reader or a writer remembers. Objects that are used as maps have any
 * number.
 */
export const SHAPES_MAX = 4096;
const RECENT_SHAPES = 256;
/** Generating code for a shape takes as long as building this many objects without it. */
const USES_BEFORE_COMPILING = 64;

/** Converts lists of names to bytes and back. */
export class ShapeCodec {
  readonly #columns: readonly string[];
  readonly #numbers: ReadonlyMap<string, number>;

  constructor(columns: readonly string[]) {
    this.#columns = columns.slice(0, NUMBERED_COLUMNS_MAX);
    this.#numbers = new Map(this.#columns.map((name, number) => [name, number]));
  }

  write(out: ByteWriter, names: readonly string[]): void {
    let runStart = 0;
    for (const [at, name] of names.entries()) {
      const number = this.#numbers.get(name);
      if (number === undefined) {
        writeEscapedString(out, name);
        runStart = at + 1;
        continue;
      }
      const length = at + 1 - runStart;
      const next = names[at + 1];
      if (next !== undefined && next === this.#columns[number + 1] && length < RUN_LIMIT - 1)
        continue;
      out.reserve(4);
      out.view.setInt32(out.length, toTagged(SMALL, (number + 1 - length) * RUN_LIMIT + length));
      out.length += 4;
      runStart = at + 1;
    }
    out.writeByte(END);
  }

  read({ bytes, view }: Block, start: number): string[] {
    const names: string[] = [];
    for (let at = start; bytes[at] !== END; at = endOfItem(bytes, at)) {
      if (bytes[at] === SMALL) {
        const run = fromTagged(view.getInt32(at));
        const first = Math.floor(run / RUN_LIMIT);
        names.push(...this.#columns.slice(first, first + (run % RUN_LIMIT)));
      } else {
        names.push(unescapeString(decodeUtf8(bytes, at + 1, endOfItem(bytes, at) - 1)));
      }
    }
    return names;
  }
}

function endOfItem(bytes: Uint8Array, at: number): number {
  const end = bytes[at] === SMALL ? at + 4 : bytes.indexOf(END, at) + 1;
  if (end === 0) throw corruptRowError();
  return end;
}

export function corruptRowError(): LispingError {
  return new LispingError('LISPING_E_SEGMENT_CORRUPT', 'A stored row is corrupt');
}

/** A shape that a reader has seen. */
export class KnownShape {
  /** The number of its bytes. */
  readonly length: number;
  readonly #names: readonly string[];
  readonly #encoded: DataView;
  readonly #createToObject: CreateToObject | undefined;
  #toObject: ((values: readonly unknown[]) => unknown) | undefined;
  #uses = 0;

  constructor(names: readonly string[], encoded: Uint8Array, createToObject?: CreateToObject) {
    this.length = encoded.length;
    this.#names = names;
    this.#encoded = new DataView(Uint8Array.from(encoded).buffer);
    this.#createToObject = createToObject;
  }

  /** Returns whether the block has this shape at `start`. */
  isAt({ bytes, view }: Block, start: number): boolean {
    const { length } = this;
    const encoded = this.#encoded;
    if (start + length > bytes.length) return false;
    let at = 0;
    for (; at + 4 <= length; at += 4)
      if (view.getInt32(start + at, true) !== encoded.getInt32(at, true)) return false;
    for (; at < length; at++) if (bytes[start + at] !== encoded.getUint8(at)) return false;
    return true;
  }

  toObject(values: readonly unknown[]): unknown {
    if (this.#toObject !== undefined) return this.#toObject(values);
    if (++this.#uses === USES_BEFORE_COMPILING)
      this.#toObject = this.#createToObject?.(this.#names);
    const object = {};
    this.#names.forEach((name, at) => setProperty(object, name, values[at]));
    return object;
  }
}

/** Finds the shape of an object without decoding its names again. */
export class ShapeCache {
  readonly #codec: ShapeCodec;
  readonly #createToObject: CreateToObject | undefined;
  /** A direct-mapped cache in front of `#byText`. */
  readonly #recent = Array.from<KnownShape | undefined>({ length: RECENT_SHAPES });
  readonly #byText = new Map<string, KnownShape>();

  constructor(codec: ShapeCodec, createToObject?: CreateToObject) {
    this.#codec = codec;
    this.#createToObject = createToObject;
  }

  /** Returns the shape at `start`, which has `count` names. */
  find(block: Block, start: number, count: number): KnownShape {
    const { bytes } = block;
    // These bytes are the start of the first name, or the column of the first run.
    const hash = count === 0 ? 0 : 31 * count + 7 * bytes[start + 1]! + bytes[start + 2]!;
    const slot = hash & (RECENT_SHAPES - 1);
    const recent = this.#recent[slot];
    if (recent?.isAt(block, start) === true) return recent;
    return (this.#recent[slot] = this.#findByText(block, start));
  }

  #findByText(block: Block, start: number): KnownShape {
    const { bytes } = block;
    let last = start;
    while (bytes[last] !== END) last = endOfItem(bytes, last);
    const text = decodeUtf8(bytes, start, last);
    const known = this.#byText.get(text);
    if (known !== undefined) return known;
    if (this.#byText.size === SHAPES_MAX) this.#byText.clear();
    const names = this.#codec.read(block, start);
    const shape = new KnownShape(names, bytes.subarray(start, last + 1), this.#createToObject);
    this.#byText.set(text, shape);
    return shape;
  }
}
