// The warnings about a finished job as a whole, which are the same on every host.
import { didYouMean, isMisspelling } from '../errors/nearest.ts';
import { createWarning, type Warning } from '../errors/warnings.ts';
import { defaultsIn, unreadNames, type TrackedNames } from '../exchange/read-names.ts';
import { statisticsOf } from '../exchange/statistics.ts';
import type { Counters } from '../exchange/names.ts';

/** The flag that gives each kind of name, and the hint if no task reads one. */
const UNUSED = {
  parameters: {
    flag: '--param',
    hint: 'Check its spelling against the calls of context.parameter(), or remove the --param.',
  },
  files: {
    flag: '--file',
    hint: 'Check its name against the calls of context.file(), or remove the --file.',
  },
} as const;

/**
 * Returns one warning for all the `given` names that no task has read, or none. `alsoRead` are the
 * names that the program has read outside its tasks.
 */
export function unusedWarnings(
  kind: TrackedNames,
  given: Readonly<Record<string, unknown>>,
  counters: Counters,
  alsoRead: readonly string[] = [],
): Warning[] {
  const { flag, hint } = UNUSED[kind];
  const unused = unreadNames(kind, Object.keys(given), counters).filter(
    (name) => !alsoRead.includes(name),
  );
  if (unused.length === 0) return [];
  const message = `The job never read ${unused.map((name) => `${flag} ${name}`).join(', ')}`;
  const read = kind === 'parameters' ? [...alsoRead, ...defaultsIn(counters)] : [];
  const defaults = read.filter((name) => !Object.hasOwn(given, name));
  const warning =
    findMisspelledParameter(unused, defaults) ??
    createWarning('LISPING_W_UNUSED_OPTION', message, hint);
  return [{ ...warning, count: unused.length }];
}

/** Returns a stop if an `unused` parameter seems to be meant for one that has taken its default. */
function findMisspelledParameter(
  unused: readonly string[],
  defaults: readonly string[],
): Warning | undefined {
  for (const typed of unused) {
    const meant = defaults.find((name) => isMisspelling(typed, name));
    if (meant === undefined) continue;
    const message = `The job never read --param ${typed}, and the parameter "${meant}" has taken its default`;
    const hint = `${didYouMean(meant)} If not, pass "${meant}" too, with the value of its default.`;
    return createWarning('LISPING_W_UNUSED_OPTION.misspelled', message, hint);
  }
  return undefined;
}

/** As on Hadoop, empty output is not an error, but it is usually a mistake. */
export function emptyOutputWarning(counters: Counters): Warning {
  const code = 'LISPING_W_EMPTY_OUTPUT';
  const { mapInputRecords = 0, mapOutputRecords = 0 } = statisticsOf(counters);
  if (mapInputRecords === 0)
    return createWarning(code, 'The input has no records', 'Check the --input paths.');
  const phase = mapOutputRecords === 0 ? 'map' : 'reduce';
  const hint = 'Its return value is ignored: call emit(key, value).';
  return createWarning(code, `${phase}() emitted nothing`, hint);
}

/** The properties of a Node binary that can change the results of a pure job. */
export interface NodeBuild {
  /** The major version. */
  readonly nodeMajor: number;
  /** The value of `process.arch`, such as `x64` or `arm64`. */
  readonly architecture: string;
}

/** Returns a warning for each difference between the Node of the tasks and that of their client. */
export function nodeBuildWarnings(tasks: NodeBuild, client: NodeBuild): Warning[] {
  const warnings: Warning[] = [];
  if (tasks.nodeMajor !== client.nodeMajor) {
    const message = `Tasks ran on Node ${tasks.nodeMajor}, but this command runs on Node ${client.nodeMajor}`;
    warnings.push(createWarning('LISPING_W_NODE_VERSION', message));
  }
  if (tasks.architecture !== client.architecture) {
    const message = `Tasks ran on ${tasks.architecture}, but this command runs on ${client.architecture}`;
    warnings.push(createWarning('LISPING_W_ARCHITECTURE', message));
  }
  return warnings;
}
