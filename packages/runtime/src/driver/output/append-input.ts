// Describes the input of an append, for the comparison with an earlier one (`append-run.ts`).
//
// Files count by their content. Tables are harder, since a retry must stay harmless although they
// have changed. A program may read the table that it appends to, or look values up in one that
// grows. So a table counts only if it is where the new rows come from (`selectComparedTables`).
import { posix } from 'node:path';
import { splitPathList, type ErrorCode } from '@lisping/core';
import {
  checksumOf,
  contains,
  nullOnErrorCode,
  requestAll,
  type FileRef,
  type FileSystem,
} from '@lisping/storage/io';
import type { ResolvedInputs } from '../inputs/inputs.ts';
import type { TableScan } from '../inputs/table-inputs.ts';
import { countEntries, type FileContent } from './append-digest.ts';

/** The errors of a run whose input was deleted after an earlier run has read it. */
const GONE: readonly ErrorCode[] = [
  'LISPING_E_INPUT_MISSING',
  'LISPING_E_SIDE_FILE',
  'LISPING_E_NOT_APPENDED',
];

/**
 * Returns true if an input that has an entry in `digest` has been archived. An input that was
 * always empty, such as a list of exceptions, does not count.
 */
export async function lacksInput(
  inputs: ResolvedInputs,
  digest: string,
  root: string,
): Promise<boolean> {
  if (inputs.archived?.length) return true;
  const tables = selectComparedTables(inputs, root, false).map(({ files }) => files);
  const withData = [...listPlainFiles(inputs), ...tables].filter((files) =>
    files.some(mayHaveData),
  );
  return withData.length < countEntries(digest) && !(await hasAllInput(Promise.resolve(inputs)));
}

export function hasBytes({ size }: Pick<FileRef, 'size'>): boolean {
  return size > 0;
}

/** The placeholder of a stream has neither a size nor a version. */
export function isStream({ version }: FileRef): boolean {
  return version === '';
}

function mayHaveData(file: FileRef): boolean {
  return hasBytes(file) || isStream(file);
}

/** Returns false if an input has been archived or emptied, as it may be before a retry. */
export async function hasAllInput(finding: Promise<ResolvedInputs>): Promise<boolean> {
  const inputs = await unlessGone(finding);
  if (inputs === null || inputs.warnings?.some(({ code }) => code === 'LISPING_W_EMPTY_INPUT'))
    return false;
  return [...inputs.files.values()].every((files) => files.some(mayHaveData));
}

/** Returns null if `finding` fails because an input no longer exists. */
export async function unlessGone<T>(finding: Promise<T>): Promise<T | null> {
  return await nullOnErrorCode(finding, ...GONE);
}

/** Lists the files that belong to no table, for each input and each side file. */
export function listPlainFiles({ files, sideFiles }: ResolvedInputs): FileRef[][] {
  const ofInputs = [...files.values()].map((all) => all.filter(({ base }) => !base?.table));
  return [...ofInputs, ...Object.values(sideFiles).map((file) => [file])];
}

/** Leaves out the empty files, and the streams. */
export async function describePlainFiles(
  inputs: ResolvedInputs,
  files: FileSystem,
): Promise<FileContent[][]> {
  const describe = async (file: FileRef): Promise<FileContent[]> => {
    if (file.size === 0) return [];
    // The same bytes give other rows in another partition.
    const partitions = posix
      .dirname(file.path)
      .split('/')
      .filter((name) => name.includes('='));
    const { kind, value } = await checksumOf(files, file);
    return [{ size: file.size, checksum: { kind, value: [...partitions, value].join('/') } }];
  };
  const contents: FileContent[][] = [];
  for (const ofInput of listPlainFiles(inputs))
    contents.push((await requestAll(ofInput, describe)).flat());
  return contents;
}

export function listOtherTables({ tables = [] }: ResolvedInputs, outputRoot: string): TableScan[] {
  return tables.filter(({ table }) => !contains(outputRoot, table.root));
}

/**
 * Returns the tables of which the command spells a version. The others count only if nothing else
 * can supply the new rows, that is, if there is neither a plain path nor a range of versions.
 */
export function selectComparedTables(
  inputs: ResolvedInputs,
  outputRoot: string,
  includesRanges: boolean,
): TableScan[] {
  const { bound, tables = [] } = inputs;
  const paths = [...bound.values()]
    .flat()
    .flatMap((source): unknown[] =>
      typeof source === 'string' ? splitPathList(source) : [source],
    );
  const others = listOtherTables(inputs, outputRoot);
  const hasRange = others.some(({ table }) => table.since !== undefined);
  const hasOtherSource = paths.length > tables.length || hasRange;
  const compared = hasOtherSource ? others.filter(({ isCurrent }) => !isCurrent) : others;
  return compared.filter(({ table }) => includesRanges || table.since === undefined);
}

/**
 * Identifies the rows that the run reads of a table by their files, and not by the table's version,
 * which also changes with a commit to a partition that the filters skip. A lake table never changes
 * a file, but Hive may write another under the same name.
 */
export function describeTableFiles({ table, files }: TableScan): FileContent[] {
  return files.map(({ path, size, version, base }) => {
    const { constants, deletedRows } = base?.table ?? {};
    const identity = [posix.basename(path), constants, deletedRows];
    const value = JSON.stringify(table.kind === 'Hive' ? [...identity, version] : identity);
    return { size, checksum: { kind: 'table', value } };
  });
}
