// The building blocks of a summary: wrapped text, headers, status marks and labeled rows.
import { plural } from '@lisping/core';
import { escapeCommand, escapeControls } from './escape.ts';
import type { Output } from './output.ts';
import { stringWidth, wrapAnsi } from './width.ts';

const LABEL_WIDTH = 11;
/** The column at which the value of a row starts. */
export const VALUE_COLUMN = LABEL_WIDTH + 2;

/** The start of a command, such as `npm install`, or of a flag. JavaScript does not count. */
const COMMAND_START = String.raw`--?\w|(?!(?:import|export|const|let|new|return|await|async) )[a-z][\w.-]* [\w'"./~$-]`;
/** One word in the shell's single quotes. It may contain backticks, and `'\''` is an apostrophe. */
const QUOTED = String.raw`'[^'\n]*'(?:\\''[^'\n]*')*`;
const COMMAND = `(?<![^\\s(])\`(?=${COMMAND_START})(?:${QUOTED}|[^\`'\\n])*\``;
/** The text that users paste into a shell. An apostrophe in a word does not start a quotation. */
const UNBREAKABLE = new RegExp(String.raw`${COMMAND}|(?<!\w)${QUOTED}(?!\w)`, 'g');

/**
 * A longer text, which quotes its input, is not wrapped. Measuring the width of a text beyond ASCII
 * takes quadratic time.
 */
const WRAPPED_LENGTH_MAX = 10_000;

/**
 * Escapes plain text and wraps it between words. The caller has already printed `indent` columns;
 * continuation lines are indented to match. Long words, such as paths, are never split. Neither is
 * a command or a flag in backticks, nor a text in single quotes.
 */
export function wrap(text: string, indent: number, width: number): string {
  const indentLines = (lines: string): string => lines.replaceAll('\n', `\n${' '.repeat(indent)}`);
  if (text.length > WRAPPED_LENGTH_MAX) return indentLines(escapeControls(text));
  // Each unbreakable span is wrapped as one word of the same width. NUL delimits that word, since
  // it takes no room and cannot occur in escaped text.
  const spans: string[] = [];
  const masked = escapeControls(text).replaceAll(UNBREAKABLE, (span) => {
    spans.push(span);
    return `\0${'x'.repeat(stringWidth(span))}\0`;
  });
  return indentLines(wrapAnsi(masked, Math.max(1, width - indent))).replaceAll(
    /\0x*\0/g,
    () => spans.shift() ?? '',
  );
}

/** Like `wrap`, but joins styled items and breaks lines only between them. */
export function wrapItems(
  items: readonly string[],
  separator: string,
  indent: number,
  width: number,
): string {
  const lines: string[] = [];
  const separatorWidth = stringWidth(separator);
  let used = 0;
  for (const item of items) {
    const itemWidth = stringWidth(item);
    used += separatorWidth + itemWidth;
    if (lines.length === 0 || indent + used > width) {
      lines.push(item);
      used = itemWidth;
    } else {
      lines[lines.length - 1] += separator + item;
    }
  }
  return lines.join(`\n${' '.repeat(indent)}`);
}

/** Formats a command's first line, such as `lisping sim  word-count · seed 7`, and a blank line. */
export function header(command: string, items: readonly string[], output: Output): string {
  const details = wrapItems(items, ' · ', command.length + 2, output.width);
  return `${output.style('bold', command)}  ${details}\n\n`;
}

/** Formats a summary row with a right-aligned label. A list of items is separated by bars. */
export function row(label: string, value: string | readonly string[], output: Output): string {
  const { style, width } = output;
  const text =
    typeof value === 'string'
      ? wrap(value, VALUE_COLUMN, width)
      : wrapItems(value, style('dim', ' | '), VALUE_COLUMN, width);
  return unwrappedRow(label, text, output);
}

/** Formats a row that is never wrapped, so that a command or a path in it can be copied. */
export function unwrappedRow(label: string, text: string, { style }: Output): string {
  const color = label === 'Warning' || label === 'Note' ? 'yellow' : 'dim';
  return `${style(color, label.padStart(LABEL_WIDTH))}  ${text}`;
}

/** Formats a row with a shell command. */
export function commandRow(label: string, command: string, output: Output): string {
  return unwrappedRow(label, escapeCommand(command), output);
}

/** Aligns styled cells in columns under their headings. */
export function table(
  headings: readonly string[],
  rows: readonly (readonly string[])[],
  { style }: Output,
): string {
  const lines = [headings.map((heading) => style('dim', heading)), ...rows];
  const widths = headings.map((_, column) =>
    Math.max(...lines.map((cells) => stringWidth(cells[column] ?? ''))),
  );
  const pad = (cell: string, column: number): string =>
    cell + ' '.repeat((widths[column] ?? 0) - stringWidth(cell));
  return lines.map((cells) => cells.map(pad).join('  ').trimEnd()).join('\n');
}

const MARKS = {
  passed: ['green', '✓'],
  failed: ['red', '✗'],
  warning: ['yellow', '!'],
  skipped: ['dim', '–'],
} as const;

export function mark(status: keyof typeof MARKS, { style }: Output): string {
  const [color, symbol] = MARKS[status];
  return style(color, symbol);
}

/** Counts each status that occurs, as in `1 failed` and `20 passed`. */
export function statusCounts(
  statuses: readonly (keyof typeof MARKS)[],
  { style }: Output,
): string[] {
  return (['failed', 'warning', 'passed', 'skipped'] as const).flatMap((status) => {
    const count = statuses.filter((other) => other === status).length;
    const text = status === 'warning' ? plural(count, status) : `${count} ${status}`;
    return count === 0 ? [] : [style(MARKS[status][0], text)];
  });
}

/** Formats a verdict as a colored block, such as ` PASSED `. */
export function badge(color: 'green' | 'yellow' | 'red', text: string, { style }: Output): string {
  return ` ${style([color, 'inverse', 'bold'], ` ${text} `)}`;
}
