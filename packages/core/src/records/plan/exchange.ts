// The data that the driver and its tasks exchange, and its encoding (ADR 80). The driver sends
// instructions as parameters of a pass. A task replies with counters, because on Hadoop only
// counters are committed exactly once. The names of these parameters and counters start with
// `lisping.`, a prefix that the user's must not have.
import { isMisspelling } from '../errors/nearest.ts';
import {
  createWarning,
  isAboutWholeRun,
  isWarningKind,
  warningEntry,
  type Warning,
  type WarningCode,
  type WarningKind,
} from '../errors/warnings.ts';
import { isAllowed } from '../errors/warning-policy.ts';
import type { TableTarget } from '../input/table-file.ts';
import { compareStrings } from '../strings.ts';
import { isRowCounter } from './row-counts.ts';
import type { SampleSize } from './output-parts.ts';

/** Counter totals, sorted by name. The built-in counters start with `lisping.`. */
export type Counters = Readonly<Record<string, number>>;

type Parameters = Readonly<Record<string, string>>;

export const RESERVED_PREFIX = 'lisping.';

/** Returns true if the name of a parameter or a counter belongs to Lisping. */
export function isReservedName(name: string): boolean {
  return name.startsWith(RESERVED_PREFIX);
}

// From the driver to a task

/** What the driver tells the tasks of a pass. */
export interface TaskInstructions {
  /**
   * The serialized analysis of the user's functions, so that all tasks compile the same plan.
   * Absent if they need none.
   */
  readonly analysis?: string | undefined;
  /**
   * For an `--update` that rewrites only the changed files: the name of the input that is the
   * updated table. The program then gets passes that search for those files.
   */
  readonly searchedInput?: string | undefined;
  /** The input that is the table of an `--update` without a search, if the plan depends on it. */
  readonly updatedInput?: string | undefined;
  /**
   * For a trial, the pass that tries to store one side of a join for a broadcast: the size at which
   * a task stops.
   */
  readonly quota?: TrialQuota | undefined;
  /** For the pass that samples the keys of a sort: the size of the sample. */
  readonly sampleSize?: SampleSize | undefined;
  /** For the pass that samples the keys of a join. */
  readonly keySample?: KeySample | undefined;
  /** For a pass that writes to a Delta Lake or Iceberg table: the layout of the table's files. */
  readonly target?: TableTarget | undefined;
  /**
   * The positions of the pass's inputs whose files the run replaces. See `FormatContext.isRewrite`.
   */
  readonly rewrittenInputs?: readonly number[] | undefined;
  /** True for a pass that writes the output of an `--update`. */
  readonly isUpdate?: boolean | undefined;
  /**
   * True if the pass may lack rows that it would have in a real run, so that no expectation or
   * lookup may fail.
   */
  readonly lacksRows?: boolean | undefined;
  /**
   * Present if the run publishes its output. A task then fails at a warning that is a stop, unless
   * this list of the run's `allow` accepts it.
   */
  readonly allowedStops?: readonly string[] | undefined;
  /** The values of the run's option `allow`, in every kind of run. See `FormatContext.allows`. */
  readonly allowedWarnings?: readonly string[] | undefined;
  /** True if the caller of `run()` gets the pairs of the pass, and its parts are never read. */
  readonly returnsPairs?: boolean | undefined;
  /** True if a map task may fold a value long after it was emitted. See `waiting-folds.ts`. */
  readonly mayValuesWait?: boolean | undefined;
  /** True if the driver has skipped files by computed constants, so a task's must be equal. */
  readonly needsSameConstants?: boolean | undefined;
  /** See `ProgramFacts.changeColumns`. */
  readonly changeColumns?: readonly ColumnSet[] | undefined;
}

/** The columns with these `names`, or with `isComplement`, all others. */
export interface ColumnSet {
  readonly names: readonly string[];
  readonly isComplement: boolean;
}

/** How the sample of a join finds the hot keys. */
export interface KeySample {
  /** The number of reduce tasks of the join. */
  readonly reduces: number;
  /** A "probe" is at most this many consecutive rows. If null, the sample counts all rows. */
  readonly rowsPerProbe: number | null;
  /**
   * For each map task: the number of probes that it takes from the start of its split, and an
   * integer in proportion to the input for which each of them stands.
   */
  readonly tasks?: readonly (readonly [probes: number, weight: number])[] | undefined;
  /** A key with fewer rows in the sample is not hot. */
  readonly hotRowsMin: number;
}

/** The limits for one map task of a trial, in bytes of a broadcast table. */
export interface TrialQuota {
  /** The most that the task may collect. */
  readonly bytes: number;
  /** If present, a task that has collected `afterBytes` gives up once it exceeds `perInputByte`. */
  readonly rate?: { readonly afterBytes: number; readonly perInputByte: number } | undefined;
}

const ANALYSIS = 'lisping.analysis';
const SEARCHED = 'lisping.searched';
const UPDATED = 'lisping.updated';
const QUOTA = 'lisping.quota';
const SAMPLE = 'lisping.sample';
const KEY_SAMPLE = 'lisping.key_sample';
const TARGET = 'lisping.target';
const REWRITTEN = 'lisping.rewritten';
const UPDATE = 'lisping.update';
const LACKS_ROWS = 'lisping.lacks_rows';
const ALLOWED_STOPS = 'lisping.allowed_stops';
const ALLOWED_WARNINGS = 'lisping.allowed_warnings';
const RETURNS_PAIRS = 'lisping.returns_pairs';
const VALUES_WAIT = 'lisping.values_wait';
const SAME_CONSTANTS = 'lisping.same_constants';
const CHANGE_COLUMNS = 'lisping.change_columns';

/** Returns the parameters of a pass without the values of `--allow`, which change no output. */
export function withoutAllowances(parameters: Parameters): Parameters {
  const { [ALLOWED_STOPS]: _, [ALLOWED_WARNINGS]: __, ...others } = parameters;
  return others;
}

/** Adds instructions to the parameters of a pass. */
export function withInstructions(
  parameters: Parameters,
  {
    analysis,
    searchedInput,
    updatedInput,
    quota,
    sampleSize,
    keySample,
    target,
    rewrittenInputs = [],
    isUpdate,
    lacksRows,
    allowedStops,
    allowedWarnings = [],
    returnsPairs,
    mayValuesWait,
    needsSameConstants,
    changeColumns = [],
  }: TaskInstructions,
): Parameters {
  return {
    ...parameters,
    ...(analysis !== undefined && { [ANALYSIS]: analysis }),
    ...(searchedInput !== undefined && { [SEARCHED]: searchedInput }),
    ...(updatedInput !== undefined && { [UPDATED]: updatedInput }),
    ...(sampleSize !== undefined && { [SAMPLE]: JSON.stringify(sampleSize) }),
    ...(keySample !== undefined && { [KEY_SAMPLE]: JSON.stringify(keySample) }),
    ...(quota !== undefined && { [QUOTA]: JSON.stringify(quota) }),
    ...(target !== undefined && { [TARGET]: JSON.stringify(target) }),
    ...(rewrittenInputs.length > 0 && { [REWRITTEN]: rewrittenInputs.join() }),
    ...(isUpdate === true && { [UPDATE]: 'true' }),
    ...(lacksRows === true && { [LACKS_ROWS]: 'true' }),
    ...(allowedStops !== undefined && { [ALLOWED_STOPS]: JSON.stringify(allowedStops) }),
    ...(allowedWarnings.length > 0 && { [ALLOWED_WARNINGS]: allowedWarnings.join() }),
    ...(returnsPairs === true && { [RETURNS_PAIRS]: 'true' }),
    ...(mayValuesWait === true && { [VALUES_WAIT]: 'true' }),
    ...(needsSameConstants === true && { [SAME_CONSTANTS]: 'true' }),
    ...(changeColumns.length > 0 && { [CHANGE_COLUMNS]: JSON.stringify(changeColumns) }),
  };
}

/** Returns the instructions among the parameters of a pass. */
export function instructionsIn(parameters: Parameters): TaskInstructions {
  return instructionsOf({ parameter: (name, fallback) => parameters[name] ?? fallback });
}

/** Returns `FormatContext.allows` for one input of a pass with these parameters. */
export function createAllows(
  parameters: Parameters,
  input: string | undefined,
): (code: WarningCode) => boolean {
  const { allowedWarnings = [] } = instructionsIn(parameters);
  return (code) => isAllowed({ code, input }, allowedWarnings);
}

/** Returns the instructions of a running task, given its context. */
export function instructionsOf(context: {
  parameter(name: string, fallback: string): string;
}): TaskInstructions {
  const decode = <T>(name: string, parse: (text: string) => T): T | undefined => {
    const text = context.parameter(name, '');
    return text === '' ? undefined : parse(text);
  };
  return {
    analysis: decode(ANALYSIS, String),
    searchedInput: decode(SEARCHED, String),
    updatedInput: decode(UPDATED, String),
    // `withInstructions` has written these values.
    quota: decode(QUOTA, (text) => JSON.parse(text) as TrialQuota),
    sampleSize: decode(SAMPLE, (text) => JSON.parse(text) as SampleSize),
    keySample: decode(KEY_SAMPLE, (text) => JSON.parse(text) as KeySample),
    target: decode(TARGET, (text) => JSON.parse(text) as TableTarget),
    rewrittenInputs: decode(REWRITTEN, (text) => text.split(',').map(Number)),
    isUpdate: decode(UPDATE, Boolean),
    lacksRows: decode(LACKS_ROWS, Boolean),
    allowedStops: decode(ALLOWED_STOPS, (text) => JSON.parse(text) as string[]),
    allowedWarnings: decode(ALLOWED_WARNINGS, (text) => text.split(',')),
    returnsPairs: decode(RETURNS_PAIRS, Boolean),
    mayValuesWait: decode(VALUES_WAIT, Boolean),
    needsSameConstants: decode(SAME_CONSTANTS, Boolean),
    changeColumns: decode(CHANGE_COLUMNS, (text) => JSON.parse(text) as ColumnSet[]),
  };
}

// From a task to the driver: statistics

/** The built-in counters that are shown to users together with their own counters. */
const PUBLIC_COUNTERS = {
  mapInputRecords: 'lisping.map_input_records',
  mapOutputRecords: 'lisping.map_output_records',
  combineInputRecords: 'lisping.combine_input_records',
  combineOutputRecords: 'lisping.combine_output_records',
  reduceInputGroups: 'lisping.reduce_input_groups',
  reduceInputRecords: 'lisping.reduce_input_records',
  reduceOutputRecords: 'lisping.reduce_output_records',
  /** The records and rows that `tryRead` and `tryMap` have rejected. */
  rejectedRecords: 'lisping.rejected_records',
  /** The records that `malformed: 'skip'` has skipped. */
  malformedRecords: 'lisping.malformed_records',
  /** The CSV records that were skipped because all their fields are blank. */
  blankRecords: 'lisping.blank_records',
  /** The CSV records that were skipped because they repeat the header. */
  repeatedHeaders: 'lisping.repeated_headers',
  /** The lines of CSV that `footerLines` has skipped. */
  footerLines: 'lisping.footer_lines',
  /** The CSV records that were skipped because they lie above the header. */
  titleRecords: 'lisping.title_records',
  invalidTextLines: 'lisping.invalid_utf8_lines',
  invalidTextFiles: 'lisping.invalid_utf8_files',
} as const;

/** The built-in counters that only the driver reads. */
const PRIVATE_COUNTERS = {
  /**
   * The records that a dataset has read from the run's input. An input that is read several times
   * counts once.
   */
  inputRecords: 'lisping.input_records',
  /**
   * Those of `inputRecords` that were only counted, because of their partition or the statistics of
   * their row group.
   */
  skippedRecords: 'lisping.skipped_records',
  /** The memory that the output rows of the pass would take in a broadcast table. */
  tableBytes: 'lisping.table_bytes',
  /** Sums over the reduce tasks, of the squares and the cubes of their input in `LOAD_UNIT`s. */
  loadSquares: 'lisping.load_squares',
  loadCubes: 'lisping.load_cubes',
  /** The tasks of a trial that have stopped at their quota. */
  stoppedTasks: 'lisping.stopped_tasks',
  /**
   * The tasks of a trial that have given up before their quota, because they collected rows too
   * fast.
   */
  earlyTasks: 'lisping.early_tasks',
  /** The parts of files in which a task may have found no valid record. See `SuspectSlices`. */
  suspectSlices: 'lisping.suspect_slices',
  /** The rows for which a `tryMap` that knows their file has called its function. */
  triedRows: 'lisping.tried_rows',
  /** The parts of JSON files that lack a declared field, and have a `SimilarField`. */
  similarFields: 'lisping.similar_fields',
  /** The rows that the expectations have tested, if one of them has a `maxFailed`. */
  testedRows: 'lisping.tested_rows',
  /** The map tasks that have read `context.input` on CSV files whose header defines the columns. */
  tasksReadingFileName: 'lisping.reads_file_name',
} as const;

/** In records. A smaller reduce task reports no load, and the cube of a huge one stays exact. */
export const LOAD_UNIT = 50_000;

export type Statistic = keyof typeof PUBLIC_COUNTERS | keyof typeof PRIVATE_COUNTERS;

const COUNTERS: Record<Statistic, string> = { ...PUBLIC_COUNTERS, ...PRIVATE_COUNTERS };

/** What the tasks of a pass have counted. A statistic is absent if no task has reported it. */
export type PassStatistics = { readonly [Name in Statistic]?: number };

/** Returns the name of the counter in which a task reports a statistic. */
export function counterOf(statistic: Statistic): string {
  return COUNTERS[statistic];
}

/** Returns the statistics among the counters of a task or a pass. */
export function statisticsOf(counters: Counters): PassStatistics {
  const reported = Object.entries(COUNTERS).filter(([, name]) => name in counters);
  return Object.fromEntries(reported.map(([statistic, name]) => [statistic, counters[name]]));
}

/**
 * Returns the number of records that a pass has written: its reduce output, or if it is map-only
 * its map output.
 */
export function recordsWritten(counters: Counters): number {
  const { reduceOutputRecords, mapOutputRecords } = statisticsOf(counters);
  return reduceOutputRecords ?? mapOutputRecords ?? 0;
}

const FAILED_ROWS_PREFIX = 'lisping.failed_rows.';

/**
 * Returns the name of the counter for the failures that an `expect()` has tolerated, given its
 * position among the counted operators of its pass. It is not one of the row counters, because
 * Hadoop has room for those of only a few operators.
 */
export function failedRowsCounterOf(position: number): string {
  return `${FAILED_ROWS_PREFIX}${position}`;
}

// From a task to the driver: the types of join keys

/**
 * A broadcast join's task sees only its share of the streamed side. If the broadcast side has keys
 * of several types, it reports for each type whether that share has it too.
 */
const KEY_TYPE_PREFIXES = { found: 'lisping.key_found.', lacking: 'lisping.key_lacking.' } as const;

/** Returns the name of the counter for one type of one join, which `id` identifies. */
export function keyTypeCounterOf(id: number, isFound: boolean): string {
  return `${KEY_TYPE_PREFIXES[isFound ? 'found' : 'lacking']}${id}`;
}

/** Returns true if a join's broadcast side has a type of key that no task of the pass has found. */
export function lacksKeyType(counters: Counters): boolean {
  const found = suffixesOf(KEY_TYPE_PREFIXES.found, counters);
  return suffixesOf(KEY_TYPE_PREFIXES.lacking, counters).some((id) => !found.includes(id));
}

function suffixesOf(prefix: string, counters: Counters): string[] {
  const names = Object.keys(counters).filter((name) => name.startsWith(prefix));
  return names.map((name) => name.slice(prefix.length));
}

// From a task to the driver: the properties that the guards have watched

const PROPERTY_PREFIXES = { found: 'lisping.found.', unfound: 'lisping.unfound.' } as const;

const ALL_NAMES = '*';
/** Each has a long name, which takes a group of counters on Hadoop. */
const UNFOUND_MAX = 2;

/** A property that an object has lacked, although it has had a `key` with a similar name. */
export interface UnfoundProperty {
  readonly name: string;
  readonly key: string;
  /** The read, such as `job.ts:3`. */
  readonly place: string;
}

export function foundCounterOf(name: string): string {
  return PROPERTY_PREFIXES.found + name;
}

/** The name and the key must be short words. The place is cut to fit into a Hadoop counter. */
export function unfoundCounterOf({ name, key, place }: UnfoundProperty): string {
  return `${PROPERTY_PREFIXES.unfound}${name} ${key} ${place.replaceAll(',', '').slice(-60)}`;
}

export function isPropertyCounter(name: string): boolean {
  return Object.values(PROPERTY_PREFIXES).some((prefix) => name.startsWith(prefix));
}

/**
 * Returns those of a task's counters of properties that fit into `room`. Without room for all that
 * the task has found, it reports every name as found, so that the run is not stopped by mistake.
 */
export function limitPropertyCounters(counters: Counters, room: number): [string, number][] {
  const found = suffixesOf(PROPERTY_PREFIXES.found, counters).map(foundCounterOf);
  const unfound = listUnfoundProperties(counters).slice(0, UNFOUND_MAX).map(unfoundCounterOf);
  const names =
    found.length + unfound.length <= room ? [...found, ...unfound] : [foundCounterOf(ALL_NAMES)];
  return names.slice(0, room).map((name) => [name, 1]);
}

/** Returns the properties that some task has missed, and that none has found. */
export function listUnfoundProperties(counters: Counters): UnfoundProperty[] {
  if (foundCounterOf(ALL_NAMES) in counters) return [];
  return suffixesOf(PROPERTY_PREFIXES.unfound, counters).flatMap((suffix) => {
    const [name = '', key = '', ...place] = suffix.split(' ');
    return foundCounterOf(name) in counters ? [] : [{ name, key, place: place.join(' ') }];
  });
}

// From a task to the driver: the rules of the time zones that the task has used

const ZONE_PREFIX = 'lisping.zone.';

/** The digest of a zone's rules in one version of the zone data. No field has a space. */
type ZoneDigest = Readonly<Record<'zone' | 'version' | 'digest', string>>;

export function zoneRulesCounterOf({ zone, version, digest }: ZoneDigest): string {
  return `${ZONE_PREFIX}${zone} ${version} ${digest}`;
}

export function listZoneRules(counters: Counters): ZoneDigest[] {
  return suffixesOf(ZONE_PREFIX, counters).map((suffix) => {
    const [zone = '', version = '', digest = ''] = suffix.split(' ');
    return { zone, version, digest };
  });
}

// From a task to the driver: the parameters and side files that the task has read

const DEFAULT_PREFIX = 'lisping.default.';

/**
 * Returns a function that takes the name of each parameter that a task reads. It reports one that
 * takes its default although a `given` name may be a misspelling of it.
 */
export function trackDefaults(
  given: readonly string[],
  counters: { add(name: string, n: number): void },
): (name: string) => void {
  const seen = new Set(given);
  return (name) => {
    if (seen.has(name)) return;
    seen.add(name);
    if (given.some((each) => isMisspelling(each, name))) counters.add(DEFAULT_PREFIX + name, 1);
  };
}

/** Returns the names that `trackDefaults` has reported. */
export function defaultsIn(counters: Counters): string[] {
  return suffixesOf(DEFAULT_PREFIX, counters);
}

/**
 * The prefixes of the counters that report which names a task has read. The rest of the counter's
 * name is a hexadecimal bit mask over the sorted names, so a task needs only one counter per
 * prefix.
 */
const MASK_PREFIXES = {
  parameters: 'lisping.parameters_read.',
  files: 'lisping.files_read.',
} as const;

export type TrackedNames = keyof typeof MASK_PREFIXES;

/** The most names that are tracked. The mask must fit in the name of a Hadoop counter. */
const MASK_BITS = 128;

/** Returns the names that are tracked, in the order of their bits in the mask. */
function maskedNames(given: readonly string[]): string[] {
  const names = given.filter((name) => !isReservedName(name));
  return names.sort(compareStrings).slice(0, MASK_BITS);
}

/** Returns a function that records in `counters` that a task has read one of the `given` names. */
export function trackReads(
  kind: TrackedNames,
  given: readonly string[],
  counters: { add(name: string, n: number): void; delete(name: string): void },
): (name: string) => void {
  const prefix = MASK_PREFIXES[kind];
  const unread = new Map(maskedNames(given).map((name, bit) => [name, bit]));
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

/** Returns the `given` names that no task has read. */
export function unreadNames(
  kind: TrackedNames,
  given: readonly string[],
  counters: Counters,
): string[] {
  let mask = 0n;
  for (const name of Object.keys(counters)) {
    if (name.startsWith(MASK_PREFIXES[kind]))
      mask |= BigInt(`0x${/[0-9a-f]+$/.exec(name)?.[0] ?? 0}`);
  }
  return maskedNames(given).filter((_, bit) => ((mask >> BigInt(bit)) & 1n) === 0n);
}

// From a task to the driver: warnings

/**
 * The prefix of a counter that carries a warning. The kind, a space, and the first occurrence as
 * JSON follow.
 */
const WARNING_PREFIX = 'lisping.warning.';
const WARNING_LENGTH_MAX = 1_000;

/** Returns the name of the counter that carries a warning. */
export function encodeWarning(
  kind: WarningKind,
  { message, hint }: { readonly message: string; readonly hint?: string | undefined },
): string {
  const texts = hint === undefined ? [message] : [message, hint];
  const sample = JSON.stringify(texts.map((text) => text.slice(0, WARNING_LENGTH_MAX)));
  return `${WARNING_PREFIX}${kind} ${sample}`;
}

/** Returns the kind of the warning that a counter carries, or null for another counter. */
export function warningKindOf(name: string): WarningKind | null {
  if (!name.startsWith(WARNING_PREFIX)) return null;
  const [kind = ''] = name.slice(WARNING_PREFIX.length).split(' ', 1);
  return isWarningKind(kind) ? kind : null;
}

/** Returns the warnings that counters carry. */
export function warningsIn(counters: Counters): Warning[] {
  return Object.entries(counters).flatMap(([name, total]): Warning[] => {
    const kind = warningKindOf(name);
    if (kind === null) return [];
    const { code, summary } = warningEntry(kind);
    const [message, hint] = parseSample(name.slice(WARNING_PREFIX.length + kind.length + 1));
    // Each task repeats a warning about the whole run, and the number of tasks means nothing to the
    // user.
    const count = isAboutWholeRun(code) ? 1 : total;
    const warning = { ...createWarning(kind, message ?? summary, hint), count };
    return [message === undefined ? { ...warning, isSummary: true } : warning];
  });
}

/**
 * Parses the message and hint in the name of a warning's counter. Returns an empty array if the
 * JSON is missing or malformed, as when it was dropped in transit or comes from a faulty peer.
 */
function parseSample(sample: string): string[] {
  try {
    return (JSON.parse(sample) as unknown[]).map(String);
  } catch {
    return [];
  }
}

/** Returns the counters that users see: their own and the public built-in ones. */
export function publicCounters(counters: Counters): Counters {
  return Object.fromEntries(Object.entries(counters).filter(([name]) => !isPrivate(name)));
}

const PRIVATE_PREFIXES = [
  FAILED_ROWS_PREFIX,
  DEFAULT_PREFIX,
  ZONE_PREFIX,
  ...Object.values(KEY_TYPE_PREFIXES),
  ...Object.values(PROPERTY_PREFIXES),
  ...Object.values(MASK_PREFIXES),
];

function isPrivate(name: string): boolean {
  return (
    Object.values(PRIVATE_COUNTERS).some((own) => name === own) ||
    isRowCounter(name) ||
    PRIVATE_PREFIXES.some((prefix) => name.startsWith(prefix)) ||
    warningKindOf(name) !== null
  );
}
