// The common base of text formats with one record per line. The lines either come from the bytes of
// a split, or have already been split and numbered by Hadoop Streaming.
import type { FormatContext, InputFormat, RecordParser } from '@lisping/core';
import { createNumberedTextLines } from './numbered-lines.ts';
import { createTextLines, type OnLine } from './text-lines.ts';

/** Converts the lines of one split to records. */
export interface LineReader {
  readonly line: OnLine;
  /** Called after the last line. */
  end?(): void;
}

/** Creates a splittable format. `read` is called once per split. */
export function lineFormat<R>(
  name: string,
  read: (
    file: string,
    emit: (record: R, offset: number) => void,
    context: FormatContext,
  ) => LineReader,
): InputFormat<R> & Required<Pick<InputFormat<R>, 'openNumbered'>> {
  return {
    name,
    splittable: true,
    open(split, emit, context) {
      const reader = read(split.file, emit, context);
      return endingWith(createTextLines(split, reader.line, context), reader);
    },
    openNumbered(file, emit, context: FormatContext) {
      const reader = read(file, emit, context);
      return endingWith(createNumberedTextLines(file, reader.line, context), reader);
    },
  };
}

/** Returns a parser that also ends `reader`. */
export function endingWith(lines: RecordParser, reader: LineReader): RecordParser {
  return {
    write: (chunk) => lines.write(chunk),
    end() {
      lines.end();
      reader.end?.();
    },
  };
}
