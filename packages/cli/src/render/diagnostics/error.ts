// Formats an error: the message and code, the source location, the record, what the task
// printed, and the hint.
import {
  describePass,
  describeSource,
  quoteRecord,
  type ErrorReport,
  type RecordRef,
} from '@lisping/core';
import { escapeControls } from '../terminal/escape.ts';
import { wrap } from '../terminal/layout.ts';
import type { Output } from '../terminal/output.ts';
import { stringWidth } from '../terminal/width.ts';

const MESSAGE_INDENT = ' '.repeat('error '.length);
const LABEL_WIDTH = 8;

/** `stack` is included only under LISPING_DEBUG=1. */
export function formatError(error: ErrorReport, stack: string, output: Output): string {
  const { style, width } = output;
  const { code, where, record, printed, pass } = error;
  const field = (label: string, text: string): string =>
    `  ${style('dim', label.padEnd(LABEL_WIDTH))}${escapeControls(text)}`;

  // The code follows the first line, so that it does not look like a part of a quoted row.
  const [headline = '', ...details] = error.message.split('\n');
  const message = wrap(headline, MESSAGE_INDENT.length, width);
  const lastLine = `${MESSAGE_INDENT}${message}  ${code}`.split('\n').at(-1) ?? '';
  const gap = stringWidth(lastLine) > width ? `\n${MESSAGE_INDENT}` : '  ';
  const lines = [`${style(['red', 'bold'], 'error')} ${message}${gap}${style('dim', code)}`];
  if (details.length > 0)
    lines.push(MESSAGE_INDENT + wrap(details.join('\n'), MESSAGE_INDENT.length, width));
  if (pass !== undefined) lines.push(field('pass', describePass(pass)));
  if (where !== undefined) lines.push(field('at', describeSource(where)));
  if (record !== undefined) lines.push(field(...describeRecord(record)));
  for (const [index, line] of printed?.split(/\r?\n/).entries() ?? [])
    lines.push(field(index === 0 ? 'printed' : '', line));
  // A command or flags on a line of their own are not wrapped, so that they can be copied.
  const hint = error.hint
    .split('\n')
    .map((line) =>
      wrap(line, LABEL_WIDTH + 2, /^(lisping|--property) /.test(line) ? Infinity : width),
    );
  lines.push(field('hint', hint.join(`\n${' '.repeat(LABEL_WIDTH + 2)}`)));
  return `${[...lines, ...stackLines(stack, output)].join('\n')}\n`;
}

export function stackLines(stack: string, { style }: Output): string[] {
  const isShown = process.env['LISPING_DEBUG'] === '1' && stack !== '';
  return isShown ? [style('dim', escapeControls(stack))] : [];
}

export function describeRecord({
  kind,
  input,
  offset,
  text,
}: RecordRef): [label: RecordRef['kind'], text: string] {
  const quoted = quoteRecord(text);
  return kind === 'key'
    ? ['key', `${quoted} (key ${offset + 1} of ${input})`]
    : ['record', `${input} at byte ${offset}: ${quoted}`];
}
