// Reassembles, byte for byte, a file that Hadoop has split at its LFs. Hadoop drops the LF of each
// piece, which hides whether the last piece had one, and a leading byte order mark. Both are
// recovered from the offsets and the file length.
import { LispingError, type RecordParser } from '@lisping/core';
import { createLfSplitter } from '@lisping/formats';

const LF = 0x0a;
const TAB = 0x09;
const ZERO = 0x30;
const BUFFER_BYTES = 64 * 1024;
const LF_BYTES = Uint8Array.of(LF);
const BOM = Uint8Array.of(0xef, 0xbb, 0xbf);

/** A parser that reassembles a file and counts the pieces it received. */
export interface WholeFile extends RecordParser {
  readonly pieces: () => number;
}

/**
 * Reads `offset TAB piece LF` for each piece and passes the original bytes to `parser`.
 *
 * `length` is `Infinity` for a compressed file, which is then assumed to end with LF.
 *
 * @throws LISPING_E_INTERNAL if the pieces do not add up to `length` bytes.
 */
export function createWholeFile(file: string, length: number, parser: RecordParser): WholeFile {
  const out = createBatcher(parser);
  let first: Uint8Array | null = null; // held back until it is known whether a BOM preceded it
  let pieces = 0;

  const writeFirst = (held: Uint8Array, missing: number): void => {
    if (missing === BOM.length) out.write(BOM);
    else if (missing !== 0) throw reassemblyError(file, 0);
    out.write(held);
    first = null;
  };
  const take = (offset: number, piece: Uint8Array): void => {
    pieces++;
    if (pieces === 1) {
      if (offset !== 0) throw reassemblyError(file, offset);
      first = piece.slice();
      return;
    }
    if (first !== null) writeFirst(first, offset - first.length - 1);
    if (out.written() !== offset - 1) throw reassemblyError(file, offset);
    out.write(LF_BYTES);
    out.write(piece);
  };
  const lines = createLfSplitter((bytes, from, to) => {
    for (let at = from; at < to;) {
      let offset = 0;
      for (; bytes[at] !== TAB; at++) {
        const digit = bytes[at]! - ZERO;
        if (!(digit >= 0 && digit <= 9)) throw reassemblyError(file, out.written());
        offset = offset * 10 + digit;
      }
      const stop = bytes.indexOf(LF, at);
      take(offset, bytes.subarray(at + 1, stop));
      at = stop + 1;
    }
  });

  return {
    pieces: () => pieces,
    write: (chunk) => lines.write(chunk),
    end() {
      lines.end();
      if (length === Number.POSITIVE_INFINITY) {
        if (first !== null) writeFirst(first, 0);
        if (pieces > 0) out.write(LF_BYTES);
      } else if (pieces === 0) writeFirst(new Uint8Array(0), length);
      else {
        if (first !== null) writeFirst(first, length - first.length >= BOM.length ? BOM.length : 0);
        if (out.written() === length - 1) out.write(LF_BYTES);
        if (out.written() !== length) throw reassemblyError(file, out.written());
      }
      out.flush();
      parser.end();
    },
  };
}

/** Reads `0 TAB contents LF`, or nothing for an empty file, and passes the contents to `parser`. */
export function createUndividedFile(parser: RecordParser): WholeFile {
  const out = createBatcher(parser);
  let received = 0;
  let last: Uint8Array = new Uint8Array(0); // held back, because the final byte is Hadoop's LF
  return {
    pieces: () => Math.min(received, 1),
    write(chunk) {
      const contents = chunk.subarray(Math.max(0, '0\t'.length - received));
      received += chunk.length;
      if (contents.length === 0) return true;
      out.write(last);
      out.write(contents.subarray(0, -1));
      last = Uint8Array.from(contents.subarray(-1));
      return true;
    },
    end() {
      out.flush();
      parser.end();
    },
  };
}

/** Batches short pieces into large chunks, which parsers handle faster. */
function createBatcher(parser: RecordParser): {
  write(bytes: Uint8Array): void;
  written(): number;
  flush(): void;
} {
  const buffer = new Uint8Array(BUFFER_BYTES);
  let used = 0;
  let written = 0;
  let wantsMore = true; // once false, bytes are only counted
  const forward = (bytes: Uint8Array): void => {
    wantsMore &&= parser.write(bytes);
  };
  const flush = (): void => {
    if (used > 0) forward(buffer.subarray(0, used));
    used = 0;
  };
  return {
    write(bytes) {
      written += bytes.length;
      if (used + bytes.length > BUFFER_BYTES) flush();
      if (bytes.length > BUFFER_BYTES) {
        forward(bytes);
      } else {
        buffer.set(bytes, used);
        used += bytes.length;
      }
    },
    written: () => written,
    flush,
  };
}

function reassemblyError(file: string, at: number): LispingError {
  return new LispingError(
    'LISPING_E_INTERNAL',
    `Cannot reassemble ${file}: Hadoop's input records are inconsistent at byte ${at}`,
  );
}
