// Tells a retry of `--append NAME` from a run that uses the name again for other input. A table
// skips the retry. The other run stops, since its rows would be lost.
//
// Files count by their content. Tables are harder, since a retry must stay harmless although they
// have changed. A program may read the table that it appends to, or look values up in one that
// grows. So a table counts only if it is where the new rows come from (`selectComparedTables`).
import { posix } from 'node:path';
import {
  createWarning,
  enforceWarnings,
  isLispingError,
  splitPathList,
  type ErrorCode,
} from '@lisping/core';
import { checksumOf, contains, requestAll, type FileRef, type FileSystem } from '@lisping/io';
import type { AppendInput } from '@lisping/tables';
import type { ResolvedInputs } from '../inputs/inputs.ts';
import type { TableScan } from '../inputs/table-inputs.ts';
import { listUserParameters, type RunSettings } from '../settings.ts';
import {
  computeDigest,
  findDifference,
  type AppendSources,
  type FileContent,
} from './append-digest.ts';

/** The errors of a run whose input was deleted after an earlier run has read it. */
const GONE: readonly ErrorCode[] = [
  'LISPING_E_INPUT_MISSING',
  'LISPING_E_SIDE_FILE',
  'LISPING_E_NOT_APPENDED',
];

export interface AppendOptions {
  readonly files: FileSystem;
  readonly settings: RunSettings;
  readonly findInputs: () => Promise<ResolvedInputs>;
  /** Returns the content of stdin and of each other stream, by the location of its placeholder. */
  readonly describeStreams?: (() => Promise<ReadonlyMap<string, FileContent>>) | undefined;
}

export function createAppendInput(options: AppendOptions): AppendInput {
  const { settings } = options;
  const parameters = listUserParameters(settings);
  // Each member of outputs(), and each attempt to commit, asks again.
  let plain: Promise<FileContent[][]> | undefined;
  const toSources = (root: string): AppendSources => ({
    parameters,
    async listContents() {
      const inputs = await unlessGone(options.findInputs());
      if (inputs === null) return [];
      plain ??= describePlainFiles(inputs, options);
      const tables = selectComparedTables(inputs, root).map(describeTableFiles);
      return [...(await plain), ...tables].filter((files) => files.length > 0);
    },
    async listSizes() {
      const inputs = await unlessGone(options.findInputs());
      // An older digest covers all inputs together, so it needs them all.
      if (inputs === null || inputs.archived?.length) return [];
      const streams = (await options.describeStreams?.())?.values() ?? [];
      const sizes = [...listPlainFiles(inputs).flat(), ...streams].map(({ size }) => size);
      return sizes.filter((size) => size > 0);
    },
  });
  return {
    digest: (root) => computeDigest(toSources(root)),
    async checkSkipped({ name: table, root }, name, recorded) {
      const difference = recorded === null ? null : await findDifference(recorded, toSources(root));
      if (difference === null) return [];
      const other = difference === 'files' ? 'other input files' : 'other parameters';
      const message = `Nothing was added to ${table}: it already has the append "${name}", which had ${other}`;
      const warnings = [createWarning('LISPING_W_APPEND_SKIPPED', message)];
      enforceWarnings(warnings, settings);
      return warnings;
    },
  };
}

/** Returns false if an input has been archived or emptied, as it may be before a retry. */
export async function hasAllInput(finding: Promise<ResolvedInputs>): Promise<boolean> {
  const inputs = await unlessGone(finding);
  // The placeholder of a stream has neither a size nor a version.
  const mayHaveData = ({ size, version }: FileRef): boolean => size > 0 || version === '';
  if (inputs === null || inputs.warnings?.some(({ code }) => code === 'LISPING_W_EMPTY_INPUT'))
    return false;
  return [...inputs.files.values()].every((files) => files.some(mayHaveData));
}

/** Returns null if `finding` fails because an input no longer exists. */
export async function unlessGone<T>(finding: Promise<T>): Promise<T | null> {
  try {
    return await finding;
  } catch (error) {
    if (isLispingError(error) && GONE.includes(error.code)) return null;
    throw error;
  }
}

/** Lists the files that belong to no table, for each input and each side file. */
function listPlainFiles({ files, sideFiles }: ResolvedInputs): FileRef[][] {
  const ofInputs = [...files.values()].map((all) => all.filter(({ base }) => !base?.table));
  return [...ofInputs, ...Object.values(sideFiles).map((file) => [file])];
}

/** Leaves out the empty files. */
async function describePlainFiles(
  inputs: ResolvedInputs,
  { files, describeStreams }: AppendOptions,
): Promise<FileContent[][]> {
  const streams = await describeStreams?.();
  const describe = async (file: FileRef): Promise<FileContent[]> => {
    const stream = streams?.get(file.location);
    if (stream !== undefined) return stream.size === 0 ? [] : [stream];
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

/**
 * Returns the tables of which the command spells a version. The others count only if nothing else
 * can supply the new rows, that is, if there is neither a plain path nor a range of versions.
 */
function selectComparedTables(
  { bound, tables = [] }: ResolvedInputs,
  outputRoot: string,
): TableScan[] {
  const paths = [...bound.values()]
    .flat()
    .flatMap((source): unknown[] =>
      typeof source === 'string' ? splitPathList(source) : [source],
    );
  const others = tables.filter(({ table }) => !contains(outputRoot, table.root));
  const hasRange = others.some(({ table }) => table.since !== undefined);
  const hasOtherSource = paths.length > tables.length || hasRange;
  return hasOtherSource ? others.filter(({ isCurrent }) => !isCurrent) : others;
}

/**
 * Identifies the rows that the run reads of a table by their files, and not by the table's version,
 * which also changes with a commit to a partition that the filters skip. A lake table never changes
 * a file, but Hive may write another under the same name.
 */
function describeTableFiles({ table, files }: TableScan): FileContent[] {
  return files.map(({ path, size, version, base }) => {
    const { constants, deletedRows } = base?.table ?? {};
    const identity = [posix.basename(path), constants, deletedRows];
    const value = JSON.stringify(table.kind === 'Hive' ? [...identity, version] : identity);
    return { size, checksum: { kind: 'table', value } };
  });
}
