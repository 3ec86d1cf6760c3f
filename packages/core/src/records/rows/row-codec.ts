// The codec for the rows of one program.
import { ByteWriter } from '../bytes/byte-writer.ts';
import { decodeLatin1, decodeUtf8, putUtf8 } from '../bytes/native-text.ts';
import { blockOf, builtIn, type Block, type BuiltInCodec } from '../codec/codec.ts';
import type { CreateToObject } from './row-format.ts';
import { RowReader } from './row-reader.ts';
import { RowWriter, type RowWriterOptions } from './row-writer.ts';
import { ShapeCodec } from './shapes.ts';

/**
 * Encodes and decodes rows. The distinct names in `columns` take almost no space. The bytes of a
 * row depend on that list, so all tasks of a program must have the same one.
 *
 * @example
 * const codec = new RowCodec(['id', 'price']);
 * codec.fromText(codec.toText({ id: 7, price: decimal('1.5') })); // an equal row
 */
export class RowCodec {
  readonly columns: readonly string[];
  readonly #shapes: ShapeCodec;
  readonly #createToObject: CreateToObject | undefined;
  readonly #writer: RowWriter;
  readonly #reader: RowReader;
  readonly #scratch = new ByteWriter();

  constructor(columns: readonly string[] = [], createToObject?: CreateToObject) {
    this.columns = columns;
    this.#shapes = new ShapeCodec(columns);
    this.#createToObject = createToObject;
    this.#writer = this.createWriter();
    this.#reader = this.createReader();
  }

  createWriter(options: RowWriterOptions = {}): RowWriter {
    return new RowWriter(this.#shapes, options);
  }

  /** Creates a reader for rows in the order in which they are stored. */
  createReader(): RowReader {
    return new RowReader(this.#shapes, 'stored', this.#createToObject);
  }

  /**
   * Creates a reader for rows in any order. It does not decode the text of the following rows in
   * advance.
   */
  createRandomReader(): RowReader {
    return new RowReader(this.#shapes, 'random', this.#createToObject);
  }

  /** Decodes the row at `start`, as `RowReader.read` does. */
  read(block: Block, start: number, keyString?: string): unknown {
    return this.#reader.read(block, start, keyString);
  }

  /**
   * Returns an encoded row as a line without its line break.
   *
   * @throws `LISPING_E_VALUE` for an invalid row.
   */
  toText(row: unknown): string {
    const out = this.#scratch;
    out.length = 0;
    this.#writer.write(out, row);
    return decodeUtf8(out.bytes, 0, out.length);
  }

  /** The inverse of `toText`. */
  fromText(text: string): unknown {
    const out = this.#scratch;
    out.length = 0;
    out.reserve(3 * text.length + 1);
    out.length = putUtf8(text, out.bytes, 0);
    const { bytes, view, length } = out;
    bytes[length] = 0; // no row goes on with what the buffer held before
    const latin1 = length === text.length ? text : decodeLatin1(bytes, 0, length);
    return this.#reader.read({ bytes, view, text: latin1, textStart: 0 }, 0);
  }

  /**
   * Returns the codec for the values of a shuffle. `restate` replaces the error for an invalid row.
   */
  forValues(restate: (error: unknown) => unknown = (error) => error): BuiltInCodec<unknown> {
    const writer = this.createWriter();
    const write = (out: ByteWriter, row: unknown): void => {
      try {
        writer.write(out, row);
      } catch (error) {
        throw restate(error);
      }
    };
    const encode = (row: unknown): Uint8Array => {
      const out = new ByteWriter();
      write(out, row);
      return out.take();
    };
    return builtIn<unknown>(
      { encode, decode: (bytes) => this.read(blockOf(bytes), 0) },
      {
        name: 'row',
        missing: 'empty',
        write,
        read: (bytes, start, end, _role, block) =>
          block ? this.read(block, start) : this.read(blockOf(bytes.subarray(start, end)), 0),
      },
    );
  }
}
