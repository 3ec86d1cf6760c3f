// The inputs of a run as the user gives them.
import { LispingError, type ErrorReport } from '@lisping/core';
import { asLocation, type FileRef, type Location, type LockOptions } from '@lisping/storage/io';
import type { RunSettings } from '../settings.ts';
import type { TableVersions } from './table-inputs.ts';

/**
 * One source of an input: a path, glob or comma-separated list, a resolved file, or the content of
 * a file.
 */
export type InputSource =
  Location | FileRef | { readonly path: string; readonly bytes: Uint8Array };

/** A source, optionally with the name of its input. A string gives the name as `NAME=PATH`. */
export type InputArgument = InputSource | NamedSource;

interface NamedSource {
  readonly name: string;
  readonly source: InputSource;
  /**
   * An alternative to the whole list of arguments, which `chooseReading` may select. Only the first
   * argument has it.
   */
  readonly named?: NamedReading;
}

/**
 * The second meaning of an ambiguous `input` option. `{ lines: [...] }` usually describes one file
 * in memory, but if the program has an input called `lines`, it gives the rows of that input. If
 * they are not valid rows, the `error` is kept, and thrown only if this meaning applies.
 */
export type NamedReading = { readonly names: readonly string[] } & (
  { readonly inputs: readonly InputArgument[] } | { readonly error: ErrorReport }
);

/**
 * Resolves an ambiguous `input` option, now that the `names` of the program's inputs are known.
 * Returns the arguments of the `NamedReading` if it names one of those inputs, and otherwise
 * `given`.
 *
 * @throws `LISPING_E_RECORD` if the `NamedReading` applies and has an invalid row.
 */
export function chooseReading(
  given: readonly InputArgument[],
  names: readonly string[],
): readonly InputArgument[] {
  const [first] = given;
  const named = typeof first === 'object' && 'source' in first ? first.named : undefined;
  if (named === undefined || !named.names.some((name) => names.includes(name))) return given;
  if ('error' in named) throw LispingError.from(named.error);
  return named.inputs;
}

/** What the search for the inputs must know about the output. */
export interface OutputKind {
  /**
   * True if the run loads into a plain directory, which it may read before the directory exists.
   */
  readonly loadsDirectory?: boolean;
  /** The locations of the lake tables that the run will create. */
  readonly newLakeTables?: readonly string[];
  /**
   * Present if the output already has the run's append. An input may then have been archived, so
   * one with a missing path gets no files, and the others can still be compared.
   */
  readonly duplicate?: object | null;
  /** The versions that the first run of a repeated append has read of its input tables. */
  readonly tableVersions?: TableVersions;
}

export interface InputRequest extends LockOptions {
  /** The name of the command, for the hints in error messages. `explain` reads no rows. */
  readonly command: string;
  readonly inputs: readonly InputArgument[];
  readonly settings: RunSettings;
  /** The output directory as the user gave it, if there is one. */
  readonly output?: Location | undefined;
  /** The location of the output directory. [default: `output`] */
  readonly outputLocation?: string;
  /** The opened output, if the run may also read it. */
  readonly outputTarget?: OutputKind | undefined;
  /**
   * The versions of the lake tables to read, as when a client attaches to a running job.
   * [default: the current versions]
   */
  readonly tableVersions?: TableVersions | undefined;
  /** Resolves a path to its location. [default: a plain path is local] */
  readonly locate?: (path: string) => string;
}

/**
 * Separates the name of an input, if there is one, from its source. `hasNames` enables `NAME=PATH`.
 */
export function splitName(
  given: InputArgument,
  hasNames: boolean,
): [string | undefined, InputSource] {
  if (typeof given !== 'string')
    return 'source' in given ? [given.name || undefined, given.source] : [undefined, given];
  const [, name, path = given] = (hasNames && /^([\w-]+)=(.+)$/s.exec(given)) || [];
  return [name, asLocation(path)];
}
