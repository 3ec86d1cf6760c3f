// Remembers records of a task as an error would show them, for values that are folded later.
//
// A record itself cannot be kept, since it may be large, and its format may reuse it for the next
// one. The log keeps its file, its offset and the start of its text. These lie in one buffer, which
// takes a third of the memory that an object and a string for each record would.
import { ByteWriter } from '../../bytes/byte-writer.ts';
import { decodeUtf8 } from '../../bytes/native-text.ts';
import { writeUtf8 } from '../../bytes/utf8-encode.ts';
import { truncateRecordText } from '../../errors/lisping-error.ts';
import type { Position } from '../position.ts';

// An entry has these fields, followed by the text in UTF-8.
const OFFSET = 0; // Float64
const INPUT = 8; // Uint32: an index into `#inputs`
const TEXT_LENGTH = 12; // Uint16
const TEXT = 14;

export class RecordLog {
  readonly #entries = new ByteWriter();
  readonly #inputs: string[] = [];

  get bytes(): number {
    return this.#entries.length;
  }

  /** Appends the record at `position`, and returns the address of its entry. */
  append(position: Position): number {
    const entries = this.#entries;
    if (this.#inputs.at(-1) !== position.input) this.#inputs.push(position.input);
    const address = entries.length;
    entries.reserve(TEXT);
    entries.length += TEXT;
    writeUtf8(entries, truncateRecordText(position.text()));
    const { view } = entries;
    view.setFloat64(address + OFFSET, position.offset);
    view.setUint32(address + INPUT, this.#inputs.length - 1);
    view.setUint16(address + TEXT_LENGTH, entries.length - address - TEXT);
    return address;
  }

  /** Moves `position` to the record whose entry is at `address`. */
  restore(address: number, position: Position): void {
    const { bytes, view } = this.#entries;
    const start = address + TEXT;
    position.offset = view.getFloat64(address + OFFSET);
    position.input = this.#inputs[view.getUint32(address + INPUT)]!;
    position.text = () => decodeUtf8(bytes, start, start + view.getUint16(address + TEXT_LENGTH));
  }
}
