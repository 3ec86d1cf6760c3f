// Plans a pass, which is one MapReduce job of a program. The compiler's outline of a pass says, for
// example, "read `sales`, and group it by shop". The plan adds what depends on this run: the files
// of `sales`, their splits, the number of reduce tasks, and the parameters and side files of the
// tasks.
import {
  assert,
  LispingError,
  sideFileOfPart,
  SOURCE_FILE,
  withInstructions,
  type InputOutline,
  type KeySample,
  type PassOutline,
} from '@lisping/core';
import type { FileRef } from '@lisping/storage/io';
import type { Engine, PassPlan } from '../engine.ts';
import { inputFilesOf, type ReadRequest, type ResolvedInputs } from '../inputs/inputs.ts';
import type { OutputPlan } from '../output/output-target.ts';
import type { Sampling } from './joins/hot-keys.ts';
import { planProbes } from './joins/probes.ts';
import type { PassCursor } from './pass-cursor.ts';
import type { Program } from '../program.ts';
import type { RunSettings } from '../settings.ts';
import { reducesFor, type OutputSizer } from './sizes.ts';
import {
  bytesOf,
  planFileGroups,
  planMapTasks,
  planWholeFiles,
  usefulSlots,
  type Capacity,
  type MapTasks,
  type RemoteCsvInputs,
} from './splits.ts';

/** What the user asked for. It is the same for all passes. */
export interface PlanRequest extends Pick<PassPlan, 'environment' | 'limit'> {
  readonly settings: RunSettings;
  readonly inputs: ResolvedInputs;
  /** Absent if the run commits nothing, as in the simulator. */
  readonly output?: OutputPlan | undefined;
  /**
   * True if the user gets the whole output, so that a stop fails the run. A test or a preview sees
   * only some rows, and reports a stop like any other warning.
   */
  readonly publishes?: boolean | undefined;
  /** True if the caller gets the output as pairs, and not as files. */
  readonly returnsPairs?: boolean | undefined;
}

/**
 * A placeholder file that gives one map task to a job whose `source` generates its records. It is
 * never opened.
 */
const SOURCE: FileRef = { path: SOURCE_FILE, location: '', size: 0, version: '' };

/** Returns true if a file of a plan is the placeholder for a `source`. */
export function isSource({ location }: FileRef): boolean {
  return location === SOURCE.location;
}

/**
 * Returns the number of reduce tasks of each pass. `wanted` is the value of `--reduces`, which
 * applies only to passes that do not set `reduces`.
 *
 * @throws `LISPING_E_USAGE` if `wanted` is positive for a single map-only job, or is 0 for a pass
 * of a dataset that does not set `reduces`.
 */
export function reducesOf(passes: readonly PassOutline[], wanted: number | null): number[] {
  return passes.map((pass) => reducesOfPass(pass, passes, wanted, 1));
}

/**
 * `sized` is the default for a pass of a dataset (`independentOfSplits`), derived from the size of
 * the data.
 */
function reducesOfPass(
  { name, reduces, hasReduce, independentOfSplits }: PassOutline,
  passes: readonly PassOutline[],
  wanted: number | null,
  sized: number,
): number {
  const isSingleMapOnlyJob = passes.length === 1 && !independentOfSplits && !hasReduce;
  if (reduces !== null && !isSingleMapOnlyJob) return reduces;
  if (independentOfSplits && wanted === 0)
    throw new LispingError(
      'LISPING_E_USAGE',
      `Cannot use --reduces 0: "${name}" needs a reduce task`,
      { hint: 'Remove `--reduces`.' },
    );
  if (hasReduce) return wanted ?? (independentOfSplits ? sized : 1);
  if (wanted === null || wanted === 0) return 0;
  const message = `Cannot use --reduces ${wanted}: job "${name}" has no reduce() function`;
  const hint = 'Remove `--reduces`, or add a reduce() function to the job.';
  throw new LispingError('LISPING_E_USAGE', message, { hint });
}

/**
 * Returns the files of an input of a pass. The input must be active, that is, belong to the chosen
 * join strategies.
 */
export function filesOf(
  { origin }: InputOutline,
  cursor: PassCursor,
  request: ReadRequest,
): readonly FileRef[] {
  if (origin === null) return [SOURCE];
  if (origin.input !== undefined) return inputFilesOf(origin, request);
  const output = cursor.outputOf(origin);
  assert(output !== undefined, 'the origin of an active input has run');
  return output.files;
}

/** What a run has learned so far. */
interface RunState extends RemoteCsvInputs {
  readonly cursor: PassCursor;
  readonly sizer: OutputSizer;
  readonly sampling?: Sampling | undefined;
}

function activeFilesOf(
  outline: PassOutline,
  cursor: PassCursor,
  request: ReadRequest,
): PassPlan['files'] {
  return outline.inputs.flatMap((each, input) =>
    cursor.isActive(each) ? filesOf(each, cursor, request).map((file) => ({ ...file, input })) : [],
  );
}

/** Returns the number of reduce tasks of a pass. */
export function countReduces(
  program: Program,
  outline: PassOutline,
  { cursor, sizer }: Pick<RunState, 'cursor' | 'sizer'>,
  request: PlanRequest,
  capacity: Capacity,
): number {
  const { parts, reduces } = request.settings;
  if (outline.destination.kind === 'output') {
    // After a broadcast, `orderingStandIn` writes the output in place of the join's own pass. The
    // number of parts must not depend on the strategy, so it is estimated from the join's own pass.
    const estimated = outline === cursor.outline.join?.orderingStandIn ? cursor.outline : outline;
    return reducesOfPass(outline, program.passes, parts ?? reduces, sizer.partsOf(estimated));
  }
  const files = activeFilesOf(outline, cursor, request);
  const sized = Math.max(usefulSlots(bytesOf(files), capacity), reducesFor(outline, files));
  return reducesOfPass(outline, program.passes, reduces, sized);
}

/** Plans the pass `outline`, which is the cursor's current pass or one of its auxiliary passes. */
export async function planPass(
  program: Program,
  outline: PassOutline,
  { cursor, sizer, sampling, ...remote }: RunState,
  request: PlanRequest,
  capacity: Capacity & Pick<Engine, 'lacksRows' | 'chooseSplitBytes'>,
): Promise<PassPlan> {
  const { settings, inputs, environment } = request;
  const allFiles = activeFilesOf(outline, cursor, request);
  const { destination } = outline;
  const isOutput = destination.kind === 'output';
  const limit = isOutput ? request.limit : undefined;
  const target = isOutput ? request.output?.targets?.[destination.directory] : undefined;
  const isRewritten = ({ origin }: InputOutline): boolean =>
    request.output?.rewrittenInputs.some((name) => name === origin?.input) ?? false;
  const readsOnlyStart = limit !== undefined && !outline.hasReduce && outline.independentOfSplits;
  const planMaps = async (): Promise<MapTasks & Pick<KeySample, 'tasks'>> => {
    if (sampling !== undefined && sampling.probes > 0 && bytesOf(allFiles) > 0)
      return await planProbes(program, outline, allFiles, sampling.probes);
    const taskFiles = request.output?.taskFiles;
    if (taskFiles !== undefined) return planFileGroups(taskFiles);
    if (readsOnlyStart) return planWholeFiles(outline, allFiles);
    const readsInput = allFiles.some(
      ({ input }) => outline.inputs[input]?.origin?.input !== undefined,
    );
    const chosen = readsInput ? capacity.chooseSplitBytes?.(allFiles) : undefined;
    const splitBytes = settings.splitBytes ?? chosen ?? null;
    return await planMapTasks(program, outline, allFiles, splitBytes, { capacity, ...remote });
  };
  const { tasks, ...maps } = await planMaps();
  return {
    ...outline,
    ...maps,
    inputs: outline.inputs.map((input) => ({ ...input, isActive: cursor.isActive(input) })),
    jobName: program.kind === 'dataset' ? `${program.facts.name}: ${outline.name}` : outline.name,
    step: cursor.step,
    pass: cursor.pass,
    ...(limit !== undefined && { limit }),
    ...(target !== undefined && { target }),
    reduces: countReduces(program, outline, { cursor, sizer }, request, capacity),
    parameters: withInstructions(settings.parameters, {
      analysis: program.facts.analysis ?? undefined,
      target,
      rewrittenInputs: outline.inputs.flatMap((input, at) => (isRewritten(input) ? at : [])),
      isUpdate: isOutput && request.output?.update !== undefined,
      changeColumns: program.facts.changeColumns,
      mayValuesWait: outline.mayValuesWait,
      needsSameConstants: inputs.tables?.some((scan) => scan.needsSameConstants),
      lacksRows: capacity.lacksRows,
      allowedStops: request.publishes === true && !sampling ? settings.allow : undefined,
      allowedWarnings: settings.allow,
      returnsPairs: isOutput && request.returnsPairs === true,
      sampleSize: outline.role === 'sample' ? sizer.sampleSizeOf(outline) : undefined,
      keySample: sampling && { ...sampling.keySample, tasks },
    }),
    environment,
    sideFiles: { ...inputs.sideFiles, ...broadcastFilesOf(outline, cursor) },
    broadcasts: activeBroadcastsOf(outline, cursor),
  };
}

/**
 * Returns the broadcasts of a pass whose rows the summary reports, except those of a strategy that
 * was not chosen.
 */
function activeBroadcastsOf(outline: PassOutline, cursor: PassCursor): PassPlan['broadcasts'] {
  return (outline.operators?.broadcasts ?? []).flatMap((broadcast) => {
    const input = broadcast.input === null ? undefined : outline.inputs[broadcast.input];
    if (input !== undefined && !cursor.isActive(input)) return [];
    return { ...broadcast, rows: cursor.outputOf({ pass: broadcast.pass })?.records ?? 0 };
  });
}

/**
 * Returns the parts of earlier passes that every task of a pass reads, by their names as side
 * files.
 */
function broadcastFilesOf(outline: PassOutline, cursor: PassCursor): Record<string, FileRef> {
  const entries = Object.entries(outline.sideFiles).flatMap(([name, pass]) => {
    const parts = cursor.outputOf({ pass })?.files ?? [];
    return parts.map((file, part) => [sideFileOfPart(name, part), file] as const);
  });
  return Object.fromEntries(entries);
}
