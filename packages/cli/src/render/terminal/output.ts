// Wraps stdout or stderr with its width and color support.
import { styleText } from 'node:util';

type TextFormat = Parameters<typeof styleText>[0];

export interface Output {
  readonly isTerminal: boolean;
  readonly hasColor: boolean;
  /** In columns. */
  readonly width: number;
  /** Applies `util.styleText` formats, or returns the text unchanged if color is off. */
  readonly style: (format: TextFormat, text: string) => string;
  readonly write: (text: string) => void;
}

const DEFAULT_WIDTH = 80;

/** An output without color that discards its writes, for formatting text as a string. */
export const PLAIN: Output = {
  isTerminal: false,
  hasColor: false,
  width: DEFAULT_WIDTH,
  style: (_format, text) => text,
  write: () => undefined,
};

export function createOutput(stream: NodeJS.WriteStream): Output {
  const isTerminal = stream.isTTY === true;
  const hasColor = shouldUseColor(isTerminal);
  return {
    isTerminal,
    hasColor,
    width: isTerminal && stream.columns > 0 ? stream.columns : DEFAULT_WIDTH,
    style: (format, text) => (hasColor ? styleText(format, text, { validateStream: false }) : text),
    write: (text) => void stream.write(text),
  };
}

/** Follows no-color.org: unlike in Node's own detection, NO_COLOR overrides FORCE_COLOR. */
function shouldUseColor(isTerminal: boolean): boolean {
  const { NO_COLOR, FORCE_COLOR, TERM } = process.env;
  if (NO_COLOR !== undefined && NO_COLOR !== '') return false;
  if (FORCE_COLOR !== undefined) return FORCE_COLOR !== '0' && FORCE_COLOR !== 'false';
  return isTerminal && TERM !== 'dumb';
}
