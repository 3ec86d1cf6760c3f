// Extracts the informative lines from Hadoop's logs, without stack traces, boilerplate or
// timestamps.
import { shorten } from '@lisping/core';

const LINES_SHOWN = 3;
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
