// Finds the old rows that `--overwrite-partitions written` would leave in a member of `outputs()`.
//
// Say a program divides one feed into `good` and `bad`, both by day. The only bad row of Monday is
// corrected, and Monday is loaded again. `bad` gets no rows for Monday, so it keeps its old
// partition, and the row is then in both members. That `good` gets rows for Monday shows that the
// run loads this day.
//
// Deleting the old partition would be a guess. So the run stops, and its hint gives the range that
// names the partition.
import { createWarning, plural, shellCommand, type Warning } from '@lisping/core';
import { formatPartition, type Partitioning, type PartitionValues } from './named-partitions.ts';
import { rankValue } from './partition-range.ts';

/** The partitions of one member. A list may have a partition several times. */
export interface MemberPartitions extends Partitioning {
  /** The names of the inputs whose rows can reach the member. */
  readonly inputs: readonly string[];
  readonly existing: readonly PartitionValues[];
  readonly written: readonly PartitionValues[];
}

interface Staleness {
  readonly member: MemberPartitions;
  readonly stale: readonly PartitionValues[];
  /** The sibling that has shown the first of them to be stale. */
  readonly sibling: MemberPartitions | undefined;
}

export function stalePartitionWarnings(members: readonly MemberPartitions[]): Warning[] {
  const found = members.map((member) => findStale(member, members));
  const withStale = found.filter(({ stale }) => stale.length > 0);
  const [first, ...others] = withStale.flatMap(({ member, stale }) =>
    stale.map((values) => formatPartition(values, member)),
  );
  if (first === undefined) return [];
  const more =
    others.length === 0 ? '' : `. The same goes for ${plural(others.length, 'other partition')}`;
  const message = `${first} would keep its old rows: the run loads that partition of ${withStale[0]?.sibling?.directory}, but has no rows for this one${more}`;
  const flags = [
    ...found.flatMap(nameReplaced).map((name) => ['--overwrite-partitions', name]),
    ...withStale.map(({ member }) => ['--allow-shrink-of', member.directory]),
  ];
  const hint = `If the input has all rows of the loaded partitions, the old rows are stale. To delete them, replace \`--overwrite-partitions written\` by ${shellCommand`${flags.flat()}`}. If the input has only some rows of a partition, as with late ones, that would delete valid rows.`;
  return [createWarning('LISPING_W_STALE_PARTITION', message, hint)];
}

/**
 * Siblings are compared by the partition columns that both have. So a member by country and day
 * keeps its old days beside a sibling by country, as long as it gets rows for that country.
 */
function findStale(member: MemberPartitions, members: readonly MemberPartitions[]): Staleness {
  const stale = new Map<string, PartitionValues>();
  let firstSibling: MemberPartitions | undefined;
  for (const sibling of members.filter((other) => areSiblings(member, other))) {
    const shared = columnsOf(member).filter((name) => columnsOf(sibling).includes(name));
    if (shared.length === 0) continue;
    const keyOf = createProjection(member, shared);
    const written = new Set(member.written.map(keyOf));
    const loaded = new Set(sibling.written.map(createProjection(sibling, shared)));
    for (const values of member.existing) {
      if (written.has(keyOf(values)) || !loaded.has(keyOf(values))) continue;
      stale.set(JSON.stringify(values), values);
      firstSibling ??= sibling;
    }
  }
  return { member, stale: [...stale.values()], sibling: firstSibling };
}

/**
 * Returns true if all rows of one member come from inputs that the other has too. One common input
 * is not enough: orders and refunds may each be joined with the same shops.
 */
function areSiblings(a: MemberPartitions, b: MemberPartitions): boolean {
  const common = a.inputs.filter((input) => b.inputs.includes(input)).length;
  return a !== b && common > 0 && common === Math.min(a.inputs.length, b.inputs.length);
}

function columnsOf({ levels }: Partitioning): string[] {
  return levels.map(({ name }) => name);
}

/** Returns a function that gives equal keys to partitions with equal values in `columns`. */
function createProjection(
  member: Partitioning,
  columns: readonly string[],
): (values: PartitionValues) => string {
  const depths = columns.map((name) => columnsOf(member).indexOf(name));
  return (values) => JSON.stringify(depths.map((depth) => values[depth]));
}

/** Returns few names that cover a member's written and stale partitions, and none that it keeps. */
function nameReplaced({ member, stale }: Staleness): string[] {
  const replaced = [...member.written, ...stale];
  const keys = new Set(replaced.map((values) => JSON.stringify(values)));
  const kept = member.existing.filter((values) => !keys.has(JSON.stringify(values)));
  return nameBelow(member, [], { replaced, kept });
}

interface Subtree {
  readonly replaced: PartitionValues[];
  readonly kept: PartitionValues[];
}

/** Names the replaced partitions below `parent`. Neighbors that are replaced whole form a range. */
function nameBelow(member: Partitioning, parent: PartitionValues, subtree: Subtree): string[] {
  const children = new Map<string | null, Subtree>();
  for (const fate of ['replaced', 'kept'] as const) {
    for (const values of subtree[fate]) {
      const value = values[parent.length] ?? null;
      children.getOrInsert(value, { replaced: [], kept: [] })[fate].push(values);
    }
  }
  const kinds = new Set([...children.keys()].flatMap((text) => text ?? []).map(kindOf));
  const allowsRanges = kinds.size === 1 && !kinds.has(undefined);
  const sorted = [...children].sort(([a], [b]) => Number(rankOf(a) - rankOf(b)));
  const names: string[] = [];
  /** The name of the first partition of the range that `names` ends with. */
  let rangeStart: string | null = null;
  for (const [value, child] of sorted) {
    const values = [...parent, value];
    const isInRange = allowsRanges && value !== null && child.kept.length === 0;
    if (isInRange && rangeStart !== null) {
      names[names.length - 1] = `${rangeStart}..${value}`;
      continue;
    }
    const name = formatPartition(values, member);
    rangeStart = isInRange ? name : null;
    if (child.kept.length === 0) names.push(name);
    else if (child.replaced.length > 0) names.push(...nameBelow(member, values, child));
  }
  return names;
}

function kindOf(text: string): string | undefined {
  return rankValue(text)?.kind;
}

function rankOf(value: string | null): bigint {
  return rankValue(value ?? '')?.rank ?? 0n;
}
