// Recognizes a directory of several tables that is bound to a program's only input.
//
// For example, `--input input` gives a program with two inputs the files `orders.csv` and
// `customers.csv` by their names. If the program reads only `orders`, the same flag binds the whole
// directory, although the user may have meant one file. Binding only that file could drop data, so
// the run warns, and explains the binding if it fails.
import { basename } from 'node:path';
import {
  createWarning,
  isLispingError,
  type ErrorCode,
  type ErrorReport,
  type Warning,
} from '@lisping/core';
import type { FileRef } from '@lisping/io';
import { splitName, type InputRequest } from './input-request.ts';

export interface MixedInput {
  readonly warning: Warning;
  /** The paths of the files that are not named after the input. */
  readonly otherPaths: readonly string[];
}

/** The errors that a file of another table can cause before its first record, as by its header. */
const FILE_ERRORS: readonly ErrorCode[] = [
  'LISPING_E_RECORD',
  'LISPING_E_FORMAT',
  'LISPING_E_INPUT_COMPRESSED',
  'LISPING_E_INPUT_NOT_TEXT',
  'LISPING_E_INPUT_READ',
];

/**
 * Returns undefined unless the only input is bound without its name, to a directory that has one
 * file named after the input, and other files.
 */
export function findMixedInput(
  files: ReadonlyMap<string, readonly FileRef[]>,
  { inputs: [given, other] }: InputRequest,
): MixedInput | undefined {
  const [only] = files;
  const isOneUnnamedPath =
    typeof given === 'string' && other === undefined && !splitName(given, true)[0];
  if (only === undefined || files.size > 1 || !isOneUnnamedPath) return undefined;
  const [name, found] = only;
  const paths = found.map(({ path }) => path);
  const [named, ...alike] = paths.filter((path) => basename(path).startsWith(name));
  if (name === '' || named === undefined || alike.length > 0) return undefined;
  const otherPaths = paths.filter((path) => path !== named);
  if (otherPaths.length === 0 || basename(named).split('.')[0] !== name) return undefined;
  const message = `The input "${name}" includes ${otherPaths[0]}, and not only ${named}`;
  const hint = `Pass \`--input ${name}=${named}\` for that file, or \`--input ${name}=${given}\` for all.`;
  return { warning: createWarning('LISPING_W_MIXED_INPUT', message, hint), otherPaths };
}

/**
 * Returns the error's hint, after the advice on binding if another file may have caused the error.
 */
export function hintForMixedInput(
  { code, hint, record }: Pick<ErrorReport, 'code' | 'hint' | 'record'>,
  mixed: MixedInput | undefined,
): string {
  if (mixed === undefined) return hint;
  const mayBeOfOtherFile =
    record === undefined ? FILE_ERRORS.includes(code) : mixed.otherPaths.includes(record.input);
  if (!mayBeOfOtherFile) return hint;
  return `${mixed.warning.message}. ${mixed.warning.hint}\nIf the error remains: ${hint}`;
}

/** Applies `hintForMixedInput` to anything that was thrown. */
export function withMixedInputHint(error: unknown, mixed: MixedInput | undefined): unknown {
  if (!isLispingError(error)) return error;
  const hint = hintForMixedInput(error, mixed);
  return hint === error.hint ? error : error.replacing({ hint });
}
