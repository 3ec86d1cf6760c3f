// Starts a run on its output, for `run`, `run --on` and `submit`. An output is a plain directory, a
// Hive table, a lake table (Delta Lake or Iceberg), or a lake table for each member of `outputs()`.
// They commit differently, and this is the only place that tells them apart.
import {
  enforceWarnings,
  shellCommand,
  type ProgramOutline,
  type TableTarget,
  usageError,
  type Warning,
} from '@lisping/core';
import {
  assertMembersExist,
  childOf,
  createReplacementTest,
  findEmptyPartitions,
  isLoad,
  isTableName,
  listForRanges,
  locateTable,
  namedPartitionsOf,
  mayShrink,
  OutputCommitter,
  type Committer,
  type CommitterOptions,
  type FileRef,
  type FileSystem,
  type Location,
  type Metastore,
  type NamedPartitions,
  type OutputLayout,
  type OverwriteOptions,
  type TableCommits,
  type WriteMode,
} from '@lisping/storage/io';
import type {
  Compaction,
  RecordedAppend,
  TableOutput,
  TableOutputOptions,
} from '@lisping/storage/tables';
import type { OutputKind } from '../inputs/input-request.ts';
import type { ResolvedInputs } from '../inputs/inputs.ts';
import { emptyFileWarnings } from '../inputs/missing-input.ts';
import { hasAllInput, unlessGone } from './append-input.ts';
import { AppendRun, type AppendOptions } from './append-run.ts';
import {
  assertDirectoryFitsMode,
  assertFitsMode,
  findOwnPaths,
  listKeptInputs,
} from './old-rows.ts';
import { InputState, type Emptiness } from './input-state.ts';
import { loadLayouts, outputLayouts } from '../output-layouts.ts';
import { digestRun } from './run-digest.ts';
import type { RunSettings } from '../settings.ts';
import { isLakeScan } from '../inputs/table-inputs.ts';
import {
  ChangedFiles,
  chooseSearch,
  restartWithUpdatedInput,
  updateOfMembersError,
  type UpdateSummary,
} from './update.ts';

/** An output that the run's flags allow it to write. Nothing has been written yet. */
interface OutputTarget extends OutputKind {
  /**
   * Present if all the run's lake tables already have its append. The run then starts only to fill
   * an empty member, or to compare its rows.
   */
  readonly duplicate?: {
    readonly commits: TableCommits;
    /** See `MemberTables.duplicates`. */
    readonly hasEmptyMember?: boolean;
  } | null;
  /** The appends that have taken the run's name, in any of its tables. */
  readonly earlierAppends?: readonly RecordedAppend[];
  /**
   * Plans how the program writes this output, once the inputs are known. Throws if the program does
   * not fit it.
   */
  plan(inputs: ResolvedInputs): Promise<OutputPlan>;
}

/** How one program, with its inputs, will write an output. */
export interface OutputPlan {
  /** The location of the output's directory. */
  readonly root: string;
  /**
   * For tables: what the writing tasks need to know, by the name of the member, or by '' for a
   * single table.
   */
  readonly targets?: Readonly<Record<string, TableTarget>>;
  /** The locations of the tables' directories. */
  readonly tableRoots?: readonly string[];
  readonly warnings: readonly Warning[];
  /** The names of the inputs that read the table which the run loads. */
  readonly ownInputs?: readonly string[];
  /** The names of the inputs with a file that the commit may replace. */
  readonly rewrittenInputs: readonly string[];
  readonly update?: UpdateSummary;
  /** True if the run may leave no rows, as its flags say, or since it repeats an append. */
  readonly mayBeEmpty?: boolean;
  /** Tells the commit what the passes have found, such as an input without records. */
  readonly noteResult?: (emptiness: Emptiness, warnings: readonly Warning[]) => Promise<void>;
  /** The partitions that the flags name. Each table has its own, and a directory has one. */
  readonly named?: readonly NamedPartitions[];
  /** The empty partitions of a directory, which its update writes again. */
  readonly keptEmpty?: readonly NamedPartitions[];
  /** Present if an update rewrites only these files, and keeps the table's others. */
  readonly changedFiles?: ChangedFiles;
  /** Present if the output decides the files of each map task, as a compaction does. */
  readonly taskFiles?: Compaction['groups'];
  /**
   * Present if the same command has committed to a Hive table, and then failed. Call it instead of
   * running a pass.
   */
  readonly completeEarlierRun?: (() => Promise<TableCommits>) | undefined;
  /**
   * Creates the committer that publishes the output. A resumed run passes the `runId` of the run
   * that it continues.
   */
  createCommitter(runId?: string): Committer;
}

interface PrepareOptions
  extends
    Pick<OverwriteOptions, 'delta'>,
    Omit<CommitterOptions, 'mode'>,
    Pick<AppendOptions, 'describeStreams' | 'programHash'>,
    Pick<TableOutputOptions, 'mode' | 'addColumns' | 'committedMembers' | 'environment'> {
  readonly settings: RunSettings;
  /** Resolves the inputs, and runs the engine's preflight checks. */
  readonly findInputs: (outputTarget: OutputKind) => Promise<ResolvedInputs>;
  /** Throws if the engine cannot write a table in the directory `root`. */
  readonly checkTableRoot?: (root: string) => void;
  readonly compaction?: Compaction | undefined;
}

type PreparedRun =
  /** The output already has the rows of this run, so no pass may run. */
  | {
      readonly kind: 'finished';
      readonly commits: TableCommits;
      readonly warnings: readonly Warning[];
    }
  | {
      readonly kind: 'planned';
      readonly plan: OutputPlan;
      readonly inputs: ResolvedInputs;
      /** True if the run only compares its rows with an earlier append's, and commits none. */
      readonly isDuplicate: boolean;
    };

/**
 * Opens the output, resolves the inputs, and plans the output. The order matters, since the run may
 * also read its output. Opening a directory may repair an interrupted commit, which changes its
 * files. Opening a lake table fixes the version after which the commits of other writers are
 * checked for conflicts. Call this within `withRestarts`.
 *
 * @throws The errors of `OutputCommitter.open` and `TableOutput.open`, or `LISPING_E_USAGE`.
 */
export async function prepareRun(
  files: FileSystem,
  output: Location,
  program: ProgramOutline,
  options: PrepareOptions,
): Promise<PreparedRun> {
  let finding: Promise<ResolvedInputs> | undefined;
  const findInputs = (): Promise<ResolvedInputs> => (finding ??= options.findInputs(target));
  const appendInput = new AppendRun({ ...options, files, program, findInputs });
  const members = outputLayouts(program.passes).map(({ directory }) => directory);
  assertMembersExist(members, options);
  const inputState = new InputState(program, files);
  const rules = { appendInput, inputState, warningPolicy: options.settings };
  const target = await openOutput(files, output, program, { ...options, ...rules });
  const { duplicate, earlierAppends = [] } = target;
  const tableVersions = await appendInput.prepareComparison(earlierAppends);
  const comparesRows = tableVersions !== null;
  const mayAddRows = duplicate?.hasEmptyMember === true && (await hasAllInput(findInputs()));
  const isDuplicate = Boolean(duplicate) && !mayAddRows;
  if (duplicate && isDuplicate && !comparesRows) {
    const warnings: Warning[] = [];
    for (const earlier of earlierAppends)
      warnings.push(...(await appendInput.checkSkipped(earlier)));
    return { kind: 'finished', commits: duplicate.commits, warnings };
  }
  // If a vacuum has deleted the earlier versions, the current ones are compared.
  const asEarlier =
    comparesRows && Object.keys(tableVersions).length > 0
      ? await unlessGone(options.findInputs({ ...target, duplicate: null, tableVersions }))
      : null;
  const inputs = asEarlier ?? (await findInputs());
  // An interrupted run must stop here, since planning creates a new Iceberg table in its catalog.
  options.signal?.throwIfAborted();
  // The stops of the output would otherwise come first, and they do not name the file.
  const isStored = ({ version }: FileRef): boolean => version !== '';
  if (!isDuplicate) enforceWarnings(emptyFileWarnings(inputs, isStored), options.settings);
  await inputState.noteFiles(inputs);
  const plan: OutputPlan = {
    ...(await target.plan(inputs)),
    mayBeEmpty: comparesRows || members.every((member) => mayShrink({ member }, options)),
    async noteResult(emptiness, warnings) {
      await inputState.noteEmptiness(emptiness);
      appendInput.noteWarnings(warnings);
    },
  };
  options.signal?.throwIfAborted();
  for (const root of plan.tableRoots ?? []) options.checkTableRoot?.(root);
  if (plan.completeEarlierRun)
    return { kind: 'finished', commits: await plan.completeEarlierRun(), warnings: [] };
  return { kind: 'planned', plan, inputs, isDuplicate };
}

async function openOutput(
  files: FileSystem,
  location: Location,
  program: ProgramOutline,
  options: PrepareOptions & Pick<TableOutputOptions, 'appendInput'>,
): Promise<OutputTarget> {
  const { mode, compaction } = options;
  if (compaction !== undefined) return openCompaction(compaction);
  const hasMembers = outputLayouts(program.passes).some(({ directory }) => directory !== '');
  if (mode.kind === 'update' && hasMembers) throw updateOfMembersError();
  await assertNoVersion(files, location);
  const context = { files, location, mode, settings: options.settings, program };
  const metastore = isTableName(location) ? await files.openMetastore?.() : null;
  if (metastore) return await openHiveTable(context, metastore, options);
  const tableOptions = { ...options, program: program.facts.name };
  if (await hasMemberTables(context, options)) return await openMemberTables(context, tableOptions);
  if (options.delta === true || isTableName(location) || (await isDeltaTable(files, location)))
    return await openLakeTable(context, tableOptions);
  return await openDirectory(context, options);
}

interface OutputContext {
  readonly files: FileSystem;
  readonly location: Location;
  readonly mode: WriteMode;
  readonly settings: RunSettings;
  readonly program: ProgramOutline;
}

interface PlanContext extends OutputContext {
  readonly inputs: ResolvedInputs;
}

/**
 * A compaction is planned before its run, since the program is generated from the table's schema.
 */
function openCompaction({ root, target, groups, committer }: Compaction): OutputTarget {
  return {
    plan: async (inputs) => ({
      root,
      targets: { '': target },
      tableRoots: [root],
      warnings: [],
      rewrittenInputs: [...inputs.files.keys()],
      taskFiles: groups,
      createCommitter: () => committer,
    }),
  };
}

/** Returns true if the program has `outputs()`, and each member is to be a lake table. */
async function hasMemberTables(
  { files, location, program }: OutputContext,
  { delta }: OverwriteOptions,
): Promise<boolean> {
  const members = outputLayouts(program.passes).map(({ directory }) => directory);
  if (members.includes('')) return false;
  if (isTableName(location)) return true;
  if (await isDeltaTable(files, location)) return false;
  if (delta === true) return true;
  const areTables = await Promise.all(
    members.map((name) => isDeltaTable(files, childOf(location, name))),
  );
  return areTables.includes(true);
}

async function openMemberTables(
  { files, location, program }: OutputContext,
  options: TableOutputOptions,
): Promise<OutputTarget> {
  const { MemberTables } = await import('@lisping/storage/tables');
  const members = await MemberTables.open(files, location, loadLayouts(program), options);
  const { duplicates } = members;
  return {
    newLakeTables: members.newTables,
    duplicate: duplicates && { ...duplicates, commits: { commits: duplicates.commits } },
    earlierAppends: members.recordedAppends,
    async plan({ tables = [], newTables = [] }) {
      const plan = await members.plan(
        tables.filter(isLakeScan),
        newTables.map((table) => table.location),
      );
      return { ...plan, root: location, rewrittenInputs: [] };
    },
  };
}

async function openHiveTable(
  context: OutputContext,
  metastore: Metastore,
  options: PrepareOptions,
): Promise<OutputTarget> {
  const { files, location, program } = context;
  const { HiveOutput } = await import('@lisping/storage/tables');
  const layouts = outputLayouts(program.passes);
  const table = await HiveOutput.open(files, location, { ...options, metastore, layouts });
  return {
    async plan(inputs) {
      const run = { ...context, inputs, programHash: options.programHash };
      const { committer, layout, target, completeEarlierRun } = await table.plan({
        readsTable: findOwnPaths(inputs, table.root).length > 0,
        digest: digestRun(run, table.root),
      });
      const plan = await planDirectory(committer, [layout], run);
      return { ...plan, targets: { '': target }, tableRoots: [table.root], completeEarlierRun };
    },
  };
}

async function openLakeTable(
  context: OutputContext,
  options: TableOutputOptions,
): Promise<OutputTarget> {
  const { files, location } = context;
  const { TableOutput } = await import('@lisping/storage/tables');
  const table = await TableOutput.open(files, location, options);
  return {
    newLakeTables: table.isNew ? [location] : [],
    duplicate: table.duplicate && { commits: { commit: table.duplicate } },
    earlierAppends: [table.recordedAppend ?? []].flat(),
    plan: (inputs) => planLakeTable(table, { ...context, inputs }),
  };
}

async function openDirectory(
  context: OutputContext,
  options: PrepareOptions,
): Promise<OutputTarget> {
  const { files, location, mode, program } = context;
  if (mode.kind === 'append') {
    throw usageError(
      `--append needs a table, but ${location} is not one`,
      "To create a new directory as a Delta Lake table, also pass `--delta`. To add rows to a plain directory, read it too, export `table.union(newRows.antiJoin(table, 'id', 'id'))`, and pass `--update`. `--overwrite-partitions` loads whole partitions, and deletes their old rows.",
    );
  }
  const committer = await OutputCommitter.open(files, location, { ...options, mode });
  return {
    loadsDirectory: isLoad(mode),
    plan: (inputs) =>
      planDirectory(committer, outputLayouts(program.passes), { ...context, inputs }),
  };
}

async function planLakeTable(table: TableOutput, context: PlanContext): Promise<OutputPlan> {
  const { files, location, mode, settings, program, inputs } = context;
  const { newTables = [] } = inputs;
  const tables = inputs.tables?.filter(isLakeScan) ?? [];
  const scans = tables.filter((scan) => scan.isCurrent && table.isSameAs(scan));
  const tableInputs = [...scans, ...newTables].map(({ input }) => input);
  // An input such as `sales@3` has current rows too, if the table still lists one of its files.
  // That matters to `--append` and `written`. An update cannot rely on such an input, since it may
  // lack the table's newer rows.
  const pinned = tables.filter(
    (scan) =>
      !scan.isCurrent &&
      table.isSameAs(scan) &&
      mode.kind !== 'update' &&
      table.hasAnyOf(scan.files),
  );
  const withCurrentRows = new Set([...tableInputs, ...pinned.map(({ input }) => input)]);
  const carried = program.facts.carried.filter(({ input }) => withCurrentRows.has(input));
  assertFitsMode(carried, mode, location);
  const ofTable = await table.plan(outputLayouts(program.passes), tables, newTables.length > 0);
  const plan = {
    ...ofTable,
    targets: { '': ofTable.target },
    tableRoots: [ofTable.root],
    ownInputs: tableInputs,
    rewrittenInputs: inputsWith(inputs, ofTable.mayReplace),
  };
  if (mode.kind !== 'update') return plan;

  const { input, obstacle } = chooseSearch(program, listKeptInputs(carried), inputs, settings);
  if (obstacle !== null) {
    restartWithUpdatedInput(program, tableInputs, settings);
    return { ...plan, update: { rewritesAll: true, reason: obstacle } };
  }
  const changedFiles = new ChangedFiles(
    files,
    scans.find((scan) => scan.input === input),
    ofTable,
  );
  return { ...plan, update: { rewritesAll: false, reason: null }, changedFiles };
}

async function planDirectory(
  committer: Committer,
  layouts: readonly OutputLayout[],
  { files, location, mode, settings, program, inputs }: PlanContext,
): Promise<OutputPlan> {
  const root = committer.location;
  const named = namedPartitionsOf(mode, layouts, await listForRanges(files, root, mode, layouts));
  const rewrittenInputs = inputsWith(inputs, createReplacementTest(root, mode, layouts, named));
  const own = isLoad(mode) ? findOwnPaths(inputs, root) : [];
  assertDirectoryFitsMode(program, own, mode, location);
  const ownInputs = [...new Set(own.map(({ input }) => input))];
  const plan = {
    root,
    warnings: [],
    ownInputs,
    rewrittenInputs,
    named: named ? [named] : [],
    createCommitter: () => committer,
  };
  if (mode.kind !== 'update') return plan;
  restartWithUpdatedInput(program, ownInputs, settings);
  const format = program.passes.find(
    ({ destination }) => destination.kind === 'output',
  )?.fileFormat;
  const emptyBytes = format?.kind === 'binary' ? format.emptyFile.length : undefined;
  const empty = await findEmptyPartitions(files, root, layouts, emptyBytes);
  const update = { rewritesAll: true, reason: 'the table is a plain directory' };
  return { ...plan, keptEmpty: empty === null ? [] : [empty], update };
}

function inputsWith({ files }: ResolvedInputs, test: (file: FileRef) => boolean): string[] {
  return [...files].filter(([, ofInput]) => ofInput.some(test)).map(([name]) => name);
}

/**
 * Refuses an output such as `sales@3` or `sales@audit` if `sales` is a lake table. As an input,
 * that names a version of the table. As an output, it would create a second table, which hides that
 * version from every later run.
 */
async function assertNoVersion(files: FileSystem, location: string): Promise<void> {
  for (const { index } of location.matchAll(/(?<=.)@/gs)) {
    const table = location.slice(0, index);
    // In `hdfs://ann@host/out`, the text before the @ is no path.
    const isInAuthority = !isTableName(table) && /^\w+:\/\/[^/]*$/.test(table);
    if (isInAuthority || (await locateTable(files, table).catch(() => null)) === null) continue;
    const message = `Cannot write ${location}: after the name of a table, @ selects a version or a branch to read`;
    const hint = `Lisping commits only to a table's main branch. To do that, pass ${shellCommand`--output ${table}`}. To leave the table as it is, choose a name without @.`;
    throw usageError(message, hint);
  }
}

/**
 * Returns true if `location` has a Delta Lake log. A path that cannot be examined counts as a plain
 * directory, whose committer then reports the error.
 */
async function isDeltaTable(files: FileSystem, location: string): Promise<boolean> {
  return (await files.status(childOf(location, '_delta_log')).catch(() => null)) !== null;
}
