// Gives tasks the same environment variables, time zone and locale on every host, and notices when
// a job reads a variable that only the user's machine has. It ships with the job, so it must
// not import esbuild.
import {
  describeLine,
  LispingError,
  shellCommand,
  type SourceRef,
  type Counters,
  type NodeBuild,
} from '@lisping/core';
import { replaceDefaultLocale } from './default-locale.ts';
import type { EvaluationConditions } from './evaluation-conditions.ts';
import { intercept } from './intercept.ts';
import type { ZoneMismatch } from './local-time.ts';
import { callerOf, type Locate } from './stack.ts';
import { withWarnings, type HostWarning } from './stops.ts';
import { translateZoneNames } from './zone-names.ts';
import { reportZoneRules } from './zone-rules.ts';
import { GUARD_PREFIX } from './guards/site.ts';

type Variables = Record<string, string | undefined>;

/** The environment of a job's tasks, as plain data. */
export interface JobEnvironment {
  /** The variables that the user passed, and always `TZ`. */
  readonly passed: Readonly<Record<string, string>> & { readonly TZ: string };
  /** The names of the other variables of the user's machine. Their values never leave it. */
  readonly unpassed: readonly string[];
  /**
   * For a cluster: the `unpassed` variables that the program's own source spells, if it also uses
   * `process.env` as a whole.
   */
  readonly spelled?: readonly string[] | undefined;
  /** For a cluster: the `digestOfPath` of the client's files that a task may look for. */
  readonly clientFiles?: readonly string[] | undefined;
  /** For a cluster: the version of the client's time zone data. */
  readonly zoneData?: string | undefined;
  /** The conditions under which the program is evaluated. Absent in `check`, which varies them. */
  readonly loading?: EvaluationConditions | undefined;
}

/**
 * Adds a warning to `counters` if the job has read unpassed variables since the last call, and the
 * rules of the time zones that it has read, if they may differ from the client's.
 */
export type ReportReads = (counters: Counters, locate: Locate) => Counters;

/** The major version of this process's Node. A job can compute other results on another one. */
export const NODE_MAJOR: number = Number.parseInt(process.versions.node);

/** What a pure job's results depend on in this process. */
export const NODE_BUILD: NodeBuild = { nodeMajor: NODE_MAJOR, architecture: process.arch };

const LOCALE = 'en-US';
/** The credentials for S3 and for a catalog, which a task gets only if the user passes them. */
const SECRETS = [
  'AWS_ACCESS_KEY_ID',
  'AWS_SECRET_ACCESS_KEY',
  'AWS_SESSION_TOKEN',
  'AWS_CONTAINER_AUTHORIZATION_TOKEN',
  'LISPING_CATALOG_TOKEN',
  'LISPING_CATALOG_CREDENTIAL',
];
/** The variables from which libraries tell whether the console shows colors. */
const TERMINAL_VARIABLE =
  /^(TERM|TERM_PROGRAM(_VERSION)?|COLORTERM|(FORCE|NO)_COLOR|CI|CI_NAME|GITHUB_ACTIONS|GITLAB_CI|CIRCLECI|TRAVIS|APPVEYOR|BUILDKITE|TEAMCITY_VERSION)$/;
const MAX_NAMES_LISTED = 5;
/**
 * The reads of each variable whose stack a task captures, which is slow. One would not be enough,
 * since a library may probe a variable before the program reads it.
 */
const MAX_READS_TRACED = 100;
/**
 * The stack's line for the code that read a variable. It follows the message, `onRead` and the
 * trap.
 */
const READER_STACK_LINE = 3;
/** Stands for the name of a variable in a read that lists all names. No variable has it. */
const ALL_NAMES = '=';

/**
 * Combines the variables that the user passed with those of the user's machine.
 *
 * @throws `LISPING_E_USAGE` for an invalid name, value or time zone.
 */
export function jobEnvironment(
  given: Readonly<Record<string, string>> | undefined,
  local: Readonly<Variables>,
): JobEnvironment {
  const passed = { TZ: 'UTC', ...given };
  for (const [name, value] of Object.entries(passed)) {
    if (/^[^=\0]+$/.test(name) && typeof value === 'string' && !value.includes('\0')) continue;
    throw new LispingError('LISPING_E_USAGE', `Invalid environment variable "${name}"`, {
      hint: 'Pass a name without "=", and a string as its value.',
    });
  }
  if (passed.TZ !== 'UTC') passed.TZ = canonicalZone(passed.TZ);
  return { passed, unpassed: Object.keys(local).filter((name) => !Object.hasOwn(passed, name)) };
}

/** Returns true if Lisping must not show a variable's value. Only the time zone is no secret. */
export function mayBeSecret(name: string): boolean {
  return name !== 'TZ';
}

/**
 * Returns the canonical name of a time zone, and throws for an unknown one. Node silently uses UTC
 * for a `TZ` that it does not know, or that has the wrong case.
 */
function canonicalZone(timeZone: string): string {
  try {
    const known = new Intl.DateTimeFormat(LOCALE, { timeZone }).resolvedOptions().timeZone;
    if (/^[a-z]/i.test(known)) return known;
  } catch {
    // Reported below, as is an offset such as +01:00, which only Intl accepts.
  }
  throw new LispingError('LISPING_E_USAGE', `Unknown time zone "${timeZone}"`, {
    hint: 'Pass an IANA name, as in `--env TZ=Europe/Stockholm`.',
  });
}

/**
 * Sets the variables and the locale, as a step of `prepareHost`. `host` is `process`.
 * The time zone changes only on a main thread.
 */
export function enterEnvironment(
  host: { env: Variables },
  job: JobEnvironment,
  isForCluster: boolean,
): ReportReads {
  const isStandard = hasStandardLocale(host.env);
  if (!isStandard) replaceDefaultLocale(() => LOCALE);
  // Outside UTC, a translation is not always V8's own English name, so English hosts must use the
  // translation too.
  if (!isStandard || job.passed.TZ !== 'UTC') translateZoneNames(Date.prototype, LOCALE);
  return enterVariables(host, job, isForCluster);
}

/** The part of `enterEnvironment` that a thread repeats for each run. */
export function enterVariables(
  host: { env: Variables },
  job: JobEnvironment,
  isForCluster: boolean,
): ReportReads {
  const { spelled = [] } = job;
  const watched = new Set(job.unpassed);
  if (spelled.length > 0) watched.add(ALL_NAMES);
  const variables = host.env;
  for (const name of SECRETS) delete variables[name];
  Object.assign(variables, job.passed);
  const traced = new Map<string, number>();
  /** The first read of each variable from each place. */
  const reads = new Map<string, Read>();
  host.env = observeReads(
    variables,
    (name) => watched.has(name) && (traced.get(name) ?? 0) < MAX_READS_TRACED,
    (name, error) => {
      traced.set(name, (traced.get(name) ?? 0) + 1);
      const key = `${name} ${readerOf(error)}`;
      if (!reads.has(key)) reads.set(key, { name, error });
    },
  );
  return (counters, locate) => {
    const all = [...reads.values()];
    const single = all.filter(({ name }) => name !== ALL_NAMES);
    reads.clear();
    traced.clear();
    const present = job.unpassed.filter((name) => Object.hasOwn(variables, name));
    const own = isForCluster
      ? [
          ...locateOwnReads(withoutCopies(single, present), locate),
          ...locateSpelledReads(all, spelled, locate),
        ]
      : [];
    return withWarnings(
      reportZoneRules(counters, job),
      own.length > 0
        ? describeReads('LISPING_W_ENVIRONMENT.cluster', own)
        : describeReads('LISPING_W_ENVIRONMENT', locateReads(single, locate)),
    );
  };
}

/** Lets `structuredClone` copy `process.env`. It refuses the proxy that observes the reads. */
export function allowCloningVariables(): void {
  intercept(globalThis, 'structuredClone', (args) => {
    if (args[0] === process.env) args[0] = { ...process.env };
  });
}

interface Read {
  readonly name: string;
  readonly error: Error;
}

type LocatedRead = SourceRef & Pick<Read, 'name'>;

/** Returns the reads that the program or its libraries have made. */
function locateReads(reads: readonly Read[], locate: Locate): LocatedRead[] {
  return reads.flatMap(({ name, error }) => {
    const where = locate(error); // undefined if Lisping itself was the reader
    if (where === undefined) return [];
    const isColorTest = TERMINAL_VARIABLE.test(name) && where.library !== undefined;
    return isColorTest ? [] : [{ name, ...where }];
  });
}

/** Returns the reads that the program's own code has made directly. */
function locateOwnReads(reads: readonly Read[], locate: Locate): LocatedRead[] {
  return reads.flatMap(({ name, error }) => {
    const where = locate(callerOf(error, READER_STACK_LINE));
    return where === undefined || where.library !== undefined ? [] : [{ name, ...where }];
  });
}

/**
 * Returns the reads of the `spelled` variables, by any code. A copy reads them all, even those that
 * are not set. The program's own reads come first, since a library may also list the variables.
 */
function locateSpelledReads(
  reads: readonly Read[],
  spelled: readonly string[],
  locate: Locate,
): LocatedRead[] {
  const ofSpelled = reads.flatMap(({ name: read, error }) =>
    spelled.filter((name) => read === name || read === ALL_NAMES).map((name) => ({ name, error })),
  );
  const rank = ({ library }: LocatedRead): number => (library === undefined ? 0 : 1);
  return locateReads(ofSpelled, locate).sort((a, b) => rank(a) - rank(b));
}

/**
 * Drops the reads of a place that has read most of the `present` variables, as `{ ...process.env }`
 * does. A copy does not show that the program needs any of them.
 */
function withoutCopies(reads: readonly Read[], present: readonly string[]): Read[] {
  const ofPresent = reads.filter(({ name }) => present.includes(name));
  const readers = ofPresent.map(({ error }) => readerOf(error));
  const isCopy = (reader: string): boolean =>
    readers.filter((each) => each === reader).length > Math.max(1, present.length / 2);
  return reads.filter(({ error }) => !isCopy(readerOf(error)));
}

function describeReads(kind: HostWarning['kind'], reads: readonly LocatedRead[]): HostWarning[] {
  const [first] = reads;
  if (first === undefined) return [];
  const names = [...new Set(reads.map(({ name }) => name))].slice(0, MAX_NAMES_LISTED);
  const line = describeLine(first);
  const place = names.length > 1 ? `(it reads ${first.name} at ${line})` : `at ${line}`;
  const message = `The job reads ${names.join(', ')} from the environment ${place}. Tasks on a cluster do not get this machine's variables`;
  return [{ kind, message, hint: `Pass ${names.map(flagToPass).join(' ')}.` }];
}

/** A shell can expand a variable only if its name is an identifier. */
function flagToPass(name: string): string {
  return /^[a-z_]\w*$/i.test(name)
    ? `--env ${name}="$${name}"`
    : shellCommand`--env ${`${name}=VALUE`}`;
}

/**
 * Returns a view of `variables` that records the stack of the first read of each watched name. It
 * ignores Node's own reads, and variables that were assigned through the view.
 */
export function watchReads(
  variables: Variables,
  isWatched: (name: string) => boolean,
): { readonly watched: Variables; readonly reads: Map<string, Error> } {
  const reads = new Map<string, Error>();
  const watched = observeReads(
    variables,
    (name) => name !== ALL_NAMES && isWatched(name) && !reads.has(name),
    (name, error) => reads.set(name, error),
  );
  return { watched, reads };
}

/** Like `watchReads`, but passes every read of a watched name to `record`. */
function observeReads(
  variables: Variables,
  isWatched: (name: string) => boolean,
  record: (name: string, error: Error) => void,
): Variables {
  const assigned = new Set<string | symbol>();
  const onRead = (name: string | symbol): void => {
    if (typeof name !== 'string' || !isWatched(name) || assigned.has(name)) return;
    const error = new Error();
    const isReadByNode = /[ (]node:/.test(readerOf(error));
    if (!isReadByNode) record(name, error);
  };
  return new Proxy(variables, {
    get: (target, name) => (onRead(name), Reflect.get(target, name) as unknown),
    has: (target, name) => (onRead(name), Reflect.has(target, name)),
    ownKeys: (target) => (onRead(ALL_NAMES), Reflect.ownKeys(target)),
    getOwnPropertyDescriptor(target, name) {
      const descriptor = Reflect.getOwnPropertyDescriptor(target, name);
      // `Object.keys` asks for each variable that is set, without reading its value.
      if (descriptor === undefined) onRead(name);
      return descriptor;
    },
    set: (target, name, value) => (assigned.add(name), Reflect.set(target, name, value)),
    deleteProperty: (target, name) => (assigned.delete(name), Reflect.deleteProperty(target, name)),
  });
}

/** Returns the stack frame of the code that made a read that `watchReads` recorded. */
export function readerOf(read: Error): string {
  const frames = read.stack?.split('\n').slice(READER_STACK_LINE) ?? [];
  // A guard reads a property on behalf of its caller.
  return frames.find((frame) => !frame.includes(`at ${GUARD_PREFIX}`)) ?? '';
}

/**
 * Returns whether Node's default locale is en-US. On Linux, it reads the variables that ICU reads,
 * since loading `Intl` would slow down every start. Elsewhere the locale may come from the system's
 * settings, as it always does on Windows.
 */
export function hasStandardLocale(variables: Readonly<Variables>): boolean {
  if (process.platform !== 'linux')
    return new Intl.NumberFormat().resolvedOptions().locale === LOCALE;
  const name = variables['LC_ALL'] ?? variables['LC_MESSAGES'] ?? variables['LANG'] ?? 'C';
  return /^(C|POSIX|en_US)(\.|$)/.test(name);
}

/** Compares this process's time zone with that of the tasks. Returns null if they are the same. */
export function findZoneMismatch({ passed }: Pick<JobEnvironment, 'passed'>): ZoneMismatch | null {
  const ofProcess = otherTimeZone(passed.TZ);
  return ofProcess === null ? null : { ofProcess, ofTasks: passed.TZ };
}

/** Returns this process's time zone, which its threads share, or null if it is `wanted`. */
export function otherTimeZone(wanted: string): string | null {
  if (process.env['TZ'] === wanted) return null; // avoids Intl, which is slow to load
  const { timeZone } = new Intl.DateTimeFormat().resolvedOptions();
  return timeZone === wanted ? null : timeZone;
}
