// Turns one pass into a program of its own, and the files that it reads into that program's inputs.
import { readFileSync } from 'node:fs';
import {
  factsOfJobs,
  isSideFileOfPass,
  outlinePass,
  type CompiledPass,
  type InputAlternative,
  withInput,
  type InputBytes,
  type PassOutline,
  type ProgramOutline,
} from '@lisping/core';
import type { InputArgument } from '@lisping/runtime/driver';
import type { SimulationOptions } from '@lisping/sim';
import type { SimInput } from './read-input.ts';

/**
 * Returns a program of just this pass, with which a minimized failure is replayed. The files that
 * the pass would get from earlier passes become inputs of the program: `0`, `1` and so on, or `''`
 * if there is only one, and `file:NAME` for a side file.
 */
export function alone(pass: CompiledPass): ProgramOutline {
  const outline = outlinePass(pass);
  const inputs = outline.inputs.map(({ origin, alternative, splitting }, index) => {
    const input = inputName(outline.inputs.length > 1 ? index : undefined);
    return { splitting, origin: origin === null && !isOptional(alternative) ? null : { input } };
  });
  // The pass keeps `independentOfSplits`, so that the driver plans the same splits as the shrinker.
  const unlinked: PassOutline = {
    ...outline,
    kind: 'job',
    index: 0,
    role: 'main',
    mainIndex: 0,
    inputs,
    sideFiles: {},
    destination: { kind: 'output', directory: '' },
    loops: [],
    operators: undefined,
  };
  return { kind: 'job', passes: [unlinked], facts: factsOfJobs([pass]) };
}

/**
 * Whether a run reads an input only with some strategy of a join. Even a `source` then needs an
 * empty file.
 */
function isOptional(alternative: InputAlternative | undefined): boolean {
  return alternative !== undefined && alternative.choices.length > 0;
}

/** `index` is undefined for the only input of a pass. */
function inputName(index: number | undefined): string {
  return String(index ?? '');
}

/** Replay ids and generated tests store this prefix, so it must not change. */
const SIDE_FILE_PREFIX = 'file:';

/** Returns the name of the side file that an input holds, or null for an ordinary input. */
export function sideFileName(input: string): string | null {
  return input.startsWith(SIDE_FILE_PREFIX) ? input.slice(SIDE_FILE_PREFIX.length) : null;
}

/** An input that holds a side file, for a pass that runs `alone`. */
export function isSideFile(input: InputArgument): input is { name: string; source: InputBytes } {
  return typeof input === 'object' && 'name' in input && sideFileName(input.name) !== null;
}

/** A pass that runs alone may have inputs for other strategies of its joins, which get no files. */
export function withGivenInputs(pass: PassOutline, given: readonly InputArgument[]): PassOutline {
  const names = given.map((input) => typeof input === 'object' && 'name' in input && input.name);
  if (!names.some(Boolean)) return pass;
  const inputs = pass.inputs.filter(({ origin }) => names.includes(origin?.input ?? ''));
  return { ...pass, inputs };
}

/** Returns the files of a simulated pass as the inputs with which it runs `alone`. */
export function inputsAlone(
  { job, files = {} }: Pick<SimulationOptions, 'job' | 'files'>,
  inputs: readonly InputBytes[],
): SimInput[] {
  const names = Object.keys(files).filter((name) => isSideFileOfPass(job, name));
  const sideFiles = names.map((name) => ({
    path: name,
    name: SIDE_FILE_PREFIX + name,
    bytes: readFileSync(files[name]!),
  }));
  const read = inputs
    .filter(
      ({ input = 0 }) =>
        withInput(job, input).source === null || isOptional(job.links?.alternatives?.[input]),
    )
    .map(({ input, ...file }) => ({ ...file, name: inputName(input) }));
  return [...read, ...sideFiles].map((file) => ({ ...file, isEmbedded: true }));
}
