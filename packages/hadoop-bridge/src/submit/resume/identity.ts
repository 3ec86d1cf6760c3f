// Decides whether two submissions are the same run. They are if they have the same command and the
// same input.
//
// The two are kept apart because the command must be recognized before any input is listed: after a
// commit, an `--update` finds other files in its table, and a run into a new directory finds that
// its output exists.
//
// Only digests are stored, since a parameter or a variable may be a secret.
import { sha256Of } from '@lisping/runtime/bundle';
import { compareStrings, isUrl } from '@lisping/core';
import {
  identityOfSettings,
  listUserParameters,
  type OutputPlan,
  type ResolvedInputs,
} from '@lisping/runtime/driver';
import {
  contains,
  createRelativizer,
  readAll,
  type FileRef,
  type FileSystem,
  type WriteMode,
} from '@lisping/storage/io';
import type { SubmitOptions } from '../options.ts';

const DIGEST_LENGTH = 32;

export type Command = Pick<SubmitOptions, 'settings' | 'inputs' | 'mode' | 'compress' | 'delta'> & {
  /** The bundle includes the code of Lisping. */
  readonly bundle: { readonly programHash: string };
};

/** Digests of what a run reads. */
export interface InputIdentity {
  /**
   * The side files, and the input files outside the output, by a label such as `the input "sales"`.
   */
  readonly sources: Readonly<Record<string, string>>;
  /**
   * The input files within the output, and the schema of the output table. The run's own commit
   * changes these.
   */
  readonly output: string;
}

export function digestOf(value: unknown): string {
  return sha256Of(JSON.stringify([value])).slice(0, DIGEST_LENGTH);
}

/**
 * Returns a digest that the commands share which make one load, even if its program is edited or
 * its files are moved.
 */
export function identifyLoad({ settings, mode }: Command, output: string): string {
  return digestOf([output, identifyMode(mode), listUserParameters(settings)]).slice(
    0,
    DIGEST_LENGTH / 2,
  );
}

/**
 * Returns a digest of the program, the paths, and the flags that determine the output. It starts
 * with that of the load.
 */
export function identifyCommand(command: Command, output: string): string {
  const { bundle, settings, inputs, compress, delta = false } = command;
  const flags = identityOfSettings({ ...settings, parameters: {} });
  const sideFiles = Object.entries(settings.files).sort(([a], [b]) => compareStrings(a, b));
  const rest = digestOf([bundle.programHash, flags, sideFiles, inputs, compress, delta]);
  return identifyLoad(command, output) + rest.slice(0, DIGEST_LENGTH / 2);
}

/**
 * A run may be resumed with `--overwrite` or `--overwrite-partitions all` added, to get past an
 * existing output.
 */
function identifyMode(mode: WriteMode): WriteMode | null {
  switch (mode.kind) {
    case 'create':
    case 'replace-unpartitioned':
    case 'replace-all':
      return null;
    case 'append':
    case 'replace-written':
    case 'replace-named':
    case 'update':
      return mode;
  }
}

/** `roots` are the directories of the output. */
export async function identifyInputs(
  files: Pick<FileSystem, 'read'>,
  inputs: Pick<ResolvedInputs, 'files' | 'sideFiles' | 'tables'>,
  {
    roots,
    targets,
  }: { readonly roots: readonly string[]; readonly targets?: OutputPlan['targets'] | undefined },
): Promise<InputIdentity> {
  const isInOutput = createOutputTest(inputs, roots);
  const sources: Record<string, string> = {};
  const inOutput: string[] = [];
  for (const [name, ofInput] of inputs.files) {
    const label = name === '' ? 'the input' : `the input "${name}"`;
    sources[label] = digestFiles(ofInput.filter((file) => !isInOutput(file)));
    inOutput.push(digestFiles(ofInput.filter(isInOutput)));
  }
  for (const [name, file] of Object.entries(inputs.sideFiles)) {
    // A local file counts by its content, since a retry may run in another container, with a copy
    // of the file.
    const digest = isUrl(file.location)
      ? digestFiles([file])
      : sha256Of(await readAll(files, file));
    if (isInOutput(file)) inOutput.push(digest);
    else sources[`--file ${name}`] = digest;
  }
  return { sources, output: digestOf([inOutput, targets]) };
}

/** Returns a test of whether a file lies in the output, or belongs to a table that does. */
function createOutputTest(
  { tables = [] }: Pick<ResolvedInputs, 'tables'>,
  roots: readonly string[],
): (file: FileRef) => boolean {
  const own = tables.filter(({ table }) => roots.some((root) => contains(root, table.root)));
  const listed = new Set(own.flatMap(({ files }) => files.map(({ location }) => location)));
  const relativizers = roots.map(createRelativizer);
  return ({ location }) =>
    listed.has(location) || relativizers.some((relativize) => relativize(location) !== null);
}

/**
 * For a table's file, `base` has the columns, the partition values and the deleted rows. The
 * table's version does not count, so a commit to a partition that the run skips leaves the digest
 * as it is.
 */
function digestFiles(files: readonly FileRef[]): string {
  return digestOf(
    files.map(({ location, size, version, base }) => digestOf([location, size, version, base])),
  );
}

/** Returns the label of a source that differs between two runs, or undefined if none does. */
export function findChangedSource(before: InputIdentity, after: InputIdentity): string | undefined {
  const labels = Object.keys({ ...before.sources, ...after.sources });
  return labels.find((label) => before.sources[label] !== after.sources[label]);
}
