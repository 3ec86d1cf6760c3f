// Collects the warnings of a finished job from its counters, in the same way on every host.
import { LispingError } from '../errors/lisping-error.ts';
import { WARNINGS, type Warning, type WarningCode } from '../errors/warnings.ts';
import { splitWarnings, type Counters, type CounterSet } from './counters.ts';

type Parameters = Readonly<Record<string, string>>;

/** Followed by a hexadecimal mask over the sorted names, so a task needs only one counter. */
const PARAMETERS_READ = 'lisping.parameters_read.';
/** The mask of this many parameters fits the name of a Hadoop counter. */
const MAX_TRACKED = 128;

function trackedNames(parameters: Parameters): string[] {
  return Object.keys(parameters)
    .sort((a, b) => (a < b ? -1 : 1))
    .slice(0, MAX_TRACKED);
}

/** Returns a function that records in `counters` that a task has read a parameter. */
export function trackParameters(
  parameters: Parameters,
  counters: CounterSet,
): (name: string) => void {
  const unread = new Map(trackedNames(parameters).map((name, bit) => [name, bit]));
  let mask = 0n;
  return (name) => {
    const bit = unread.get(name);
    if (bit === undefined) return;
    unread.delete(name);
    counters.delete(PARAMETERS_READ + mask.toString(16));
    mask |= 1n << BigInt(bit);
    counters.add(PARAMETERS_READ + mask.toString(16), 1);
  };
}

/** Creates a warning that occurred once. */
export function createWarning(code: WarningCode, message: string, hint?: string): Warning {
  return { code, message, hint: hint ?? WARNINGS[code].hint, count: 1 };
}

/**
 * Returns the warnings of a job that succeeded, and its counters without those that carried them.
 *
 * @param totals - The counters of all passes.
 */
export function jobWarnings(
  totals: Counters,
  { parameters, isEmpty }: { readonly parameters: Parameters; readonly isEmpty: boolean },
): { counters: Counters; warnings: Warning[] } {
  const split = splitWarnings(totals);
  let mask = 0n;
  const counters = Object.entries(split.counters).filter(([name]) => {
    if (!name.startsWith(PARAMETERS_READ)) return true;
    mask |= BigInt(`0x${/[\da-f]+$/.exec(name)?.[0] ?? 0}`);
    return false;
  });
  // Each task repeats this warning, and the number of tasks means nothing to the user.
  const warnings = split.warnings.map((warning) =>
    warning.code === 'LISPING_W_ENVIRONMENT' ? { ...warning, count: 1 } : warning,
  );
  const unused = trackedNames(parameters).filter((_, bit) => ((mask >> BigInt(bit)) & 1n) === 0n);
  if (unused.length > 0) {
    const message = `The job never read ${unused.map((name) => `--param ${name}`).join(', ')}`;
    warnings.push({
      ...createWarning('LISPING_W_UNUSED_PARAMETER', message),
      count: unused.length,
    });
  }
  if (isEmpty) warnings.push(emptyOutputWarning(totals));
  return { counters: Object.fromEntries(counters), warnings };
}

/** As on Hadoop, empty output is not an error, but it is usually a mistake. */
function emptyOutputWarning(counters: Counters): Warning {
  const code = 'LISPING_W_EMPTY_OUTPUT';
  const records = (name: string): number => counters[`lisping.${name}_records`] ?? 0;
  if (records('map_input') === 0)
    return createWarning(code, 'The input has no records', 'Check the --input paths.');
  const phase = records('map_output') === 0 ? 'map' : 'reduce';
  const hint = 'Its return value is ignored: call emit(key, value).';
  return createWarning(code, `${phase}() emitted nothing`, hint);
}

/**
 * Implements `--strict`.
 *
 * @throws `LISPING_E_STRICT` if there is a warning.
 */
export function rejectWarnings(warnings: readonly Warning[]): void {
  if (warnings.length === 0) return;
  const messages = warnings.map(
    ({ code, message, count }) => `${message} (${code}${count > 1 ? `, ${count} times` : ''})`,
  );
  throw new LispingError('LISPING_E_STRICT', messages.join('; '), {
    hint: `${warnings.map(({ hint }) => hint).join(' ')} Without --strict, this is only a warning.`,
  });
}
