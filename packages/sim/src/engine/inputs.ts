// Prepares the input and the side files of a simulation: of a whole program, a single pass or a
// replay.
import { type CompiledProgram, compressionOf, LispingError } from '@lisping/core';
import {
  resolveInputs,
  skippedInputWarnings,
  type ResolvedInputs,
  type InputArgument,
  type Program,
} from '@lisping/runtime/driver';
import { readAll, type FileRef, type FileSystems, type OnNotice } from '@lisping/storage/io';
import { contentHash } from './replay/content-hash.ts';
import type { SimRequest } from './messages.ts';
import type { HashedFile, ReplayRecord } from './replay/record.ts';
import { replayOf } from './subject.ts';
import {
  readAllInputs,
  readInputsWithinBudget,
  type InputContents,
  type SimInput,
} from './read-input.ts';
import {
  assertReplayable,
  assertSameSideFile,
  readRecordedInput,
} from './replay/recorded-files.ts';
import { isSideFile, withGivenInputs } from './single-pass.ts';

export interface PreparedInputs extends InputContents {
  /** The files of the whole input, for `check`. */
  readonly wholeInput: readonly InputArgument[];
  readonly inputWarnings?: ResolvedInputs['warnings'];
  readonly mixed?: ResolvedInputs['mixed'];
  /** The side files by name, with their paths as given. */
  readonly sideFiles: Readonly<Record<string, HashedFile & { readonly file: FileRef }>>;
}

interface InputContext {
  readonly compiled: CompiledProgram;
  readonly program: Program;
  readonly fileSystems: FileSystems;
  readonly onNotice: OnNotice;
}

interface LoadedInputs extends InputContents {
  readonly resolved: ResolvedInputs;
}

export async function prepareInputs(
  request: SimRequest,
  context: InputContext,
): Promise<PreparedInputs> {
  const { resolved, inputs, share } = await loadInputs(request, context);
  const sideFiles = await hashSideFiles(request, resolved, context.fileSystems);
  if (request.reportedOutput === 'parts' && share < 1) throw partialOutputError();
  const wholeInput = wholeInputOf(resolved, context.fileSystems);
  // The passes get only the files that were read, and so cannot tell that partitions were skipped.
  const inputWarnings = [
    ...(resolved.warnings ?? []),
    ...skippedInputWarnings(context.program, resolved),
  ];
  return { inputs, share, wholeInput, sideFiles, inputWarnings, mixed: resolved.mixed };
}

function loadInputs(request: SimRequest, context: InputContext): Promise<LoadedInputs> {
  const replay = replayOf(request.subject);
  if (replay !== undefined) {
    assertReplayable(request, replay);
    if (request.inputs.length === 0) return loadRecordedInputs(request, replay.record, context);
  }
  return request.pass === undefined
    ? loadGivenInputs(request, context)
    : loadSinglePassInputs(request, context);
}

/** Loads the inputs that the request names. */
async function loadGivenInputs(
  request: SimRequest,
  { compiled, program, fileSystems, onNotice }: InputContext,
): Promise<LoadedInputs> {
  const resolved = await resolveInputs(
    program,
    { ...request, command: 'sim', onNotice },
    fileSystems,
  );
  const isLimited = request.sample !== 'all' && program.kind === 'dataset';
  const { inputs, share } = isLimited
    ? await readInputsWithinBudget(compiled, resolved.files, fileSystems)
    : await readAllInputs(
        request.pass === undefined ? compiled : null,
        resolved.files,
        fileSystems,
      );
  // A shrunk failure may have no input left.
  if (request.subject.kind !== 'replay' && inputs.length === 0) assertNeedsNoFiles(resolved);
  return { resolved, inputs, share };
}

/**
 * Loads the inputs of a pass that runs alone. Some of them hold the side files that earlier passes
 * would write.
 */
async function loadSinglePassInputs(
  request: SimRequest,
  context: InputContext,
): Promise<LoadedInputs> {
  const given = request.inputs.filter((input) => !isSideFile(input));
  const passes = context.program.passes.map((pass) => withGivenInputs(pass, given));
  const program = { ...context.program, passes };
  const loaded = await loadGivenInputs({ ...request, inputs: given }, { ...context, program });
  const sideFiles = request.inputs
    .filter(isSideFile)
    .map(({ name, source }) => ({ ...source, name, isEmbedded: true }));
  return { ...loaded, inputs: [...loaded.inputs, ...sideFiles] };
}

/** Loads the inputs that a replay id contains or names. */
async function loadRecordedInputs(
  request: SimRequest,
  record: ReplayRecord,
  { compiled, program, fileSystems, onNotice }: InputContext,
): Promise<LoadedInputs> {
  // Without passes, only the side files are resolved.
  const resolved = await resolveInputs(
    { ...program, passes: [] },
    { ...request, command: 'sim', onNotice },
    fileSystems,
  );
  const inputs: SimInput[] = [];
  for (const input of record.inputs)
    inputs.push(await readRecordedInput(input, compiled, fileSystems));
  return { resolved, inputs, share: record.share ?? 1 };
}

/**
 * Without input nothing would be tested, unless the program has none or has skipped its partitions.
 */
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

/**
 * A file in memory, such as the minimized input of a test, is not compressed, whatever its name
 * says.
 */
function asChecked(file: FileRef, { memory }: FileSystems): FileRef {
  const isMisnamed = memory.holds(file) && compressionOf(file.path) !== null;
  return isMisnamed ? { ...file, path: `${file.path} (decompressed)` } : file;
}
