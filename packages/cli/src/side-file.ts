// Connects the side files of `@lisping/core/dataset` to the local disk.
import { readFileSync } from 'node:fs';
import { declareSideFile, type SideFile } from '@lisping/core/dataset';

/**
 * Declares the file that `--file name=PATH` binds, such as a lookup table or a model, for a dataset
 * or a `job()`. A task calls `parse` at most once, when it first needs the file. In Node, `bytes`
 * is a `Buffer`.
 *
 * @throws `LISPING_E_SIDE_FILE` for an invalid name. A run fails with it if the name is not bound.
 * @example
 * const stopWords = sideFile(
 *   'stop',
 *   (bytes) => new Set(new TextDecoder().decode(bytes).split('\n')),
 * );
 * words.filter((word, context) => !stopWords.get(context).has(word));
 */
export function sideFile<T>(name: string, parse: (bytes: Uint8Array) => T): SideFile<T> {
  return declareSideFile(name, parse, (path) => readFileSync(path));
}
