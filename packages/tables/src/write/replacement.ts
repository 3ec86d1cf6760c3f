// Decides which files of a table a commit replaces, by the same flags as for a directory.
import { compareStrings, LispingError, plural, shellQuote } from '@lisping/core';
import { parsePartitionName } from '@lisping/formats/partitions';
import type { OverwriteRules, PartitionChanges } from '@lisping/io';
import { canonicalText } from '../metadata/values.ts';
import type { DataFile, NewFile, PartitionValues, Table, TypedPartitionField } from '../table.ts';

/** The spellings of the periods, as `periodOf` gives them. */
const PERIODS = {
  year: { pattern: /^\d{4}$/, example: '2026' },
  month: { pattern: /^\d{4}-\d\d$/, example: '2026-03' },
  day: { pattern: /^\d{4}-\d\d-\d\d$/, example: '2026-03-02' },
  hour: { pattern: /^\d{4}-\d\d-\d\d-\d\d$/, example: '2026-03-02-08' },
} as const;

type Levels = readonly TypedPartitionField[];
type Sized = Pick<DataFile, 'partition' | 'size'>;

export interface ReplacementRules extends OverwriteRules {
  /** The name of the change, if the run only adds rows. */
  readonly append?: string | undefined;
}

export class Replacement {
  readonly #name: string;
  readonly #rules: ReplacementRules;
  readonly #levels: Levels;
  /** The first values of each named partition. Null unless the mode is `named`. */
  readonly #named: readonly PartitionValues[] | null;

  /** `name` is the output as the user has named it. @throws `LISPING_E_USAGE` if a named partition is invalid. */
  constructor(name: string, rules: ReplacementRules, levels: Levels) {
    this.#name = name;
    this.#rules = rules;
    this.#levels = levels;
    this.#named = parseNamedPartitions(rules, levels);
  }

  /** @throws `LISPING_E_OUTPUT_EXISTS` if the flags do not allow a commit to this version of the table. */
  assertAllowed({ kind, version, files }: Table): void {
    const { mode, append } = this.#rules;
    if (version === null || append !== undefined || mode === 'all') return;
    const refuse = (problem: string, hint: string): never => {
      throw new LispingError(
        'LISPING_E_OUTPUT_EXISTS',
        `The ${kind} table ${this.#name} ${problem}`,
        { hint },
      );
    };
    const hint = 'To add the rows, pass `--append NAME` with a name for this change.';
    const isPartitioned = this.#levels.length > 0;
    if (!isPartitioned && (mode === 'nothing' || mode === 'unsupported'))
      refuse(
        'already exists',
        `${hint} To delete all its rows and write new ones, pass \`--overwrite\`.`,
      );
    if (!isPartitioned) return;
    if (mode !== 'written' && mode !== 'named') {
      const replace = `To replace the rows of one partition, pass \`--overwrite-partitions ${formOf(this.#levels)}\`. \`--overwrite-partitions written\` replaces each partition that gets rows, and \`all\` deletes every old row.`;
      refuse('already exists, and has partitions', `${hint} ${replace}`);
    }
    if (files.some(({ partition }) => partition === null)) {
      const remedy =
        "Rewrite them first, for example with Spark's rewrite_data_files and its option rewrite-all.";
      refuse(
        'has files from an earlier partitioning, which may hold rows of any partition',
        remedy,
      );
    }
  }

  /** @throws `LISPING_E_OTHER_PARTITION` if partitions are named, and a new file lies outside them. */
  assertWithinNamed(partitions: readonly PartitionValues[]): void {
    if (this.#named === null) return;
    const others = [
      ...new Set(
        partitions.filter((each) => !this.#isNamed(each)).map((each) => this.#describe(each)),
      ),
    ];
    if (others.length === 0) return;
    const more =
      others.length === 1 ? '' : `, and for ${plural(others.length - 1, 'other partition')}`;
    const message = `The run has rows for ${others.sort(compareStrings)[0]}, which --overwrite-partitions does not name${more}`;
    throw new LispingError('LISPING_E_OTHER_PARTITION', message, {
      hint: 'The table is unchanged. Filter out the rows of other partitions. To replace those too, name them, and write their old rows again: a named partition loses all rows that the run does not write.',
    });
  }

  /** Returns the files of a version that a commit of `added` removes. */
  filesReplaced({ files }: Table, added: readonly NewFile[]): readonly DataFile[] {
    const { mode, append } = this.#rules;
    if (append !== undefined) return [];
    if (mode === 'named')
      return files.filter(({ partition }) => partition !== null && this.#isNamed(partition));
    if (mode !== 'written' || this.#levels.length === 0) return files;
    const written = new Set(added.map(({ partition }) => keyOf(partition)));
    return files.filter(({ partition }) => written.has(keyOf(partition)));
  }

  /** Describes a commit to a version of the table. Returns null for an append, and for a table without partitions. */
  summarize(
    { files }: Table,
    added: readonly NewFile[],
    removed: readonly DataFile[],
  ): PartitionChanges | null {
    if (this.#rules.append !== undefined || this.#levels.length === 0) return null;
    const before = sizesByPartition(removed);
    const after = sizesByPartition(added);
    const replacedDirectories = [...after].flatMap(([key, { partition, size: bytesAfter }]) => {
      const bytesBefore = before.get(key)?.size;
      return bytesBefore === undefined
        ? []
        : { directory: this.#describe(partition ?? []), bytesBefore, bytesAfter };
    });
    const replaced = replacedDirectories.length;
    return {
      added: after.size - replaced,
      replaced,
      removed: before.size - replaced,
      kept: sizesByPartition(files).size - before.size,
      replacedDirectories: replacedDirectories.sort((a, b) =>
        compareStrings(a.directory, b.directory),
      ),
    };
  }

  #isNamed(partition: PartitionValues): boolean {
    return (
      this.#named?.some((values) => values.every((value, at) => value === partition[at])) ?? false
    );
  }

  #describe(partition: PartitionValues): string {
    return this.#levels
      .map(({ name }, at) => `${name}=${partition[at] ?? '__HIVE_DEFAULT_PARTITION__'}`)
      .join('/');
  }
}

/**
 * Returns the first values of each partition that the rules name, or null if they name none.
 *
 * @throws `LISPING_E_USAGE` if a name does not fit the levels.
 */
export function parseNamedPartitions(
  { namedPartitions }: ReplacementRules,
  levels: Levels,
): PartitionValues[] | null {
  return namedPartitions?.map((path) => parseNamed(path, levels)) ?? null;
}

function parseNamed(path: string, levels: Levels): PartitionValues {
  const refuse = (problem: string): never => {
    const hint =
      levels.length === 0
        ? 'A new table gets its partitions from `partitionBy`. To replace the whole table instead, and delete its old rows, pass `--overwrite`.'
        : `Name a partition as ${formOf(levels)}.`;
    throw new LispingError(
      'LISPING_E_USAGE',
      `Cannot use --overwrite-partitions ${shellQuote(path)}: ${problem}`,
      { hint },
    );
  };
  if (levels.length === 0) refuse('the table has no partitions');
  return path
    .replace(/\/$/, '')
    .split('/')
    .map((name, depth) => {
      const level = levels[depth];
      const parsed = parsePartitionName(name);
      if (level === undefined || parsed?.column !== level.name)
        return refuse(`the table is partitioned by ${levels.map((each) => each.name).join(', ')}`);
      // An unset shell variable must not name the partition of null.
      if (name.endsWith('=')) return refuse(`the value of "${level.name}" is empty`);
      if (parsed.value === null) return null;
      const expected = level.transform === 'identity' ? level.type : level.transform;
      return (
        parsePartitionValue(level, parsed.value) ??
        refuse(`"${level.name}" must be of the type ${expected}`)
      );
    });
}

/** Returns the form of a partition's name, such as `day=VALUE`. */
function formOf(levels: Levels): string {
  const valueOf = ({ transform }: TypedPartitionField): string =>
    transform === 'identity' ? 'VALUE' : PERIODS[transform].example;
  return levels.map((level) => `${level.name}=${valueOf(level)}`).join('/');
}

/** Converts the value in the name of a directory to its text in `PartitionValues`. Undefined if it does not fit. */
export function parsePartitionValue(
  { transform, type }: TypedPartitionField,
  text: string,
): string | undefined {
  if (transform === 'identity') return canonicalText(type, text);
  return PERIODS[transform].pattern.test(text) ? text : undefined;
}

function keyOf(partition: PartitionValues | null): string {
  return JSON.stringify(partition);
}

function sizesByPartition(files: readonly Sized[]): Map<string, Sized> {
  const totals = new Map<string, Sized>();
  for (const { partition, size } of files) {
    const key = keyOf(partition);
    totals.set(key, { partition, size: size + (totals.get(key)?.size ?? 0) });
  }
  return totals;
}
