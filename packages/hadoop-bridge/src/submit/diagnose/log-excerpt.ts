// Extracts the informative lines from Hadoop's logs, without stack traces, boilerplate or
// timestamps.
import { shorten } from '@lisping/core';
import { POSITION_PREFIX } from '../../streaming/reporter.ts';

const LINES_SHOWN = 3;
const STDERR_LINES_SHOWN = 20;
const LINE_MAX = 300;

const NOISE: readonly RegExp[] = [
  /^at |^\.\.\. \d+ more|^Caused by: org\.apache\.hadoop\.ipc\.RemoteException/,
  /^log4j:|^WARNING: |^NOTE: /,
  /^Last \d+ bytes of|^Container id: |^Exception from container-launch|^Exit code: \d+$/,
  /^Container exited with a non-zero exit code|^Killed by external signal/,
  /^For more detailed output|^Then click on links|^\. Failing the application/,
];

/** Timestamps, and exceptions that only wrap another one. */
const WRAPPINGS: readonly RegExp[] = [
  /\[\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d+\]/g,
  /^\s*(Error: |Caused by: )+/g,
  /^Application \S+ failed \d+ times .*due to (?=AM Container)/g,
  /^([\w.$]+Exception: )+(?=[\w.$]+(Exception|Error): )/g,
];

/** Joins the first informative lines into one line. */
export function summarizeLog(lines: readonly string[]): string {
  const text = lines
    .map((line) => WRAPPINGS.reduce((rest, each) => rest.replaceAll(each, ''), line).trim())
    .filter((line) => line !== '' && !NOISE.some((each) => each.test(line)))
    .slice(0, LINES_SHOWN)
    .join(' / ');
  return shorten(text, LINE_MAX);
}

/**
 * Matches the JVM's logging warnings, and V8's native stack trace, which is long enough to displace
 * the reason of a crash.
 */
const STDERR_NOISE = /^(log4j|SLF4J):|^-+ Native stack trace|^ *\d+: 0x[\da-f]+\b/;

/** Returns the last lines of a task's stderr, or undefined if the task has printed nothing. */
export function quoteStderr(log: readonly string[]): string | undefined {
  const lines = log
    .filter((line) => !STDERR_NOISE.test(line) && !line.startsWith(POSITION_PREFIX.trim()))
    .slice(-STDERR_LINES_SHOWN)
    .map(shortenMiddle);
  return lines.length === 0 ? undefined : lines.join('\n');
}

/**
 * Keeps both ends of a long line. The loader's errors start with the container's long path, and end
 * with the reason.
 */
function shortenMiddle(line: string): string {
  const characters = Array.from(line);
  if (characters.length <= LINE_MAX) return line;
  return [...characters.slice(0, LINE_MAX / 2), '…', ...characters.slice(-LINE_MAX / 2)].join('');
}

/**
 * Finds the exception that follows the last FATAL line of a daemon's log, or else the last ERROR
 * line. Returns its first line, or no lines if there is none.
 */
export function findLastException(log: readonly string[]): string[] {
  const levels = [/ FATAL \[/, / ERROR \[/];
  for (const level of levels) {
    const at = log.findLastIndex((line, index) => {
      return level.test(line) && EXCEPTION.test(log[index + 1] ?? '');
    });
    if (at !== -1) return [log[at + 1]!]; // it matched EXCEPTION, so it exists
  }
  return [];
}

/** Matches `org.apache.hadoop.SomeException: message`. */
const EXCEPTION = /^(Caused by: )?([a-z]\w*\.)+[A-Z]\w*(Exception|Error)\b/;
