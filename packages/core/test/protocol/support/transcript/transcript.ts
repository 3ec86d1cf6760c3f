// Parses and prints transcripts. A transcript is a sequence of paragraphs, each of which is either
// a `#` comment or a list of commands followed by `----` and their output.
import { assert } from '@lisping/core';

const DIVIDER = '----';

/** One paragraph of a transcript. */
export type Paragraph =
  | { readonly kind: 'comment'; readonly lines: readonly string[] }
  | {
      readonly kind: 'block';
      readonly commands: readonly string[];
      readonly printed: readonly string[];
    };

export function parseTranscript(text: string): Paragraph[] {
  return text
    .split(/\n{2,}/)
    .map((paragraph) => paragraph.split('\n').filter((line) => line !== ''))
    .filter((lines) => lines.length > 0)
    .map(parseParagraph);
}

function parseParagraph(lines: readonly string[]): Paragraph {
  const commentLines = lines.filter((line) => line.startsWith('#')).length;
  if (commentLines === lines.length) return { kind: 'comment', lines };
  assert(
    commentLines === 0,
    `separate comments from commands with a blank line: ${lines.join(' | ')}`,
  );
  const divider = lines.indexOf(DIVIDER);
  const commands = divider < 0 ? lines : lines.slice(0, divider);
  return { kind: 'block', commands, printed: divider < 0 ? [] : lines.slice(divider + 1) };
}

export function printTranscript(paragraphs: readonly Paragraph[]): string {
  const texts = paragraphs.map((paragraph) => linesOf(paragraph).join('\n'));
  return `${texts.join('\n\n')}\n`;
}

function linesOf(paragraph: Paragraph): readonly string[] {
  if (paragraph.kind === 'comment') return paragraph.lines;
  if (paragraph.printed.length === 0) return paragraph.commands;
  return [...paragraph.commands, DIVIDER, ...paragraph.printed];
}
