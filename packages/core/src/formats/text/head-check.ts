// Checks that a file is text while its first bytes pass to the parser.
import type { InputFormat, RecordParser } from '@lisping/core';
import type { Encoding } from './encodings.ts';
import { assertText, HEAD_BYTES } from './signatures.ts';

/**
 * How much of Hadoop Streaming's `offset TAB line LF` input covers the first `HEAD_BYTES` of a
 * file. At worst every line is empty, and its one byte becomes up to six.
 */
const NUMBERED_HEAD_BYTES = 6 * HEAD_BYTES;
const BOM = '\xef\xbb\xbf';

/** Makes a format fail with `LISPING_E_INPUT_NOT_TEXT` on a file that is not text in `encoding`. */
export function withHeadCheck<R>(format: InputFormat<R>, encoding: Encoding): InputFormat<R> {
  const openNumbered = format.openNumbered?.bind(format);
  return {
    ...format,
    open(split, emit, context) {
      const parser = format.open(split, emit, context);
      if (split.start > 0) return parser;
      return watchHead(parser, HEAD_BYTES, (head) =>
        assertText(split.file, head, format.name, encoding),
      );
    },
    ...(openNumbered && {
      openNumbered: (file, emit, context) =>
        watchHead(openNumbered(file, emit, context), NUMBERED_HEAD_BYTES, (numbered) => {
          if (numbered.startsWith('0\t'))
            assertText(file, restoreHead(numbered), format.name, encoding);
        }),
    }),
  };
}

/** Calls `check` with the bytes so far, as Latin-1, before each write within the first `length`. */
function watchHead(
  parser: RecordParser,
  length: number,
  check: (head: string) => void,
): RecordParser {
  let head = '';
  return {
    ...parser,
    write(chunk) {
      if (head.length < length) {
        head += Buffer.from(chunk.subarray(0, length - head.length)).toString('latin1');
        check(head);
      }
      return parser.write(chunk);
    },
  };
}

/**
 * Rebuilds the start of a file from `offset TAB line LF`. Hadoop has dropped the line endings and a
 * UTF-8 byte order mark, but the offsets reveal their lengths.
 */
function restoreHead(numbered: string): string {
  let head = '';
  for (const [index, [, digits, line]] of [...numbered.matchAll(/(\d+)\t([^\n]*)/g)].entries()) {
    const offset = Number(digits);
    if (index === 1 && offset - head.length > BOM.length) head = BOM + head;
    if (offset >= HEAD_BYTES) break;
    head = head.padEnd(offset, '\n') + line!;
  }
  return head.slice(0, HEAD_BYTES);
}
