// Runs the part of `check` that tests whether a program's output depends on how a cluster divides and repeats the work.
// Schedules cannot test that, because each schedule is compared with a sequential run on the same splits.
import {
  checkProgram,
  propertyWarnings,
  SIM_ROW_LIMIT,
  type CheckResult,
  type PropertyName,
} from '@lisping/check';
import { errorCode, mainPassesOf, passAt, type CompiledProgram } from '@lisping/core';
import type { Check } from '@lisping/sim';
import type { PreparedSimulation } from './prepare.ts';
import type { SimReply, SimRequest } from './messages.ts';
import { combineChecks } from './totals.ts';

const PROPERTIES: readonly PropertyName[] = [
  'combiner-types',
  'combiner',
  'fold',
  'splits',
  'value-order',
  'purity',
  'retry',
  'state',
];

/**
 * Call before the schedules. Returns a function that gives the result of the check, or throws its error.
 *
 * A program object is checked at once, because it cannot be evaluated again, and the schedules would hide its state. For
 * example, a filter that remembers the keys it has seen rejects every row after one run, and then seems pure.
 */
export async function preparePropertyCheck(
  request: SimRequest,
  prepared: PreparedSimulation,
  onProgress: () => void,
): Promise<() => Promise<CheckResult | null>> {
  const check = (): Promise<CheckResult | null> => checkProperties(request, prepared, onProgress);
  if (prepared.evaluateInstance !== undefined) return check;
  const result = check();
  await Promise.allSettled([result]);
  return () => result;
}

/** Returns null if there is nothing to check: for a replay, one pass cut out of its program, a built-in job or an empty input. */
async function checkProperties(
  request: SimRequest,
  prepared: PreparedSimulation,
  onProgress: () => void,
): Promise<CheckResult | null> {
  const { compiled, evaluateInstance, isBuiltIn, isAlone, fileSystems, locator } = prepared;
  if (isBuiltIn || isAlone || request.subject.kind === 'replay') return null;
  // A hand-written pass with several inputs exists only in Lisping's own tests, and `check` does not support it.
  if (compiled.passes.some(({ mappers, kind }) => mappers !== undefined && kind === 'job'))
    return null;
  const { seed, sample, settings } = request;
  onProgress();
  const scope = { limit: { rows: SIM_ROW_LIMIT }, only: PROPERTIES, allowsSideEffects: true };
  try {
    // Without `instantiate`, the schedules have changed the program's module-level variables, so evaluate it again.
    const needsReevaluation = compiled.instantiate === undefined && evaluateInstance !== undefined;
    return await checkProgram(
      needsReevaluation ? await evaluateInstance() : compiled,
      { ...scope, seed, sample, run: settings, inputs: prepared.wholeInput },
      {
        fileSystems,
        evaluateInstance,
        locate: (error) => locator?.find(error),
        progress: onProgress,
      },
    );
  } catch (error) {
    // The schedules have run with the same options, so this can only say that there are no records.
    if (errorCode(error) === 'LISPING_E_USAGE') return null;
    throw error;
  }
}

/** Adds the result of `check` to a reply. A failed property explains any failure of a schedule. */
export function withProperties(
  reply: SimReply,
  checked: CheckResult,
  program: CompiledProgram,
): SimReply {
  // The schedules have shown whether the program runs. So the property `runs` is listed only if it has failed. It is a
  // warning if the program threw on a sample, which may be the sample's fault.
  const errorOnSample = checked.properties.find(
    ({ name, status }) => name === 'runs' && status === 'warning',
  );
  const properties = checked.properties.filter(
    ({ name, status }) => name !== 'runs' || status === 'failed',
  );
  const passes = mainPassesOf(program);
  const checks = combineChecks(
    passes.map((job, index) => [
      job,
      properties
        .filter(({ pass, status }) => pass === index && status !== 'skipped')
        .map(({ name, message, status }): Check => ({
          name,
          title: message,
          ok: status !== 'failed',
        })),
    ]),
  );
  const warnings = properties.flatMap((property) => {
    const { name } = passAt(program, property.pass);
    // The properties of a dataset are about the whole program.
    const namesPass = program.kind === 'job' && passes.length > 1;
    const place = namesPass && { pass: { index: property.pass, name } };
    return propertyWarnings([property]).map((warning) => ({ ...warning, ...place }));
  });
  // Schedules on the whole input have enforced the expectations that the check has skipped.
  const skipped = checked.warnings.filter(
    ({ code }) => code === 'LISPING_W_EXPECTATION_SKIPPED' && reply.inputShare < 1,
  );
  const combined = {
    ...reply,
    properties,
    checked: {
      share: checked.sample.share,
      isWhole: checked.sample.isWhole,
      unreached: errorOnSample ? [] : checked.functions.filter(({ rows }) => rows === 0),
      ...(errorOnSample && { sampleError: errorOnSample.message }),
    },
    checks: [...checks, ...reply.checks],
    warnings: [...reply.warnings, ...warnings, ...skipped],
  };
  if (checked.verdict !== 'failed') return combined;
  const { failing: _, ...rest } = combined;
  return {
    ...rest,
    verdict: 'failed',
    error: checked.error ?? null,
    stack: '',
    outputs: undefined,
    checks: [...checks, ...reply.checks.filter(({ ok }) => ok)],
    // A program with state, such as a set of rows already seen, may write nothing on a rerun. The failure explains that.
    warnings: combined.warnings.filter(({ code }) => code !== 'LISPING_W_EMPTY_OUTPUT'),
  };
}
