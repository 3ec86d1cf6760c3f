// Writes a child's status, counters and error reports to standard error. Hadoop interprets lines
// that start with the reporter prefix. All other lines go to the task log, which outlives a
// failure.
import {
  describeSource,
  isPropertyCounter,
  isRowCounter,
  limitPropertyCounters,
  limitRowCounters,
  LispingError,
  parseJson,
  warningsIn,
  type Counters,
  type ErrorReport,
} from '@lisping/core';
import { writeAll } from '@lisping/storage/io';
import { packWarnings } from './warning-counters.ts';

const STDERR = 2;
const STATUS_MAX = 512; // Hadoop truncates a longer status
const STATUS_EVERY_MS = 1000;
const NAME_MAX = 63; // Hadoop truncates a longer counter name
const GROUP_MAX = 127; // Hadoop truncates a longer group name
const COUNTERS_MAX = 60; // Hadoop fails a job with more than 120 counters, including its own
/**
 * The most dataset operators whose rows are counted. A limit per task would not do: the tasks of a
 * job may run different operators, and Hadoop's limit is on all their counters together.
 */
const COUNTED_OPERATORS_MAX = 8;
const ROW_COUNTERS_MAX = 24;
const GROUPS_MAX = 30; // Hadoop fails a job with more than 50 groups, including its own

/** Replaces Hadoop's default prefix, `reporter:`, which a job ported from Streaming might print. */
export const REPORTER_PREFIX = 'lisping:order:';
/** The group of a job's counters, and the prefix of the groups that hold overlong names. */
const COUNTER_GROUP = 'lisping';
/** The group of `records_read`, which the submitter compares with Hadoop's input record counts. */
export const CHECK_GROUP = 'lisping check';
/**
 * Counts the percent of its split that a mapper has mapped, if the mapper reads the split itself.
 */
export const PROGRESS_COUNTER = { group: 'lisping progress', name: 'percent_read' } as const;
/** Starts the log line that holds a {@link TaskFailure} as ASCII JSON. */
const FAILURE_PREFIX = 'lisping:failure ';

/** Starts the log line that describes a task's first occurrence of a warning. */
export const WARNING_PREFIX = 'lisping:warning';

/**
 * Starts the log line with the record or key on which a task stalls. An empty one means that it
 * moved on.
 */
export const POSITION_PREFIX = 'lisping:position ';

/** A task failure, as written to the task log. */
export interface TaskFailure {
  readonly version: 1;
  readonly job: string;
  readonly kind: 'map' | 'reduce';
  readonly task: number;
  readonly attempt: number;
  readonly error: ErrorReport;
  /** What the task knows about the cause, for which the client has a better hint. */
  readonly cause?: 'missing-file' | 'loading' | 'intermediate-record' | undefined;
}

function writeLine(line: string, fd = STDERR): void {
  writeAll(fd, Buffer.from(`${line}\n`));
}

/** Starts a new line first, because the job may have printed text without a line break. */
function writeFreshLine(line: string, fd?: number): void {
  writeLine(`\n${line}`, fd);
}

/**
 * Returns a function that reports a status at most once per second, and then calls `onReported`.
 */
export function createStatus(onReported: (text: string) => void): (text: string) => void {
  let last = Number.NEGATIVE_INFINITY;
  return (text) => {
    const now = performance.now();
    if (now - last < STATUS_EVERY_MS) return;
    last = now;
    writeLine(statusLine(text));
    onReported(text);
  };
}

/** Adds to `PROGRESS_COUNTER`, which the client polls while the task runs. */
export function reportPercentRead(n: number): void {
  writeLine(`${REPORTER_PREFIX}counter:${PROGRESS_COUNTER.group},${PROGRESS_COUNTER.name},${n}`);
}

function statusLine(text: string): string {
  return `${REPORTER_PREFIX}status:${oneLine(text).slice(0, STATUS_MAX)}`;
}

/**
 * Reports the counters of a successful attempt to `fd`, which defaults to standard error.
 *
 * @throws LISPING_E_COUNTER if the counters exceed Hadoop's limits.
 */
export function reportCounters(
  counters: Counters,
  recordsRead: number,
  task: Pick<TaskFailure, 'kind' | 'task'>,
  fd?: number,
): void {
  const ofRows = Object.entries(counters).filter(([name]) => isRowCounter(name));
  const others = Object.entries(counters).filter(
    ([name]) => !isRowCounter(name) && !isPropertyCounter(name),
  );
  const entries = Object.entries(packWarnings(Object.fromEntries(others), task, COUNTERS_MAX));
  if (entries.length > COUNTERS_MAX) {
    throw new LispingError(
      'LISPING_E_COUNTER',
      `The task has ${entries.length} counters, but the limit on Hadoop is ${COUNTERS_MAX}`,
      { hint: 'Use fewer counter names. Emit high-cardinality counts as output instead.' },
    );
  }
  // The watched properties and the counts of rows get only the room that is left.
  entries.push(...limitPropertyCounters(counters, COUNTERS_MAX - entries.length));
  const room = Math.min(ROW_COUNTERS_MAX, COUNTERS_MAX - entries.length);
  entries.push(
    ...Object.entries(limitRowCounters(Object.fromEntries(ofRows), room, COUNTED_OPERATORS_MAX)),
  );
  const names = entries.map(([name]) => encodeCounterName(name));
  if (new Set(names.map(([group]) => group)).size > GROUPS_MAX) {
    throw new LispingError(
      'LISPING_E_COUNTER',
      `The task has too many counter names longer than ${NAME_MAX} characters: they need more than ${GROUPS_MAX} Hadoop counter groups`,
      { hint: `Shorten the names to ${NAME_MAX} characters.` },
    );
  }
  const lines = entries.map(
    ([, n], at) => `${REPORTER_PREFIX}counter:${names[at]!.join(',')},${n}`,
  );
  lines.push(`${REPORTER_PREFIX}counter:${CHECK_GROUP},records_read,${recordsRead}`);
  for (const { code, message, hint } of warningsIn(counters))
    lines.push(`${WARNING_PREFIX} ${code}: ${oneLine(`${message}. ${hint}`)}`);
  writeFreshLine(lines.join('\n'), fd);
}

/** Maps a counter to a Hadoop group and name. The start of an overlong name goes into the group. */
function encodeCounterName(name: string): [group: string, name: string] {
  if (name.length <= NAME_MAX) return [COUNTER_GROUP, name];
  const splitsPair = /[\uDC00-\uDFFF]/.test(name.at(-NAME_MAX)!); // do not split a surrogate pair
  const cut = name.length - NAME_MAX + (splitsPair ? 1 : 0);
  const head = `${COUNTER_GROUP}:${name.slice(0, cut)}`;
  if (head.length <= GROUP_MAX) return [head, name.slice(cut)];
  throw new LispingError('LISPING_E_COUNTER', `Counter name "${name}" is too long for Hadoop`, {
    hint: `Shorten it to ${NAME_MAX} characters.`,
  });
}

/**
 * Recovers the job's name for a Hadoop counter. Returns undefined if the job did not define it.
 *
 * @example
 * decodeCounterName('lisping', 'lisping.map_input_records'); // 'lisping.map_input_records'
 */
export function decodeCounterName(group: string, name: string): string | undefined {
  if (group === COUNTER_GROUP) return name;
  const isLong = group.startsWith(`${COUNTER_GROUP}:`);
  return isLong ? `${group.slice(COUNTER_GROUP.length + 1)}${name}` : undefined;
}

/** Writes a failure as one line of JSON, followed by a human-readable version. */
export function reportFailure(failure: TaskFailure): void {
  const { code, message, hint, where, record } = failure.error;
  const lines = [`${FAILURE_PREFIX}${asciiJson(failure)}`, `lisping: ${code}: ${oneLine(message)}`];
  if (where !== undefined) lines.push(`lisping:   at ${describeSource(where)}`);
  if (record !== undefined) {
    const place = `${record.input}, byte ${record.offset}`;
    lines.push(`lisping:   record ${oneLine(place)}: ${oneLine(record.text)}`);
  }
  lines.push(`lisping:   ${oneLine(hint)}`);
  writeFreshLine(lines.join('\n'));
}

/** Parses one line of a task log. Returns undefined if it is not a failure report. */
export function parseFailureLine(line: string): TaskFailure | undefined {
  if (!line.startsWith(FAILURE_PREFIX)) return undefined;
  // `reportFailure` has written the JSON. It is invalid only if the log was truncated.
  return parseJson(line.slice(FAILURE_PREFIX.length)) as TaskFailure | undefined;
}

/** Escapes non-ASCII characters, because Java writes logs in the platform's encoding. */
function asciiJson(value: object): string {
  return JSON.stringify(value).replaceAll(
    /[^\x20-\x7e]/g,
    (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

/** Removes line breaks, so that Hadoop cannot mistake part of the text for a reporter line. */
export function oneLine(text: string): string {
  return text.replaceAll(/[\r\n]+/g, ' ');
}
