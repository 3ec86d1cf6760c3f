// Implements `lisping explain`: evaluates a program, and describes its passes as plain data.
import { createSiteLocator, type SourceLocator } from '@lisping/runtime/bundle/evaluate';
import {
  isOptimized,
  errorAt,
  isLispingError,
  type OperatorRef,
  type PassOutline,
  type ProgramOutline,
  type SkipObstacle,
  type SourceRef,
} from '@lisping/core';
import {
  assertPartsApply,
  countPartitions,
  inputsOf,
  OutputSizer,
  SPREAD_REDUCES_MIN,
  reducesOf,
  resolveInputs,
  summarizeScan,
  withSettings,
  type ResolvedInputs,
  type SettingOptions,
  type TableScan,
  type WithSettings,
} from '@lisping/runtime/driver';
import { FileSystems } from '@lisping/storage/io';
import { JobEvaluator, type EvaluatedJob } from '@lisping/runtime/local';
import { connector, inSession, fileSystemSettings } from '../api/file-systems.ts';
import type { CommandIO } from '../lifecycle.ts';
import { success, type Outcome } from '../outcome.ts';
import {
  formatExplanation,
  type ExplainedObstacle,
  type ExplainedPass,
  type Explanation,
} from '../render/explain.ts';
import { visiblePass } from '../render/visible-pass.ts';
import { RUNNING_COPY } from '../running-copy.ts';
import { enterTimeZone } from './time-zone.ts';

interface ExplainOptions extends SettingOptions {
  readonly input: readonly string[];
  readonly nameNode?: string | undefined;
}

type Explain = WithSettings<ExplainOptions>;

export async function explainJob(
  path: string,
  given: ExplainOptions,
  io: CommandIO,
): Promise<Outcome> {
  const options = withSettings(given);
  enterTimeZone(options.settings.env);
  const { outline, locator, warnings, inputs } = await evaluateOutline(path, options, io);
  const { passes } = outline;
  const sizer = new OutputSizer({
    inputs: inputs ?? { files: new Map() },
    settings: options.settings,
  });
  const parts = predictParts(outline, sizer, inputs, options);
  const locateSite = createSiteLocator(locator);
  const explanation: Explanation = {
    job: outline.facts.name,
    inputs: inputs === null ? [] : explainInputs(outline, inputs, locator),
    passes: passes.map((pass) => ({
      ...explainPass(visiblePass(pass), parts.get(pass.index) ?? null, locateSite),
      mayBroadcast: mayBroadcast(outline, pass),
      maySpread: isOptimized(outline) && maySpread(pass, sizer, options),
    })),
    loops: passes.flatMap(({ index: last, loops = [] }) =>
      loops.map(({ site, ...loop }) => ({ ...loop, last, where: locateSite(site) })),
    ),
    warnings: [...warnings, ...outline.facts.warnings],
  };
  return success(explanation, formatExplanation(explanation, io.stdout));
}

function explainInputs(
  outline: ProgramOutline,
  inputs: ResolvedInputs,
  locator: SourceLocator,
): Explanation['inputs'] {
  return [...inputs.files].map(([name, files]) => {
    const scans = inputs.tables?.filter(({ input }) => input === name) ?? [];
    const byPath = countPartitions(name, files, inputs.skipped);
    const inTables = scans.reduce((sum, scan) => sum + (scan.partitions?.read ?? 0), 0);
    const partitions = { ...byPath, read: byPath.read + inTables };
    const unskipped = scans.find(
      (scan) => couldHaveSkipped(scan) && scan.files.length === files.length,
    );
    const readsAll = unskipped !== undefined || (partitions.read > 0 && partitions.skipped === 0);
    return {
      name,
      files: files.length,
      bytes: files.reduce((sum, { size }) => sum + size, 0),
      partitions,
      ...(scans.length > 0 && { tables: scans.map(summarizeScan) }),
      ...(readsAll && {
        obstacle: explainObstacle(
          outline,
          inputs.obstacles?.get(name) ?? unskipped?.obstacle,
          locator,
        ),
      }),
    };
  });
}

/** Says why the partitions of an input would be read, if none is skipped. */
function explainObstacle(
  program: ProgramOutline,
  obstacle: SkipObstacle | undefined,
  locator: SourceLocator,
): ExplainedObstacle {
  if (program.kind === 'job') return { cause: 'job' };
  if (!isOptimized(program)) return { cause: 'not-optimized' };
  if (obstacle === undefined || obstacle.cause === 'no-filter') return { cause: 'no-filter' };
  const { site, isRejected: _, ...found } = obstacle;
  return { ...found, where: locator.find(errorAt(site)) };
}

async function findInputs(
  { connect, locator }: EvaluatedJob,
  options: Explain,
  io: CommandIO,
): Promise<ResolvedInputs> {
  await using fileSystems = new FileSystems(
    connector(fileSystemSettings(options), io.progress.note),
  );
  const request = {
    ...options,
    command: 'explain',
    inputs: inputsOf(options.input),
    onNotice: io.progress.note,
  };
  try {
    return await inSession(options, () =>
      resolveInputs(connect(fileSystems), request, fileSystems),
    );
  } catch (error) {
    throw isLispingError(error) ? error.with({ where: locator.find(error) }) : error;
  }
}

/**
 * Returns the number of parts of each pass that writes an output, by its index. It is null if only
 * a run can tell.
 */
function predictParts(
  program: ProgramOutline,
  sizer: OutputSizer,
  inputs: ResolvedInputs | null,
  { settings }: Explain,
): Map<number, number | null> {
  const { reduces, parts } = settings;
  assertPartsApply(program, settings);
  const reduceTasks = reducesOf(program.passes, reduces);
  const predict = (pass: PassOutline): number | null => {
    const isSized = pass.reduces === null && pass.independentOfSplits;
    if (parts !== null && (isSized || !pass.hasReduce)) return parts;
    // Without reduce tasks, as in a broadcast join, the number of parts depends on the input's
    // splits.
    if (reduceTasks[pass.index] === 0 || mayBroadcast(program, pass)) return null;
    if (!isSized) return reduceTasks[pass.index] ?? null;
    if (inputs === null) return reduces;
    const estimate = sizer.partsOf(pass);
    return estimate === 1 || reduces !== null ? estimate : null;
  };
  const predicted = new Map<number, number | null>();
  for (const pass of program.passes) {
    if (pass.destination.kind === 'output') predicted.set(pass.index, predict(pass));
    else sizer.notePass(pass, undefined);
  }
  return predicted;
}

function mayBroadcast(program: ProgramOutline, { join }: PassOutline): boolean {
  return join !== undefined && isOptimized(program);
}

/** Only a run finds the hot keys, and only a run knows the tasks of an intermediate pass. */
function maySpread(pass: PassOutline, sizer: OutputSizer, { settings }: Explain): boolean {
  const reduces = pass.destination.kind === 'output' ? sizer.partsOf(pass) : settings.reduces;
  return pass.sample?.role === 'join-sample' && (reduces ?? 0) >= SPREAD_REDUCES_MIN;
}

function explainPass(
  pass: PassOutline,
  parts: number | null,
  locateSite: (site: string) => SourceRef | undefined,
): Omit<ExplainedPass, 'mayBroadcast' | 'maySpread'> {
  const { index, name, inputs, destination, operators, sideFiles } = pass;
  const located = ({ text, side, site, needsAllColumns: cause }: OperatorRef) => ({
    text,
    side,
    where: locateSite(site),
    needsAllColumns: cause && { text: cause.text, where: locateSite(cause.site) },
  });
  const mapping = [{ text: 'map' }, ...(pass.hasCombine ? [{ text: 'combine' }] : [])];
  const reducing = pass.hasReduce ? [{ text: 'reduce' }] : [];
  return {
    index,
    name,
    inputs: inputs.map(({ origin }, at) => ({
      ...origin,
      operators: operators ? (operators.inputs[at] ?? []).map(located) : mapping,
    })),
    sideInputs: Object.values(sideFiles),
    reduce: operators?.reduce.map(located) ?? reducing,
    maySample: pass.sample?.role === 'sample',
    output:
      destination.kind === 'output'
        ? { directory: destination.directory, format: operators?.format ?? null, parts }
        : null,
  };
}

async function evaluateOutline(
  path: string,
  options: Explain,
  io: CommandIO,
): Promise<EvaluatedJob & { readonly inputs: ResolvedInputs | null }> {
  await using evaluator = new JobEvaluator();
  const job = await evaluator.evaluate(path, RUNNING_COPY, {
    ...options,
    jobOutput: io.jobOutput,
  });
  return {
    ...job,
    inputs: options.input.length === 0 ? null : await findInputs(job, options, io),
  };
}

/**
 * Returns true if a table has files or partitions that a filter can skip, and all of them are read.
 */
function couldHaveSkipped({ table, files, skippedFiles, partitions }: TableScan): boolean {
  if (table.kind === 'Hive') return partitions?.skipped.length === 0;
  return files.length > 1 && skippedFiles === 0;
}
