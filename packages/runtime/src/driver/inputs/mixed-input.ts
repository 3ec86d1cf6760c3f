// Recognizes a directory of several tables that is bound to a program's only input.
//
// For example, `--input input` gives a program with two inputs the files `orders.csv` and
// `customers.csv` by their names. If the program reads only `orders`, the same flag binds the whole
// directory, although the user may have meant one file. Binding only that file could drop data, so
// the run stops. Where the names are less clear, it only explains the binding if the run fails.
import { basename } from 'node:path';
import {
  createWarning,
  isLispingError,
  shellCommand,
  splitPathList,
  type ErrorCode,
  type ErrorReport,
  type Warning,
} from '@lisping/core';
import { isPattern, type FileRef } from '@lisping/storage/io';
import { splitName, type InputRequest } from './input-request.ts';

export interface MixedInput {
  /** The name of the input. */
  readonly name: string;
  /** The path or pattern that selects only the entries that are named after the input. */
  readonly selection: string;
  /** The paths of the files that `selection` leaves out. */
  readonly otherPaths: readonly string[];
}

/** The errors that a file of another table can cause before its first record, as by its header. */
const FILE_ERRORS: readonly ErrorCode[] = [
  'LISPING_E_RECORD',
  'LISPING_E_LIMIT',
  'LISPING_E_FORMAT',
  'LISPING_E_INPUT_COMPRESSED',
  'LISPING_E_INPUT_NOT_TEXT',
  'LISPING_E_INPUT_READ',
];

type FilesByInput = ReadonlyMap<string, readonly FileRef[]>;

/** Describes the only input of a dataset, if one path is bound to it without the input's name. */
function findOnlyInput(
  files: FilesByInput,
  { inputs: [given, other] }: InputRequest,
): { name: string; given: string; found: readonly FileRef[]; paths: string[] } | undefined {
  const [only] = files;
  const isOneUnnamedPath =
    typeof given === 'string' && other === undefined && !splitName(given, true)[0];
  if (only === undefined || files.size > 1 || !isOneUnnamedPath) return undefined;
  const [name, found] = only;
  return name === '' ? undefined : { name, given, found, paths: found.map(({ path }) => path) };
}

/** Warns if the directory has exactly one file that is named after the input, and other files. */
export function mixedInputWarnings(files: FilesByInput, request: InputRequest): Warning[] {
  const input = findOnlyInput(files, request);
  if (input === undefined) return [];
  const { name, given, found, paths } = input;
  const [named, ...alike] = paths.filter((path) => basename(path).startsWith(name));
  const other = paths.find((path) => path !== named);
  if (named === undefined || alike.length > 0 || other === undefined) return [];
  if (basename(named).split('.')[0] !== name) return [];
  const message = `The input "${name}" includes ${other}, and not only ${named}`;
  const hint = `Pass ${inputFlag(name, named)} for that file, or ${inputFlag(name, given)} for all.`;
  // Only a file directly in the directory would be bound by its name if there were several inputs.
  // With a pattern or a list, the user has selected the files.
  const isInDirectory = found.some(
    ({ path, base }) => path === named && `${base?.directory ?? ''}${basename(path)}` === path,
  );
  const isAmbiguous = isInDirectory && !isPattern(given) && splitPathList(given).length === 1;
  const kind = isAmbiguous ? 'LISPING_W_MIXED_INPUT' : 'LISPING_W_MIXED_INPUT.selected';
  return [createWarning(kind, message, hint)];
}

/**
 * Returns undefined unless some entries of the directory are named after the input, and others are
 * not. The result only explains a failure, so the test is looser than that of the warning. For the
 * input `orders`, an entry may be `orders.csv`, `orders-2026.csv` or a subdirectory `orders`.
 */
export function findMixedInput(files: FilesByInput, request: InputRequest): MixedInput | undefined {
  const input = findOnlyInput(files, request);
  if (input === undefined) return undefined;
  const { name, paths } = input;
  const directory = commonDirectory(paths);
  const entryOf = (path: string): string => path.slice(directory.length).split(SEPARATOR)[0] ?? '';
  const alike = [...new Set(paths.map(entryOf))].filter((entry) => entry.startsWith(name));
  // As for a program with several inputs, `orders.csv` is the table, and `orders_old.csv` is not.
  const exact = alike.filter((entry) => entry.split('.')[0] === name);
  const own = new Set(exact.length === 1 ? exact : alike);
  const otherPaths = paths.filter((path) => !own.has(entryOf(path)));
  const [first] = own;
  if (first === undefined || otherPaths.length === 0) return undefined;
  return { name, selection: directory + (own.size === 1 ? first : `${name}*`), otherPaths };
}

const SEPARATOR = /[/\\]/;

/** Returns the longest directory that holds all the paths, with its final separator. */
function commonDirectory(paths: readonly string[]): string {
  const parentOf = (path: string): string => path.replace(/[^/\\]*[/\\]?$/, '');
  let directory = parentOf(paths[0] ?? '');
  for (const path of paths) while (!path.startsWith(directory)) directory = parentOf(directory);
  return directory;
}

function inputFlag(name: string, path: string): string {
  return shellCommand`--input ${`${name}=${path}`}`;
}

/**
 * Returns the error's hint, after the advice on binding if another file may have caused the error.
 */
export function hintForMixedInput(
  { code, hint, record }: Pick<ErrorReport, 'code' | 'hint' | 'record'>,
  mixed: MixedInput | undefined,
): string {
  if (mixed === undefined) return hint;
  const { name, selection, otherPaths } = mixed;
  const mayBeOfOtherFile =
    record === undefined ? FILE_ERRORS.includes(code) : otherPaths.includes(record.input);
  if (!mayBeOfOtherFile) return hint;
  const cause = `The input "${name}" is the whole directory, and so includes ${record?.input ?? otherPaths[0]}.`;
  return `${cause} If that is another table, pass ${inputFlag(name, selection)}.\nOtherwise: ${hint}`;
}

/** Applies `hintForMixedInput` to anything that was thrown. */
export function withMixedInputHint(error: unknown, mixed: MixedInput | undefined): unknown {
  if (!isLispingError(error)) return error;
  const hint = hintForMixedInput(error, mixed);
  return hint === error.hint ? error : error.replacing({ hint });
}
