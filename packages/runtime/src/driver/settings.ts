// The settings that every command gives to the driver. They are resolved once, and then passed
// around as one object. The identity of a run and its replay record are derived
// from the `SETTINGS` table.
import {
  compareStrings,
  isReservedName,
  RESERVED_PREFIX,
  suggestName,
  usageError,
  WARNINGS,
  type Allowance,
  listAllowable,
  withoutInput,
} from '@lisping/core';
import {
  jobEnvironment,
  newEvaluationConditions,
  type JobEnvironment,
  type EvaluationConditions,
} from '@lisping/runtime/host';
import { toLocation } from '@lisping/storage/io';

type Named = Readonly<Record<string, string>>;

/**
 * The options that `run()`, `submit()` and `simulate()` share. `check()` has all but `parts` and
 * `splitBytes`.
 */
export interface SettingOptions {
  /** Reads the subdirectories of input directories, to any depth. [default: false] */
  readonly recursive?: boolean | undefined;
  /**
   * The number of reduce tasks, unless the job sets `reduces`. [default: 1, or for a dataset one
   * per 256 MiB that a pass reads, up to 1,000, and more for a small output]
   */
  readonly reduces?: number | undefined;
  /**
   * The number of parts of each output of a dataset. It does not affect intermediate passes.
   * [default: 1, 2, 4, 8 or 16 for up to 64 MiB of rows each, then one per 256 MiB up to 1,000, and
   * then per GiB]
   */
  readonly parts?: number | undefined;
  /**
   * The size of an input split in bytes. [default: the HDFS block size, or 128 MiB; a dataset may
   * choose less]
   */
  readonly splitBytes?: number | undefined;
  /** The values for `context.parameter()`. A name must not start with `lisping.`. */
  readonly parameters?: Readonly<Record<string, string>> | undefined;
  /** The side files for `context.file()`: a local path or a URL for each name. */
  readonly files?: Readonly<Record<string, string>> | undefined;
  /**
   * Environment variables for the tasks of a job file. For tasks on this machine, `TZ` must be the
   * zone of the calling process. [default: `{ TZ: 'UTC' }`]
   */
  readonly env?: Readonly<Record<string, string>> | undefined;
  /**
   * Lets a dataset program skip unused columns and partitions, and choose broadcasts.
   * [default: true]
   */
  readonly optimize?: boolean | undefined;
  /**
   * Fails with `LISPING_E_STRICT`, and leaves no output, if a warning is a doubt, which says that
   * the output may be wrong. A warning that is a stop fails a run even without it. [default: false]
   */
  readonly strict?: boolean | undefined;
  /**
   * The codes of the warnings that neither stop a run, nor fail `strict` or a test, such as
   * `['LISPING_W_EMPTY_INPUT']`. With `'LISPING_W_EMPTY_INPUT:returns'`, a stop is lifted only for
   * the input `returns`. The result still has these warnings. An unknown code fails with
   * `LISPING_E_USAGE`. [default: none]
   */
  readonly allow?: readonly Allowance[] | undefined;
}

/**
 * The `SettingOptions` with their defaults applied. For a number that is null, the driver chooses
 * the value.
 */
export interface RunSettings {
  readonly recursive: boolean;
  readonly reduces: number | null;
  readonly parts: number | null;
  readonly splitBytes: number | null;
  readonly parameters: Named;
  readonly files: Named;
  /** The environment variables for the tasks, which always include `TZ`. */
  readonly env: Named;
  readonly optimize: boolean;
  readonly strict: boolean;
  readonly allow: readonly Allowance[];
  /**
   * The start time and the random seed with which the job file is evaluated. The user cannot set
   * them. A run that continues an earlier one uses the values of that run.
   */
  readonly loading: EvaluationConditions;
}

type SettingName = keyof SettingOptions;

interface Setting<Value> {
  /** The name in a run's identity, which is stored. It is spelled like the setting's flag. */
  readonly flag: string;
  readonly default: Value;
}

const SETTINGS: { readonly [Name in SettingName]: Setting<RunSettings[Name]> } = {
  recursive: { flag: 'recursive', default: false },
  reduces: { flag: 'reduces', default: null },
  parts: { flag: 'parts', default: null },
  splitBytes: { flag: 'split-bytes', default: null },
  parameters: { flag: 'param', default: {} },
  files: { flag: 'file', default: {} },
  env: { flag: 'env', default: { TZ: 'UTC' } },
  optimize: { flag: 'no-optimize', default: true },
  strict: { flag: 'strict', default: false },
  allow: { flag: 'allow', default: [] },
};

const NAMES = Object.keys(SETTINGS) as SettingName[]; // the keys of a literal

/**
 * The settings that are not part of a run's identity, the values that decide whether two runs are
 * the same, as resuming requires. `recursive` and `files` only select files, and the identity
 * includes the files themselves. `strict` and `allow` do not change the output.
 */
const NOT_IDENTIFYING = ['recursive', 'files', 'strict', 'allow'] as const;

export type IdentifyingSettings = Pick<
  RunSettings,
  Exclude<SettingName, (typeof NOT_IDENTIFYING)[number]>
>;

/** The options of a public function, after their settings have been resolved. */
export type WithSettings<Options> = Omit<Options, SettingName> & { readonly settings: RunSettings };

/**
 * Returns the settings in `options`, with the defaults applied. Other members of `options` are
 * ignored.
 *
 * @throws `LISPING_E_USAGE` for a reserved parameter, an unknown warning code, or an invalid
 * variable or time zone.
 */
export function resolveSettings(options: SettingOptions | Partial<RunSettings> = {}): RunSettings {
  const entries = NAMES.map((name) => [name, options[name] ?? SETTINGS[name].default]);
  const settings = Object.fromEntries(entries) as Pick<RunSettings, SettingName>; // has every name
  const reserved = Object.keys(settings.parameters).find(isReservedName);
  if (reserved !== undefined) {
    const message = `The parameter "${reserved}" uses the reserved prefix "${RESERVED_PREFIX}"`;
    throw usageError(message, 'Choose another name.');
  }
  for (const allowance of settings.allow) assertWarningCode(withoutInput(allowance));
  const loading = ('loading' in options ? options.loading : undefined) ?? newEvaluationConditions();
  const files = Object.fromEntries(
    Object.entries(settings.files).map(([name, path]) => [name, toLocation(path)]),
  );
  return { ...settings, files, env: jobEnvironment(settings.env, {}).passed, loading };
}

function assertWarningCode(code: string): void {
  if (listAllowable().includes(code)) return;
  const message = `Cannot allow "${code}", which is not the code of a warning`;
  const hint = suggestName(code, code.includes('.') ? listAllowable() : Object.keys(WARNINGS));
  throw usageError(message, hint);
}

class Restart extends Error {
  readonly changes: Partial<RunSettings>;

  constructor(changes: Partial<RunSettings>) {
    super('The program must be evaluated with other settings');
    this.changes = changes;
  }
}

/**
 * Abandons a run before its first pass, because the job file must be evaluated again with other
 * settings.
 */
export function restartWith(changes: Partial<RunSettings>): never {
  throw new Restart(changes);
}

/**
 * Calls `start`, which evaluates a program and runs it, and calls it again after each
 * `restartWith`.
 */
export async function withRestarts<Options extends { readonly settings: RunSettings }, T>(
  options: Options,
  start: (options: Options) => Promise<T>,
): Promise<T> {
  return await start(options).catch((error: unknown) => {
    if (!(error instanceof Restart)) throw error;
    return withRestarts({ ...options, settings: { ...options.settings, ...error.changes } }, start);
  });
}

/** Returns the environment of a run's tasks. `local` has the variables of the user's machine. */
export function environmentOf(
  { env, loading }: RunSettings,
  local: NodeJS.ProcessEnv,
): JobEnvironment {
  return { ...jobEnvironment(env, local), loading };
}

/**
 * Resolves the settings among the options of a public function. Throws as `resolveSettings` does.
 */
export function withSettings<const Options extends object>(
  options: Options & SettingOptions,
): WithSettings<Options> {
  return { ...options, settings: resolveSettings(options) };
}

/** Returns the settings that differ from their defaults, as options. */
export function changedSettings(settings: RunSettings): SettingOptions {
  const changes = NAMES.flatMap((name): [SettingName, unknown][] => {
    const value = settings[name];
    const usual = SETTINGS[name].default;
    if (isList(value)) return value.length === 0 ? [] : [[name, value]];
    if (!isNamed(value) || !isNamed(usual)) return value === usual ? [] : [[name, value]];
    const changed = Object.entries(value).filter(([key, text]) => text !== usual[key]);
    return changed.length === 0 ? [] : [[name, Object.fromEntries(changed)]];
  });
  return Object.fromEntries(changes) as SettingOptions; // null is a default
}

/** Returns the part of `changedSettings` that identifies a run. */
export function identifyingChanges(settings: RunSettings): Partial<IdentifyingSettings> {
  const changes = Object.entries(changedSettings(settings));
  return Object.fromEntries(changes.filter(([name]) => isIdentifying(name)));
}

/**
 * Returns the values that identify a run, keyed by their command-line flags.
 *
 * @example
 * identityOfSettings(settings);
 * // { '--reduces': null, '--param day': '1', '--env TZ': 'UTC', ... }
 */
export function identityOfSettings(settings: RunSettings): Record<string, unknown> {
  const entries = NAMES.filter(isIdentifying).flatMap((name): [string, unknown][] => {
    const flag = `--${SETTINGS[name].flag}`;
    const value = settings[name];
    if (!isNamed(value)) return [[flag, value]];
    const keys = Object.keys(value).sort(compareStrings);
    return keys.map((key) => [`${flag} ${key}`, value[key]]);
  });
  return Object.fromEntries(entries);
}

function isList(value: unknown): value is readonly string[] {
  return Array.isArray(value);
}

function isNamed(value: unknown): value is Named {
  return typeof value === 'object' && value !== null && !isList(value);
}

function isIdentifying(name: string): boolean {
  return NOT_IDENTIFYING.every((other) => name !== other);
}

/** Returns the user's parameters, sorted by name. The driver adds reserved ones while it plans. */
export function listUserParameters({ parameters }: RunSettings): [name: string, value: string][] {
  return Object.entries(parameters)
    .filter(([name]) => !isReservedName(name))
    .sort(([a], [b]) => compareStrings(a, b));
}
