// Formats a counterexample: its input records, and the two outputs that differ, side by side.
import type { Counterexample } from '@lisping/sim/check';
import { formatCount, plural } from '@lisping/core';
import { escapeLine, escapeRecord } from '../terminal/escape.ts';
import { row, unwrappedRow, VALUE_COLUMN } from '../terminal/layout.ts';
import type { Output } from '../terminal/output.ts';
import { stringWidth, wrapAnsi } from '../terminal/width.ts';

const MAX_RECORDS = 5;
const MAX_DIFFERENCES = 6;
/** A record or an output line is cut after this many rows of the terminal. */
const MAX_ROWS = 3;
const MIN_COLUMN_WIDTH = 12;
const SEPARATOR = ' │ ';

/** The records of a counterexample. `records` may be only the first few of `count`. */
export interface FailingInput {
  readonly records: readonly {
    readonly file: string;
    readonly offset?: number;
    readonly text: string;
  }[];
  readonly count: number;
  /** The number of records before minimization, if it is known. */
  readonly before?: number | undefined;
  /** Whether the terminal prints the offset after the name of the file. */
  readonly showsOffset?: boolean;
}

export function shownRecords({ records }: FailingInput): FailingInput['records'] {
  return records.slice(0, MAX_RECORDS);
}

export function describeAmount({ count, before }: FailingInput): string {
  return before === undefined || before <= count
    ? plural(count, 'record')
    : `${formatCount(count)} of ${plural(before, 'record')}`;
}

export function inputLines(input: FailingInput, output: Output): string[] {
  const { style, width } = output;
  const { count, showsOffset = false } = input;
  const shown = shownRecords(input).map(({ file, offset, text }) => ({
    file: showsOffset ? `${file} at byte ${offset}` : file,
    text,
  }));
  const files = [...new Set(shown.map(({ file }) => file))];
  const amount = describeAmount(input);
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

/** The lines to show of one output, or of two that differ. */
interface OutputTable {
  readonly rows: readonly {
    /** One escaped line per output, or a placeholder such as `(missing)`. */
    readonly cells: readonly { readonly text: string; readonly isPlaceholder?: true }[];
    readonly differs: boolean;
  }[];
  /** Such as `3 more differences` or `at least 4,994 more differences`, or empty. */
  readonly omitted: string;
}

/** `width` is that of a column. Long lines are shortened so that their first difference fits. */
export function tabulateOutputs(outputs: Counterexample['outputs'], width: number): OutputTable {
  const [left = [], right] = outputs.map(({ lines }) => lines);
  if (right === undefined) {
    const shown = left.slice(0, MAX_DIFFERENCES);
    return {
      rows: shown.map((line) => ({ cells: [{ text: escapeRecord(line) }], differs: false })),
      omitted: describeOmitted(outputs, left.length - shown.length, 'more line'),
    };
  }
  const { shown, hidden } = selectDifferences(alignLines(left, right));
  const gap = { text: '…', isPlaceholder: true } as const;
  const rows = shown.map((pair): OutputTable['rows'][number] => {
    if (pair === null) return { cells: [gap, gap], differs: false };
    const cells = describePair(pair, width).map((text, side) => {
      if (text !== undefined) return { text };
      const isEmpty = outputs[side]?.lines.length === 0;
      return { text: isEmpty ? '(no output)' : '(missing)', isPlaceholder: true } as const;
    });
    return { cells, differs: pair[0] !== pair[1] };
  });
  return { rows, omitted: describeOmitted(outputs, hidden, 'more difference') };
}

/** Counts the `hidden` rows of a table, and the lines that the outputs had already left out. */
function describeOmitted(outputs: Counterexample['outputs'], hidden: number, unit: string): string {
  const unlisted = Math.max(0, ...outputs.map(({ omitted = 0 }) => omitted));
  if (unlisted > 0) return `at least ${plural(hidden + unlisted, unit)}`;
  return hidden > 0 ? plural(hidden, unit) : '';
}

export function outputLines(outputs: Counterexample['outputs'], output: Output): string[] {
  const { style, width } = output;
  const [left, right] = outputs;
  if (left === undefined) return [];
  const half = Math.max(
    MIN_COLUMN_WIDTH,
    Math.floor((width - VALUE_COLUMN - SEPARATOR.length) / 2),
  );
  const { rows, omitted } = tabulateOutputs(outputs, half);
  const footer = omitted === '' ? [] : [`… ${omitted}`];
  if (right === undefined) {
    const room = Math.max(MIN_COLUMN_WIDTH, width - VALUE_COLUMN - 2);
    const lines = rows.flatMap(({ cells }) => cells.flatMap(({ text }) => fit(text, room)));
    return [
      row('Output', left.label, output),
      ...[...lines, ...footer].map((text) => unwrappedRow('', text, output)),
    ];
  }

  const heading = [left, right].map(({ label }) =>
    wrapAnsi(escapeLine(label), half, { hard: true })
      .split('\n')
      .map((text) => style('bold', text)),
  );
  const body = rows.map(({ cells, differs }) =>
    cells.map(({ text, isPlaceholder = false }, side) => {
      const color = isPlaceholder || !differs ? 'dim' : side === 0 ? 'green' : 'red';
      return fit(text, half).map((part) => style(color, part));
    }),
  );

  const widthOf = (side: number): number =>
    Math.max(
      ...[heading, ...body].flatMap((cells) => cells[side] ?? []).map((text) => stringWidth(text)),
    );
  const leftWidth = widthOf(0);
  const rightWidth = widthOf(1);
  const join = ([a = [], b = []]: readonly (readonly string[])[]): string[] =>
    Array.from({ length: Math.max(a.length, b.length) }, (_, index) => {
      const padding = ' '.repeat(leftWidth - stringWidth(a[index] ?? ''));
      return `${a[index] ?? ''}${padding}${style('dim', SEPARATOR)}${b[index] ?? ''}`.trimEnd();
    });
  const rule = style('dim', `${'─'.repeat(leftWidth + 1)}┼${'─'.repeat(rightWidth + 1)}`);
  const lines = [...join(heading), rule, ...body.flatMap(join), ...footer];
  return lines.map((line, index) => unwrappedRow(index === 0 ? 'Output' : '', line, output));
}

/** Pairs equal lines where it can, so that one missing line does not shift all those after it. */
function alignLines(left: readonly string[], right: readonly string[]): LinePair[] {
  const inLeft = new Set(left);
  const inRight = new Set(right);
  const pairs: LinePair[] = [];
  for (let i = 0, j = 0; i < left.length || j < right.length;) {
    const a = left[i];
    const b = right[j];
    const isOnlyLeft = a !== undefined && !inRight.has(a);
    const isOnlyRight = b !== undefined && !inLeft.has(b);
    if (isOnlyLeft === isOnlyRight) pairs.push([left[i++], right[j++]]);
    else pairs.push(isOnlyLeft ? [left[i++], undefined] : [undefined, right[j++]]);
  }
  return pairs;
}

/**
 * Selects the first differences and the lines next to them. Null stands for omitted equal lines.
 */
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
export function describePair([left, right]: LinePair, width: number): (string | undefined)[] {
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
  if (isVisible || common <= 2 * context) return [a, b].map((line) => line.join(''));
  // Keep one row of the start, which usually holds the key. `fit` ends it with an ellipsis.
  const [start = ''] = fit(a.slice(0, Math.min(common - context, width + 1)).join(''), width, 1);
  return [a, b].map((line) => start.replace(/…?$/, '…') + line.slice(common - context).join(''));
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
      current = '';
      used = 0;
    }
    current += segment;
    used += size;
  }
  return [...rows, current];
}
