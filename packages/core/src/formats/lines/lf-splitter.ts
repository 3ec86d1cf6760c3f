// Regroups a stream of chunks into blocks of complete lines, where only LF ends a line.
import type { RecordParser } from '@lisping/core';

const LF = 0x0a;

/** Receives complete lines in `bytes[from, to)`, ending in LF. Must not retain `bytes`. */
export type OnLines = (bytes: Uint8Array, from: number, to: number) => void;

/** Creates the splitter. It appends an LF to an unterminated last line. */
export function createLfSplitter(onLines: OnLines): RecordParser {
  let carry: Uint8Array = new Uint8Array(0); // the incomplete last line
  let carried = 0;

  const appendToCarry = (bytes: Uint8Array): void => {
    const needed = carried + bytes.length;
    if (needed > carry.length) {
      const grown = new Uint8Array(Math.max(needed, carry.length * 2));
      grown.set(carry.subarray(0, carried));
      carry = grown;
    }
    carry.set(bytes, carried);
    carried = needed;
  };
  const emitCarry = (): void => {
    const end = carried;
    carried = 0;
    onLines(carry, 0, end);
  };

  return {
    write(chunk) {
      let from = 0;
      if (carried > 0) {
        const first = chunk.indexOf(LF) + 1;
        if (first === 0) {
          appendToCarry(chunk);
          return true;
        }
        appendToCarry(chunk.subarray(0, first));
        emitCarry();
        from = first;
      }
      const to = chunk.lastIndexOf(LF) + 1;
      if (to > from) onLines(chunk, from, to);
      appendToCarry(chunk.subarray(Math.max(from, to)));
      return true;
    },
    end() {
      if (carried === 0) return;
      appendToCarry(Uint8Array.of(LF));
      emitCarry();
    },
  };
}
