/**
 * Validates fault schedules from untrusted sources, such as a file or a replay id. A protocol
 * describes its faults in a {@link FaultSchema}. The error names the first invalid entry.
 */
import { didYouMean, LispingError } from '@lisping/core';
import { sortByTime, type BaseFaultKind, type FaultRecord } from './fault.ts';
import { findNearest, listChoices, quote, suggest } from './target.ts';

/** An entry of a schedule before validation. */
export type Fields = Readonly<Record<string, unknown>>;
/** Throws an error about the current entry. */
type Fail = (problem: string) => never;
/** Validates the field `name` of an entry. */
export type Rule = (fields: Fields, name: string, fail: Fail) => void;
/** For each kind, the rules for its fields other than `at`, `kind` and `target`. */
export type RulesByKind<Kind extends string> = Readonly<
  Record<Kind, Readonly<Record<string, Rule>>>
>;

export interface FaultSchema<F extends FaultRecord> {
  readonly rules: RulesByKind<F['kind']>;
  /** Returns an error message if a fault of this kind cannot have this target. */
  checkTarget(kind: F['kind'], target: string): string | null;
  /** Further checks on an entry whose fields are all valid. Returns an error message or null. */
  check?(fault: F): string | null;
}

/** More than 100 days in microseconds, and small enough that sums of 1,000 values are exact. */
const MAX_VALUE = 2 ** 53 / 1024;
/** Every event waits for the next multiple of the grain, so a large one looks like a hang. */
const MAX_GRAIN = 100_000;
/** In parts per million. At -1,000,000 a clock would stop. */
const MAX_DRIFT = 999_999;

function integer(fields: Fields, name: string, fail: Fail): number {
  const value = fields[name];
  if (value === undefined) return fail(`"${name}" is missing`);
  if (typeof value !== 'number' || !Number.isInteger(value)) {
    return fail(`"${name}" must be an integer, got ${formatValue(value)}`);
  }
  return Math.abs(value) > MAX_VALUE ? fail(`"${name}" is too large: ${value}`) : value;
}

/** Names an array or an object without its content, which may be too deep to print. */
export function formatValue(value: unknown): string {
  if (typeof value === 'string') return quote(value);
  if (typeof value === 'number') return String(value);
  if (typeof value !== 'object' || value === null) return JSON.stringify(value) ?? 'nothing';
  return Array.isArray(value) ? 'an array' : 'an object';
}

/** An integer from `min` to `max`, inclusive. */
export function inRange(min: number, max: number = Infinity): Rule {
  return (fields, name, fail) => {
    const value = integer(fields, name, fail);
    if (value >= min && value <= max) return;
    const range = max === Infinity ? `at least ${min}` : `between ${min} and ${max}`;
    fail(`"${name}" must be ${range}, got ${value}`);
  };
}

export function nullable(rule: Rule): Rule {
  return (fields, name, fail) => {
    if (fields[name] !== null) rule(fields, name, fail);
  };
}

export function optional(rule: Rule): Rule {
  return (fields, name, fail) => {
    if (name in fields) rule(fields, name, fail);
  };
}

export function oneOf(...choices: readonly string[]): Rule {
  return (fields, name, fail) => {
    const value = fields[name];
    if (typeof value === 'string' && choices.includes(value)) return;
    const nearest = typeof value === 'string' ? findNearest(value, choices) : undefined;
    const hint = nearest === undefined ? '' : `. ${didYouMean(nearest)}`;
    fail(`"${name}" must be ${listChoices(choices)}, got ${formatValue(value)}${hint}`);
  };
}

export const until: Rule = (fields, name, fail) => {
  if (fields[name] === null) fail(`"${name}" can be null only for a "crash"`);
  const begin = integer(fields, 'at', fail);
  const end = integer(fields, name, fail);
  if (end <= begin) fail(`"${name}" must be greater than "at" (${begin}), got ${end}`);
};

const text: Rule = (fields, name, fail) => {
  const value = fields[name];
  if (typeof value !== 'string') fail(`"${name}" must be a string, got ${formatValue(value)}`);
};

export const nonNegative: Rule = inRange(0);
const positive = inRange(1);
const perMille = inRange(0, 1000);
const packet = optional(positive);

export const BASE_RULES: RulesByKind<BaseFaultKind> = {
  crash: { disk: oneOf('kept', 'wiped', 'unsynced-lost', 'torn'), until: nullable(until) },
  'crash-at-write': {
    until,
    write: positive,
    when: oneOf('before', 'torn', 'after'),
    down: nullable(positive),
  },
  pause: { until },
  slow: { until, factor: positive },
  clock: { until, offset: inRange(-Infinity), drift: inRange(-MAX_DRIFT, MAX_DRIFT) },
  cut: { until },
  loss: { until, perMille, packet, message: optional(text) },
  duplication: { until, perMille, packet, by: optional(nonNegative) },
  delay: { until, by: nonNegative, perMille, packet },
  reorder: { until, by: positive },
  hold: { until, message: optional(text) },
  'disk-full': { until },
  'disk-slow': { until, factor: positive },
  tie: { until, grain: inRange(1, MAX_GRAIN), prefer: oneOf('last', 'shuffled') },
};

/** Verbs that users try as kinds, mostly from fault scripts, and what to write instead. */
const VERBS = new Map([
  ['partition', 'Use "cut"'],
  ['repair', 'Set "until" on the "cut"'],
  ['release', 'Set "until" on the "hold"'],
  ['bounce', 'Use "crash" with an "until"'],
  ['restart', 'Set "until" on the "crash"'],
]);

/**
 * Validates a parsed JSON value and returns its faults, sorted by time.
 *
 * @throws LISPING_E_FAULTS_FILE with the index of the first invalid entry.
 */
export function parseSchedule<F extends FaultRecord>(json: unknown, schema: FaultSchema<F>): F[] {
  if (!Array.isArray(json)) throw invalid('A fault schedule must be a JSON array of objects');
  const entries: readonly unknown[] = json;
  const faults = entries.map((entry, index) =>
    parseEntry(entry, schema, (problem) => {
      throw invalid(`Invalid fault at index ${index}: ${problem}`);
    }),
  );
  return sortByTime(faults);
}

/** Returns the fields as a fault, or null if they are invalid. */
export function tryParseFault<F extends FaultRecord>(
  fields: Fields,
  schema: FaultSchema<F>,
): F | null {
  try {
    return parseSchedule([fields], schema)[0] ?? null;
  } catch {
    return null;
  }
}

function parseEntry<F extends FaultRecord>(entry: unknown, schema: FaultSchema<F>, fail: Fail): F {
  if (typeof entry !== 'object' || entry === null || Array.isArray(entry)) {
    return fail(`expected an object, got ${formatValue(entry)}`);
  }
  const fields: Fields = { ...entry };
  const kind: F['kind'] = parseKind(fields['kind'], Object.keys(schema.rules), fail);
  const rules = schema.rules[kind];
  const known = ['at', 'kind', 'target', ...Object.keys(rules)];
  for (const name of Object.keys(fields)) {
    if (known.includes(name)) continue;
    fail(`"${kind}" has no field ${quote(name)}. ${suggest(name, known, 'fields')}`);
  }
  nonNegative(fields, 'at', fail);
  const { target } = fields;
  if (typeof target !== 'string') return fail('"target" is missing or not a string');
  const targetProblem = schema.checkTarget(kind, target);
  if (targetProblem !== null) fail(targetProblem);
  for (const [name, rule] of Object.entries(rules)) rule(fields, name, fail);
  const fault = fields as unknown as F; // every field of this kind has been validated
  const problem = schema.check?.(fault) ?? null;
  return problem === null ? fault : fail(problem);
}

function parseKind(kind: unknown, kinds: readonly string[], fail: Fail): string {
  if (typeof kind !== 'string') return fail('"kind" is missing or not a string');
  if (kinds.includes(kind)) return kind;
  const fix = VERBS.get(kind) ?? suggest(kind, kinds, 'kinds');
  return fail(`unknown kind ${quote(kind)}. ${fix}`);
}

function invalid(message: string): LispingError {
  return new LispingError('LISPING_E_FAULTS_FILE', message);
}
