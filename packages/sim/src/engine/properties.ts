// Runs the part of `check` that tests whether a program's output depends on how a cluster divides
// and repeats the work. Schedules cannot test that, because each schedule is compared with a
// sequential run on the same splits.
import {
  checkProgram,
  propertyWarnings,
  SIM_ROW_LIMITS,
  type CheckResult,
  type PropertyName,
} from '@lisping/sim/check';
import { mainPassesOf, passAt, type CompiledProgram } from '@lisping/core';
import { nullOnErrorCode } from '@lisping/storage/io';
import { withoutEvaluationConditions } from '@lisping/runtime/host';
import { DEFAULT_TASK_TIMEOUT_MS, type Check } from '@lisping/sim';
import type { PreparedSimulation } from './prepare.ts';
import type { SimReply, SimRequest } from './messages.ts';
import { combineChecks } from './totals.ts';

/**
 * For each property of `check`, why `sim` leaves it out, or null if `sim` tests it. The guide shows
 * this table.
 */
export const OMISSIONS: Readonly<Record<PropertyName, string | null>> = {
  columns: null,
  program: null,
  runs: null,
  purity: null,
  retry: null,
  state: null,
  'side-effects': null,
  fold: null,
  combiner: null,
  'combiner-types': null,
  splits: null,
  partition: null,
  'value-order': null,
  types: '`sim` only [stops at mistakes](testing.md#types), as `run` does.',
  environment:
    'Faults do not change environment variables. For a job file, `sim` warns as `run` does.',
  optimizer: 'It tests Lisping, and not the program.',
  'unusual-records': 'It tests records that the input does not have.',
  'key-equality': 'It is a heuristic, and only warns.',
  'string-order': 'It is a heuristic, and only warns.',
  'group-memory': 'It is a heuristic, and only warns.',
};

const PROPERTIES = (Object.keys(OMISSIONS) as PropertyName[]) // the type of the table's keys
  .filter((name) => OMISSIONS[name] === null);

/**
 * The task timeout for a program that is already known to hang, so that a test waits for the full
 * timeout only once.
 */
const KNOWN_HANG_TIMEOUT_MS = 500;

/** The check of a simulation's properties. */
interface PropertyCheck {
  /** The task timeout for the schedules. */
  readonly taskTimeoutMs: number | undefined;
  /**
   * Call after the schedules. Returns null if the check adds nothing to their reply, and throws the
   * check's error.
   */
  readonly finish: (reply: SimReply) => Promise<CheckResult | null>;
}

/**
 * Call before the schedules.
 *
 * A program object is checked at once, because it cannot be evaluated again, and the schedules
 * would hide its state. For example, a filter that remembers the keys it has seen rejects every row
 * after one run, and then seems pure.
 */
export async function preparePropertyCheck(
  request: SimRequest,
  prepared: PreparedSimulation,
  onProgress: () => void,
): Promise<PropertyCheck> {
  const check = (): Promise<CheckResult | null> => checkProperties(request, prepared, onProgress);
  const started = prepared.evaluateInstance === undefined ? check() : undefined;
  const early = await started?.catch(() => null);
  if (early?.error?.code === 'LISPING_E_TASK_STUCK')
    return { taskTimeoutMs: KNOWN_HANG_TIMEOUT_MS, finish: async () => early };
  return {
    taskTimeoutMs: request.taskTimeoutMs,
    async finish({ verdict, error }) {
      // `check` would stop at the same error of the job.
      const hasJobFailed = verdict !== 'passed' && error !== null;
      return hasJobFailed ? null : await (started ?? check());
    },
  };
}

/**
 * Adds the place of the function to the failure of a dataset that hangs. Only the audit knows which
 * function is running.
 */
export async function locateHang(
  reply: SimReply,
  request: SimRequest,
  prepared: PreparedSimulation,
): Promise<SimReply> {
  const { error } = reply;
  if (error?.code !== 'LISPING_E_TASK_STUCK' || error.where || prepared.compiled.kind !== 'dataset')
    return reply;
  const hurried = { ...request, taskTimeoutMs: KNOWN_HANG_TIMEOUT_MS };
  const audited = (await checkProperties(hurried, prepared, () => {}))?.error;
  if (audited?.code !== error.code || audited.where === undefined) return reply;
  return { ...reply, error: { ...error, where: audited.where } };
}

/**
 * Returns null if there is nothing to check: for a replay, one pass cut out of its program, a
 * built-in job or an empty input.
 */
async function checkProperties(
  request: SimRequest,
  prepared: PreparedSimulation,
  onProgress: () => void,
): Promise<CheckResult | null> {
  const { compiled, evaluateInstance, isBuiltIn, isAlone, fileSystems, locator } = prepared;
  if (isBuiltIn || isAlone || request.subject.kind === 'replay') return null;
  // A hand-written pass with several inputs exists only in Lisping's own tests, and `check` does
  // not support it.
  if (compiled.passes.some(({ mappers, kind }) => mappers !== undefined && kind === 'job'))
    return null;
  const { seed, sample, settings, caller, taskTimeoutMs = DEFAULT_TASK_TIMEOUT_MS } = request;
  onProgress();
  const scope = { limit: { rows: SIM_ROW_LIMITS[compiled.kind] }, only: PROPERTIES, taskTimeoutMs };
  const check = async (): Promise<CheckResult> => {
    // Without `instantiate`, the schedules have changed the program's module-level variables, so
    // evaluate it again.
    const needsReevaluation = compiled.instantiate === undefined && evaluateInstance !== undefined;
    return await checkProgram(
      needsReevaluation ? await evaluateInstance() : compiled,
      { ...scope, seed, sample, caller, run: settings, inputs: prepared.wholeInput },
      {
        fileSystems,
        evaluateInstance,
        locate: (error) => locator?.find(error),
        progress: onProgress,
      },
    );
  };
  // The schedules have run with the same options, so a usage error can only say that there are no
  // records.
  return await nullOnErrorCode(withoutEvaluationConditions(check), 'LISPING_E_USAGE');
}

/** Adds the result of `check` to a reply. A failed property explains any failure of a schedule. */
export function withProperties(
  reply: SimReply,
  checked: CheckResult,
  program: CompiledProgram,
): SimReply {
  // The schedules have shown whether the program runs. So the property `runs` is listed only if it
  // has failed. It is a warning if the program threw on a sample, which may be the sample's fault.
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
  const isRestated = properties.some(({ name }) => name === 'columns' || name === 'program');
  const ofSchedules = reply.warnings.filter(({ isCertain }) => !(isCertain && isRestated));
  const combined = {
    ...reply,
    properties,
    checked: {
      share: checked.sample.share,
      isWhole: checked.sample.isWhole,
      ...(checked.sample.compared && { compared: checked.sample.compared }),
      unreached: errorOnSample ? [] : checked.functions.filter(({ rows }) => rows === 0),
      ...(errorOnSample && { sampleError: errorOnSample.message }),
    },
    checks: [...checks, ...reply.checks],
    warnings: [...ofSchedules, ...warnings, ...skipped],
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
    // A program with state, such as a set of rows already seen, may write nothing on a rerun. The
    // failure explains that.
    warnings: combined.warnings.filter(({ code }) => code !== 'LISPING_W_EMPTY_OUTPUT'),
  };
}
