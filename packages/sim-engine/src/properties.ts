// Calls `check` for the properties that say that a program has one output, however a cluster divides
// and repeats the work. No schedule can test them, since it is compared with a run on the same splits.
import {
  checkProgram,
  propertyWarnings,
  SIM_ROW_LIMIT,
  type CheckResult,
  type PropertyName,
} from '@lisping/check';
import { errorCode, mainPassesOf, passAt, type CompiledProgram } from '@lisping/core';
import type { Check } from '@lisping/sim';
import type { LoadedSimulation } from './load.ts';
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

/** Returns null if there is nothing to check: in a replay, a single pass, a built-in job or an empty input. */
export async function checkProperties(
  request: SimRequest,
  loaded: LoadedSimulation,
  onProgress: () => void,
): Promise<CheckResult | null> {
  const { compiled, loadInstance, isBuiltIn, isAlone, fileSystems, locator } = loaded;
  if (isBuiltIn || isAlone || request.subject.kind === 'replay') return null;
  // `check` knows the public kinds of program, of which only datasets have passes with several inputs.
  if (compiled.passes.some(({ mappers, kind }) => mappers !== undefined && kind === 'job'))
    return null;
  const { seed, sample, settings } = request;
  onProgress();
  const scope = { limit: { rows: SIM_ROW_LIMIT }, only: PROPERTIES, allowsSideEffects: true };
  try {
    // The schedules have used the module-level variables of a program that cannot be instantiated.
    const isUsed = compiled.instantiate === undefined && loadInstance !== undefined;
    return await checkProgram(
      isUsed ? await loadInstance() : compiled,
      { ...scope, seed, sample, run: settings, inputs: loaded.wholeInput },
      { fileSystems, loadInstance, locate: (error) => locator?.find(error), progress: onProgress },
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
  // The schedules have tested `runs` too. It only warns of an error that a sample may have caused.
  const stopped = checked.properties.find(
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
  const tested = {
    ...reply,
    properties,
    checked: {
      share: checked.sample.share,
      isWhole: checked.sample.isWhole,
      unreached: stopped ? [] : checked.functions.filter(({ rows }) => rows === 0),
      ...(stopped && { sampleError: stopped.message }),
    },
    checks: [...checks, ...reply.checks],
    warnings: [...reply.warnings, ...warnings, ...skipped],
  };
  if (checked.verdict !== 'failed') return tested;
  const { failing: _, ...rest } = tested;
  return {
    ...rest,
    verdict: 'failed',
    error: checked.error ?? null,
    stack: '',
    outputs: undefined,
    checks: [...checks, ...reply.checks.filter(({ ok }) => ok)],
    // State that earlier runs have left can empty the output.
    warnings: tested.warnings.filter(({ code }) => code !== 'LISPING_W_EMPTY_OUTPUT'),
  };
}
