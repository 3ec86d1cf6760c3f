// Reads the input and the side files of a simulation. A replay id is untrusted, so the files that it
// names must be local, and must have the recorded content.
import { readFileSync, statSync } from 'node:fs';
import {
  factsOfJobs,
  isSideFileOfPass,
  outlinePass,
  type CompiledPass,
  type CompiledProgram,
  type InputAlternative,
  compressionOf,
  isUrl,
  LispingError,
  withInput,
  type InputBytes,
  type PassOutline,
  type ProgramOutline,
} from '@lisping/core';
import {
  bytesOf,
  resolveInputs,
  type ResolvedInputs,
  type InputArgument,
  type Program,
} from '@lisping/driver';
import { decompressAll } from '@lisping/formats/decompress';
import {
  localFile,
  readAll,
  withReadErrors,
  type FileRef,
  type FileSystems,
  type OnNotice,
} from '@lisping/io';
import type { SimulationOptions } from '@lisping/sim';
import { contentHash } from './files/content-hash.ts';
import { isRegularFile } from './files/regular-file.ts';
import type { SimRequest } from './messages.ts';
import { formatOfInput, readStart, readWithinBudget, type ReadFile } from './partial-input.ts';
import type { HashedFile, ReplayRecord } from './replay/record.ts';
import { embedsInput, replayOf, type Replay } from './subject.ts';

export interface SimInput extends InputBytes {
  /** The input of the program that it belongs to. The only input of a job has the name ''. */
  readonly name: string;
  /** It is in no file: the caller or a replay id has supplied its content. */
  readonly isEmbedded: boolean;
  readonly blockSize?: number | undefined;
  /** If only the start of the file was read: the limit in bytes, with which a replay reads the same start. */
  readonly limit?: number | undefined;
}

export interface PreparedInputs {
  readonly inputs: readonly SimInput[];
  /** The share of the input's bytes that `inputs` have, from 0 to 1. */
  readonly share: number;
  /** The files of the whole input, for `check`. */
  readonly wholeInput: readonly InputArgument[];
  readonly inputWarnings?: ResolvedInputs['warnings'];
  /** The side files by name, with their paths as given. */
  readonly sideFiles: Readonly<Record<string, HashedFile & { readonly file: FileRef }>>;
}

/**
 * Returns a program of just this pass, with which a minimized failure is replayed. The files that the pass would get
 * from earlier passes become inputs of the program: `0`, `1` and so on, or `''` if there is only one, and `file:NAME`
 * for a side file.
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
    directory: '',
    loops: [],
    operators: undefined,
  };
  return { kind: 'job', passes: [unlinked], facts: factsOfJobs([pass]) };
}

/** Whether a run reads an input only with some strategy of a join. Even a `source` then needs an empty file. */
function isOptional(alternative: InputAlternative | undefined): boolean {
  return alternative !== undefined && alternative.choices.length > 0;
}

/** `index` is undefined for the only input of a pass. */
function inputName(index: number | undefined): string {
  return String(index ?? '');
}

export const SIDE_FILE_PREFIX = 'file:';

/** An input that holds a side file, for a pass that runs `alone`. */
function isSideFile(input: InputArgument): input is { name: string; source: InputBytes } {
  return typeof input === 'object' && 'name' in input && input.name.startsWith(SIDE_FILE_PREFIX);
}

export async function prepareInputs(
  request: SimRequest,
  compiled: CompiledProgram,
  program: Program,
  fileSystems: FileSystems,
  onNotice?: OnNotice,
): Promise<PreparedInputs> {
  const replay = replayOf(request.subject);
  if (replay !== undefined) assertReplayable(request, replay);
  const recorded = request.inputs.length === 0 ? replay?.record.inputs : undefined;
  const given = request.inputs.filter((input) => !isSideFile(input));
  const passes =
    request.pass === undefined
      ? program.passes
      : program.passes.map((pass) => withGivenInputs(pass, given));
  const resolved = await resolveInputs(
    { ...program, passes: recorded === undefined ? passes : [] },
    { ...request, command: 'sim', onNotice, inputs: given },
    fileSystems,
  );
  const isLimited = request.sample !== 'all' && program.kind === 'dataset';
  const { inputs, share: readShare } = await readInputs(
    resolved.files,
    isLimited ? compiled : null,
    fileSystems,
  );
  for (const input of recorded ?? [])
    inputs.push(await recordedInput(input, compiled, fileSystems));
  // A shrunk failure may have no input left.
  if (replay === undefined && inputs.length === 0) assertNeedsNoFiles(resolved);
  for (const { name, source } of request.inputs.filter(isSideFile))
    inputs.push({ ...source, name, isEmbedded: true });
  const sideFiles = await hashSideFiles(request, resolved, fileSystems);
  const share = recorded === undefined ? readShare : (replay?.record.share ?? 1);
  if (request.withOutput && share < 1) throw partialOutputError();
  const wholeInput = wholeInputOf(resolved, fileSystems);
  return { inputs, share, wholeInput, sideFiles, inputWarnings: resolved.warnings };
}

/** Refuses an input that the id already has, and a remote side file that only the id names. */
function assertReplayable(
  { inputs, settings: { files }, subject }: SimRequest,
  replay: Replay,
): void {
  if (inputs.length > 0 && embedsInput(subject) && !replay.anyway) {
    const message = 'The replay id already contains its minimized input';
    throw new LispingError('LISPING_E_USAGE', message, { hint: 'Omit --input.' });
  }
  for (const [name, path] of Object.entries(files)) {
    if (!isUrl(path) || Object.hasOwn(replay.files, name)) continue;
    const message = `The replay id names the remote side file ${JSON.stringify(path)}`;
    throw new LispingError('LISPING_E_REPLAY_MISMATCH', message, {
      hint: `If it is your file, pass it with \`--file ${name}=URL\`.`,
    });
  }
}

/** A pass that runs alone may have inputs for other strategies of its joins, which get no files. */
function withGivenInputs(pass: PassOutline, given: readonly InputArgument[]): PassOutline {
  const names = given.map((input) => typeof input === 'object' && 'name' in input && input.name);
  if (!names.some(Boolean)) return pass;
  const inputs = pass.inputs.filter(({ origin }) => names.includes(origin?.input ?? ''));
  return { ...pass, inputs };
}

/** Without input nothing would be tested, unless the program has none or has skipped its partitions. */
function assertNeedsNoFiles({ files, skipped, bound }: ResolvedInputs): void {
  if (files.size === 0 || skipped?.length) return;
  const paths = [...bound.values()].flat().filter((path) => typeof path === 'string');
  throw new LispingError('LISPING_E_USAGE', `No input files in ${paths.join(', ')}`, {
    hint: 'Check the --input paths. Names that start with "." or "_" are ignored.',
  });
}

async function hashSideFiles(
  request: SimRequest,
  resolved: ResolvedInputs,
  fileSystems: FileSystems,
): Promise<PreparedInputs['sideFiles']> {
  const replay = replayOf(request.subject);
  const sideFiles: Record<string, HashedFile & { file: FileRef }> = {};
  for (const [name, file] of Object.entries(resolved.sideFiles)) {
    const hash = contentHash(await readAll(fileSystems, file));
    sideFiles[name] = { path: request.settings.files[name]!, hash, file };
    if (replay !== undefined) assertSameSideFile(replay, name, sideFiles[name]);
  }
  return sideFiles;
}

function partialOutputError(): LispingError {
  const message =
    'Cannot use --output: the input is too large, so only a part of it would be simulated';
  return new LispingError('LISPING_E_USAGE', message, {
    hint: 'Add `--sample all` to simulate all of it in memory, or write the output with `lisping run`.',
  });
}

function wholeInputOf(resolved: ResolvedInputs, fileSystems: FileSystems): InputArgument[] {
  return [...resolved.files].flatMap(([name, files]) => {
    const found = files.map((file) => asChecked(file, fileSystems));
    // An input without files must still be bound.
    const sources = found.length > 0 ? found : (resolved.bound.get(name) ?? []);
    return sources.map((source) => ({ name, source }));
  });
}

/** Reads the input files. With `compiled`, it reads no more of them than fits in memory. */
async function readInputs(
  resolved: ResolvedInputs['files'],
  compiled: CompiledProgram | null,
  fileSystems: FileSystems,
): Promise<{ inputs: SimInput[]; share: number }> {
  const starts = compiled && (await readWithinBudget(compiled, resolved, fileSystems));
  const inputs: SimInput[] = [];
  let missingBytes = 0;
  for (const [name, files] of resolved) {
    for (const file of files) {
      const { path, place, blockSize, size } = file;
      const isEmbedded = fileSystems.memory.holds(file);
      const common = { place, name, isEmbedded, blockSize };
      if (starts === null || isEmbedded) {
        const bytes = await readAll(fileSystems, file);
        inputs.push({ ...(isEmbedded ? { path, bytes } : decompressed(path, bytes)), ...common });
        continue;
      }
      const start = starts.get(file);
      if (start !== undefined) inputs.push({ ...contentOf(path, start), ...common });
      missingBytes += size - (start?.storedBytes ?? 0);
    }
  }
  const allBytes = bytesOf([...resolved.values()].flat());
  return { inputs, share: missingBytes === 0 ? 1 : 1 - missingBytes / allBytes };
}

function contentOf(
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

/** A file in memory, such as the minimized input of a test, is not compressed, whatever its name says. */
function asChecked(file: FileRef, { memory }: FileSystems): FileRef {
  const isMisnamed = memory.holds(file) && compressionOf(file.path) !== null;
  return isMisnamed ? { ...file, path: `${file.path} (decompressed)` } : file;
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
  return decompressed(
    path,
    withReadErrors(path, () => readFileSync(path)),
  );
}

function decompressed(path: string, bytes: Uint8Array): InputBytes {
  const compression = compressionOf(path);
  if (compression === null) return { path, bytes };
  return { path, bytes: decompressAll(path, compression, bytes), compressedSize: bytes.length };
}

async function recordedInput(
  { path, place, hash, content, limit, name = '' }: ReplayRecord['inputs'][number],
  compiled: CompiledProgram,
  fileSystems: FileSystems,
): Promise<SimInput> {
  if (content !== undefined) {
    const bytes = new Uint8Array(Buffer.from(content, 'base64'));
    return { path, place, name, isEmbedded: true, bytes };
  }
  if (!isRegularFile(path)) {
    const message = `The replay id names the input ${JSON.stringify(path)}, which is missing or not a regular file`;
    throw new LispingError('LISPING_E_INPUT_MISSING', message, {
      hint: 'Run the command in the directory where the id was created, or pass `--input PATH`. For a file in HDFS or S3, pass its URL.',
    });
  }
  const file = { ...localFile(path, path), ...(place && { place }) };
  const input =
    limit === undefined
      ? readWhole(path)
      : contentOf(path, await readStart(formatOfInput(compiled, name), file, limit, fileSystems));
  if (contentHash(input.bytes) !== hash) throw recordedFileMismatch(path, '--input PATH');
  return { ...input, place, name, isEmbedded: false };
}

/** A replay reads a side file at its recorded path, unless the user names another. */
function assertSameSideFile(
  { record, files, anyway }: Replay,
  name: string,
  { path, hash }: HashedFile,
): void {
  if (record.files?.[name]?.hash === hash) return;
  if (!Object.hasOwn(files, name)) throw recordedFileMismatch(path, `--file ${name}=PATH`);
  if (!anyway) throw inputMismatch(`${path} differs from the side file that created the replay id`);
}

/**
 * `--anyway` does not cover a path from an id, or the id could copy any local file into a failure
 * or a test. The author of an id with the right hash already knows the file's content.
 */
function recordedFileMismatch(path: string, flag: string): LispingError {
  const message = `The replay id names the file ${JSON.stringify(path)}, whose content differs from the recorded one`;
  return new LispingError('LISPING_E_REPLAY_MISMATCH', message, {
    hint: `Restore the file. To replay with other content, name the file yourself: \`${flag} --anyway\`.`,
  });
}

export function inputMismatch(message: string): LispingError {
  return new LispingError('LISPING_E_REPLAY_MISMATCH', message, {
    hint: 'Restore the input files, or name them with `--input` or `--file` and pass `--anyway`.',
  });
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
