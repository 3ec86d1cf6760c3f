// Shows a text that changes: in place on a terminal, or as a sequence of frames in a log.
import { plural } from '@lisping/core';
import type { Output } from './output.ts';

const CLEAR_SCREEN = '\u001B[2J';
const HOME = '\u001B[H';
const CLEAR_LINE = '\u001B[2K';
const CLEAR_BELOW = '\u001B[J';
const WRAP_OFF = '\u001B[?7l';
const WRAP_ON = '\u001B[?7h';

/** Returns a function that draws a frame on stdout. A frame ends with a line break. */
export function createScreen({ isTerminal, style, write }: Output): (frame: string) => void {
  if (!isTerminal) return (frame) => write(`${frame}\n`);
  let start = CLEAR_SCREEN + HOME;
  return (frame) => {
    // A frame that wraps or scrolls cannot be overwritten, so cut it to the current window.
    const lines = frame.split('\n').slice(0, -1);
    const room = (process.stdout.rows || Infinity) - 1;
    if (lines.length > room) {
      const hidden = lines.splice(Math.max(0, room - 1));
      lines.push(style('dim', `… and ${plural(hidden.length, 'more line')}`));
    }
    const text = lines.map((line) => `${CLEAR_LINE}${line}\n`).join('');
    write(start + WRAP_OFF + text + WRAP_ON + CLEAR_BELOW);
    start = HOME;
  };
}
