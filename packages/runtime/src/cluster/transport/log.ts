// The daemons' structured log. Every entry has an `event` field for scripts, and a message.
import { pino, type Logger } from 'pino';
import { prettyFactory } from 'pino-pretty';

export type { Logger } from 'pino';

export interface LogOptions {
  /** Write JSON Lines to stdout instead of text to stderr. */
  readonly json: boolean;
  readonly level: 'debug' | 'info' | 'warn' | 'error' | 'silent';
}

/**
 * Creates a daemon's logger.
 *
 * @example
 * log.info({ event: 'replica-joined', replica }, 'Replica joined');
 */
export function createLogger({ json, level }: LogOptions): Logger {
  const pretty = prettyFactory({
    colorize: process.stderr.isTTY && process.stderr.hasColors(),
    singleLine: true,
    ignore: 'event',
    translateTime: 'SYS:yyyy-mm-dd HH:MM:ss.l',
  });
  return pino(
    {
      level,
      base: null,
      timestamp: pino.stdTimeFunctions.isoTime,
      formatters: { level: (label) => ({ level: label }) },
    },
    { write: (line) => (json ? process.stdout.write(line) : process.stderr.write(pretty(line))) },
  );
}

const THROTTLE_MS = 60_000;

/**
 * Returns a function that logs at most one warning a minute, for events that a peer can cause at
 * will. `count` is the number of occurrences so far.
 */
export function throttledWarning(
  log: Logger,
  event: string,
): (fields: object, message: string) => void {
  let count = 0;
  let loggedAt = Number.NEGATIVE_INFINITY;
  return (fields, message) => {
    count++;
    if (performance.now() - loggedAt < THROTTLE_MS) return;
    loggedAt = performance.now();
    log.warn({ event, ...fields, count }, message);
  };
}
