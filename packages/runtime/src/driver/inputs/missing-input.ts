// Warns of an input whose files may not have arrived. A run on such an input would publish a total
// of 0, for example, so the warning is a stop.
import { posix } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { createWarning, plural, type ProgramOutline, type Warning } from '@lisping/core';
import {
  contains,
  EMPTY_GZIP_BYTES,
  readAll,
  requestAll,
  unescapeName,
  type FileRef,
  type FileSystems,
  type InputFinder,
} from '@lisping/storage/io';
import { areComplete, isMarkedComplete, SUCCESS } from './complete-directories.ts';
import type { InputRequest } from './input-request.ts';

/** The members of `ResolvedInputs` that show a failed export. */
interface InputFiles {
  readonly files: ReadonlyMap<string, readonly FileRef[]>;
  readonly withoutBytes?: readonly string[];
  readonly emptyFiles?: ReadonlyMap<string, readonly FileRef[]>;
}

/** The part of a task of Hadoop, Spark or Hive, such as `part-00001` or `000001_0`. */
const TASK_PART = /(?:^|\/)(?:part-(?:[mr]-)?\d{5}(?!\d)|0\d{5}_\d+)[^/]*$/;
const DATA_EXTENSIONS = ['.csv', '.tsv', '.txt', '.json', '.parquet', '.orc', '.avro'];
/** `gzip FILE` also stores the name of the file. */
const NAMED_GZIP_BYTES_MAX = EMPTY_GZIP_BYTES + 256;
/** In hexadecimal: no bytes, or only the byte order mark that tools on Windows write first. */
const NO_CONTENT = ['', 'efbbbf', 'fffe', 'feff'];

/**
 * Warns of each plain path that has no files. `globs` are the locations of these paths. A path may
 * be empty if it is the run's own output, or if a job has marked it as complete.
 */
export async function emptyPathWarnings(
  globs: readonly string[],
  finder: InputFinder,
  { output, outputLocation = output }: InputRequest,
): Promise<Warning[]> {
  const warnings: Warning[] = [];
  for (const glob of globs) {
    const path = unescapeName(glob);
    if (outputLocation !== undefined && contains(outputLocation, path)) continue;
    if (await isMarkedComplete(glob, finder)) continue;
    const hint = `Check that the export has finished and has succeeded, and check the path. To mark a directory as complete without files, create a file called ${SUCCESS} in it.`;
    warnings.push(createWarning('LISPING_W_EMPTY_INPUT', `The input ${path} has no files`, hint));
  }
  return warnings;
}

/**
 * Lists the inputs that have only files of 0 bytes, and that nothing marks as complete. Rows that a
 * test passes in memory are complete.
 */
export async function listInputsWithoutBytes(
  inputs: InputFiles['files'],
  fileSystems: FileSystems,
): Promise<string[]> {
  const names: string[] = [];
  for (const [name, files] of inputs) {
    const isEmpty = files.every((file) => lacksBytes(file) && !fileSystems.memory.holds(file));
    if (!isEmpty) continue;
    // A stream has no version, and no directory.
    const hasStream = files.some(({ version }) => version === '');
    if (hasStream || !(await areComplete(files, fileSystems))) names.push(name);
  }
  return names;
}

/** `export | gzip` leaves an empty gzip file if the export fails. */
function lacksBytes({ path, size }: FileRef): boolean {
  return size <= (path.endsWith('.gz') ? EMPTY_GZIP_BYTES : 0);
}

/** Lists the inputs whose export may have failed. Their streams must have been stored. */
export function listFailedExports({ files, withoutBytes = [] }: InputFiles): string[] {
  return withoutBytes.filter((name) => files.get(name)?.every(lacksBytes));
}

/**
 * Warns of each failed export in a program with several inputs. The other inputs still give rows,
 * so the result would look complete: an empty list of opt-outs lets every customer pass.
 */
export function failedExportWarnings(
  { facts }: ProgramOutline,
  inputs: InputFiles,
  ownInputs: readonly string[] = [],
): Warning[] {
  if (inputs.files.size < 2) return [];
  return listFailedExports(inputs)
    .filter((input) => !facts.optionalInputs.includes(input) && !ownInputs.includes(input))
    .map((input) => {
      const message = `The input "${input}" has only files of 0 bytes, such as ${inputs.files.get(input)?.[0]?.path}`;
      const hint = `Check that the export has finished and has succeeded. To mark an export without records as complete, create a file called ${SUCCESS} beside it. A CSV file with only its header is complete too.`;
      return { ...createWarning('LISPING_W_EMPTY_INPUT', message, hint), input };
    });
}

/**
 * Returns the files that lack even the header of their format, and that nothing marks as complete.
 * It includes each stream, with the size 0, since its real size is not known until it is stored.
 */
export async function findEmptyFiles(
  files: readonly FileRef[],
  fileSystems: FileSystems,
): Promise<FileRef[]> {
  // Beside `eu.csv`, a file such as `eu.csv.done` or `READY` is a marker, and was never data.
  const filled = new Set(files.filter(({ size }) => size > 0).map(extensionOf));
  const isMarker = (file: FileRef): boolean =>
    filled.size > 0 &&
    !filled.has(extensionOf(file)) &&
    !DATA_EXTENSIONS.includes(extensionOf(file));
  const suspects = files.filter(
    (file) =>
      mayBeEmpty(file) &&
      (file.version === '' || !isMarker(file)) &&
      file.base?.table === undefined &&
      !TASK_PART.test(file.path) &&
      !fileSystems.memory.holds(file),
  );
  const areFailed = await requestAll(suspects, async (file) => {
    if (file.version === '') return true;
    const isEmpty = file.size === 0 || lacksContent(file, await readAll(fileSystems, file));
    return isEmpty && !(await areComplete([file], fileSystems));
  });
  return suspects.filter((_, at) => areFailed[at]);
}

function extensionOf({ path }: FileRef): string {
  return posix.extname(path.replace(/\.gz$/, '')).toLowerCase();
}

function mayBeEmpty({ path, size }: FileRef): boolean {
  return size <= (path.endsWith('.gz') ? NAMED_GZIP_BYTES_MAX : 3);
}

function lacksContent({ path }: FileRef, bytes: Uint8Array): boolean {
  try {
    return NO_CONTENT.includes((path.endsWith('.gz') ? gunzipSync(bytes) : bytes).toHex());
  } catch {
    return false; // the reader reports a corrupt file
  }
}

/**
 * Warns of each input that has one of the `emptyFiles`. Its other files still give rows, so the
 * result would look complete. A stream that has grown by being stored is not empty. Before it is
 * stored, `isKnown` must leave it out.
 */
export function emptyFileWarnings(
  { files, emptyFiles }: InputFiles,
  isKnown: (file: FileRef) => boolean = () => true,
): Warning[] {
  return [...(emptyFiles ?? [])].flatMap(([input, empty]) => {
    const sizes = new Map(empty.map(({ path, size }) => [path, size]));
    const [first, ...others] = (files.get(input) ?? []).filter(
      (file) => sizes.get(file.path) === file.size && isKnown(file),
    );
    if (first === undefined) return [];
    const more =
      others.length === 0 ? '' : `. The input has ${plural(others.length, 'more such file')}`;
    const message = `${first.path} is empty, and lacks even the header of its format, so its export may have failed${more}`;
    const warning = createWarning('LISPING_W_EMPTY_INPUT.file', message);
    return input === '' ? warning : { ...warning, input };
  });
}
