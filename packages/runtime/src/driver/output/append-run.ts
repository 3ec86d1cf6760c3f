// Tells a retry of `--append NAME` from a run that uses the name again for other rows. A table
// skips the retry. The other run stops, since its rows would be lost.
//
//   other parameters or files     stops
//   the same command              a retry, which does not run
//   an input is gone              a retry, which does not run
//   anything else                 runs, and is a retry if it gives the recorded rows, or none
import {
  compareStrings,
  createWarning,
  enforceWarnings,
  type ProgramOutline,
  type Warning,
  type WarningCode,
} from '@lisping/core';
import { mayBeSecret } from '@lisping/runtime/host';
import type { FileSystem } from '@lisping/storage/io';
import type { AppendInput, RecordedAppend } from '@lisping/storage/tables';
import type { ResolvedInputs } from '../inputs/inputs.ts';
import { versionsOf, type TableVersions } from '../inputs/table-inputs.ts';
import { listUserParameters, restartWith, type RunSettings } from '../settings.ts';
import {
  computeDigest,
  findDifference,
  hashToText,
  type AppendSources,
  type FileContent,
} from './append-digest.ts';
import {
  describePlainFiles,
  describeTableFiles,
  hasBytes,
  isStream,
  lacksInput,
  listOtherTables,
  listPlainFiles,
  selectComparedTables,
  unlessGone,
} from './append-input.ts';
import {
  findMovedVersions,
  formatRecord,
  formatVersions,
  parseRecord,
  type AppendRecord,
} from './append-record.ts';

/** The warnings of a program that has read a variable or a file which its command does not name. */
const HIDDEN_READS: readonly WarningCode[] = ['LISPING_W_ENVIRONMENT', 'LISPING_W_UNBUNDLED'];

/** In characters of base64url. */
const COMMAND_HASH_LENGTH = 11;

const DIFFERENCES = {
  parameters: 'other parameters',
  files: 'other input files',
  rows: 'other rows',
} as const;

const OTHER_ROWS_HINT =
  'If this is a retry, the table lacks nothing. Its rows then differ in each run: derive ids from the input, and read the clock only once, at the top of the job file. If the program, a variable or a range of versions has changed, and the table lacks all these rows, pass a new name for `--append`. If they correct the earlier rows, use `--overwrite-partitions`, or a merge() with `--update`.';

export interface AppendOptions {
  readonly files: FileSystem;
  readonly settings: RunSettings;
  readonly program: ProgramOutline;
  /** The hash of the job file's code, if the program has a file. */
  readonly programHash?: string | undefined;
  readonly findInputs: () => Promise<ResolvedInputs>;
  /** Returns the content of stdin and of each other stream, by the location of its placeholder. */
  readonly describeStreams?: (() => Promise<ReadonlyMap<string, FileContent>>) | undefined;
}

/** Describes one run to the tables that it appends to, and compares it with earlier runs. */
export class AppendRun implements AppendInput {
  readonly #options: AppendOptions;
  /** Each member of outputs(), and each attempt to commit, needs these checksums again. */
  #plainContents: Promise<FileContent[][]> | undefined;
  #hasHiddenReads = false;

  constructor(options: AppendOptions) {
    this.#options = options;
  }

  /** Call it after the last pass. */
  noteWarnings(warnings: readonly Warning[]): void {
    this.#hasHiddenReads = warnings.some(({ code }) => HIDDEN_READS.includes(code));
  }

  async digest(root: string, rows: string | undefined): Promise<string> {
    const { program, settings, findInputs } = this.#options;
    return formatRecord({
      input: await computeDigest(this.#toSources(root, false)),
      rows,
      command: await this.#hashCommand(root),
      time: program.facts.usesEvaluationConditions ? String(settings.loading.time) : undefined,
      versions: formatVersions(versionsOf(listOtherTables(await findInputs(), root))),
    });
  }

  async checkSkipped(
    { name, table, root, digest }: RecordedAppend,
    rows?: string,
  ): Promise<Warning[]> {
    const record = parseRecord(digest);
    const sources = this.#toSources(root, record.rows === undefined);
    const hasOtherRows =
      rows !== undefined && rows !== record.rows && (await this.#mayHaveOtherRows(record, root));
    const difference =
      (await findDifference(record.input, sources)) ?? (hasOtherRows ? 'rows' : null);
    if (difference === null) return [];
    const message = `Nothing was added to ${table}: it already has the append "${name}", which had ${DIFFERENCES[difference]}`;
    const hint = difference === 'rows' ? OTHER_ROWS_HINT : undefined;
    const warnings = [createWarning('LISPING_W_APPEND_SKIPPED', message, hint)];
    enforceWarnings(warnings, this.#options.settings);
    return warnings;
  }

  /**
   * Prepares a run whose rows must be compared with those of the `earlier` appends. A retry gives
   * the same rows only under the same conditions. So this restarts the run with their time, and
   * returns the versions to read of the tables that have changed. It returns null if no comparison
   * is needed.
   *
   * @throws The errors of `checkSkipped`, if the input already shows that the run is no retry.
   */
  async prepareComparison(earlier: readonly RecordedAppend[]): Promise<TableVersions | null> {
    const { program, settings, findInputs } = this.#options;
    for (const append of earlier) {
      const record = parseRecord(append.digest);
      if (!(await this.#mayHaveOtherRows(record, append.root))) continue;
      const inputs = await findInputs();
      if (await lacksInput(inputs, record.input, append.root)) return null;
      const time = Number(record.time ?? settings.loading.time);
      if (program.facts.usesEvaluationConditions && time !== settings.loading.time)
        restartWith({ loading: { ...settings.loading, time } });
      // The check would consume a stream, so only the commit checks a run that has one.
      if (!listPlainFiles(inputs).flat().some(isStream)) await this.checkSkipped(append);
      return findMovedVersions(record, versionsOf(listOtherTables(inputs, append.root)));
    }
    return null;
  }

  /** Returns false if the command is the same, or if there is nothing to compare. */
  async #mayHaveOtherRows({ rows, command }: AppendRecord, root: string): Promise<boolean> {
    if (rows === undefined || (await unlessGone(this.#options.findInputs())) === null) return false;
    return command === undefined || command !== (await this.#hashCommand(root));
  }

  /**
   * Hashes the program, its time zone, and what each input is bound to. Returns undefined if the
   * rows may depend on more. That includes any other value of `--env`, since it may be a password,
   * and a hash would let every reader of the table test guesses.
   */
  async #hashCommand(root: string): Promise<string | undefined> {
    const { programHash, settings, findInputs } = this.#options;
    if (programHash === undefined || this.#hasHiddenReads) return undefined;
    if (Object.keys(settings.env).some(mayBeSecret)) return undefined;
    const inputs = await findInputs();
    const names = [...inputs.files.keys(), ...Object.keys(inputs.sideFiles)];
    const contents = (await this.#describePlainFiles(inputs)).map((files) =>
      files.map(({ checksum }) => checksum.value).sort(compareStrings),
    );
    const tables = listOtherTables(inputs, root).map(({ input, table, given }) => [
      input,
      table.root,
      table.since,
      // A range without an end is the same input after the table has grown.
      table.since === undefined || given.endsWith('..') ? null : table.version,
    ]);
    return hashToText([programHash, settings.env, names, contents, tables], COMMAND_HASH_LENGTH);
  }

  /** A record without rows is from an earlier release, whose digest also covers the ranges. */
  #toSources(root: string, includesRanges: boolean): AppendSources {
    const { settings, findInputs, describeStreams } = this.#options;
    return {
      parameters: listUserParameters(settings),
      listContents: async () => {
        const inputs = await unlessGone(findInputs());
        if (inputs === null) return [];
        const streams = await describeStreams?.();
        const contents = await this.#describePlainFiles(inputs);
        const plain = listPlainFiles(inputs).map((files, at) => [
          ...(contents[at] ?? []),
          ...files.flatMap(({ location }) => streams?.get(location) ?? []).filter(hasBytes),
        ]);
        const tables = selectComparedTables(inputs, root, includesRanges).map(describeTableFiles);
        return [...plain, ...tables].filter((files) => files.length > 0);
      },
      async listSizes() {
        const inputs = await unlessGone(findInputs());
        // An older digest covers all inputs together, so it needs them all.
        if (inputs === null || inputs.archived?.length) return [];
        const streams = (await describeStreams?.())?.values() ?? [];
        return [...listPlainFiles(inputs).flat(), ...streams]
          .filter(hasBytes)
          .map(({ size }) => size);
      },
    };
  }

  #describePlainFiles(inputs: ResolvedInputs): Promise<FileContent[][]> {
    return (this.#plainContents ??= describePlainFiles(inputs, this.#options.files));
  }
}
