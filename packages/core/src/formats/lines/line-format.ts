// The common base of text formats with one record per line. The lines either come from the bytes of
// a split, or have already been split and numbered by Hadoop Streaming.
import type { FormatContext, InputFormat, RecordParser } from '@lisping/core';
import { acceptsInvalidText, createRejectingHandler } from '../text/invalid-text.ts';
import { createNumberedTextLines } from './numbered-lines.ts';
import { createTextLines, type OnInvalidLine, type OnLine } from './text-lines.ts';

/** Converts the lines of one split to records. */
export interface LineReader {
  readonly line: OnLine;
  /**
   * Takes a line with invalid bytes, in place of `line`. By default, all of its text counts as
   * used, and the format as one without the option `malformed`.
   */
  readonly invalidLine?: OnInvalidLine;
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
      const onInvalid = createInvalidLineHandler(name, split.file, reader, context);
      return endingWith(createTextLines(split, reader.line, context, onInvalid), reader);
    },
    openNumbered(file, emit, context: FormatContext) {
      const reader = read(file, emit, context);
      const onInvalid = createInvalidLineHandler(name, file, reader, context);
      return endingWith(createNumberedTextLines(file, reader.line, context, onInvalid), reader);
    },
  };
}

/** Returns the `invalidLine` of a reader, or else its default. */
export function createInvalidLineHandler(
  format: string,
  input: string,
  reader: LineReader,
  context: FormatContext,
): OnInvalidLine {
  if (reader.invalidLine !== undefined) return reader.invalidLine;
  const onMalformed = createRejectingHandler(context);
  return (text, offset) => {
    if (acceptsInvalidText(context, format, { record: { input, offset, text } }, onMalformed))
      reader.line(text, offset);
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
