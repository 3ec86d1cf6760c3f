// Collects the warnings of a finished job from its counters, in the same way on every host.
import { describePass, LispingError } from '../errors/lisping-error.ts';
import {
  isAboutWholeRun,
  isAdvisory,
  warningEntry,
  type Warning,
  type WarningKind,
} from '../errors/warnings.ts';
import { QUOTA_PARAMETER, STOPPED_TASKS, TABLE_BYTES } from '../plan/adaptive-join.ts';
import { ANALYSIS_PARAMETER, INPUT_RECORDS } from '../job/any-job.ts';
import { SAMPLE_PARAMETER } from '../plan/output-parts.ts';
import { compareStrings } from '../strings.ts';
import { splitWarnings, type Counters, type CounterSet } from './counters.ts';

/** Parameters or side files, by name. */
type Named = Readonly<Record<string, unknown>>;

/**
 * The flags whose names a job is expected to read. `prefix` is followed by a hexadecimal mask over
 * the sorted names, so a task needs only one counter for each flag.
 */
const TRACKED = {
  param: {
    prefix: 'lisping.parameters_read.',
    hint: 'Check its spelling against the calls of context.parameter(), or remove the --param.',
  },
  file: {
    prefix: 'lisping.files_read.',
    hint: 'Check its name against the calls of context.file(), or remove the --file.',
  },
} as const;
type TrackedFlag = keyof typeof TRACKED;
/** Counts the map tasks that read `context.input` on files that name their own columns. */
export const READS_FILE_NAME = 'lisping.reads_file_name';
/** The mask of this many names fits the name of a Hadoop counter. */
const MAX_TRACKED = 128;

/** The driver passes these to tasks, beside the user's parameters. */
const OWN_PARAMETERS: ReadonlySet<string> = new Set([
  ANALYSIS_PARAMETER,
  QUOTA_PARAMETER,
  SAMPLE_PARAMETER,
]);
/** Only the driver reads these counters. */
const OWN_COUNTERS: ReadonlySet<string> = new Set([
  READS_FILE_NAME,
  INPUT_RECORDS,
  TABLE_BYTES,
  STOPPED_TASKS,
]);

function trackedNames(given: Named): string[] {
  const names = Object.keys(given).filter((name) => !OWN_PARAMETERS.has(name));
  return names.sort(compareStrings).slice(0, MAX_TRACKED);
}

/** Returns a function that records in `counters` that a task has read one of the `given` names. */
export function trackReads(
  flag: TrackedFlag,
  given: Named,
  counters: CounterSet,
): (name: string) => void {
  const { prefix } = TRACKED[flag];
  const unread = new Map(trackedNames(given).map((name, bit) => [name, bit]));
  let mask = 0n;
  return (name) => {
    const bit = unread.get(name);
    if (bit === undefined) return;
    unread.delete(name);
    counters.delete(prefix + mask.toString(16));
    mask |= 1n << BigInt(bit);
    counters.add(prefix + mask.toString(16), 1);
  };
}

/** Returns one warning for all the `given` names that no task has read, or none. */
export function unusedWarnings(
  flag: TrackedFlag,
  given: Named,
  counters: Counters,
  alsoRead: readonly string[] = [],
): Warning[] {
  const { prefix, hint } = TRACKED[flag];
  let mask = 0n;
  for (const name of Object.keys(counters)) {
    if (name.startsWith(prefix)) mask |= BigInt(`0x${/[0-9a-f]+$/.exec(name)?.[0] ?? 0}`);
  }
  const unused = trackedNames(given).filter(
    (name, bit) => ((mask >> BigInt(bit)) & 1n) === 0n && !alsoRead.includes(name),
  );
  if (unused.length === 0) return [];
  const message = `The job never read ${unused.map((name) => `--${flag} ${name}`).join(', ')}`;
  return [{ ...createWarning('LISPING_W_UNUSED_OPTION', message, hint), count: unused.length }];
}

/** Creates a warning that occurred once. */
export function createWarning(kind: WarningKind, message: string, hint?: string): Warning {
  const entry = warningEntry(kind);
  return { code: entry.code, message, hint: hint ?? entry.hint, count: 1 };
}

/** Returns the warnings that a pass's counters carry, and its other counters. */
export function passWarnings(totals: Counters): { counters: Counters; warnings: Warning[] } {
  const split = splitWarnings(totals);
  const counters = Object.entries(split.counters).filter(
    ([name]) =>
      !OWN_COUNTERS.has(name) &&
      !Object.values(TRACKED).some(({ prefix }) => name.startsWith(prefix)),
  );
  // Each task repeats such a warning, and the number of tasks means nothing to the user.
  const warnings = split.warnings.map((warning) =>
    isAboutWholeRun(warning.code) ? { ...warning, count: 1 } : warning,
  );
  return { counters: Object.fromEntries(counters), warnings };
}

/** As on Hadoop, empty output is not an error, but it is usually a mistake. */
export function emptyOutputWarning(counters: Counters): Warning {
  const code = 'LISPING_W_EMPTY_OUTPUT';
  const records = (name: string): number => counters[`lisping.${name}_records`] ?? 0;
  if (records('map_input') === 0)
    return createWarning(code, 'The input has no records', 'Check the --input paths.');
  const phase = records('map_output') === 0 ? 'map' : 'reduce';
  const hint = 'Its return value is ignored: call emit(key, value).';
  return createWarning(code, `${phase}() emitted nothing`, hint);
}

/** Returns a warning if tasks ran on another major version of Node than their client, or none. */
export function nodeVersionWarnings(tasks: number, client: number): Warning[] {
  if (tasks === client) return [];
  const message = `Tasks ran on Node ${tasks}, but this command runs on Node ${client}`;
  return [createWarning('LISPING_W_NODE_VERSION', message)];
}

/**
 * Implements `--strict`.
 *
 * @throws `LISPING_E_STRICT` if a warning says that the output may be wrong.
 */
export function rejectWarnings(all: readonly Warning[]): void {
  const warnings = all.filter(({ code }) => !isAdvisory(code));
  if (warnings.length === 0) return;
  const messages = warnings.map(
    ({ code, message, count, pass }) =>
      `${message} (${code}${pass ? ` in pass ${describePass(pass)}` : ''}${count > 1 ? `, ${count} times` : ''})`,
  );
  const hints = new Set(warnings.map(({ hint }) => hint));
  throw new LispingError('LISPING_E_STRICT', messages.join('; '), {
    hint: `${[...hints].join(' ')} Without --strict, this is only a warning.`,
  });
}
