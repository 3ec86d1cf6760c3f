// Stops a load that would delete rows which its command does not name, or which no input replaces.
// The rules need only the files that a commit removes, so a committer applies them before the first
// task, and again before the commit.
//
// They cover what the rule of `shrink.ts` cannot see: an output without partitions may shrink by
// any amount, and `--overwrite-partitions written` names no partition.
import {
  createWarning,
  enforceWarnings,
  shellCommand,
  shellQuote,
  usageError,
  type Warning,
  type WarningPolicy,
} from '@lisping/core';
import { keepsPartitions, namedMembersOf, type WriteMode } from './modes.ts';
import type { CountableFile } from './row-count.ts';
import { mayShrink, type ReplacedTable, type ShrinkOptions } from './shrink.ts';

/** What the rules of a load need to know about its run. */
export interface LoadRuleOptions extends ShrinkOptions {
  /** [default: no stop is allowed] */
  readonly warningPolicy?: WarningPolicy | undefined;
  /** Lists the inputs without records, once they are known to have emptied the run's result. */
  readonly inputState?: { readonly emptyInputs: readonly string[] } | undefined;
}

type StoppableTable = Pick<ReplacedTable, 'name' | 'member' | 'hasPartitions' | 'listRemoved'>;

/**
 * Returns the stops that the user has allowed.
 *
 * @throws `LISPING_E_STOPPED` at any other.
 */
export function enforceStops(
  stops: readonly Warning[],
  { warningPolicy = { strict: false, allow: [] } }: Pick<LoadRuleOptions, 'warningPolicy'>,
): readonly Warning[] {
  enforceWarnings(stops, warningPolicy);
  return stops;
}

/**
 * Returns the stops for the old rows of `tables`. It lists files only if a rule applies.
 *
 * @throws `LISPING_E_USAGE` if the mode names a whole member that has partitions.
 */
export async function findStops(
  tables: readonly StoppableTable[],
  options: LoadRuleOptions,
): Promise<Warning[]> {
  assertNamedAreWhole(tables, options.mode);
  const select = async (applies: (table: StoppableTable) => boolean): Promise<StoppableTable[]> => {
    const selected: StoppableTable[] = [];
    for (const table of tables.filter(applies))
      if (await holdsRows(await table.listRemoved())) selected.push(table);
    return selected;
  };
  const emptied = await select(
    (table) => replacesWithoutInput(options) && !mayShrink(table, options),
  );
  const unnamed = await select((table) => isUnnamedMember(table, options.mode));
  const [first] = emptied;
  const { emptyInputs = [] } = options.inputState ?? {};
  return [
    ...(first === undefined ? [] : emptyInputs.map((input) => emptyInputWarning(input, first))),
    ...unnamed.map(memberWarning),
  ];
}

function assertNamedAreWhole(tables: readonly StoppableTable[], mode: WriteMode): void {
  const named = namedMembersOf(mode);
  const { member } =
    tables.find((table) => table.hasPartitions && named.includes(table.member ?? '')) ?? {};
  if (member === undefined) return;
  throw usageError(
    `Cannot use --overwrite-partitions ${shellQuote(member)}: that member has partitions`,
    'Name its partitions, as MEMBER/COLUMN=VALUE or MEMBER/COLUMN=FIRST..LAST.',
  );
}

/** An update is exempt, since it keeps every row that its program does not delete. */
export function replacesWithoutInput({ mode, inputState }: LoadRuleOptions): boolean {
  return (inputState?.emptyInputs.length ?? 0) > 0 && mode.kind !== 'update';
}

/** Returns true for a member that a load of some partitions replaces whole, without naming it. */
export function isUnnamedMember(
  { member, hasPartitions }: Pick<StoppableTable, 'member' | 'hasPartitions'>,
  mode: WriteMode,
): boolean {
  if (member === undefined || hasPartitions || !keepsPartitions(mode)) return false;
  return !namedMembersOf(mode).includes(member);
}

/** A Parquet file may have only a footer. The largest file is the most likely to have a row. */
export async function holdsRows(files: readonly CountableFile[]): Promise<boolean> {
  for (const file of files.toSorted((a, b) => b.size - a.size))
    if ((file.rows ?? (await file.readRows())) !== 0) return true;
  return false;
}

function emptyInputWarning(input: string, { name }: StoppableTable): Warning {
  const subject = input === '' ? 'The input' : `The input "${input}"`;
  const warning = createWarning(
    'LISPING_W_EMPTY_INPUT',
    `${subject} has no records, and the run would replace rows of ${name}`,
    'Nothing was changed. Check that the export has finished and has succeeded, and check the --input paths. If the old rows are meant to go, pass `--allow-shrink`, which deletes them. An `--allow` helps only if other inputs still give rows.',
  );
  return input === '' ? warning : { ...warning, input };
}

function memberWarning({ name, member = '' }: StoppableTable): Warning {
  const flag = shellCommand`--overwrite-partitions ${member}`;
  return createWarning(
    'LISPING_W_MEMBER_REPLACED',
    `The run would delete all rows of ${name}, which has no partitions, and which --overwrite-partitions does not name`,
    `Nothing was changed. To keep the rows of earlier loads, write a member with \`partitionBy\` in its place, under a new name. If each load is meant to replace all its rows, add ${flag}.`,
  );
}

/**
 * Checks the members that the flags name. `directories` are those of the program's outputs.
 *
 * @throws `LISPING_E_USAGE` if the program has no such member.
 */
export function assertMembersExist(
  directories: readonly string[],
  { mode, allowShrinkOf = [] }: ShrinkOptions,
): void {
  const members = directories.filter((directory) => directory !== '');
  const assertAllExist = (flag: string, names: readonly string[], advice: string): void => {
    const unknown = names.find((name) => !members.includes(name));
    if (unknown === undefined) return;
    const list = members.length === 0 ? '' : `The members are: ${members.join(', ')}. `;
    throw usageError(
      `Cannot use ${flag} ${shellQuote(unknown)}: the program has no such member of outputs()`,
      list + advice,
    );
  };
  assertAllExist(
    '--overwrite-partitions',
    namedMembersOf(mode),
    'The flag also takes a partition such as day=2026-03-01, written or all.',
  );
  assertAllExist(
    '--allow-shrink-of',
    allowShrinkOf,
    'To let the whole output shrink, pass `--allow-shrink`.',
  );
}
