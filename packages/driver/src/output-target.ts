// Opens the output of a run, for every host. An output is a plain directory or a lake table: Delta Lake or Iceberg.
// The two commit differently, and this is the only place that tells them apart.
import {
  LispingError,
  shellQuote,
  type ProgramOutline,
  type TableTarget,
  type Warning,
} from '@lisping/core';
import {
  childOf,
  createRelativizer,
  createReplacementTest,
  isTableName,
  locateTable,
  OutputCommitter,
  overwriteRulesOf,
  type Committer,
  type CommitterOptions,
  type FileRef,
  type FileSystem,
  type OverwriteOptions,
  type OverwriteRules,
  type TableCommit,
} from '@lisping/io';
import type { TableOutput, TableOutputOptions } from '@lisping/tables';
import type { OutputKind } from './input-request.ts';
import type { ResolvedInputs } from './inputs.ts';
import { outputLayouts } from './output-layouts.ts';
import type { RunSettings } from './settings.ts';
import { assertUpdatable, ChangedFiles, chooseSearch, type UpdateSummary } from './update.ts';

/** An output that the run's flags allow it to write. Nothing has been written yet. */
export interface OutputTarget extends OutputKind {
  /** The result of the run, if a lake table already has its append. The run then need not start. */
  readonly duplicate: TableCommit | null;
  /** @throws `ReloadRequest`, or an error if the program does not fit the output. */
  plan(program: ProgramOutline, inputs: ResolvedInputs): Promise<OutputPlan>;
}

/** How one program, with its inputs, will write an output. */
export interface OutputPlan {
  /** The location of the output's directory. */
  readonly root: string;
  /** For a lake table: what the writing tasks need to know. */
  readonly target?: TableTarget | undefined;
  readonly warnings: readonly Warning[];
  /** The names of the inputs with a file that the commit may replace. */
  readonly rewrittenInputs: readonly string[];
  readonly update?: UpdateSummary;
  /** Present if an update rewrites only these files, and keeps the table's others. */
  readonly changedFiles?: ChangedFiles;
  /** A resumed run passes the `runId` of the first. */
  createCommitter(runId?: string): Committer;
}

interface OpenOptions
  extends
    OverwriteOptions,
    Omit<CommitterOptions, keyof OverwriteRules>,
    Pick<TableOutputOptions, 'environment'> {
  readonly settings: RunSettings;
  /** Throws a host's own form of an error about a plain directory. */
  readonly onDirectoryError?: ((error: unknown) => never) | undefined;
}

/**
 * Opens an output. Call it before the inputs are resolved: it may repair a directory that the run also reads, and a lake
 * table's conflicts count from the version that it loads.
 *
 * @throws The errors of `OutputCommitter.open` and `TableOutput.open`, or `LISPING_E_USAGE`.
 */
export async function openOutput(
  files: FileSystem,
  location: string,
  options: OpenOptions,
): Promise<OutputTarget> {
  const rules = overwriteRulesOf(options);
  await assertNoVersion(files, location);
  if (options.delta === true || (await isLakeTable(files, location))) {
    const { TableOutput } = await import('@lisping/tables');
    const table = await TableOutput.open(files, location, { ...options, ...rules });
    return {
      kind: table.isNew ? 'new lake table' : 'lake table',
      rules,
      duplicate: table.duplicate,
      plan: (program, inputs) =>
        planLakeTable(table, {
          files,
          location,
          rules,
          settings: options.settings,
          program,
          inputs,
        }),
    };
  }
  if (rules.append !== undefined) {
    throw new LispingError(
      'LISPING_E_USAGE',
      `--append needs a table, but ${location} is not one`,
      {
        hint: 'To create a new directory as a Delta Lake table, also pass `--delta`. A plain directory is loaded by whole partitions, with `--overwrite-partitions`.',
      },
    );
  }
  const committer = await OutputCommitter.open(files, location, { ...options, ...rules }).catch(
    options.onDirectoryError,
  );
  return {
    kind: 'directory',
    rules,
    duplicate: null,
    plan: async (program, inputs) => planDirectory(committer, { rules, program, inputs }),
  };
}

interface PlanContext {
  readonly files: FileSystem;
  readonly location: string;
  readonly rules: OverwriteRules;
  readonly settings: RunSettings;
  readonly program: ProgramOutline;
  readonly inputs: ResolvedInputs;
}

async function planLakeTable(table: TableOutput, context: PlanContext): Promise<OutputPlan> {
  const { files, location, rules, settings, program, inputs } = context;
  const { tables = [], newTables = [] } = inputs;
  const scans = tables.filter((scan) => scan.isCurrent && table.isSameAs(scan));
  const tableInputs = [...scans, ...newTables].map(({ input }) => input);
  if (rules.isUpdate === true) assertUpdatable(program, tableInputs, location);
  const ofTable = await table.plan(outputLayouts(program.passes), tables, newTables.length > 0);
  const plan = { ...ofTable, rewrittenInputs: inputsWith(inputs, ofTable.mayReplace) };
  if (rules.isUpdate !== true) return plan;

  const { input, obstacle } = chooseSearch(program, tableInputs, inputs, settings);
  if (obstacle !== null) return { ...plan, update: { rewritesAll: true, reason: obstacle } };
  const changedFiles = new ChangedFiles(
    files,
    scans.find((scan) => scan.input === input),
    ofTable,
  );
  return { ...plan, update: { rewritesAll: false, reason: null }, changedFiles };
}

function planDirectory(
  committer: Committer,
  { rules, program, inputs }: Pick<PlanContext, 'rules' | 'program' | 'inputs'>,
): OutputPlan {
  const root = committer.location;
  const rewrittenInputs = inputsWith(
    inputs,
    createReplacementTest(root, rules, outputLayouts(program.passes)),
  );
  const plan = { root, warnings: [], rewrittenInputs, createCommitter: () => committer };
  if (rules.isUpdate !== true) return plan;

  // An input counts as reading the directory also if that is new, or if the filters skip all its files.
  // The committer checks that the inputs cover all of it.
  const { skipped = [], newTables = [] } = inputs;
  const relativize = createRelativizer(root);
  const skipping = skipped.filter(({ locations }) =>
    locations.some((each) => relativize(each) !== null),
  );
  assertUpdatable(
    program,
    [...rewrittenInputs, ...[...skipping, ...newTables].map(({ input }) => input)],
    root,
  );
  return { ...plan, update: { rewritesAll: true, reason: 'the table is a plain directory' } };
}

function inputsWith({ files }: ResolvedInputs, test: (file: FileRef) => boolean): string[] {
  return [...files].filter(([, ofInput]) => ofInput.some(test)).map(([name]) => name);
}

/**
 * Refuses an output such as `sales@3` or `sales@audit` if `sales` is a lake table. As an input, that names a version of
 * the table. As an output, it would create a second table, which hides that version from every later run.
 */
async function assertNoVersion(files: FileSystem, location: string): Promise<void> {
  for (const { index } of location.matchAll(/(?<=.)@/gs)) {
    const table = location.slice(0, index);
    // In `hdfs://ann@host/out`, the text before the @ is no path.
    const isInAuthority = !isTableName(table) && /^\w+:\/\/[^/]*$/.test(table);
    if (isInAuthority || (await locateTable(files, table).catch(() => null)) === null) continue;
    const message = `Cannot write ${location}: after the name of a table, @ selects a version or a branch to read`;
    throw new LispingError('LISPING_E_USAGE', message, {
      hint: `Lisping commits only to a table's main branch. To do that, pass \`--output ${shellQuote(table)}\`. To leave the table as it is, choose a name without @.`,
    });
  }
}

/** A path that cannot be examined is left to the committer of directories, which reports the error. */
async function isLakeTable(files: FileSystem, location: string): Promise<boolean> {
  if (isTableName(location)) return true;
  return (await files.status(childOf(location, '_delta_log')).catch(() => null)) !== null;
}
