// Divides the files of a pass into splits, one for each map task.
//
// The output of a `job()` may depend on its splits, so it gets exactly Hadoop's. The rows of a
// dataset do not, so its splits may be sized for the engine, and may combine small files. For
// example, a text file of 80 MiB is one split for a `job()`, but eight splits of 10 MiB for a
// dataset that groups it on eight cores.
import {
  BLOCK_BYTES_DEFAULT,
  compressionOf,
  formatCount,
  LispingError,
  OPEN_COST_BYTES,
  packSplits,
  planSplits,
  splitLength,
  type FileRange,
  type InputFile,
  type InputOutline,
  type PassOutline,
} from '@lisping/core';
import { isRowFile } from '@lisping/core/formats';
import type { FileRef } from '@lisping/storage/io';
import type { Engine, PassPlan } from '../engine.ts';
import type { Program } from '../program.ts';
import { isRemote } from './tentative.ts';

export type PassFile = PassPlan['files'][number];
export type MapTasks = Pick<PassPlan, 'files' | 'splits' | 'splitBytes' | 'isTentative'>;

/** The properties of an engine that determine how many tasks it can use. */
export type Capacity = Pick<Engine, 'parallelism' | 'taskBytesMin' | 'allowsOtherParts'>;

/** The inputs with large remote CSV files, by their names. See `tentative.ts`. */
export interface RemoteCsvInputs {
  /** The inputs that are divided without a scan, at the risk of a repeated pass. */
  readonly tentativeInputs: ReadonlySet<string>;
  /** The inputs with which such a pass has failed. */
  readonly discardedInputs: ReadonlySet<string>;
}

/**
 * How a file is divided. `scan` and `tentative` are for CSV whose quoted fields may contain line
 * breaks.
 */
type Splitting = InputOutline['splitting'] | 'tentative';

/** Chooses how to divide such a CSV file. `input` is the name of its input. */
type CsvSplitting = (file: FileRef, input: string) => 'scan' | 'tentative' | 'none';

const TASK_BYTES_MIN = 4 * 1024 * 1024;
/**
 * The least input for a map task that writes a part. Each task of a join builds its own broadcast
 * table, and each thread compiles the code, so smaller tasks would not pay.
 */
const PART_INPUT_BYTES_MIN = 24 * 1024 * 1024;
const SMALL_PARTS_MAX = 16;
/** The most splits that a pass may have, since the driver holds them all in memory. */
const SPLITS_MAX = 1_000_000;

/**
 * Divides the files of a pass into splits, one for each map task.
 *
 * @param requested - The value of `--split-bytes`.
 * @throws `LISPING_E_USAGE` if `requested` would create too many splits.
 */
export async function planMapTasks(
  program: Pick<Program, 'planSplits'>,
  outline: PassOutline,
  allFiles: readonly PassFile[],
  requested: number | null,
  { capacity, ...remote }: { readonly capacity: Capacity } & RemoteCsvInputs,
): Promise<MapTasks> {
  if (!outline.independentOfSplits) {
    const { ranges } = await divide(program, outline, allFiles, requested, () => 'none');
    return { files: allFiles, splits: ranges, splitBytes: requested };
  }
  const files = withoutEmptyParts(allFiles, outline.inputs);
  // A map-only pass must keep its rows in input order, whatever the size of a split.
  const keepsOrder = !outline.hasReduce;
  const mapsWriteOutput = !outline.hasReduce && outline.destination.kind === 'output';
  if (mapsWriteOutput) {
    // Each task writes a part, which must not depend on the engine or on the block size of the
    // input.
    const taskBytes = requested ?? inputBytesPerPart(files, outline.inputs);
    // Equal parts need a scan of each CSV file. An engine that discards its output, such as
    // `check`, may skip the scan.
    const csv =
      capacity.allowsOtherParts === true
        ? divideIfFaster(remote, capacity, taskBytes)
        : divideAlways(remote);
    const { ranges, isTentative } = await divide(program, outline, files, taskBytes, csv);
    const splits = packSplits(ranges, files, { taskBytes, keepsOrder });
    return { files, splits, splitBytes: taskBytes, ...(isTentative && { isTentative }) };
  }
  const bytes = bytesOf(files);
  const splitBytes = requested ?? evenShare(bytes, capacity);
  const csv = divideIfFaster(remote, capacity, splitBytes);
  const { ranges, isTentative } = await divide(program, outline, files, splitBytes, csv);
  const cost = bytes + files.length * OPEN_COST_BYTES;
  const taskBytes = requested ?? evenShare(cost, capacity) ?? BLOCK_BYTES_DEFAULT;
  const splits = packSplits(ranges, files, { taskBytes, keepsOrder });
  return { files, splits, splitBytes, ...(isTentative && { isTentative }) };
}

/**
 * Divides every CSV file. A tentative pass that succeeds has the ranges of a scan, so all hosts get
 * the same splits.
 */
function divideAlways({ tentativeInputs }: RemoteCsvInputs): CsvSplitting {
  return (file, input) => (isRemote(file) && tentativeInputs.has(input) ? 'tentative' : 'scan');
}

/**
 * Divides a CSV file only where that saves time. It is for a pass whose splits do not show in an
 * output.
 */
function divideIfFaster(
  { tentativeInputs, discardedInputs }: RemoteCsvInputs,
  { parallelism }: Capacity,
  splitBytes: number | null,
): CsvSplitting {
  return (file, input) => {
    if (parallelism === 1) return 'none';
    if (!isRemote(file)) return parallelism !== undefined && splitBytes !== null ? 'scan' : 'none';
    if (tentativeInputs.has(input)) return 'tentative';
    return discardedInputs.has(input) ? 'scan' : 'none';
  };
}

/**
 * Packs whole files into splits, in input order, without opening any file. It is for a preview, in
 * which a pass may read only the start of its input.
 */
export function planWholeFiles(outline: PassOutline, allFiles: readonly PassFile[]): MapTasks {
  const files = withoutEmptyParts(allFiles, outline.inputs);
  const ranges = planSplits(files, null, () => false);
  const splits = packSplits(ranges, files, { taskBytes: BLOCK_BYTES_DEFAULT, keepsOrder: true });
  return { files, splits, splitBytes: null };
}

/** Plans one split for each group of whole files, in a pass with a single input. */
export function planFileGroups(groups: readonly (readonly FileRef[])[]): MapTasks {
  const files = groups.flat().map((file) => ({ ...file, input: 0 }));
  const ranges = files.map(({ size }, file) => ({ file, start: 0, length: size }));
  const splits = groups.flatMap((group) =>
    packSplits(ranges.splice(0, group.length), files, { taskBytes: Infinity, keepsOrder: true }),
  );
  return { files, splits, splitBytes: null };
}

export function bytesOf(files: readonly InputFile[]): number {
  return files.reduce((sum, { size }) => sum + size, 0);
}

/**
 * Returns how many of an engine's slots `bytes` of input can fill with tasks of at least
 * `taskBytesMin`.
 */
export function usefulSlots(
  bytes: number,
  { parallelism = 1, taskBytesMin = TASK_BYTES_MIN }: Capacity,
): number {
  return Math.max(1, Math.min(parallelism, Math.floor(bytes / taskBytesMin)));
}

/**
 * Returns the size of a map task that writes a part. An input from 48 MiB to 2 GiB is divided
 * evenly into 2, 4, 8 or 16 tasks, so that several cores get work. For example, 60 MiB give two
 * tasks of 30 MiB.
 *
 * A byte of Parquet or ORC holds more rows than a byte of text, so such an input already gets two
 * tasks from 12 MiB. Further tasks go by the stored size, to keep the parts from getting small.
 */
function inputBytesPerPart(files: readonly PassFile[], inputs: readonly InputOutline[]): number {
  const decodedBytes = files.reduce(
    (sum, { size, input }) => sum + size * (inputs[input]?.compressionRatio ?? 1),
    0,
  );
  if (decodedBytes < 2 * PART_INPUT_BYTES_MIN) return BLOCK_BYTES_DEFAULT;
  const bytes = bytesOf(files);
  const powerOfTwo = 2 ** Math.floor(Math.log2(bytes / PART_INPUT_BYTES_MIN));
  const parts = Math.min(Math.max(2, powerOfTwo), SMALL_PARTS_MAX);
  // `packSplits` charges a task for each further file that it opens.
  const cost = bytes + (files.length - 1) * OPEN_COST_BYTES;
  return Math.min(Math.ceil(cost / parts), BLOCK_BYTES_DEFAULT);
}

/**
 * Returns a task size, of at most one block, that gives every useful slot the same number of tasks.
 * For example, 600 MiB on four slots give eight tasks of 75 MiB. Returns null if one slot is
 * enough.
 */
function evenShare(bytes: number, capacity: Capacity): number | null {
  const slots = usefulSlots(bytes, capacity);
  if (slots === 1) return null;
  const waves = Math.ceil(bytes / slots / BLOCK_BYTES_DEFAULT);
  return Math.ceil(bytes / slots / waves);
}

/**
 * Drops the empty parts of earlier passes. If no file would remain, it keeps one, since a pass must
 * write a part.
 */
export function withoutEmptyParts<F extends InputFile>(
  files: readonly F[],
  inputs: readonly InputOutline[],
): readonly F[] {
  const kept = files.filter(
    ({ size, input = 0 }) => size > 0 || inputs[input]?.origin?.pass === undefined,
  );
  return kept.length > 0 ? kept : files.slice(0, 1);
}

/**
 * Estimates how many map tasks of a dataset would read these files, without consulting their
 * formats.
 */
export function estimateTasks(files: readonly InputFile[], splitBytes: number | null): number {
  const taskBytes = splitBytes ?? BLOCK_BYTES_DEFAULT;
  const whole = files.map(({ size }, file) => ({ file, start: 0, length: size }));
  return packSplits(whole, files, { taskBytes, keepsOrder: true }).reduce(
    (sum, split) => sum + Math.max(1, Math.ceil(splitLength(split) / taskBytes)),
    0,
  );
}

/** Divides each file into ranges, as far as its format allows. */
export async function divide(
  program: Pick<Program, 'planSplits'>,
  { index: pass, inputs }: PassOutline,
  files: readonly PassFile[],
  splitBytes: number | null,
  csv: CsvSplitting,
): Promise<{ ranges: FileRange[]; isTentative: boolean }> {
  const splittingOf = (file: PassFile): Splitting => {
    const { splitting, origin } = inputs[file.input]!;
    if (isRowFile(file.path)) return 'bytes';
    if (compressionOf(file.path) !== null) return 'none';
    return splitting === 'scan' ? csv(file, origin?.input ?? '') : splitting;
  };
  assertFewEnoughSplits(bytesOf(files.filter((file) => splittingOf(file) !== 'none')), splitBytes);

  // Send all files in one request, since a program in a worker thread handles one request at a
  // time.
  const asked = files.filter((file) => ['format', 'scan'].includes(splittingOf(file)));
  const requests = asked.map((file) => ({
    file,
    splitBytes: splitBytes ?? file.blockSize ?? BLOCK_BYTES_DEFAULT,
  }));
  const answers = asked.length === 0 ? [] : await program.planSplits({ pass, files: requests });
  const planned = new Map(asked.map((file, at) => [file, answers[at]]));

  const splittings = files.map(splittingOf);
  const divisions = files.map((file, at) => planned.get(file) ?? splittings[at] !== 'none');
  const ranges = planSplits(files, splitBytes, (file) => divisions[file]!);
  const isTentative = ranges.some(
    ({ file, start }) => start > 0 && splittings[file] === 'tentative',
  );
  return { ranges, isTentative };
}

function assertFewEnoughSplits(bytes: number, splitBytes: number | null): void {
  if (splitBytes === null || bytes / splitBytes <= SPLITS_MAX) return;
  const count = formatCount(Math.floor(bytes / splitBytes));
  const message = `--split-bytes ${splitBytes} would create ${count} map tasks, and the limit is ${formatCount(SPLITS_MAX)}`;
  throw new LispingError('LISPING_E_USAGE', message, {
    hint: 'Raise --split-bytes, or remove it.',
  });
}

/**
 * Refuses a pass whose shuffle is too wide for an engine that keeps a record of every segment.
 * Each map task writes one segment for each reduce task.
 *
 * @throws `LISPING_E_USAGE` if the pass has more than `segmentsMax` segments.
 */
export function assertFewEnoughSegments(
  { splits, reduces }: Pick<PassPlan, 'splits' | 'reduces'>,
  segmentsMax: number,
): void {
  if (splits.length * reduces <= segmentsMax) return;
  const tasks = `${formatCount(splits.length)} map tasks and ${formatCount(reduces)} reduce tasks`;
  const message = `A pass has ${tasks}, and the limit for their product is ${formatCount(segmentsMax)}`;
  throw new LispingError('LISPING_E_USAGE', message, {
    hint: 'Lower --reduces or --parts, or raise --split-bytes.',
  });
}
