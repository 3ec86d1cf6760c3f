// Binds the paths that the user gave to the inputs of a program, and resolves them to files.
import { accessSync, constants } from 'node:fs';
import { basename, join, resolve, sep } from 'node:path';
import {
  checkSideFileName,
  compareStrings,
  createWarning,
  errorCode,
  escapeName,
  isHidden,
  isUrl,
  LispingError,
  sideFileError,
  sideFileSuffix,
  splitPathList,
  withSite,
  type PassOutline,
  type Warning,
} from '@lisping/core';
import {
  canonical,
  fileAt,
  findPaths,
  InputFinder,
  localFile,
  reachesOutput,
  type FileRef,
  type FileSystems,
} from '@lisping/io';

/** A path, glob or list, a file that needs no resolving, or the content of a file. */
export type InputSource = string | FileRef | { readonly path: string; readonly bytes: Uint8Array };

/** A string may also name its input, as in `NAME=PATH`. */
export type InputArgument = InputSource | { readonly name: string; readonly source: InputSource };

/** Converts the option `input`, which is one source, a list of them, or an object of such by name. */
export function inputArguments<T extends InputSource>(
  input: string | readonly T[] | Readonly<Record<string, string | readonly T[]>> = [],
): InputArgument[] {
  if (typeof input === 'string' || Array.isArray(input)) return [input as string | T[]].flat();
  return Object.entries(input as Record<string, string | T[]>).flatMap(([name, sources]) =>
    [sources].flat().map((source) => ({ name, source })),
  );
}

export interface InputRequest {
  /** The command, for hints. */
  readonly command: string;
  readonly inputs: readonly InputArgument[];
  readonly recursive?: boolean | undefined;
  /** The output directory, if there is one, and its location unless that is the same. */
  readonly output?: string | undefined;
  readonly outputLocation?: string;
  /** The path or URL of each side file, by name. */
  readonly files?: Readonly<Record<string, string>> | undefined;
  /** Converts a path to the location that it stands for. [default: a plain path is local] */
  readonly locate?: (path: string) => string;
}

export interface ResolvedInputs {
  /** The paths and files that each input of the program is bound to, by its name. */
  readonly bound: ReadonlyMap<string, readonly InputSource[]>;
  /** The files of each input. The only input of a job has the name ''. */
  readonly files: ReadonlyMap<string, readonly FileRef[]>;
  readonly sideFiles: Readonly<Record<string, FileRef>>;
  readonly warnings?: readonly Warning[];
}

/**
 * Finds the input files and side files of a run, and notes their versions.
 *
 * @throws `LISPING_E_USAGE` if the paths do not fit the program's inputs, `LISPING_E_SIDE_FILE`, or
 * the errors of `InputFinder`.
 */
export async function resolveInputs(
  passes: readonly PassOutline[],
  request: InputRequest,
  fileSystems: FileSystems,
): Promise<ResolvedInputs> {
  const { recursive, locate = (path) => path } = request;
  const bound = await bindInputs(passes, request, async (glob) =>
    (await findPaths(fileSystems, locate(glob))).filter((path) => !isHidden(path)),
  );
  const warnings: Warning[] = [];
  const files = new Map<string, FileRef[]>();
  const finder = new InputFinder(fileSystems);
  for (const [name, paths] of bound) {
    const found: FileRef[][] = [];
    const readers = passes.flatMap(({ inputs }) =>
      inputs.filter(({ origin }) => origin?.input === name),
    );
    const depth =
      recursive === true || (readers.some(({ hasPartitions }) => hasPartitions) && 'partitions');
    for (const path of paths) {
      if (typeof path === 'string')
        found.push(await finder.find(locate(path), { recursive: depth }));
      else found.push(['bytes' in path ? fileSystems.memory.add(path.path, path.bytes) : path]);
    }
    files.set(name, withoutLinkedCopies(found.flat(), fileSystems, warnings));
  }
  await finder.assertReadable();
  const sideFiles: Record<string, FileRef> = {};
  const named = Object.entries(request.files ?? {}).sort(([a], [b]) => compareStrings(a, b));
  for (const [name, path] of named)
    sideFiles[name] = await findSideFile(
      fileSystems,
      name,
      path,
      isUrl(path) ? locate(path) : resolve(path),
    );
  warnings.push(...mixedInputWarnings(files, request), ...(await outputWarnings(bound, request)));
  return { bound, files, sideFiles, warnings };
}

/**
 * Keeps one path to a file that symbolic links reach by several: the one without links, or else the
 * first. A path that is itself given twice is read twice, as on Hadoop. Either adds a warning.
 */
function withoutLinkedCopies(
  files: readonly FileRef[],
  { memory }: FileSystems,
  warnings: Warning[],
): FileRef[] {
  const absolute = ({ location }: FileRef): string =>
    isUrl(location) ? location : resolve(location);
  const reals = files.map((file, at) =>
    memory.holds(file) ? at : isUrl(file.location) ? file.location : canonical(file.location),
  );
  const chosen = new Map<string | number, FileRef>();
  for (const [at, file] of files.entries())
    if (!chosen.has(reals[at]!) || reals[at] === absolute(file) + sep) chosen.set(reals[at]!, file);
  const messages: string[] = [];
  const kept = files.filter((file, at) => {
    const other = chosen.get(reals[at]!)!;
    if (other === file) return true;
    const isSamePath = absolute(other) === absolute(file);
    messages.push(
      isSamePath
        ? `The input names ${file.path} more than once, so it was read each time`
        : `Skipped ${file.path}, which is the same file as ${other.path} through a symbolic link`,
    );
    return isSamePath;
  });
  if (messages.length > 0)
    warnings.push({
      ...createWarning('LISPING_W_DUPLICATE_INPUT', messages[0]!),
      count: messages.length,
    });
  return kept;
}

async function outputWarnings(
  bound: ResolvedInputs['bound'],
  { output, outputLocation, locate = (path) => path }: InputRequest,
): Promise<Warning[]> {
  if (output === undefined) return [];
  const lists = [...bound.values()].flat().filter((source) => typeof source === 'string');
  for (const path of lists.flatMap(splitPathList)) {
    const target = outputLocation ?? output;
    // A program may read the table that it writes, to merge new rows into it.
    if (canonical(locate(path)).startsWith(canonical(target))) continue;
    if (!(await reachesOutput(locate(path), target))) continue;
    const message = `Output ${output} is inside the input ${path}, so later jobs on that input will read it too`;
    return [createWarning('LISPING_W_OUTPUT_IN_INPUT', message)];
  }
  return [];
}

/** With one input, `--input DIR` binds all of the directory, even if one file has the input's name. */
function mixedInputWarnings(
  files: ResolvedInputs['files'],
  { inputs: [given, other] }: InputRequest,
): Warning[] {
  const [[name, found] = ['', []], second] = files;
  if (name === '' || second || other || typeof given !== 'string' || splitName(given, true)[0])
    return [];
  const named = found.filter(({ path }) => basename(path).startsWith(name));
  const stranger = found.find((file) => !named.includes(file));
  if (
    named.length !== 1 ||
    stranger === undefined ||
    basename(named[0]!.path).split('.')[0] !== name
  )
    return [];
  const message = `The input "${name}" includes ${stranger.path}, and not only ${named[0]!.path}`;
  const hint = `Pass \`--input ${name}=${named[0]!.path}\` for that file, or \`--input ${name}=${given}\` for all.`;
  return [createWarning('LISPING_W_MIXED_INPUT', message, hint)];
}

/** Returns the input files, and then the side files. */
export function allFilesOf({ files, sideFiles }: ResolvedInputs): FileRef[] {
  return [...[...files.values()].flat(), ...Object.values(sideFiles)];
}

/** Returns the names of the inputs that a program reads. */
function inputNamesOf(passes: readonly PassOutline[]): string[] {
  return [
    ...new Set(passes.flatMap(({ inputs }) => inputs.flatMap(({ origin }) => origin?.input ?? []))),
  ];
}

/** Checks what needs no file system. @throws `LISPING_E_USAGE` if there is input, but no use for it, or the reverse. */
export function validateInputs(
  passes: readonly PassOutline[],
  { command, inputs }: InputRequest,
): void {
  const names = inputNamesOf(passes);
  if (names.length === 0 && inputs.length > 0) {
    if (passes[0]?.operators)
      throw usageError('Cannot use --input: the program has no read()', 'Remove `--input`.');
    const message = `Cannot use --input: job "${passes[0]?.name}" has a source`;
    throw usageError(message, 'Remove `--input`, or remove `source` from the job.');
  }
  if (names[0] !== '' || inputs.length > 0) return;
  const hint = `Pass the job's input files with \`--input PATH\`. See \`lisping ${command} --help\`.`;
  throw usageError('Missing required flag --input', hint);
}

/**
 * `NAME=PATH` binds an input by name. A path without a name binds the only input, or else is a
 * directory that holds `NAME` or `NAME.*` for the inputs that are not bound by name.
 */
async function bindInputs(
  passes: readonly PassOutline[],
  request: InputRequest,
  expand: (glob: string) => Promise<string[]>,
): Promise<Map<string, InputSource[]>> {
  validateInputs(passes, request);
  const names = inputNamesOf(passes);
  const refuse = (problem: string, input?: string): never => {
    if (names[0] === '')
      throw usageError(
        `${problem}. The job has one input, which has no name`,
        'Pass only its paths.',
      );
    const flags = names.map((name) => `--input ${name}=PATH`).join(' ');
    const directory = 'one directory that holds a file or directory with the name of each';
    const hint = `Pass \`${flags}\`${names.length > 1 ? `, or ${directory}` : ''}. Write a path that starts with NAME= as ./PATH.`;
    const error = usageError(`${problem}. The program's inputs are: ${names.join(', ')}`, hint);
    const [read] = passes.flatMap(
      ({ inputs, operators }) =>
        operators?.inputs.find(
          (_, at) => input !== undefined && inputs[at]!.origin?.input === input,
        ) ?? [],
    );
    throw read === undefined ? error : withSite(error, read.site);
  };
  const entriesOf = (directory: string, name: string): Promise<string[]> =>
    expand(`${directory}/{${escapeName(name)},${escapeName(name)}.*}`);
  // A program that uses one table of a module accepts the same flags as one that uses them all.
  const unused = passes[0]?.program?.declaredInputs.filter((name) => !names.includes(name)) ?? [];
  const holdsUnused = async (path: InputSource): Promise<boolean> =>
    typeof path === 'string' &&
    (await Promise.all(unused.map((name) => entriesOf(path, name)))).flat().length > 0;

  const bound = new Map(names.map((name): [string, InputSource[]] => [name, []]));
  const directories: string[] = [];
  for (const given of request.inputs) {
    const [name, path] = splitName(given, names[0] !== '');
    if (name !== undefined && unused.includes(name)) continue;
    const target = name ?? (names.length > 1 || (await holdsUnused(path)) ? undefined : names[0]);
    if (target !== undefined) (bound.get(target) ?? refuse(`Unknown input "${target}"`)).push(path);
    else if (typeof path === 'string') directories.push(path);
    else refuse(`The input ${path.path} needs a name`);
  }
  for (const [name, paths] of bound) {
    for (const directory of paths.length === 0 ? directories : []) {
      const [match, other] = await entriesOf(directory, name);
      if (other !== undefined)
        refuse(`Both ${match} and ${other} could be the input "${name}"`, name);
      if (match !== undefined) paths.push(escapeName(match));
    }
    if (paths.length === 0)
      refuse(
        `The input "${name}" is not bound${directories.map((each) => `, and ${each} has no ${name} or ${name}.*`).join('')}`,
        name,
      );
  }
  return bound;
}

function splitName(given: InputArgument, hasNames: boolean): [string | undefined, InputSource] {
  if (typeof given !== 'string')
    return 'source' in given ? [given.name || undefined, given.source] : [undefined, given];
  const [, name, path = given] = (hasNames && /^([\w-]+)=(.+)$/s.exec(given)) || [];
  return [name, path];
}

function usageError(message: string, hint: string): LispingError {
  return new LispingError('LISPING_E_USAGE', message, { hint });
}

/** `location` is literal, and not a glob. */
async function findSideFile(
  fileSystems: FileSystems,
  name: string,
  given: string,
  location: string,
): Promise<FileRef> {
  checkSideFileName(name);
  try {
    if (!isUrl(location)) accessSync(location, constants.R_OK);
  } catch (error) {
    const code = errorCode(error);
    throw sideFileError(
      name,
      given,
      code === 'ENOENT' ? 'does not exist on this machine' : `cannot be read (${code})`,
    );
  }
  const status = await fileSystems.status(location);
  if (status?.kind === 'file') return fileAt(location, status);
  throw sideFileError(name, given, status === null ? 'does not exist' : 'is not a regular file');
}

/**
 * Copies remote files to a local directory, for a job that opens them itself or a thread that cannot
 * block on them. The job sees the same paths, and each copy keeps its suffix.
 */
export class LocalCopies {
  readonly #fileSystems: FileSystems;
  readonly #directory: () => string;
  readonly #signal: AbortSignal | undefined;
  readonly #copies = new Map<string, FileRef>();

  /** `directory` is called only if something must be copied. */
  constructor(fileSystems: FileSystems, directory: () => string, signal?: AbortSignal) {
    this.#fileSystems = fileSystems;
    this.#directory = directory;
    this.#signal = signal;
  }

  /** Returns the side files on the local disk. */
  async ofSideFiles(files: Readonly<Record<string, FileRef>>): Promise<Record<string, FileRef>> {
    const local: Record<string, FileRef> = {};
    for (const [name, file] of Object.entries(files))
      local[name] = isUrl(file.location) ? await this.#copy(file) : file;
    return local;
  }

  /** Returns inputs whose files can all be opened on this thread. */
  async ofInputs(inputs: ResolvedInputs): Promise<ResolvedInputs> {
    const files = new Map<string, FileRef[]>();
    for (const [name, list] of inputs.files) {
      const local: FileRef[] = [];
      for (const file of list)
        local.push(this.#fileSystems.canOpen(file) ? file : await this.#copy(file));
      files.set(name, local);
    }
    return { ...inputs, files };
  }

  async #copy(file: FileRef): Promise<FileRef> {
    const known = this.#copies.get(file.location);
    if (known !== undefined) return known;
    const [fileSystems, signal] = [this.#fileSystems, this.#signal];
    const location = join(
      this.#directory(),
      `copy-${this.#copies.size}${sideFileSuffix(file.path)}`,
    );
    await fileSystems.create(location, async function* () {
      for await (const chunk of fileSystems.read(file, { start: 0, length: file.size })) {
        signal?.throwIfAborted();
        yield chunk;
      }
    });
    this.#copies.set(file.location, { ...file, ...localFile(location, file.path) });
    return this.#copies.get(file.location)!;
  }
}

/** Returns the paths that `context.file()` gives for side files on the local disk. */
export function pathsOf(sideFiles: Readonly<Record<string, FileRef>>): Record<string, string> {
  return Object.fromEntries(
    Object.entries(sideFiles).map(([name, { location }]) => [name, resolve(location)]),
  );
}
