// Shows progress on stderr: a bar on a terminal, or an occasional line in a log.
import { Writable } from 'node:stream';
import { formatCount } from '@lisping/core';
import { escapeControls } from './escape.ts';
import { formatBytes, formatDuration } from './numbers.ts';
import type { Output } from './output.ts';

export interface ProgressUpdate {
  readonly label: string;
  readonly done: number;
  readonly total: number;
  /** Defaults to `count`. */
  readonly unit?: 'count' | 'bytes' | 'percent';
  /** Follows the amounts, such as the throughput. */
  readonly details?: readonly string[];
}

export interface Progress {
  readonly update: (update: ProgressUpdate) => void;
  /** Prints a line that stays, such as a notice that a task is being retried. */
  readonly note: (text: string) => void;
  /** Erases the bar. Call it before writing to stdout. */
  readonly clear: () => void;
  /** Wraps a stream that may share the terminal, so that what is written appears above the bar. */
  readonly above: (stream: NodeJS.WritableStream) => NodeJS.WritableStream;
}

export const NO_PROGRESS: Progress = {
  update: () => undefined,
  note: () => undefined,
  clear: () => undefined,
  above: (stream) => stream,
};

const CLEAR_LINE = '\r\u001B[2K';
const NEWLINE = 0x0a;
/** Leaves room for the details in 80 columns, and for the amounts in 50. */
const BAR_WIDTH = 12;
const LOG_INTERVAL_MS = 2000;
const REPEAT_INTERVAL_MS = 1000;

export function createProgress(output: Output): Progress {
  return output.isTerminal ? progressBar(output) : progressLog(output);
}

/** Repeats the last update with its age until `stop`, so that a long step does not look stuck. */
export function keepAlive(progress: Progress): Progress & { readonly stop: () => void } {
  let timer: NodeJS.Timeout | undefined;
  const stop = (): void => clearInterval(timer);
  return {
    ...progress,
    stop,
    update(update) {
      stop();
      progress.update(update);
      const began = performance.now();
      timer = setInterval(() => {
        const age = `for ${Math.round((performance.now() - began) / 1000)}s`;
        progress.update({ ...update, details: [...(update.details ?? []), age] });
      }, REPEAT_INTERVAL_MS).unref();
    },
  };
}

function progressBar({ style, width, write }: Output): Progress {
  let drawn = '';
  /** The job has printed part of a line, which the bar would erase. */
  let isMidLine = false;
  const draw = (line: string): void => {
    if (!isMidLine && line + drawn !== '') write(CLEAR_LINE + line);
    drawn = isMidLine ? '' : line;
  };
  const clear = (): void => {
    if (isMidLine) write('\n');
    isMidLine = false;
    draw('');
  };
  return {
    update(update) {
      const { done, total } = update;
      const filled = total === 0 ? BAR_WIDTH : Math.round((done / total) * BAR_WIDTH);
      const bar = style('cyan', '█'.repeat(filled)) + style('dim', '░'.repeat(BAR_WIDTH - filled));
      // A line that wraps cannot be erased, so drop the details that do not fit.
      const room = Math.max(0, width - BAR_WIDTH - 4);
      const full = formatUpdate(update);
      const cut = full.lastIndexOf(', ', room);
      const text = full.length > room && cut > 0 ? full.slice(0, cut) : full.slice(0, room);
      draw(`  ${bar} ${text}`);
    },
    note(text) {
      clear();
      write(`${style('dim', escapeControls(text))}\n`);
    },
    clear,
    above: (stream) =>
      new Writable({
        write(chunk: Buffer, _encoding, done) {
          const line = drawn;
          draw('');
          stream.write(chunk, () => done());
          isMidLine = 'isTTY' in stream && chunk.at(-1) !== NEWLINE;
          draw(line);
        },
      }),
  };
}

/** Prints at most one update per interval, so a short command prints none. */
function progressLog({ write }: Output): Progress {
  let lastPrinted = performance.now();
  return {
    ...NO_PROGRESS,
    update(update) {
      const now = performance.now();
      if (now - lastPrinted < LOG_INTERVAL_MS || update.done === update.total) return;
      lastPrinted = now;
      write(`[${formatDuration(now)}] ${formatUpdate(update)}\n`);
    },
    note: (text) => write(`${escapeControls(text)}\n`),
  };
}

function formatUpdate({ label, done, total, unit, details = [] }: ProgressUpdate): string {
  const format = unit === 'bytes' ? formatBytes : formatCount;
  const amount =
    unit === 'percent'
      ? `${Math.round((100 * done) / total)}%`
      : `${format(done)}/${format(total)}`;
  return [`${label} ${amount}`, ...details].join(', ');
}
