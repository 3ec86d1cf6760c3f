// Reads the input files of a simulation into memory, and decompresses them.
import { readFileSync, statSync } from 'node:fs';
import { type CompiledProgram, compressionOf, type InputBytes } from '@lisping/core';
import { bytesOf, type ResolvedInputs } from '@lisping/runtime/driver';
import { decompressAll } from '@lisping/core/formats/decompress';
import { readWholeFile } from '@lisping/core/formats/file-start';
import {
  readAll,
  runRangeReader,
  withReadErrors,
  type FileRef,
  type FileSystems,
} from '@lisping/storage/io';
import { isRegularFile } from './replay/regular-file.ts';
import { formatOfInput, readWithinBudget, type ReadFile } from './partial-input.ts';

export interface SimInput extends InputBytes {
  /** The input of the program that it belongs to. The only input of a job has the name ''. */
  readonly name: string;
  /** It is in no file: the caller or a replay id has supplied its content. */
  readonly isEmbedded: boolean;
  readonly blockSize?: number | undefined;
  /**
   * If only the start of the file was read: the limit in bytes, with which a replay reads the same
   * start.
   */
  readonly limit?: number | undefined;
}

export interface InputContents {
  readonly inputs: readonly SimInput[];
  /** The share of the input's bytes that `inputs` have, from 0 to 1. */
  readonly share: number;
}

/**
 * Reads every input file to its end.
 *
 * @param compiled - Null if the inputs are those of a single pass, and not the program's.
 */
export async function readAllInputs(
  compiled: CompiledProgram | null,
  filesByInput: ResolvedInputs['files'],
  fileSystems: FileSystems,
): Promise<InputContents> {
  const inputs: SimInput[] = [];
  for (const [name, files] of filesByInput) {
    for (const file of files) inputs.push(await readInput(compiled, name, file, fileSystems));
  }
  return { inputs, share: 1 };
}

/** Reads no more of the input files than fits in memory. */
export async function readInputsWithinBudget(
  compiled: CompiledProgram,
  filesByInput: ResolvedInputs['files'],
  fileSystems: FileSystems,
): Promise<InputContents> {
  const starts = await readWithinBudget(compiled, filesByInput, fileSystems);
  const inputs: SimInput[] = [];
  let missingBytes = 0;
  for (const [name, files] of filesByInput) {
    for (const file of files) {
      if (fileSystems.memory.holds(file)) {
        inputs.push(await readInput(compiled, name, file, fileSystems));
        continue;
      }
      const { path, base, blockSize, size } = file;
      const start = starts.get(file);
      if (start !== undefined)
        inputs.push({ ...contentOf(path, start), base, name, isEmbedded: false, blockSize });
      missingBytes += size - (start?.storedBytes ?? 0);
    }
  }
  const allBytes = bytesOf([...filesByInput.values()].flat());
  return { inputs, share: missingBytes === 0 ? 1 : 1 - missingBytes / allBytes };
}

async function readInput(
  compiled: CompiledProgram | null,
  name: string,
  file: FileRef,
  fileSystems: FileSystems,
): Promise<SimInput> {
  const { path, base, blockSize } = file;
  const isEmbedded = fileSystems.memory.holds(file);
  const input = { base, name, isEmbedded, blockSize };
  if (isEmbedded) return { path, bytes: await readAll(fileSystems, file), ...input };
  const format = compiled && formatOfInput(compiled, name);
  const whole = await runRangeReader(fileSystems, file, readWholeFile(format, file));
  return { ...contentOf(path, whole), ...input };
}

export function contentOf(
  path: string,
  { bytes, storedBytes, limit }: ReadFile,
): InputBytes & Pick<SimInput, 'limit'> {
  return {
    path,
    bytes,
    limit,
    ...(compressionOf(path) !== null && { compressedSize: storedBytes }),
  };
}

const EMBEDDED_BYTES_MAX = 65_536;

/**
 * Whether a replay id or a test names the input's local file instead of embedding it, because it is
 * large. A compressed input also stays, because the file's size determines the task numbers.
 */
export function staysInFile({ path, bytes, compressedSize }: InputBytes): boolean {
  if (bytes.length <= EMBEDDED_BYTES_MAX && compressedSize === undefined) return false;
  if (!isRegularFile(path) || statSync(path).size !== (compressedSize ?? bytes.length))
    return false;
  const stored = readWhole(path);
  return stored.compressedSize === compressedSize && Buffer.compare(stored.bytes, bytes) === 0;
}

/** Reads a local file, and decompresses it. */
export function readWhole(path: string): InputBytes {
  const bytes = withReadErrors(path, () => readFileSync(path));
  const compression = compressionOf(path);
  if (compression === null) return { path, bytes };
  return { path, bytes: decompressAll(path, compression, bytes), compressedSize: bytes.length };
}
