// Appends rows to a buffer, in the encoding of row-format.ts.
//
// An object is written as its values, followed by its shape: the list of its property names. Most
// rows share a few shapes, so the writer caches their bytes in a trie of names. For
// `{ id: 7, price: 2 }` it walks to `id` and then to `price` as it writes the values, and copies
// the encoded shape from that last node.
import { appendWords, ByteWriter, WORD_SLACK } from '../bytes/byte-writer.ts';
import { isPlainObject } from '../codec/json-check.ts';
import { checkNesting } from '../codec/nesting.ts';
import { projectionAt, WHOLE, type Projection } from '../analysis/projection.ts';
import { Decimal, isDecimal, scaleOf, unscaledOf } from '../decimal/decimal.ts';
import { splitLowerLimbs } from './limbs.ts';
import {
  ARRAY,
  BIGINT,
  BYTES,
  DATE,
  DECIMAL,
  DIGIT_MAX,
  DIGIT_ZERO,
  DOUBLE,
  END,
  FALSE,
  IN_KEY,
  LARGE,
  LARGE_LIMIT,
  LIMB,
  LIMB_BITS,
  NULL,
  OBJECT,
  SMALL,
  SMALL_LIMIT,
  toDigits,
  toTagged,
  TRUE,
  WORD_VALUES,
} from './row-format.ts';
import { withPath } from './refused-value.ts';
import { invalidRowError, isDate, isRowArray } from './row.ts';
import { SHAPES_MAX, type ShapeCodec } from './shapes.ts';
import { writeEscapedString, writePlainString } from './strings.ts';

const NUMBER_BYTES_MAX = 12;
/** How many shapes as wide as the widest fit in a trie, on top of `SHAPES_MAX` nodes. */
const WIDE_SHAPES = 2;
/** The upper word of the one NaN that is written. */
const NAN_HIGH = 0x7ff8_0000;
const bits = new DataView(new ArrayBuffer(8));

export interface RowWriterOptions {
  /** The parts of each row that are written. [default: all] */
  readonly projection?: Projection | undefined;
  /** A column whose strings are left out, because the reader gets them from the key of the row. */
  readonly keyColumn?: string | undefined;
}

/**
 * A position within rows, such as the second item of a pair, with the shapes that have occurred
 * there.
 */
class Position {
  readonly projection: Projection;
  readonly emptyShape: ShapeNode = new ShapeNode(null, '', 'kept');
  readonly #items: Position[] = [];
  #otherItems: Position | null = null;

  constructor(projection: Projection) {
    this.projection = projection;
  }

  /**
   * Returns the position of an array's item. Beyond a pair, items share one unless the projection
   * names them.
   */
  item(index: number): Position {
    const known = this.#items[index];
    if (known !== undefined) return known;
    const isDistinct = index < 2 || this.projection?.has(String(index)) === true;
    if (isDistinct) return (this.#items[index] = this.inner(index));
    return (this.#otherItems ??= this.inner(index));
  }

  inner(name: string | number): Position {
    return new Position(projectionAt(this.projection, name));
  }
}

/**
 * Whether a property is written, dropped by the projection, or is the `keyColumn`, whose string the
 * key holds.
 */
type PropertyRole = 'kept' | 'dropped' | 'key';

/** A node in a trie of property names. It stands for the shape that ends with its name. */
class ShapeNode {
  readonly parent: ShapeNode | null;
  readonly name: string;
  readonly role: PropertyRole;
  /** The number of names in the shape. */
  readonly width: number;
  children: Map<string, ShapeNode> | null = null;
  /** The child that was used last. */
  recent: ShapeNode | null = null;
  /** The position of the property's value, once that has been an object or an array. */
  inner: Position | null = null;
  /** What follows the values of an object of this shape, once there has been one. */
  trailer: ByteWriter | null = null;

  constructor(parent: ShapeNode | null, name: string, role: PropertyRole) {
    this.parent = parent;
    this.name = name;
    this.role = role;
    this.width = parent === null ? 0 : parent.width + 1;
  }

  keptNames(): string[] {
    const names: string[] = [];
    // oxlint-disable-next-line typescript/no-this-alias -- a deep trie would overflow the stack
    for (let node: ShapeNode = this; node.parent !== null; node = node.parent)
      if (node.role !== 'dropped') names.push(node.name);
    return names.reverse();
  }
}

/** Encodes rows. It remembers their shapes, so each kind of row should have its own writer. */
export class RowWriter {
  readonly #shapes: ShapeCodec;
  readonly #keyColumn: string | undefined;
  #root: Position;
  #nodeCount = 0;
  /** The trie is full above this many nodes. It has room for a few of the widest rows. */
  #nodesMax = SHAPES_MAX;

  constructor(shapes: ShapeCodec, options: RowWriterOptions) {
    this.#shapes = shapes;
    this.#keyColumn = options.keyColumn;
    this.#root = new Position(options.projection ?? WHOLE);
  }

  /** Appends a row. @throws `LISPING_E_VALUE` if the part that is written is not a valid row. */
  write(out: ByteWriter, row: unknown): void {
    try {
      if (!this.#writeCommon(out, row)) this.#writeOther(out, row, this.#currentRoot(), 0);
    } catch (error) {
      throw withPath(error, row, this.#root.projection);
    }
  }

  /** Appends the object that has these names and values, without building it. */
  writeColumns(out: ByteWriter, names: readonly string[], values: readonly unknown[]): void {
    const position = this.#currentRoot();
    let shape = position.emptyShape;
    out.writeByte(OBJECT);
    for (let at = 0; at < names.length; at++) {
      shape = this.#extend(shape, names[at]!, position);
      try {
        const value = values[at];
        if (!this.#writeCommonProperty(out, value, shape))
          this.#writeOther(out, value, innerOf(shape, position), 1);
      } catch (error) {
        throw withPath(error, { [shape.name]: values[at] }, position.projection);
      }
    }
    this.#writeTrailer(out, shape);
  }

  /** Starts a new trie if the old one is full. */
  #currentRoot(): Position {
    if (this.#nodeCount > this.#nodesMax) {
      this.#root = new Position(this.#root.projection);
      this.#nodeCount = 0;
    }
    return this.#root;
  }

  /** Appends a number, a string or a Decimal. Returns false for any other value. */
  #writeCommon(out: ByteWriter, value: unknown): boolean {
    if (typeof value === 'number') {
      writeNumber(out, value);
    } else if (typeof value === 'string') {
      if (!writePlainString(out, value)) writeEscapedString(out, value);
    } else if (value instanceof Decimal) {
      writeDecimal(out, value);
    } else {
      return false;
    }
    return true;
  }

  #writeOther(out: ByteWriter, value: unknown, position: Position, depth: number): void {
    if (typeof value !== 'object' || value === null) return writePrimitive(out, value);
    checkNesting(value, depth, position.projection);
    if (isRowArray(value)) this.#writeArray(out, value, position, depth);
    else if (Object.getPrototypeOf(value) === Object.prototype)
      this.#writeObject(out, value, position, depth);
    else if (isDate(value)) writeDate(out, value);
    else if (isDecimal(value)) writeDecimal(out, value);
    else if (value instanceof Uint8Array) writeBytes(out, value);
    else if (isPlainObject(value)) this.#writeObject(out, value, position, depth);
    else throw invalidRowError(value);
  }

  #writeArray(out: ByteWriter, items: unknown[], position: Position, depth: number): void {
    out.writeByte(ARRAY);
    for (let at = 0; at < items.length; at++) {
      const item = items[at];
      if (!this.#writeCommon(out, item)) this.#writeOther(out, item, position.item(at), depth + 1);
    }
    out.writeByte(END);
  }

  #writeObject(out: ByteWriter, object: object, position: Position, depth: number): void {
    let shape = position.emptyShape;
    out.writeByte(OBJECT);
    for (const name in object) {
      shape = this.#extend(shape, name, position);
      if (shape.role === 'dropped') continue;
      const value: unknown = object[name as never];
      // With a third frame for each level, the deepest rows would overflow a main thread's stack.
      if (!this.#writeCommonProperty(out, value, shape))
        this.#writeOther(out, value, innerOf(shape, position), depth + 1);
    }
    this.#writeTrailer(out, shape);
  }

  /** Like `#writeCommon`, for the value of a property. */
  #writeCommonProperty(out: ByteWriter, value: unknown, property: ShapeNode): boolean {
    if (property.role !== 'key' || typeof value !== 'string') return this.#writeCommon(out, value);
    out.writeByte(IN_KEY);
    return true;
  }

  /** Returns the shape that has one more name. */
  #extend(shape: ShapeNode, name: string, position: Position): ShapeNode {
    const { recent } = shape;
    if (recent !== null && recent.name === name) return recent;
    return (shape.recent = shape.children?.get(name) ?? this.#addChild(shape, name, position));
  }

  #addChild(shape: ShapeNode, name: string, position: Position): ShapeNode {
    const child = new ShapeNode(shape, name, this.#roleOf(name, position));
    (shape.children ??= new Map()).set(name, child);
    this.#nodeCount++;
    return child;
  }

  #roleOf(name: string, position: Position): PropertyRole {
    if (position.projection !== WHOLE && !position.projection.has(name)) return 'dropped';
    return position === this.#root && name === this.#keyColumn ? 'key' : 'kept';
  }

  #writeTrailer(out: ByteWriter, shape: ShapeNode): void {
    const { bytes, view, length } = (shape.trailer ??= this.#encodeTrailer(shape));
    appendWords(out, bytes, view, 0, length);
  }

  #encodeTrailer(shape: ShapeNode): ByteWriter {
    const trailer = new ByteWriter();
    trailer.writeByte(END);
    this.#shapes.write(trailer, shape.keptNames());
    this.#nodesMax = Math.max(this.#nodesMax, SHAPES_MAX + WIDE_SHAPES * shape.width);
    trailer.reserve(WORD_SLACK);
    return trailer;
  }
}

/** Returns the position of the value of a property, whose object is at `position`. */
function innerOf(property: ShapeNode, position: Position): Position {
  return (property.inner ??= position.inner(property.name));
}

function writePrimitive(out: ByteWriter, value: unknown): void {
  if (value === null) {
    out.writeByte(NULL);
  } else if (typeof value === 'boolean') {
    out.writeByte(value ? TRUE : FALSE);
  } else if (typeof value === 'bigint') {
    out.writeByte(BIGINT);
    writeBigint(out, value);
  } else {
    throw invalidRowError(value);
  }
}

function writeNumber(out: ByteWriter, value: number): void {
  out.reserve(NUMBER_BYTES_MAX);
  const { view, length: at } = out;
  const isSmall = value > 0 ? value < SMALL_LIMIT && (value | 0) === value : Object.is(value, 0);
  if (isSmall) {
    view.setInt32(at, toTagged(SMALL, value));
    out.length = at + 4;
  } else if (value > 0 && value < LARGE_LIMIT && Math.floor(value) === value) {
    view.setInt32(at, toTagged(LARGE, value / WORD_VALUES));
    view.setInt32(at + 4, toDigits(value));
    out.length = at + 8;
  } else {
    bits.setFloat64(0, value);
    // NaN has many bit patterns, but equal rows must have equal bytes.
    const high = Number.isNaN(value) ? NAN_HIGH : bits.getInt32(0);
    const low = Number.isNaN(value) ? 0 : bits.getInt32(4);
    view.setInt32(at, toTagged(DOUBLE, high >>> 16));
    view.setInt32(at + 4, toDigits((high << 8) | (low >>> 24)));
    view.setInt32(at + 8, toDigits(low));
    out.length = at + 12;
  }
}

function writeBigint(out: ByteWriter, value: bigint): void {
  let rest = value;
  for (let nearest = Number(rest); !Number.isSafeInteger(nearest); nearest = Number(rest)) {
    if (Number.isFinite(nearest)) {
      writeLimb(out, Number(BigInt.asUintN(Number(LIMB_BITS), rest)));
      rest >>= LIMB_BITS;
    } else {
      rest = splitLowerLimbs(rest, (limb) => writeLimb(out, limb));
    }
  }
  writeNumber(out, Number(rest));
}

function writeLimb(out: ByteWriter, limb: number): void {
  out.writeByte(LIMB);
  writeNumber(out, limb);
}

function writeDecimal(out: ByteWriter, value: Decimal): void {
  const unscaled = unscaledOf(value);
  let scale = scaleOf(value);
  out.writeByte(DECIMAL);
  for (; scale >= DIGIT_MAX; scale -= DIGIT_MAX) out.writeByte(DIGIT_ZERO + DIGIT_MAX);
  out.writeByte(DIGIT_ZERO + scale);
  if (typeof unscaled === 'number') writeNumber(out, unscaled);
  else writeBigint(out, unscaled);
}

function writeDate(out: ByteWriter, value: Date): void {
  out.writeByte(DATE);
  writeNumber(out, value.getTime());
}

function writeBytes(out: ByteWriter, bytes: Uint8Array): void {
  out.writeByte(BYTES);
  writeNumber(out, bytes.length);
  out.reserve(4 * Math.ceil(bytes.length / 3));
  for (let at = 0; at < bytes.length; at += 3) {
    const three = (bytes[at]! << 16) | ((bytes[at + 1] ?? 0) << 8) | (bytes[at + 2] ?? 0);
    out.view.setInt32(out.length, toDigits(three));
    out.length += 4;
  }
}
