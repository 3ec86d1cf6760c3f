// The input format for the rows that an earlier pass has written, one per line.
import { blockOf, RowCodec, type InputFormat } from '@lisping/core';
import { createToObject } from '../compile.ts';
import { createLineSplitter } from './line-splitter.ts';
import { createNumberedTextLines } from './numbered-lines.ts';

/** Creates a `RowCodec` that uses the native functions of Node. */
export function createRowCodec(columns: readonly string[] = []): RowCodec {
  return new RowCodec(columns, createToObject);
}

/** Reads the rows of a codec with these column names. */
export function rows(columns?: readonly string[]): InputFormat<unknown> {
  const codec = createRowCodec(columns);
  return {
    name: 'rows',
    splittable: true,
    open({ start, length }, emit) {
      const reader = codec.createReader();
      return createLineSplitter(start, start + length, ({ bytes, from, to, base }) => {
        const block = blockOf(bytes.subarray(0, to));
        // A row ends by itself, so there is no need to look for the line break.
        for (let at = from; at < to; at = reader.at + 1) {
          if (base + at > start + length) return false;
          emit(reader.read(block, at), base + at);
        }
        return true;
      });
    },
    openNumbered: (file, emit, context) =>
      createNumberedTextLines(file, (line, offset) => emit(codec.fromText(line), offset), context),
  };
}
