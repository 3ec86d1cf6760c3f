// What the driver tells the tasks of a pass, and its encoding as parameters (ADR 80).
import { isAllowed } from '../errors/warning-policy.ts';
import type { WarningCode } from '../errors/warnings.ts';
import type { TableTarget } from '../input/table-file.ts';

type Parameters = Readonly<Record<string, string>>;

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

/** The size of the key sample from which a total sort chooses its partition boundaries. */
export interface SampleSize {
  /** The target number of sampled keys. */
  readonly keys: number;
  /** The fraction of the distinct rows to sample, which is expected to yield `keys` keys. */
  readonly rate: number;
  /** Sampled keys are truncated to this many characters. */
  readonly keyLength: number;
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
