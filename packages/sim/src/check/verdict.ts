// Turns the results of properties into the verdict, the error and the warnings that the commands,
// their functions and the matchers all report.
import {
  createWarning,
  describeLine,
  isAllowed,
  LispingError,
  nameVariant,
  type RecordRef,
  type Warning,
  type WarningCode,
} from '@lisping/core';
import type { ResolvedInputs } from '@lisping/runtime/driver';
import type { CheckSettings } from './request.ts';
import type { CheckResult, PropertyResult } from './result.ts';

export function verdictOf(
  properties: readonly PropertyResult[],
  error: LispingError | undefined,
): CheckResult['verdict'] {
  if (properties.some(({ status }) => status === 'failed')) return 'failed';
  return error === undefined ? 'passed' : 'inconclusive';
}

/**
 * Fails a result that has a warning which proves a bug, unless the user has allowed its code.
 *
 * For example, a job that gives other rows for other splits is wrong, unless it means to draw a
 * random sample. Only the user knows which is the case. If a property has already failed, such a
 * warning is often a consequence, so it stays a warning until that failure is fixed.
 */
export function failOnProvenBugs(result: CheckResult, settings: CheckSettings): CheckResult {
  if (result.verdict === 'failed') return result;
  const { allow } = settings.run;
  // A property that no row has is a typo only if the check has read every row, as a run does.
  const isProven = ({ isCertain, variant }: Warning): boolean =>
    isCertain === true || (variant === 'typo' && result.sample.isWhole);
  const ofProgram = result.warnings.filter((each) => isProven(each) && !isAllowed(each, allow));
  const properties = [
    ...ofProgram.map((each) => failUnlessAllowed(toProperty(each), settings, nameVariant(each))),
    ...result.properties.map((property) => failUnlessAllowed(property, settings)),
  ];
  const failed = properties.find(({ status }) => status === 'failed');
  if (failed === undefined) return result;

  // A finding that has become a failure is no longer listed among the warnings.
  const nowFailed = result.properties.filter((each) => !properties.includes(each));
  const replaced = [...ofProgram, ...propertyWarnings(nowFailed)];
  return toFailedResult({ ...result, properties }, failed, replaced);
}

/**
 * Returns true if a result passes even after the warnings that prove a bug have become failures.
 */
export function hasPassed(result: CheckResult, settings: CheckSettings): boolean {
  return failOnProvenBugs(result, settings).verdict === 'passed';
}

/**
 * Turns a result into a failure of the property `failed`, and removes the `replaced` warnings.
 */
export function toFailedResult(
  result: CheckResult,
  failed: PropertyResult,
  replaced: readonly Warning[],
): CheckResult {
  const warnings = result.warnings.filter((warning) =>
    replaced.every(({ message }) => message !== warning.message),
  );
  const isPipeline = result.kind === 'job' && result.passes.length > 1;
  const pass = isPipeline ? result.passes[failed.pass] : undefined;
  const error = propertyError(failed).with({
    pass: pass && { index: pass.index, name: pass.name },
  });
  return { ...result, verdict: 'failed', warnings, error: error.toJSON() };
}

/** Restates a warning that proves a mistake in the program, such as a misspelled column. */
function toProperty({ code, message, hint }: Warning): PropertyResult {
  const found = { pass: 0, status: 'warning', message, hint, warningCode: code } as const;
  return code === 'LISPING_W_MISSING_COLUMN'
    ? { ...found, name: 'columns', failsAs: 'LISPING_E_MISSING_COLUMN' }
    : { ...found, name: 'program', failsAs: 'LISPING_E_STOPPED' };
}

function failUnlessAllowed(
  property: PropertyResult,
  { run, caller }: CheckSettings,
  allowance: string = warningCodeOf(property),
): PropertyResult {
  const { failsAs, ...rest } = property;
  if (failsAs === undefined || run.allow.some((each) => each === allowance)) return property;
  const option = caller === 'command' ? `--allow ${allowance}` : `allow: ['${allowance}']`;
  const hint = `${property.hint}\nIf this is intended, pass \`${option}\`.`;
  return { ...rest, status: 'failed', code: failsAs, hint };
}

function warningCodeOf({ name, warningCode }: PropertyResult): WarningCode {
  return warningCode ?? (name === 'group-memory' ? 'LISPING_W_GROUP_MEMORY' : 'LISPING_W_PROPERTY');
}

/** Returns one warning for each property whose status is `warning`. */
export function propertyWarnings(properties: readonly PropertyResult[]): Warning[] {
  return properties
    .filter(({ status }) => status === 'warning')
    .map((property) => {
      const { name, message, hint, where } = property;
      const place = where ? ` (${describeLine(where)})` : '';
      return createWarning(warningCodeOf(property), `${name}: ${message}${place}`, hint);
    });
}

/**
 * Adds to the result of a repeated test the warnings that only an earlier one has. The watchers
 * warn just once about a file or a module that a cluster would lack, if the job file uses it while
 * it is loaded.
 */
export function withEarlierWarnings(result: CheckResult, earlier: readonly Warning[]): CheckResult {
  const missed = earlier.filter(
    ({ code, message }) =>
      code === 'LISPING_W_UNBUNDLED' && result.warnings.every((each) => each.message !== message),
  );
  return { ...result, warnings: [...missed, ...result.warnings] };
}

/**
 * Returns whether the caller has given all data in memory. A path without records is probably
 * mistyped, but an empty array is one of the cases that a property test generates.
 */
export function hasOnlyDataInMemory({ bound }: ResolvedInputs): boolean {
  return [...bound.values()]
    .flat()
    .every((source) => typeof source === 'object' && 'bytes' in source);
}

export function noRecordsError(
  job: string,
  { hasSource }: { readonly hasSource: boolean },
): LispingError {
  const message = `Nothing was tested: the ${hasSource ? 'source' : 'input'} of job "${job}" has no records`;
  const hint = hasSource ? 'Return some records from `source`.' : 'Check the --input paths.';
  return new LispingError('LISPING_E_USAGE', message, { hint });
}

/**
 * Returns the error of an inconclusive check. `stopped` is the warning that the job has thrown on
 * partial input.
 */
export function inconclusiveError(stopped: PropertyResult): LispingError {
  const message = `The check stopped at an error that may come from reading only a part of the input: ${stopped.message}`;
  const { hint: _, ...rest } = stopped;
  return propertyError({ ...rest, code: 'LISPING_E_INCONCLUSIVE', message });
}

/** Returns the error of a property whose status is `failed`. */
export function propertyError(failed: PropertyResult): LispingError {
  const { code = 'LISPING_E_NONDETERMINISTIC', message, hint, where, counterexample } = failed;
  const only = counterexample?.records.length === 1 ? counterexample.records[0] : undefined;
  const record: RecordRef | undefined = only && {
    kind: 'record',
    input: only.file,
    offset: only.offset,
    text: only.text,
  };
  return new LispingError(code, message, { hint, where, record });
}
