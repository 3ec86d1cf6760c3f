// Shows progress on stderr: a bar on a terminal, or lines in a log.
import { Writable } from 'node:stream';
import { formatCount } from '@lisping/core';
import { escapeControls } from './escape.ts';
import { formatDuration } from './numbers.ts';
import type { Output } from './output.ts';

export interface ProgressUpdate {
  readonly label: string;
  readonly done: number;
  readonly total: number;
  /** Defaults to `count`. `none` hides the amounts. */
  readonly unit?: 'count' | 'percent' | 'none';
  /** Follows the amounts, such as the number of finished tasks. */
  readonly details?: readonly string[];
  /**
   * Follows the details, such as the throughput. It changes even if no work is done, so it causes
   * no line in a log.
   */
  readonly timing?: readonly string[];
}

export interface Progress {
  readonly update: (update: ProgressUpdate) => void;
  /** Prints a line that stays, such as a notice that a task is being retried. */
  readonly note: (text: string) => void;
  /** Erases the bar. Call it before writing to stdout. */
  readonly clear: () => void;
  /** Erases the bar, or stops the log's periodic lines. Call it when the command has ended. */
  readonly close: () => void;
  /** Wraps a stream that may share the terminal, so that what is written appears above the bar. */
  readonly above: (stream: NodeJS.WritableStream) => NodeJS.WritableStream;
}

export const NO_PROGRESS: Progress = {
  update: () => undefined,
  note: () => undefined,
  clear: () => undefined,
  close: () => undefined,
  above: (stream) => stream,
};

const CLEAR_LINE = '\r\u001B[2K';
const NEWLINE = 0x0a;
/** Leaves room for the details in 80 columns, and for the amounts in 50. */
const BAR_WIDTH = 12;
const LOG_INTERVAL_MIN_MS = 2000;
const LOG_INTERVAL_MAX_MS = 60_000;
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
        progress.update({ ...update, timing: [age] });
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
    close: clear,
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

/**
 * Prints a line when the progress has changed, and otherwise one a minute, even if no updates
 * arrive. A change waits until two seconds have passed since the last line or the start, so a short
 * command prints none.
 */
function progressLog({ write }: Output): Progress {
  /** Null between two phases. */
  let latest: ProgressUpdate | null = null;
  /** The last line, without its timing. */
  let printed: string | null = null;
  let printedAt = performance.now();
  let timer: NodeJS.Timeout | undefined;
  const describeState = (): string | null => latest && formatUpdate({ ...latest, timing: [] });
  // The end of a phase needs no line, since the next phase or the result follows.
  const hasChanged = (): boolean =>
    latest !== null && latest.done !== latest.total && describeState() !== printed;
  const print = (): void => {
    printed = describeState();
    printedAt = performance.now();
    const text = latest === null ? 'Still running' : formatUpdate(latest);
    write(`[${formatDuration(printedAt)}] ${text}\n`);
  };
  const printIfDue = (): void => {
    const elapsed = performance.now() - printedAt;
    if (elapsed >= LOG_INTERVAL_MAX_MS || (elapsed >= LOG_INTERVAL_MIN_MS && hasChanged())) print();
  };
  return {
    update(update) {
      latest = update;
      timer ??= setInterval(printIfDue, REPEAT_INTERVAL_MS).unref();
      printIfDue();
    },
    note(text) {
      // A change that is still waiting happened before the note, which may announce the next pass.
      if (printed !== null && hasChanged()) print();
      write(`${escapeControls(text)}\n`);
    },
    clear() {
      latest = null;
    },
    close: () => clearInterval(timer),
    above: (stream) => stream,
  };
}

function formatUpdate({
  label,
  done,
  total,
  unit,
  details = [],
  timing = [],
}: ProgressUpdate): string {
  const amount =
    unit === 'percent'
      ? `${Math.round((100 * done) / total)}%`
      : `${formatCount(done)}/${formatCount(total)}`;
  return [unit === 'none' ? label : `${label} ${amount}`, ...details, ...timing].join(', ');
}
