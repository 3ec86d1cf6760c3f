// The simulator as an engine. It runs the schedules of each pass that the driver plans, and sums the
// results.
import { propertyWarnings, type PropertyResult } from '@lisping/check';
import { BLOCK_BYTES_DEFAULT, type AnyJob, type InputBytes } from '@lisping/core';
import {
  isSource,
  LocalCopies,
  pathsOf,
  runPasses,
  type Engine,
  type PassOutput,
  type RunRequest,
  type RunSummary,
} from '@lisping/driver';
import type { FileRef } from '@lisping/io';
import { simulate, type Check, type SimulationOptions, type SimulationResult } from '@lisping/sim';
import { contentHash } from './files/content-hash.ts';
import { SIDE_FILE_PREFIX } from './inputs.ts';
import { failedProperty, withProperties, type TestedPass } from './job-properties.ts';
import type { LoadedSimulation } from './load.ts';
import { withoutPool, type WithPool } from './pool/pool.ts';

/** A simulated task has no limit. The driver chooses its broadcasts as for a typical real one. */
const TASK_MEMORY_BYTES = 256 * 2 ** 20;

/** The simulator's options that all passes share, the driver's, and the sources of the others. */
interface PassesOptions
  extends
    Pick<RunRequest, 'environment' | 'strict' | 'warnings'>,
    Omit<
      SimulationOptions,
      | 'job'
      | 'jobName'
      | 'inputs'
      | 'reduces'
      | 'splitBytes'
      | 'splits'
      | 'files'
      | 'makespan'
      | 'trace'
      | 'faults'
      | 'knobs'
    > {
  readonly faultsOf: (pass: number) => SimulationOptions['faults'];
  readonly knobsOf: (pass: number) => NonNullable<SimulationOptions['knobs']>;
  readonly traceOf: TraceOfPass;
  /** The fault-free makespan of each pass, if it is known. */
  readonly makespans: readonly number[];
  /** Returns a local directory for side files, which must outlive the result. */
  readonly directory: () => string;
  /** [default: one thread] */
  readonly withPool?: WithPool;
  /** Tests the job's own properties on the input of a pass. [default: none] */
  readonly propertiesOf?: (options: SimulationOptions, pass: number, round?: number) => TestedPass;
}

/** Returns the trace listener for a pass (counted from 0 as they run), or `null` to skip tracing. */
export type TraceOfPass = (pass: number) => SimulationOptions['trace'] | null;

export interface PassesResult {
  /** One result per pass that ran. A pipeline stops at the first pass that fails. */
  readonly results: readonly SimulationResult[];
  /** The sum of `results`. */
  readonly total: SimulationResult;
  /** The properties of all passes. */
  readonly properties: readonly PropertyResult[];
  /** The sample of the first pass whose properties were not tested on its whole input. */
  readonly sample?: TestedPass['sample'];
  /** The options of each pass. */
  readonly passOptions: readonly SimulationOptions[];
  readonly summary: Pick<RunSummary, 'passes' | 'counters' | 'warnings'>;
  /** Null unless every pass has passed and produced output. */
  readonly outputs: readonly PassOutput[] | null;
}

/** Whether any schedule produced output. Canceled and failed jobs produce none. */
function hasOutput({ schedules, cancelled, failedJobs }: SimulationResult): boolean {
  return cancelled + failedJobs < schedules;
}

/** Simulates the passes in order, until one fails or produces no output. */
export async function simulatePasses(
  loaded: LoadedSimulation,
  {
    faultsOf,
    knobsOf,
    traceOf,
    makespans,
    directory,
    withPool = withoutPool,
    propertiesOf,
    environment,
    strict,
    warnings,
    ...shared
  }: PassesOptions,
): Promise<PassesResult> {
  const { jobs, program, fileSystems, reduces, splitBytes, locator } = loaded;
  const results: SimulationResult[] = [];
  const passOptions: SimulationOptions[] = [];
  const properties: PropertyResult[] = [];
  let sample: TestedPass['sample'];
  const copies = new LocalCopies(fileSystems, directory);
  const contents = new Map<string, Omit<InputBytes, 'path'>>();
  /** The driver plans with the size that a compressed file has on disk. */
  const store = ({ path, basePath, bytes, compressedSize }: InputBytes): FileRef => {
    const file = fileSystems.memory.add(path, bytes);
    contents.set(file.location, { bytes, ...(compressedSize !== undefined && { compressedSize }) });
    return { ...file, ...(basePath && { basePath }), size: compressedSize ?? file.size };
  };
  const files = new Map<string, FileRef[]>();
  const ofPasses: Record<string, FileRef> = {};
  for (const { name, blockSize, ...input } of loaded.inputs) {
    const file = { ...store(input), ...(blockSize !== undefined && { blockSize }) };
    if (name.startsWith(SIDE_FILE_PREFIX)) ofPasses[name.slice(SIDE_FILE_PREFIX.length)] = file;
    else
      files
        .set(name, files.get(name) ?? [])
        .get(name)!
        .push(file);
  }
  const sideFiles = Object.fromEntries(
    Object.entries(loaded.sideFiles).map(([name, { file }]) => [name, file]),
  );

  const runPass: Engine['runPass'] = async (plan) => {
    const pass = plan.step;
    const job = jobs[plan.index]!;
    const hasSeveral = plan.inputs.length > 1;
    const inputs = plan.files
      .filter((file) => hasSeveral || !isSource(file))
      .map(({ path, basePath, location, input }) => ({
        path,
        basePath,
        bytes: new Uint8Array(0),
        ...contents.get(location),
        ...(hasSeveral && { input }),
      }));
    const makespan = makespans[pass];
    const trace = traceOf(pass) ?? null;
    const options = {
      ...shared,
      parameters: plan.parameters,
      faults: faultsOf(pass),
      knobs: knobsOf(pass),
      job,
      jobName: job.name,
      inputs,
      splits: plan.splits,
      splitBytes: plan.splitBytes ?? plan.files[0]?.blockSize ?? BLOCK_BYTES_DEFAULT,
      reduces: plan.reduces,
      files: pathsOf(await copies.ofSideFiles({ ...plan.sideFiles, ...ofPasses })),
      ...(makespan === undefined ? {} : { makespan }),
      ...(trace === null ? {} : { trace }),
    };
    passOptions.push(options);
    let tested: TestedPass = { properties: [] };
    // The first schedule shows that the job runs. The others are pointless if a property fails.
    const onSchedule = (done: number, hasFailed: boolean): boolean => {
      if (done === 1 && !hasFailed && propertiesOf)
        tested = propertiesOf(options, plan.index, plan.pass?.round);
      return (
        failedProperty(tested.properties) === undefined &&
        (shared.onSchedule?.(done, hasFailed) ?? true)
      );
    };
    const simulated = withPool(plan.index, options, (pool) =>
      simulate({ ...options, onSchedule }, pool),
    );
    const result = withProperties(simulated, tested.properties);
    properties.push(...tested.properties);
    sample ??= tested.sample;
    results.push(
      result.error && plan.pass
        ? { ...result, error: result.error.with({ pass: plan.pass }) }
        : result,
    );
    const locate = (read: Error) => locator?.find(read);
    const { reportReads, reportUnbundled } = loaded.watchers;
    const goesOn = result.verdict === 'passed' && hasOutput(result);
    return {
      parts: goesOn
        ? result.output.parts.map(({ bytes }) => ({ file: store({ path: '', bytes }) }))
        : null,
      counters: reportUnbundled(reportReads(result.counters, locate), locate, options.files),
      warnings: propertyWarnings(tested.properties),
    };
  };

  const inputs = { bound: new Map(), files, sideFiles };
  const { parameters } = shared;
  const outcome = await runPasses(
    program,
    { environment, strict, warnings, inputs, reduces, parts: loaded.parts, splitBytes, parameters },
    { runPass, taskMemoryBytes: TASK_MEMORY_BYTES },
  );
  return {
    ...outcome,
    results,
    total: sumResults(
      results,
      passOptions.map(({ job }) => job),
    ),
    properties,
    sample,
    passOptions,
  };
}

function sumResults(
  results: readonly SimulationResult[],
  jobs: readonly AnyJob[],
): SimulationResult {
  const last = results.at(-1);
  if (last === undefined) throw new Error('A pipeline must have at least one pass');
  if (results.length === 1) return last;
  return {
    ...last,
    events: sum(results, (result) => result.events),
    simulatedMicroseconds: sum(results, (result) => result.simulatedMicroseconds),
    faults: sumCounts(results.map((result) => result.faults)),
    ineffectiveFaults: sum(results, (result) => result.ineffectiveFaults),
    forcedRestarts: sum(results, (result) => result.forcedRestarts),
    cancelled: sum(results, (result) => result.cancelled),
    failedJobs: sum(results, (result) => result.failedJobs),
    tasks: { map: sumTasks(results, 'map'), reduce: sumTasks(results, 'reduce') },
    traceHash: hashOfHashes(results.map((result) => result.traceHash)),
    checks: jobs.some(({ links }) => links?.program)
      ? mergeChecks(results)
      : results.flatMap((result, pass) =>
          result.checks.map((check) => ({
            ...check,
            title: `${jobs[pass]?.name ?? ''}: ${check.title}`,
          })),
        ),
  };
}

/** A dataset has many passes, so each check is listed once, with its worst result. */
function mergeChecks(results: readonly SimulationResult[]): Check[] {
  const merged = new Map<string, Check>();
  for (const check of results.flatMap(({ checks }) => checks)) {
    const known = merged.get(check.name);
    if (known === undefined || known.skipped === true || !check.ok) merged.set(check.name, check);
  }
  return [...merged.values()];
}

function sumTasks(
  results: readonly SimulationResult[],
  kind: 'map' | 'reduce',
): SimulationResult['tasks']['map'] {
  return {
    total: sum(results, (result) => result.tasks[kind].total),
    attempts: sum(results, (result) => result.tasks[kind].attempts),
    lost: sum(results, (result) => result.tasks[kind].lost),
  };
}

function sumCounts(all: readonly Readonly<Record<string, number>>[]): Record<string, number> {
  const totals: Record<string, number> = {};
  for (const counts of all) {
    for (const [kind, count] of Object.entries(counts)) totals[kind] = (totals[kind] ?? 0) + count;
  }
  return totals;
}

function sum<T>(items: readonly T[], of: (item: T) => number): number {
  return items.reduce((total, item) => total + of(item), 0);
}

function hashOfHashes(hashes: readonly string[]): string {
  return contentHash(hashes.join(''));
}
