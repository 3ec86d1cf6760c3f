// The inputs of a run as the user gives them.
import type { FileRef, LockOptions, OverwriteOptions } from '@lisping/io';
import type { RunSettings } from './settings.ts';

/** A path, glob or list, a file that needs no resolving, or the content of a file. */
export type InputSource = string | FileRef | { readonly path: string; readonly bytes: Uint8Array };

/** A string may also name its input, as in `NAME=PATH`. */
export type InputArgument = InputSource | NamedSource;

interface NamedSource {
  readonly name: string;
  readonly source: InputSource;
  /** The argument could also mean a path for the input with this name, if the program has one. */
  readonly ambiguousWith?: string;
}

export interface InputRequest extends LockOptions, Pick<OverwriteOptions, 'overwritePartitions'> {
  /** The command, for hints. */
  readonly command: string;
  readonly inputs: readonly InputArgument[];
  readonly settings: RunSettings;
  /** The output directory, if there is one, and its location unless that is the same. */
  readonly output?: string | undefined;
  readonly outputLocation?: string;
  /** Converts a path to the location that it stands for. [default: a plain path is local] */
  readonly locate?: (path: string) => string;
}

/** Separates the name of an input, if there is one, from its source. `hasNames` enables `NAME=PATH`. */
export function splitName(
  given: InputArgument,
  hasNames: boolean,
): [string | undefined, InputSource] {
  if (typeof given !== 'string')
    return 'source' in given ? [given.name || undefined, given.source] : [undefined, given];
  const [, name, path = given] = (hasNames && /^([\w-]+)=(.+)$/s.exec(given)) || [];
  return [name, path];
}
