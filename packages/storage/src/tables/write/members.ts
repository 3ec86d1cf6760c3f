// Writes each "member" of `outputs()`, a named output of the program, to a lake table of its own.
// With `--output lake`, the members of `outputs({ raw, rejected })` become the tables `lake/raw`
// and `lake/rejected`.
//
// No commit spans several tables. So all checks come first, and then each table commits, in the
// order of the names. If the run dies in between, repeating it completes the work: `--append NAME`
// skips each table that has recorded NAME.
import { randomUUID } from 'node:crypto';
import {
  assert,
  compareStrings,
  isLispingError,
  LispingError,
  shellQuote,
  type TableTarget,
  usageError,
  type Warning,
} from '@lisping/core';
import {
  childOf,
  enforceStops,
  isTableName,
  isWithin,
  stalePartitionWarnings,
  type CommitRecord,
  type Committer,
  type FileSystem,
  type OutputFile,
  type OutputLayout,
  type PartNaming,
  type StagingArea,
  type TableCommit,
  type WriteMode,
} from '@lisping/storage/io';
import type { TableSource } from '../read/open.ts';
import type { RecordedAppend } from './commit-options.ts';
import type { TableCommitter } from './committer.ts';
import { TableOutput, type TableOutputOptions, type TablePlan } from './output.ts';

interface Member {
  readonly name: string;
  readonly location: string;
  readonly output: TableOutput;
  /** The member's output, as if it were the program's only one. */
  readonly layouts: readonly OutputLayout[];
}

/** The plans of all members together. Each member has been checked against its table. */
interface MembersPlan extends Pick<TablePlan, 'named'> {
  /** By the name of each member. */
  readonly targets: Readonly<Record<string, TableTarget>>;
  /** The locations of the tables' directories. */
  readonly tableRoots: readonly string[];
  readonly warnings: readonly Warning[];
  createCommitter(runId?: string): Committer;
}

export class MemberTables {
  readonly #location: string;
  readonly #members: readonly Member[];
  readonly #options: TableOutputOptions;

  /** `location` is a directory or `table://NAMESPACE`. @throws The errors of `TableOutput.open`. */
  static async open(
    files: FileSystem,
    location: string,
    layouts: readonly OutputLayout[],
    options: TableOutputOptions,
  ): Promise<MemberTables> {
    const { mode } = options;
    if (mode.kind === 'replace-named')
      assertInMembers(
        mode.partitions,
        layouts.map(({ directory }) => directory),
      );
    const members: Member[] = [];
    for (const layout of layouts.toSorted((a, b) => compareStrings(a.directory, b.directory))) {
      const name = layout.directory;
      const own = isTableName(location)
        ? `${location}.${name.replaceAll('/', '.')}`
        : childOf(location, name);
      // A committed member is checked like an append, which its new rows do not forbid. Its commit
      // is then skipped.
      const isCommitted = options.committedMembers?.includes(name) === true;
      const output = await TableOutput.open(files, own, {
        ...options,
        mode: isCommitted ? { kind: 'append', name: randomUUID() } : narrowToMember(mode, name),
        member: name,
      });
      members.push({ name, location: own, output, layouts: [{ ...layout, directory: '' }] });
    }
    return new MemberTables(location, members, options);
  }

  private constructor(location: string, members: readonly Member[], options: TableOutputOptions) {
    this.#location = location;
    this.#options = options;
    this.#members = members;
  }

  /** The locations of the tables that the run will create. */
  get newTables(): string[] {
    return this.#members.filter(({ output }) => output.isNew).map(({ location }) => location);
  }

  /**
   * The result of the run if every table has already received its `--append NAME`, and one of them
   * got rows. Else null. A member that got none may still get some, so the run may then be skipped
   * only if its input is gone.
   */
  get duplicates(): {
    readonly commits: Record<string, TableCommit>;
    readonly hasEmptyMember: boolean;
  } | null {
    const commits: Record<string, TableCommit> = {};
    for (const { name, output } of this.#members) {
      const commit = output.duplicate ?? output.emptyDuplicate;
      if (commit === null) return null;
      commits[name] = commit;
    }
    const areEmpty = this.#members.map(({ output }) => output.duplicate === null);
    return areEmpty.includes(false) ? { commits, hasEmptyMember: areEmpty.includes(true) } : null;
  }

  /** The `TableOutput.recordedAppend` of each member that has one. */
  get recordedAppends(): RecordedAppend[] {
    return this.#members.flatMap(({ output }) => output.recordedAppend ?? []);
  }

  /** Like `TableOutput.plan`. `newSources` are those of `newTables` that the run reads. */
  async plan(sources: readonly TableSource[], newSources: readonly string[]): Promise<MembersPlan> {
    const isRead = ({ output }: Member): boolean =>
      sources.some((source) => output.isSameAs(source));
    const read = this.#members.find(isRead)?.location ?? newSources[0];
    if (read !== undefined) {
      throw usageError(
        `A run that writes several tables cannot read one of them, ${read}`,
        'If it failed between its commits, repeating it would give other rows. Write that table in a run of its own.',
      );
    }
    // Planning a new Iceberg table creates it in the catalog. A refused run should leave no empty
    // table behind, so the new tables are checked first, and planned last.
    for (const { output, layouts } of this.#members) output.assertCreatable(layouts);
    const existingFirst = this.#members.toSorted(
      (a, b) => Number(a.output.isNew) - Number(b.output.isNew),
    );
    const plans: (TablePlan & { readonly name: string })[] = [];
    for (const { name, output, layouts } of existingFirst)
      plans.push({ ...(await output.plan(layouts, sources)), name });
    plans.sort((a, b) => compareStrings(a.name, b.name));
    return {
      targets: Object.fromEntries(plans.map(({ name, target }) => [name, target])),
      named: plans.flatMap(({ named }) => named),
      tableRoots: plans.map(({ root }) => root),
      warnings: plans.flatMap(({ warnings }) => warnings),
      createCommitter: (runId = randomUUID()) =>
        new MembersCommitter(
          this.#location,
          new Map(plans.map((plan) => [plan.name, plan.createCommitter(runId)])),
          this.#options,
        ),
    };
  }
}

function narrowToMember(mode: WriteMode, member: string): WriteMode {
  if (mode.kind !== 'replace-named') return mode;
  return { ...mode, partitions: mode.partitions.filter((path) => isWithin(path, member)) };
}

function assertInMembers(partitions: readonly string[], members: readonly string[]): void {
  const stray = partitions.find((path) => !members.some((name) => isWithin(path, name)));
  if (stray === undefined) return;
  const message = `Cannot use --overwrite-partitions ${shellQuote(stray)}: the program writes no such table`;
  const hint = `Write it as MEMBER/COLUMN=VALUE. The members of outputs() are: ${members.join(', ')}.`;
  throw usageError(message, hint);
}

class MembersCommitter implements Committer {
  readonly location: string;
  readonly members: ReadonlyMap<string, TableCommitter>;
  readonly #options: TableOutputOptions;
  #allowedStops: readonly Warning[] = [];

  constructor(
    location: string,
    members: ReadonlyMap<string, TableCommitter>,
    options: TableOutputOptions,
  ) {
    this.location = location;
    this.members = members;
    this.#options = options;
  }

  get commits(): Record<string, TableCommit> {
    return Object.fromEntries(
      [...this.members].flatMap(([name, { commit }]) => (commit ? [[name, commit]] : [])),
    );
  }

  get warnings(): Warning[] {
    const ofMembers = [...this.members.values()].flatMap(({ warnings }) => warnings);
    return [...this.#allowedStops, ...ofMembers];
  }

  /**
   * Each table gets a staging area. The first one's workspace holds the temporary files of the run.
   */
  async setupJob(): Promise<StagingArea> {
    const areas: StagingArea[] = [];
    try {
      for (const member of this.members.values()) areas.push(await member.setupJob());
    } catch (error) {
      await this.abortJob();
      throw error;
    }
    assert(areas[0] !== undefined, 'outputs() has a member');
    return areas[0];
  }

  namingOf(directory: string): PartNaming {
    const member = this.members.get(directory);
    assert(member !== undefined, 'each output is a member');
    return member.namingOf();
  }

  async commitTask(files: readonly OutputFile[]): Promise<void> {
    for (const [directory, member] of this.members) {
      const own = files.filter(({ name }) => isWithin(name, directory));
      await member.commitTask(
        own.map((file) => ({ ...file, name: file.name.slice(directory.length + 1) })),
      );
    }
  }

  async commitJob(): Promise<null> {
    for (const member of this.members.values()) await member.checkStaged();
    if (this.#options.mode.kind === 'replace-written') await this.#checkStalePartitions();
    try {
      for (const member of this.members.values()) await member.prepareJob();
      for (const member of this.members.values()) await member.commitJob();
      return null;
    } catch (error) {
      await this.abortJob();
      const committed = Object.keys(this.commits);
      if (committed.length === 0 || !isLispingError(error)) throw error;
      const message = `${error.message}. These members are committed: ${committed.join(', ')}`;
      const hint = `Repeating the run completes the others. About the member that has failed: ${error.hint}`;
      throw new LispingError(error.code, message, { hint, cause: error });
    }
  }

  async #checkStalePartitions(): Promise<void> {
    const members = await Promise.all(
      [...this.members.values()].map((member) => member.describePartitions()),
    );
    this.#allowedStops = enforceStops(stalePartitionWarnings(members), this.#options);
  }

  describeCommit(): CommitRecord {
    const tables = [...this.members].map(([name, { table }]) => [name, table] as const);
    return { kind: 'lake tables', tables: Object.fromEntries(tables) };
  }

  /**
   * Aborts the members in reverse, since the first one's staging area may have created the parent
   * of the others.
   */
  async abortJob(): Promise<void> {
    for (const member of [...this.members.values()].reverse()) await member.abortJob();
  }
}
