// Plans a pass: its input files, its splits and its number of reduce tasks.
import {
  assert,
  BLOCK_BYTES_DEFAULT,
  compressionOf,
  formatCount,
  LispingError,
  passName,
  partName,
  planSplits,
  SOURCE_FILE,
  type ByteRange,
  type InputOutline,
  type PassOutline,
} from '@lisping/core';
import type { FileRef } from '@lisping/io';
import type { PassPlan, TaskPart } from './engine.ts';
import type { ResolvedInputs } from './inputs.ts';
import type { Program } from './program.ts';

/** What the user asked for. It is the same for all passes. */
export interface PlanRequest extends Pick<PassPlan, 'splitBytes' | 'parameters' | 'environment'> {
  readonly inputs: ResolvedInputs;
  /** The value of `--reduces`. */
  readonly reduces: number | undefined;
}

/** Stands for the records of a `source`, so that they get one map task. It is never opened. */
const SOURCE: FileRef = { path: SOURCE_FILE, location: '', size: 0, version: '' };

/** Whether a file of a plan stands for a `source`. */
export function isSource({ location }: FileRef): boolean {
  return location === SOURCE.location;
}

/**
 * Returns the number of reduce tasks of each pass, given the value of `--reduces`. With several
 * passes, the flag applies only to those that do not set `reduces`.
 *
 * @throws `LISPING_E_USAGE` if a single map-only job is asked for reduce tasks.
 */
export function reducesOf(passes: readonly PassOutline[], wanted: number | undefined): number[] {
  return passes.map(({ name, reduces, hasReduce }) => {
    if (passes.length > 1 && reduces !== null) return reduces;
    if (hasReduce) return wanted ?? reduces ?? 1;
    if (wanted === undefined || wanted === 0) return 0;
    const message = `Cannot use --reduces ${wanted}: job "${name}" has no reduce() function`;
    const hint = 'Remove `--reduces`, or add a reduce() function to the job.';
    throw new LispingError('LISPING_E_USAGE', message, { hint });
  });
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

/** `outputs` has the parts of the passes that have run. */
export async function planPass(
  program: Program,
  outline: PassOutline,
  request: PlanRequest,
  outputs: readonly (readonly TaskPart[])[],
): Promise<PassPlan> {
  const { inputs, splitBytes, parameters, environment } = request;
  const { index, name } = outline;
  // Every engine shows the same path, and splits the parts alike whatever its block size.
  const outputOf = (pass: number): FileRef[] =>
    outputs[pass]!.map(({ file: { location, size, version } }, task) => {
      return { path: `${passName(pass)}/${partName(task)}`, location, size, version };
    });
  const filesOf = ({ origin }: InputOutline): readonly FileRef[] => {
    if (origin === null) return [SOURCE];
    return origin.input === undefined
      ? outputOf(origin.pass)
      : (inputs.files.get(origin.input) ?? []);
  };
  const files = outline.inputs.flatMap((each, input) =>
    filesOf(each).map((file) => ({ ...file, input })),
  );

  assertFewEnoughSplits(
    files.filter(({ input }) => outline.inputs[input]!.splitting !== 'none'),
    splitBytes,
  );
  const splitting: (boolean | readonly ByteRange[])[] = [];
  for (const file of files) {
    const how = outline.inputs[file.input]!.splitting;
    const size = splitBytes ?? file.blockSize ?? BLOCK_BYTES_DEFAULT;
    const asksFormat = how === 'format' && compressionOf(file.path) === null;
    splitting.push(
      asksFormat
        ? await program.planSplits({ pass: index, file, splitBytes: size })
        : how === 'bytes',
    );
  }

  const sideFiles = { ...inputs.sideFiles };
  for (const [sideName, pass] of Object.entries(outline.sideFiles)) {
    const [part, other] = outputOf(pass);
    assert(part !== undefined && other === undefined, 'a side file is the only part of its pass');
    sideFiles[sideName] = part;
  }
  return {
    ...outline,
    pass: program.passes.length > 1 ? { index, name } : undefined,
    files,
    splits: planSplits(files, splitBytes, (file) => splitting[file]!),
    splitBytes,
    reduces: reducesOf(program.passes, request.reduces)[index]!,
    parameters,
    environment,
    sideFiles,
  };
}
