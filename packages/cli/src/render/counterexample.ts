// Formats a counterexample: its input records, and the two outputs that differ, side by side.
import type { Counterexample } from '@lisping/testing';
import stringWidth from 'string-width';
import wrapAnsi from 'wrap-ansi';
import { escapeLine, escapeRecord } from './escape.ts';
import { row, unwrappedRow, VALUE_COLUMN } from './layout.ts';
import { formatCount, plural } from './numbers.ts';
import type { Output } from './output.ts';

const MAX_RECORDS = 5;
const MAX_DIFFERENCES = 6;
/** A record or an output line is cut after this many rows of the terminal. */
const MAX_ROWS = 3;
const MIN_COLUMN_WIDTH = 12;
const SEPARATOR = ' │ ';

/** The records of a counterexample. `records` may be only the first few of `count`. */
export interface FailingInput {
  readonly records: readonly { readonly file: string; readonly text: string }[];
  readonly count: number;
  /** The number of lines before minimization, if the input was minimized by line. */
  readonly before?: number | undefined;
}

export function inputLines({ records, count, before }: FailingInput, output: Output): string[] {
  const { style, width } = output;
  const shown = records.slice(0, MAX_RECORDS);
  const files = [...new Set(shown.map(({ file }) => file))];
  const amount =
    before === undefined || before <= count
      ? plural(count, 'record')
      : `${formatCount(count)} of ${plural(before, 'line')}`;
  const isOneFile = files.length === 1 && shown.length === count && files[0] !== '';
  const lines = [row('Input', isOneFile ? `${amount}, from ${files[0]}` : amount, output)];
  const room = Math.max(MIN_COLUMN_WIDTH, width - VALUE_COLUMN - 3);
  for (const [index, { file, text }] of shown.entries()) {
    if (!isOneFile && file !== '' && file !== shown[index - 1]?.file) {
      lines.push(unwrappedRow('', style('dim', `${escapeLine(file)}:`), output));
    }
    for (const [at, part] of fit(escapeRecord(text), room).entries()) {
      const number = at === 0 ? style('dim', String(index + 1)) : ' ';
      lines.push(unwrappedRow('', `${number}  ${part}`, output));
    }
  }
  if (shown.length < count)
    lines.push(row('', `… ${formatCount(count - shown.length)} more`, output));
  return lines;
}

/** One line of each output. A side is undefined if only the other output has the line. */
type LinePair = readonly [left: string | undefined, right: string | undefined];

export function outputLines(outputs: Counterexample['outputs'], output: Output): string[] {
  const { style, width } = output;
  const [left, right] = outputs;
  if (left === undefined) return [];
  const room = Math.max(MIN_COLUMN_WIDTH, width - VALUE_COLUMN - 2);
  if (right === undefined) {
    const rows = left.lines
      .slice(0, MAX_DIFFERENCES)
      .flatMap((line) => fit(escapeRecord(line), room));
    const omitted = left.lines.length - MAX_DIFFERENCES;
    if (omitted > 0) rows.push(`… ${plural(omitted, 'more line')}`);
    return [
      row('Output', left.label, output),
      ...rows.map((text) => unwrappedRow('', text, output)),
    ];
  }

  const pairs = alignLines(left.lines, right.lines);
  const { shown, hidden } = selectDifferences(pairs);
  const half = Math.max(
    MIN_COLUMN_WIDTH,
    Math.floor((width - VALUE_COLUMN - SEPARATOR.length) / 2),
  );
  const heading = [left, right].map(({ label }) =>
    wrapAnsi(escapeLine(label), half, { hard: true })
      .split('\n')
      .map((text) => style('bold', text)),
  );
  const body = shown.map((pair) => {
    if (pair === null) return [[style('dim', '…')], [style('dim', '…')]];
    return describePair(pair, half).map((text, side) => {
      if (text === undefined) {
        return [style('dim', outputs[side]?.lines.length === 0 ? '(no output)' : '(missing)')];
      }
      const color = pair[0] === pair[1] ? 'dim' : side === 0 ? 'green' : 'red';
      return fit(text, half).map((part) => style(color, part));
    });
  });

  const widthOf = (side: number): number =>
    Math.max(
      ...[heading, ...body].flatMap((cells) => cells[side] ?? []).map((text) => stringWidth(text)),
    );
  const [leftWidth, rightWidth] = [widthOf(0), widthOf(1)];
  const join = ([a = [], b = []]: readonly (readonly string[])[]): string[] =>
    Array.from({ length: Math.max(a.length, b.length) }, (_, index) => {
      const padding = ' '.repeat(leftWidth - stringWidth(a[index] ?? ''));
      return `${a[index] ?? ''}${padding}${style('dim', SEPARATOR)}${b[index] ?? ''}`.trimEnd();
    });
  const rule = style('dim', `${'─'.repeat(leftWidth + 1)}┼${'─'.repeat(rightWidth + 1)}`);
  const lines = [...join(heading), rule, ...body.flatMap(join)];
  if (hidden > 0) lines.push(`… ${plural(hidden, 'more difference')}`);
  return lines.map((line, index) => unwrappedRow(index === 0 ? 'Output' : '', line, output));
}

/** Pairs equal lines where it can, so that one missing line does not shift all those after it. */
function alignLines(left: readonly string[], right: readonly string[]): LinePair[] {
  const [inLeft, inRight] = [new Set(left), new Set(right)];
  const pairs: LinePair[] = [];
  for (let i = 0, j = 0; i < left.length || j < right.length;) {
    const [a, b] = [left[i], right[j]];
    const isOnlyLeft = a !== undefined && !inRight.has(a);
    const isOnlyRight = b !== undefined && !inLeft.has(b);
    if (isOnlyLeft === isOnlyRight) pairs.push([left[i++], right[j++]]);
    else pairs.push(isOnlyLeft ? [left[i++], undefined] : [undefined, right[j++]]);
  }
  return pairs;
}

/** Selects the first differences and the lines next to them. Null stands for omitted equal lines. */
function selectDifferences(pairs: readonly LinePair[]): {
  readonly shown: readonly (LinePair | null)[];
  readonly hidden: number;
} {
  const all = pairs.flatMap(([a, b], index) => (a === b ? [] : [index]));
  const first = all.slice(0, MAX_DIFFERENCES);
  const shown: (LinePair | null)[] = [];
  for (const [index, pair] of pairs.slice(0, all[MAX_DIFFERENCES]).entries()) {
    if (first.some((at) => Math.abs(at - index) <= 1)) shown.push(pair);
    else if (shown.at(-1) !== null) shown.push(null);
  }
  return { shown, hidden: all.length - first.length };
}

/** Escapes both lines so that their first difference is visible in a column of this width. */
function describePair([left, right]: LinePair, width: number): (string | undefined)[] {
  if (left === undefined || right === undefined || left === right) {
    return [left, right].map((line) => (line === undefined ? line : escapeRecord(line)));
  }
  const looksEqual = left.normalize() === right.normalize();
  const [a = [], b = []] = [left, right].map((line) => Array.from(escapeRecord(line, looksEqual)));
  let common = 0;
  while (common < a.length && a[common] === b[common]) common++;
  const context = Math.floor(width / 3);
  const isVisible =
    stringWidth(a.slice(0, Math.min(common, MAX_ROWS * width)).join('')) < (MAX_ROWS - 1) * width;
  // Keep the start of the line, which usually holds the key.
  return [a, b].map((line) =>
    (isVisible || common <= 2 * context
      ? line
      : [...line.slice(0, context), '…', ...line.slice(common - context)]
    ).join(''),
  );
}

const GRAPHEMES = new Intl.Segmenter('en');

/** Breaks escaped text into rows of at most `width` columns, and cuts it after the last row. */
export function fit(text: string, width: number, maxRows: number = MAX_ROWS): string[] {
  const rows: string[] = [];
  let current = '';
  let used = 0;
  for (const { segment } of GRAPHEMES.segment(text)) {
    const size = stringWidth(segment);
    if (used + size > width - (rows.length === maxRows - 1 ? 1 : 0)) {
      if (rows.length === maxRows - 1) return [...rows, `${current}…`];
      rows.push(current);
      [current, used] = ['', 0];
    }
    current += segment;
    used += size;
  }
  return [...rows, current];
}
