// Measures and wraps text by the columns that it takes in a terminal. The libraries compile
// Unicode's list of emoji when they load, which is a tenth of a short command's time. So they are
// loaded only for text that needs them. The build makes a script of each, and replaces the calls of
// `require`.
import { createRequire } from 'node:module';
import type * as StringWidth from 'string-width';
import type * as WrapAnsi from 'wrap-ansi';

const require = createRequire(import.meta.url);

/** Printable ASCII and the symbols of Lisping's own summaries, each of which takes one column. */
const NARROW = /^[ -~·×–…→✓✗]*$/;
// oxlint-disable-next-line no-control-regex -- a color starts with ESC
const COLOR = /\x1b\[[\d;]*m/g;

export function stringWidth(text: string): number {
  const plain = text.replaceAll(COLOR, '');
  if (NARROW.test(plain)) return plain.length;
  return (require('string-width') as typeof StringWidth).default(text);
}

/** Wraps text between words, and trims each line. */
export function wrapAnsi(text: string, columns: number, options?: WrapAnsi.Options): string {
  if (text.length <= columns && NARROW.test(text) && text === text.trim()) return text;
  return (require('wrap-ansi') as typeof WrapAnsi).default(text, columns, options);
}
