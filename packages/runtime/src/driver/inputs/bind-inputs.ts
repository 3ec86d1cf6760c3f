// Decides which of the paths that the user gave belong to which input of a program.
//
// For example, a program reads `sales` and `shops`, and gets `--input sales=2026.csv --input data`.
// The first argument binds `sales` by name. `shops` is still unbound, so it is looked up as
// `data/shops` or `data/shops.*`.
import {
  usageError,
  withSite,
  type LispingError,
  type PassOutline,
  type ProgramOutline,
} from '@lisping/core';
import {
  asLocation,
  escapeName,
  isTemporary,
  unescapeName,
  type Location,
} from '@lisping/storage/io';
import { chooseReading, splitName, type InputRequest, type InputSource } from './input-request.ts';

/** Returns the paths that match a glob. */
type Expand = (glob: string) => Promise<string[]>;

interface PathLookup {
  readonly expand: Expand;
  /** Turns what the user has typed into a list of globs, with `escapeLiteralPaths`. */
  readonly toGlobs: (input: Location) => Promise<Location>;
  /**
   * Returns true if the path names a table that the run is about to create. Such an input is read
   * as empty.
   */
  readonly isNewTable: (path: string) => Promise<boolean>;
}

/**
 * Validates the input arguments, as far as possible without a file system.
 *
 * @throws `LISPING_E_USAGE` if inputs are given to a program that reads none, or if a job's only
 * input is missing.
 */
export function validateInputs(
  { kind, passes }: ProgramOutline,
  { command, inputs }: Pick<InputRequest, 'command' | 'inputs'>,
): void {
  const names = inputNamesOf(passes);
  if (names.length === 0 && inputs.length > 0) {
    if (kind === 'dataset')
      throw usageError('Cannot use --input: the program has no read()', 'Remove `--input`.');
    const withSource = passes.find((pass) => pass.inputs.some(({ origin }) => origin === null));
    const message = `Cannot use --input: job "${withSource?.name}" has a source`;
    throw usageError(message, 'Remove `--input`, or remove `source` from the job.');
  }
  if (!isUnnamedInput(names) || inputs.length > 0) return;
  const hint = `Pass the job's input files with \`--input PATH\`. See \`lisping ${command} --help\`.`;
  throw usageError('Missing required flag --input', hint);
}

/**
 * Returns the sources of each input. `NAME=PATH` binds an input by name. A path without a name
 * binds the only input, or else is a directory that holds `NAME` or `NAME.*` for the inputs that
 * are not bound by name.
 *
 * @throws `LISPING_E_USAGE` if the paths do not fit the program's inputs.
 */
export async function bindInputs(
  program: ProgramOutline,
  request: InputRequest,
  lookup: PathLookup,
): Promise<Map<string, InputSource[]>> {
  validateInputs(program, request);
  const { bound, directories } = await bindArguments(program, request, lookup);
  for (const [name, sources] of bound) {
    if (sources.length > 0) continue;
    const found = await findInDirectories(program.passes, name, directories, lookup);
    // If the output already has the run's append, the entry may have been archived.
    const mayBeArchived = directories.length > 0 && Boolean(request.outputTarget?.duplicate);
    if (found.length === 0 && !mayBeArchived) throw unboundError(program.passes, name, directories);
    sources.push(
      ...(found.length > 0 ? found : [asLocation(`${directories[0]}/${escapeName(name)}`)]),
    );
  }
  return bound;
}

/**
 * Binds each argument whose input is known. Returns the other arguments as `directories` to search.
 */
async function bindArguments(
  { passes, facts }: ProgramOutline,
  { inputs }: InputRequest,
  { expand, toGlobs }: PathLookup,
): Promise<{ bound: Map<string, InputSource[]>; directories: string[] }> {
  const names = inputNamesOf(passes);
  // Arguments for declared but unused inputs are ignored, so programs that share a module accept
  // the same flags.
  const unused = facts.declaredInputs.filter((name) => !names.includes(name));
  const bound = new Map(names.map((name): [string, InputSource[]] => [name, []]));
  const directories: string[] = [];
  for (const given of chooseReading(inputs, names)) {
    const [name, typed] = splitName(given, !isUnnamedInput(names));
    if (name !== undefined && unused.includes(name)) continue;
    const source = typeof typed === 'string' ? await toGlobs(typed) : typed;
    const bindsOnlyInput =
      name === undefined && names.length === 1 && !(await holdsAny(source, unused, expand));
    const target = bindsOnlyInput ? names[0] : name;
    if (target !== undefined) {
      const sources = bound.get(target);
      if (sources === undefined) throw bindingError(passes, `Unknown input "${target}"`);
      sources.push(source);
    } else if (typeof source === 'string') directories.push(source);
    else throw bindingError(passes, `The input ${source.path} needs a name`);
  }
  return { bound, directories };
}

/** Returns the path of the input `name` in each directory that contains it. */
async function findInDirectories(
  passes: readonly PassOutline[],
  name: string,
  directories: readonly string[],
  { expand, isNewTable }: PathLookup,
): Promise<Location[]> {
  const paths: string[] = [];
  for (const directory of directories) {
    const [match, other] = await expand(entryGlob(directory, name));
    if (other !== undefined)
      throw bindingError(passes, `Both ${match} and ${other} could be the input "${name}"`, name);
    const entry = `${directory}/${escapeName(name)}`;
    // The user has not chosen a temporary file, so a wildcard leaves it to the walk to report it.
    if (match !== undefined) paths.push(escapeName(match) + (isTemporary(match) ? '*' : ''));
    else if (await isNewTable(entry)) paths.push(entry);
  }
  return paths.map(asLocation);
}

function unboundError(
  passes: readonly PassOutline[],
  name: string,
  directories: readonly string[],
): LispingError {
  const searched = directories.map(
    (each) => `, and ${unescapeName(each)} has no ${name} or ${name}.*`,
  );
  return bindingError(passes, `The input "${name}" is not bound${searched.join('')}`, name);
}

/**
 * Returns true if the source is a directory that contains `NAME` or `NAME.*` for one of `names`.
 */
async function holdsAny(
  source: InputSource,
  names: readonly string[],
  expand: Expand,
): Promise<boolean> {
  if (typeof source !== 'string') return false;
  const entries = await Promise.all(names.map((name) => expand(entryGlob(source, name))));
  return entries.flat().length > 0;
}

/** Matches `NAME` and `NAME.*` in a directory. */
function entryGlob(directory: string, name: string): string {
  return `${directory}/{${escapeName(name)},${escapeName(name)}.*}`;
}

/** Returns the names of the inputs that a program reads. */
function inputNamesOf(passes: readonly PassOutline[]): string[] {
  return [
    ...new Set(passes.flatMap(({ inputs }) => inputs.flatMap(({ origin }) => origin?.input ?? []))),
  ];
}

/** Returns true if `names` is just the input of a `job()`, whose name is empty. */
function isUnnamedInput(names: readonly string[]): boolean {
  return names[0] === '';
}

/**
 * Returns an error that explains how to bind the inputs. If `input` is given, the error points at
 * its `read()`.
 */
function bindingError(
  passes: readonly PassOutline[],
  problem: string,
  input?: string,
): LispingError {
  const names = inputNamesOf(passes);
  if (isUnnamedInput(names))
    return usageError(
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
  return read === undefined ? error : withSite(error, read.site);
}
