// Plans a pass: its input files, its splits and its number of reduce tasks.
import {
  SAMPLE_PARAMETER,
  ANALYSIS_PARAMETER,
  assert,
  BLOCK_BYTES_DEFAULT,
  compressionOf,
  formatCount,
  LispingError,
  isUrl,
  planSplits,
  sideFileOfPart,
  SOURCE_FILE,
  type InputOutline,
  type PassOutline,
} from '@lisping/core';
import type { FileRef } from '@lisping/io';
import type { PassPlan } from './engine.ts';
import { rangesByFormat } from './format-splits.ts';
import type { ResolvedInputs } from './inputs.ts';
import { packPass, TASK_BYTES_MIN, withoutEmptyParts } from './packing.ts';
import type { PassCursor } from './pass-cursor.ts';
import type { Program } from './program.ts';
import { reducesFor, type OutputSizer, type SizeRequest } from './sizes.ts';

/** What the user asked for. It is the same for all passes. */
export interface PlanRequest
  extends SizeRequest, Pick<PassPlan, 'splitBytes' | 'parameters' | 'environment'> {
  readonly inputs: ResolvedInputs;
}

/** Stands for the records of a `source`, so that they get one map task. It is never opened. */
const SOURCE: FileRef = { path: SOURCE_FILE, location: '', size: 0, version: '' };

/** Whether a file of a plan stands for a `source`. */
export function isSource({ location }: FileRef): boolean {
  return location === SOURCE.location;
}

/**
 * Returns the number of reduce tasks of each pass, given the value of `--reduces`. The
 * flag applies only to those that do not set `reduces`. `sized` is the default for a pass that is
 * independent of splits.
 *
 * @throws `LISPING_E_USAGE` if a single map-only job is asked for reduce tasks, or a sized pass for none.
 */
export function reducesOf(
  passes: readonly PassOutline[],
  wanted: number | undefined,
  sized = 1,
): number[] {
  return passes.map((pass) => reducesOfPass(pass, passes, wanted, sized));
}

function reducesOfPass(
  { name, reduces, hasReduce, facts: { independentOfSplits } }: PassOutline,
  passes: readonly PassOutline[],
  wanted: number | undefined,
  sized: number,
): number {
  if ((passes.length > 1 || independentOfSplits || hasReduce) && reduces !== null) return reduces;
  if (independentOfSplits && wanted === 0)
    throw new LispingError(
      'LISPING_E_USAGE',
      `Cannot use --reduces 0: "${name}" needs a reduce task`,
      { hint: 'Remove `--reduces`.' },
    );
  if (hasReduce) return wanted ?? (independentOfSplits ? sized : 1);
  if (wanted === undefined || wanted === 0) return 0;
  const message = `Cannot use --reduces ${wanted}: job "${name}" has no reduce() function`;
  const hint = 'Remove `--reduces`, or add a reduce() function to the job.';
  throw new LispingError('LISPING_E_USAGE', message, { hint });
}

export function bytesOf(files: Iterable<FileRef>): number {
  return [...files].reduce((sum, { size }) => sum + size, 0);
}

/** The splits of a pass must fit in memory. */
const SPLITS_MAX = 10_000_000;

function assertFewEnoughSplits(files: readonly FileRef[], splitBytes: number | null): void {
  const bytes = files.reduce(
    (sum, { path, size }) => sum + (compressionOf(path) === null ? size : 0),
    0,
  );
  if (splitBytes === null || bytes / splitBytes <= SPLITS_MAX) return;
  const message = `--split-bytes ${splitBytes} would create ${formatCount(Math.floor(bytes / splitBytes))} map tasks`;
  throw new LispingError('LISPING_E_USAGE', message, { hint: 'Raise it, or remove it.' });
}

/** Returns the files of one input of a pass. */
export function filesOf(
  input: InputOutline,
  cursor: PassCursor,
  inputs: ResolvedInputs,
): readonly FileRef[] {
  const { origin } = input;
  if (!cursor.isActive(input)) return [];
  if (origin === null) return [SOURCE];
  if (origin.input !== undefined) return inputs.files.get(origin.input) ?? [];
  const output = cursor.outputOf(origin);
  assert(output !== undefined, 'the origin of an active input has run');
  return output.files;
}

/** `outline` is the cursor's pass, or one of its auxiliary passes. `parallelism` is that of the engine. */
export async function planPass(
  program: Program,
  outline: PassOutline,
  { cursor, sizer }: { readonly cursor: PassCursor; readonly sizer: OutputSizer },
  request: PlanRequest,
  parallelism = 1,
): Promise<PassPlan> {
  const { step, pass } = cursor;
  const { inputs, environment } = request;
  const { index, directory } = outline;
  const { independentOfSplits } = outline.facts;
  const allFiles = outline.inputs.flatMap((each, input) =>
    filesOf(each, cursor, inputs).map((file) => ({ ...file, input })),
  );
  const files = independentOfSplits ? withoutEmptyParts(allFiles, outline.inputs) : allFiles;

  // Splits that change no record can be sized for the engine, unless each becomes a file of the output.
  const bytes = bytesOf(files);
  const mapsWriteOutput = !outline.hasReduce && directory !== null;
  const isElastic = independentOfSplits && !mapsWriteOutput;
  const hasFixedSplits = independentOfSplits && mapsWriteOutput;
  const tasks = isElastic
    ? Math.max(1, Math.min(parallelism, Math.floor(bytes / TASK_BYTES_MIN)))
    : 1;
  const waves = Math.ceil(bytes / tasks / BLOCK_BYTES_DEFAULT);
  const sizedSplitBytes = tasks > 1 ? Math.ceil(bytes / tasks / waves) : null;
  // The files of such an output must not depend on the block size of its input.
  const fixedSplitBytes = hasFixedSplits ? BLOCK_BYTES_DEFAULT : null;
  const splitBytes = request.splitBytes ?? fixedSplitBytes ?? sizedSplitBytes;
  const scans = isElastic && parallelism > 1 && splitBytes !== null;
  const howOf = ({ input, location }: (typeof files)[number]): InputOutline['splitting'] => {
    const { splitting } = outline.inputs[input]!;
    if (splitting !== 'scan') return splitting;
    return scans && !isUrl(location) ? 'format' : 'none';
  };
  assertFewEnoughSplits(
    files.filter((file) => howOf(file) !== 'none'),
    splitBytes,
  );
  const asked = files.filter(
    (file) => howOf(file) === 'format' && compressionOf(file.path) === null,
  );
  const ranges = await rangesByFormat(program, index, asked, splitBytes);
  const splitting = files.map((file) => ranges.get(file) ?? howOf(file) === 'bytes');
  const unpacked = planSplits(files, splitBytes, (file) => splitting[file]!);
  const splits = independentOfSplits
    ? packPass(outline, files, unpacked, request.splitBytes, parallelism)
    : unpacked;

  const sideFiles = { ...inputs.sideFiles };
  for (const [sideName, earlier] of Object.entries(outline.sideFiles)) {
    for (const [part, file] of cursor.outputOf({ pass: earlier })?.files.entries() ?? [])
      sideFiles[sideFileOfPart(sideName, part)] = file;
  }
  const wanted = directory === null ? request.reduces : (request.parts ?? request.reduces);
  const sized =
    directory === null ? Math.max(tasks, reducesFor(outline, files)) : sizer.partsOf(outline);
  const reduces = reducesOfPass(outline, program.passes, wanted, sized);
  const analysis = outline.program?.analysis;
  const parameters = {
    ...request.parameters,
    ...(analysis && { [ANALYSIS_PARAMETER]: analysis }),
    ...(outline.facts.isSample && {
      [SAMPLE_PARAMETER]: JSON.stringify(sizer.sampleSizeOf(outline)),
    }),
  };
  return {
    ...outline,
    inputs: outline.inputs.map((input) => ({ ...input, isActive: cursor.isActive(input) })),
    step,
    pass,
    files,
    splits,
    splitBytes,
    reduces,
    parameters,
    environment,
    sideFiles,
  };
}
