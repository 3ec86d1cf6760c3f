// Chooses the splits that the sample of a join reads. A "probe" is a run of rows from one offset.
//
// For example, 16 probes of a file of 160 MiB start in each 10 MiB of it, at an irregular place.
// Regular places would line up with files of equal sizes, and miss what they all have at their end.
// The places depend only on the sizes of the files, so they are the same on every host.
import { compressionOf, type FileRange, type KeySample, type PassOutline } from '@lisping/core';
import { isRowFile } from '@lisping/core/formats';
import type { Program } from '../../program.ts';
import { bytesOf, divide, type MapTasks, type PassFile } from '../splits.ts';

/** The most that a probe reads of a file that can be cut anywhere. */
const PROBE_BYTES = 256 * 1024;
/** Its multiples have fractions that are spread evenly, and never repeat. */
const GOLDEN_RATIO = (1 + Math.sqrt(5)) / 2;
/**
 * Finding the row groups of a file such as Parquet takes a request. So from this many files on, a
 * probe reads the start of its file.
 */
const WHOLE_FILES_MIN = 16;

/** The offsets of the probes in a file, and the bytes of input for which each probe stands. */
interface ProbedFile {
  readonly file: PassFile;
  readonly offsets: readonly number[];
  readonly spacing: number;
}

/** Plans about `probes` probes of the files, of which at least one must have bytes. */
export async function planProbes(
  program: Pick<Program, 'planSplits'>,
  outline: PassOutline,
  allFiles: readonly PassFile[],
  probes: number,
): Promise<MapTasks & Pick<KeySample, 'tasks'>> {
  const inputs = [...Map.groupBy(allFiles, ({ input }) => input).values()];
  // A small input may have most of the rows, so half of the probes are shared equally.
  const probesMin = Math.floor(probes / inputs.length / 2);
  const usualSpacing = bytesOf(allFiles) / probes;
  const probed = inputs.flatMap((files) =>
    placeProbes(files, Math.max(1, Math.min(usualSpacing, bytesOf(files) / probesMin))),
  );
  const files = probed.map(({ file }) => file);
  const blocks = await findBlocks(program, outline, files);
  const planned = probed.flatMap(({ file, offsets, spacing }, index) => {
    const weight = Math.ceil(spacing / 1024);
    if (!canCutAnywhere(file, outline))
      return blocks
        .filter((range) => range.file === index)
        .map((range) => ({
          range,
          weight,
          count: offsets.filter((at) => contains(range, at)).length,
        }))
        .filter(({ count }) => count > 0);
    return offsets.map((start, at) => {
      const length = Math.min(PROBE_BYTES, (offsets[at + 1] ?? file.size) - start);
      return { range: { file: index, start, length }, weight, count: 1 };
    });
  });
  const tasks = planned.map(({ count, weight }) => [count, weight] as const);
  return { files, splits: planned.map(({ range }) => range), splitBytes: null, tasks };
}

function placeProbes(files: readonly PassFile[], spacing: number): ProbedFile[] {
  const placeOf = (probe: number): number =>
    Math.floor((probe + ((probe * GOLDEN_RATIO) % 1)) * spacing);
  let probe = 0;
  let start = 0;
  return files.flatMap((file) => {
    const offsets = new Set<number>();
    for (; placeOf(probe) < start + file.size; probe++) offsets.add(placeOf(probe) - start);
    start += file.size;
    return offsets.size === 0 ? [] : { file, offsets: [...offsets], spacing };
  });
}

/** A CSV file is cut without a scan, since a probe that starts within quotes simply ends early. */
function canCutAnywhere({ path, input }: PassFile, { inputs }: PassOutline): boolean {
  const splitting = inputs[input]?.splitting;
  if (isRowFile(path)) return true;
  return compressionOf(path) === null && (splitting === 'bytes' || splitting === 'scan');
}

/** Returns the ranges that can be read by themselves, in the files that cannot be cut anywhere. */
async function findBlocks(
  program: Pick<Program, 'planSplits'>,
  outline: PassOutline,
  files: readonly PassFile[],
): Promise<FileRange[]> {
  const isDivided = files.length < WHOLE_FILES_MIN;
  const inputs = outline.inputs.map((input) =>
    isDivided && input.splitting === 'format' ? input : ({ ...input, splitting: 'none' } as const),
  );
  const blockBytes = Math.max(PROBE_BYTES, Math.ceil(bytesOf(files) / 1024));
  return (await divide(program, { ...outline, inputs }, files, blockBytes, () => 'none')).ranges;
}

function contains({ start, length }: FileRange, offset: number): boolean {
  return start <= offset && offset < start + length;
}
