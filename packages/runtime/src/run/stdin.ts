// Makes stdin an input file. It is copied to the workspace, since splits and retries need to seek.
import { fstatSync } from 'node:fs';
import { join } from 'node:path';
import { addAbortSignal } from 'node:stream';
import { LispingError } from '@lisping/core';
import type { InputArgument, ResolvedInputs } from '@lisping/driver';
import { localFile, type FileRef } from '@lisping/io';
import type { EngineContext } from './context.ts';

/** The path that stands for stdin as an input, and for stdout as the output. */
export const STANDARD_STREAM = '-';

/** Replaces `-` and `NAME=-` by a placeholder, so that the other inputs are checked first. */
export function withStdin(given: readonly InputArgument[]): InputArgument[] {
  const source = { path: STANDARD_STREAM, location: STANDARD_STREAM, size: 0, version: '' };
  const inputs = given.map((input) => {
    const text =
      typeof input === 'object' && 'source' in input && input.source === STANDARD_STREAM
        ? `${input.name}=-`
        : input;
    const [match, name] = (typeof text === 'string' && /^(?:([\w-]+)=)?-$/.exec(text)) || [];
    if (match === undefined) return input;
    return name === undefined ? source : { name, source };
  });
  if (inputs.filter((input, at) => input !== given[at]).length <= 1) return inputs;
  throw new LispingError('LISPING_E_USAGE', 'Cannot read stdin more than once', {
    hint: 'Pass `--input -` only once.',
  });
}

/** Copies stdin if the inputs have its placeholder, and puts the copy in its place. */
export async function storeStdin(
  inputs: ResolvedInputs,
  context: EngineContext,
): Promise<ResolvedInputs> {
  const isStdin = ({ location }: FileRef): boolean => location === STANDARD_STREAM;
  if (![...inputs.files.values()].flat().some(isStdin)) return inputs;
  const location = join(context.workspace, 'stdin');
  await context.fileSystems.create(location, () => readStdin(context.signal));
  const stored = localFile(location, STANDARD_STREAM);
  const files = [...inputs.files].map(
    ([name, list]) => [name, list.map((file) => (isStdin(file) ? stored : file))] as const,
  );
  return { ...inputs, files: new Map(files) };
}

async function* readStdin(signal: AbortSignal): AsyncGenerator<Uint8Array, void> {
  // Node presents a directory as an empty stream.
  if (fstatSync(0).isDirectory()) {
    throw new LispingError('LISPING_E_INPUT_IS_DIRECTORY', 'stdin is a directory', {
      hint: 'Pass the directory with `--input DIR`.',
    });
  }
  try {
    yield* addAbortSignal(signal, process.stdin);
  } catch (cause) {
    throw new LispingError('LISPING_E_INPUT_READ', 'Cannot read stdin', { cause });
  }
}
