// Holds back the last lines that a parser has been given, until it is known whether they end the
// file. If they do, it drops the lines of `footerLines`, and says where the last records are.
//
// A split therefore reads a few lines beyond its own, and so notices a footer that starts in it and
// ends in the next split.
import type { Decoder, RecordParser } from '@lisping/core';
import { longRecordError } from '../text/record-limit.ts';
import { ByteWindow } from './byte-window.ts';
import { createContentTest, END_MARK } from './non-rows.ts';
import type { CheckedCsvOptions } from './options.ts';

const LF = 0x0a;
const CR = 0x0d;
/** The most lines with content that are taken for a footer that `footerLines` does not skip. */
const SUSPECT_LINES_MAX = 5;
const MARKED_END = Buffer.from(`\n${END_MARK}`);
const BLANK_LINES = {
  noun: 'run of blank lines',
  advice: 'Remove the empty rows and comments from the file.',
};

/** The last lines of a file, above the lines of `footerLines`. */
export interface FileEnd {
  /**
   * The offset of the last line with content. If that is no row, and neither are the lines above
   * it, this is the offset of the first of them, such as that of a total above a note.
   */
  readonly start: number;
  /** The offset from which a record may be a total: that of the fifth last line with content. */
  readonly near: number;
  /** The offset after the last line that is not empty. */
  readonly end: number;
  /** The number of lines that were examined, with the footer. */
  readonly lineCount: number;
  /** True if the file ends with `END_MARK`. */
  readonly isMarked: boolean;
  /** Returns the `footerLines` that would skip the line at an offset from `start` on. */
  countLinesFrom(offset: number): number;
}

/** A line at the end of a file. */
export interface LastLine extends Pick<Line, 'hasContent' | 'numberFromEnd'> {
  readonly text: string;
  readonly offset: number;
}

/** What `watchFileEnd` needs of the reader of the records. */
export interface FileEndListener {
  /** Returns true if a line is a valid row. */
  isRow(line: string): boolean;
  /** Called before the parser gets these lines, and only if the split reads that far. */
  onFileEnd(fileEnd: FileEnd): void;
  /**
   * Called by only one split of the file. Both lists start with the last line. `above` has one line
   * of each run without content.
   */
  onLastLines(footer: readonly LastLine[], above: readonly LastLine[], fileEnd: FileEnd): void;
}

/** A line without its line break, by its offsets in the file. */
interface Line {
  readonly start: number;
  readonly stop: number;
  readonly hasContent: boolean;
  /** Counts from 1 at the last line that is not empty. */
  readonly numberFromEnd: number;
}

interface WatchedFile {
  readonly options: CheckedCsvOptions;
  readonly input: string;
  /** The offset of the parser's first byte. */
  readonly position: number;
  readonly decode: Decoder;
  /** Returns true if the line at an offset is the split's own. Undefined stands for the first. */
  readonly owns: (offset: number | undefined) => boolean;
}

/** Wraps a parser. */
export function watchFileEnd(
  parser: RecordParser,
  listener: FileEndListener,
  { options, input, position, decode, owns }: WatchedFile,
): RecordParser {
  const window = new ByteWindow(position);
  let passed = position;
  /** The number of bytes that were held back after the last search. */
  let held = 0;
  let wantsMore = true;
  /** The number of lines that the last search has visited. */
  let numberFromEnd = 0;
  const hasContent = createContentTest(options);
  const textOf = ({ start, stop }: Line): string =>
    decode(window.between(start, stop), 0, stop - start);

  /**
   * Returns the held lines from the last one backwards, as far as they may be a footer. Above the
   * lines of `footerLines`, it returns those with content, and the last of each run of others that
   * is not empty.
   */
  const findLastLines = (): Line[] => {
    const bytes = window.from(passed);
    const lines: Line[] = [];
    let suspects = 0;
    numberFromEnd = 0;
    forEachLineBackwards(bytes, (start, stop) => {
      const isFooter = ++numberFromEnd <= options.footerLines;
      const isContent = hasContent(bytes, start, stop);
      const startsRun = lines.length === options.footerLines || lines.at(-1)?.hasContent === true;
      if (isFooter || isContent || (stop > start && startsRun))
        lines.push({
          start: passed + start,
          stop: passed + stop,
          hasContent: isContent,
          numberFromEnd,
        });
      // One more line is held, because the last one may be incomplete.
      return isFooter || !isContent || ++suspects <= SUSPECT_LINES_MAX;
    });
    return lines;
  };
  /** The lines without content wait for the next line that has some, so their size is limited. */
  const assertFewBlankLines = (lines: readonly Line[]): void => {
    const offset = lines.find((line) => line.hasContent)?.stop ?? passed;
    const blanks = window.from(offset);
    if (blanks.length > options.lineLimit.bytes)
      throw longRecordError({ ...options.lineLimit, ...BLANK_LINES }, { input, offset }, blanks);
  };
  const passUpTo = (offset: number): void => {
    if (offset > passed) wantsMore = parser.write(window.between(passed, offset));
    passed = offset;
    window.discardBefore(passed);
    window.compact();
  };
  const endFile = (): void => {
    const all = findLastLines();
    const lines = all.slice(options.footerLines);
    const suspects = lines.filter((line) => line.hasContent);
    const lastRow = suspects.findIndex((line) => listener.isRow(textOf(line)));
    const count = lastRow < 0 ? SUSPECT_LINES_MAX : Math.max(1, lastRow);
    const near = suspects[SUSPECT_LINES_MAX - 1]?.start;
    const fileEnd: FileEnd = {
      start: suspects.slice(0, count).at(-1)?.start ?? Infinity,
      near: near ?? 0,
      end: lines.find(({ start, stop }) => stop > start)?.stop ?? passed,
      lineCount: numberFromEnd,
      isMarked: window.from(all[0]?.stop ?? passed).equals(MARKED_END),
      countLinesFrom: (offset) => all.findLast(({ stop }) => stop >= offset)?.numberFromEnd ?? 0,
    };
    const footer = all.slice(0, options.footerLines);
    const end = footer.at(-1)?.start ?? passed + window.from(passed).length;
    listener.onFileEnd(fileEnd);
    // The split that has the first of these lines sees all of them.
    if (owns(near) && (footer.length > 0 || lines.some((line) => !line.hasContent))) {
      const read = (line: Line): LastLine => ({ ...line, text: textOf(line), offset: line.start });
      const [ofFooter, above] = [
        footer.map(read),
        lines.filter(({ start }) => start >= fileEnd.near).map(read),
      ];
      passUpTo(Math.max(passed, fileEnd.near));
      listener.onLastLines(ofFooter, above, fileEnd);
    }
    passUpTo(end);
  };

  return {
    write(chunk) {
      if (!wantsMore) return false;
      window.add(chunk);
      // Wait for twice as many bytes, so that long lines are not searched again for each chunk.
      if (window.from(passed).length < 2 * held) return true;
      const lines = findLastLines();
      // If the whole file has only these few lines, its first split must see its end.
      const suspects = lines.slice(options.footerLines).filter((line) => line.hasContent);
      passUpTo(suspects[SUSPECT_LINES_MAX]?.start ?? passed);
      assertFewBlankLines(lines);
      held = window.from(passed).length;
      return wantsMore;
    },
    end() {
      if (wantsMore) endFile();
      parser.end();
    },
  };
}

/**
 * Visits the lines of `bytes` from the last that is not empty to the first, until `visit` returns
 * false.
 */
function forEachLineBackwards(
  bytes: Buffer,
  visit: (start: number, stop: number) => boolean,
): void {
  let lf = bytes.length;
  let cr = bytes.length;
  let stop = bytes.length;
  while (bytes[stop - 1] === LF || bytes[stop - 1] === CR) stop--;
  while (stop > 0) {
    if (lf >= stop) lf = bytes.lastIndexOf(LF, stop - 1);
    if (cr >= stop) cr = bytes.lastIndexOf(CR, stop - 1);
    const start = Math.max(lf, cr) + 1;
    if (!visit(start, stop)) return;
    stop = start - (cr >= 0 && lf === cr + 1 ? 2 : 1);
  }
}
