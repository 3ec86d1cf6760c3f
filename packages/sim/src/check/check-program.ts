// Checks a program on the calling thread. A dataset program is audited: it runs on its input while
// the calls of its functions are watched and repeated. A job or a pipeline runs many times on a
// sample, and the outputs are compared. Both then run in several ways on as much of the input as
// time allows.
import { withJobDirectory } from '@lisping/runtime/bundle/evaluate';
import { isLispingError, type CompiledProgram } from '@lisping/core';
import {
  hasSkipped,
  hintForMixedInput,
  LocalCopies,
  programOf,
  resolveInputs,
  versionsOf,
  type InputProgram,
  type ResolvedInputs,
  type TableVersions,
} from '@lisping/runtime/driver';
import {
  interceptSideEffects,
  jobEnvironment,
  NO_WATCHERS,
  printSynchronously,
  usedBytes,
} from '@lisping/runtime/host';
import { FileSystems, localFileSystem } from '@lisping/storage/io';
import { createGarbageLimiter } from '@lisping/runtime/local';
import { auditDataset } from './audit/audit.ts';
import { Budget, Meter } from './budget.ts';
import { requireEvidence } from './evidence.ts';
import { guardPartitionFilters, interceptExit } from './guard.ts';
import { checkJob } from './job/check-job.ts';
import { Overtime } from './overtime.ts';
import type { Check, CheckHost, CheckSettings } from './request.ts';
import type { CheckResult } from './result.ts';
import { failOnProvenBugs } from './verdict.ts';

/**
 * Evaluating the job file counts toward a limit by the clock, but leaves at least this share for
 * the tests.
 */
const SHARE_MIN = 1 / 4;

/**
 * The memory by which the thread may grow before a check frees the buffers of its finished tasks.
 * What the thread held before the check does not count, since it is mostly the caller's live data.
 */
const GARBAGE_BYTES = 96 * 2 ** 20;

/**
 * Checks a program. It yields to the event loop between tasks and properties.
 *
 * @throws `LISPING_E_USAGE` if there is no input or its paths have no records, the errors of
 * reading it, and `LISPING_E_PARAMETER` or `LISPING_E_SIDE_FILE` if the job asks for one that was
 * not passed.
 */
export async function checkProgram(
  compiled: CompiledProgram,
  settings: CheckSettings,
  given: Partial<CheckHost> = {},
): Promise<CheckResult> {
  const host: CheckHost = {
    locate: () => undefined,
    progress: () => {},
    watchers: NO_WATCHERS,
    ...given,
    fileSystems: given.fileSystems ?? new FileSystems(localFileSystem),
  };
  const patches = [printSynchronously(), interceptSideEffects(), interceptExit()];
  try {
    return await withJobDirectory(async (directory) => {
      const check = await prepare(compiled, settings, host, directory);
      const test = compiled.kind === 'dataset' ? auditDataset : checkJob;
      const { result, shortfall } = await test(check);
      const judged = explainMixedInput(failOnProvenBugs(result, settings), check);
      // A limit in rows is that of `sim`, whose verdict rests on its schedules.
      if (check.budget.meter.countsRows) return judged;
      return requireEvidence({ result: judged, shortfall }, check);
    });
  } catch (error) {
    throw isLispingError(error) ? error.with({ where: host.locate(error) }) : error;
  } finally {
    for (const release of patches.toReversed()) release();
  }
}

/** Says how to bind one file, if the program has failed on another file of its directory. */
function explainMixedInput(result: CheckResult, { optimizedInputs }: Check): CheckResult {
  const { error, properties } = result;
  const failed = properties.find(({ status }) => status === 'failed');
  if (error === undefined || failed?.name !== 'runs') return result;
  const hint = hintForMixedInput(error, optimizedInputs.mixed);
  return {
    ...result,
    error: { ...error, hint },
    properties: properties.map((each) => (each === failed ? { ...each, hint } : each)),
  };
}

async function prepare(
  compiled: CompiledProgram,
  settings: CheckSettings,
  host: CheckHost,
  directory: () => string,
): Promise<Check> {
  const { startedAt = Date.now(), run, warnings = [] } = settings;
  const program = programOf(
    guardPartitionFilters(compiled, settings.taskTimeoutMs),
    host.fileSystems,
  );
  const copies = new LocalCopies(host.fileSystems, directory);
  const find = async (
    planner: InputProgram,
    tableVersions?: TableVersions,
  ): Promise<ResolvedInputs> =>
    copies.ofInputs(await findInputs(planner, { ...settings, tableVersions }, host));
  const optimizedInputs = await find(program);
  const findPlainInputs = async (): Promise<ResolvedInputs> =>
    hasSkipped(optimizedInputs)
      ? await find({ ...program, filterPartitions: undefined }, versionsOf(optimizedInputs.tables))
      : optimizedInputs;
  const hasFiles = [...optimizedInputs.files.values()].some(({ length }) => length > 0);
  const request = {
    // If the program's filters have skipped every file, read the skipped files, so that the filters
    // are tested on rows.
    inputs: hasFiles ? optimizedInputs : await findPlainInputs(),
    // A check chooses its own splits and parts, and its caller applies `strict` to the whole
    // result.
    settings: { ...run, parts: null, splitBytes: null, strict: false },
    environment: jobEnvironment(run.env, {}),
    warnings,
  };
  const budget = new Budget(createMeter(settings, Date.now() - startedAt));
  return {
    ...host,
    compiled,
    program,
    settings,
    request,
    optimizedInputs,
    findPlainInputs,
    budget,
    overtime: new Overtime(budget.meter, host.progress),
    copies,
    directory,
    limitGarbage: createGarbageLimiter(usedBytes() + GARBAGE_BYTES),
  };
}

function findInputs(
  program: InputProgram,
  {
    inputs,
    run,
    tableVersions,
  }: CheckSettings & { readonly tableVersions: TableVersions | undefined },
  { fileSystems, progress }: CheckHost,
): Promise<ResolvedInputs> {
  const onNotice = (message: string): void => progress({ kind: 'notice', message });
  const request = { inputs, settings: run, tableVersions, command: 'check', onNotice };
  return resolveInputs(program, request, fileSystems);
}

function createMeter(settings: CheckSettings, spentMs: number): Meter {
  const { sample, limit } = settings;
  if (sample === 'all' || limit === undefined) return new Meter({ seconds: Infinity });
  if (!('seconds' in limit)) return new Meter(limit);
  return new Meter(limit, Math.min(spentMs, (1 - SHARE_MIN) * limit.seconds * 1000));
}
