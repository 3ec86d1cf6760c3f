// Refuses a program that could lose or repeat old rows of the table that it writes. A program
// "carries" a table if rows of its current version can reach the output. There are two rules:
//
// 1. Under `--update`, some path must carry every row that the program does not delete by name.
// 2. Under `--append` and `--overwrite-partitions written`, the program must not carry the table.
//
// A third rule depends on the rows, so the commit applies it
// (`storage/src/io/load-rules/shrink.ts`).
//
// The order of operators cannot show the author's intent: `orders.filter(isSeven)` is both a right
// "keep only 7" and a wrong `DELETE … WHERE id = 7`. That is why a delete has its own name.
// Counting rows at the commit could not replace the first rule, since inserts would hide a loss.
// Some right programs are refused, such as one with a `flatMap` that drops nothing. The second rule
// is stricter than Spark or dbt, because a plain directory has no restore.
import {
  shellCommand,
  usageError,
  withSite,
  type CarriedInput,
  type DroppingOperator,
  type ProgramOutline,
} from '@lisping/core';
import {
  childOf,
  createRelativizer,
  isWithin,
  prefixesOf,
  type WriteMode,
} from '@lisping/storage/io';
import type { ResolvedInputs } from '../inputs/inputs.ts';
import { outputLayouts } from '../output-layouts.ts';

const UPDATE_WHERE = '`table.updateWhere(test, change)`';
const MERGE = "`table.merge(changes, 'id', 'id')`";

/**
 * `carried` has those inputs of an output that are its own table, which errors call `table`.
 *
 * @throws `LISPING_E_USAGE` if the program breaks a rule.
 */
export function assertFitsMode(
  carried: readonly CarriedInput[],
  mode: WriteMode,
  table: string,
): void {
  if (mode.kind === 'update') return assertKeepsRows(carried, table);
  if (carried.length === 0) return;
  if (mode.kind === 'append') {
    throw usageError(
      `Cannot use --append: old rows of ${table} can reach the output, and would then be there twice`,
      "To change the table, pass `--update` instead. To append only the rows that the table lacks, export `changes.antiJoin(table, 'id', 'id')`. To derive a new partition from the old ones, name it, as in `--overwrite-partitions day=2026-03-02`, which deletes any rows that it has.",
    );
  }
  if (mode.kind === 'replace-written') {
    throw usageError(
      `Cannot use --overwrite-partitions written: old rows of ${table} can reach the output. A partition that gets rows would lose its others, and one that gets none would keep them all`,
      `Pass \`--update\` instead, with the whole table as the input, and change rows with ${UPDATE_WHERE}, ${MERGE} or \`table.deleteWhere(test)\`. Or name each partition to replace, as in \`--overwrite-partitions day=2026-03-01\`, which deletes those of its rows that the program does not give.`,
    );
  }
}

function assertKeepsRows(carried: readonly CarriedInput[], table: string): void {
  if (listKeptInputs(carried).length > 0) return;
  const operator = carried[0]?.droppedBy;
  if (!operator) {
    throw usageError(
      `Cannot use --update: no current row of ${table} can reach the output, so all would be deleted`,
      `Read the table, bind that input to the output without a version, and start from it: \`table.union(newRows.antiJoin(table, 'id', 'id'))\` adds the missing rows, and ${MERGE} replaces the rows with the same key. A Delta Lake or Iceberg table also takes new rows with \`--append NAME\`.`,
    );
  }
  const message = `Cannot use --update: ${operator.method}() may drop rows of ${table}, which would be deleted`;
  throw withSite(usageError(message, suggestInPlaceOf(operator)), operator.site);
}

function suggestInPlaceOf({ kind }: DroppingOperator): string {
  switch (kind) {
    case 'read':
      return "Read the table with read(), and without `malformed: 'skip'`. If a record then fails the run, correct that record, or the schema.";
    case 'filter':
      return `To change some rows and keep the others, write ${UPDATE_WHERE}. To delete rows, write \`table.deleteWhere(test)\`. That takes the opposite test of filter(): it must be true for the rows that go.`;
    case 'anti join':
      return "To delete the rows that have a match, write `table.deleteMatching(…)` with the same arguments. To replace them, write `table.merge(changes, 'id', 'id')`.";
    case 'semi join':
      return `To change the rows that have a match, write ${MERGE}. deleteMatching() is the opposite of semiJoin(): it deletes them. To delete the rows without a match, write \`table.deleteMatching(table.antiJoin(known, 'id', 'id'), 'id', 'id')\`.`;
    case 'other':
      return `Start from the table, and name what changes. ${UPDATE_WHERE} and ${MERGE} change rows, where \`changes\` may use any operator. \`table.deleteWhere(test)\` and \`table.deleteMatching(rows, 'id', 'id')\` delete the rows that pass or match. To delete all but the first row of each key, number the rows with window() and \`w.rowNumber()\`, and delete those after the first.`;
  }
}

/**
 * Returns the names of the inputs of which the program loses no row that it does not delete by
 * name.
 */
export function listKeptInputs(carried: readonly CarriedInput[]): string[] {
  return carried.filter(({ droppedBy }) => droppedBy === null).map(({ input }) => input);
}

/**
 * A file or a directory of the output that belongs to an input. `path` is relative to the output.
 */
export interface OwnPath {
  readonly input: string;
  readonly path: string;
}

/**
 * Applies the rules to a plain directory, which errors call `name`. Unlike a lake table, it may be
 * read in part, may hold the members of `outputs()`, and may be written by a `job()`.
 */
export function assertDirectoryFitsMode(
  program: ProgramOutline,
  own: readonly OwnPath[],
  mode: WriteMode,
  name: string,
): void {
  if (mode.kind === 'update' && program.kind !== 'dataset') {
    throw usageError(
      `Cannot use --update: a job() may drop rows of ${name}, which would be deleted`,
      'Write a dataset program, with updateWhere(), merge() or deleteWhere().',
    );
  }
  for (const { directory } of outputLayouts(program.passes)) {
    const tableInputs = new Set(
      own.filter(({ path }) => isWithin(path, directory)).map(({ input }) => input),
    );
    const carried = program.facts.carried.filter(
      (each) => each.directory === directory && tableInputs.has(each.input),
    );
    assertFitsMode(carried, mode, childOf(name, directory));
    if (mode.kind === 'update') assertAllKept(own, listKeptInputs(carried), name);
  }
}

/**
 * Returns the parts of the inputs that lie in the directory `root`. An input has no files if the
 * directory is new, or if the filters skip all its partitions, but it still counts.
 */
export function findOwnPaths(
  { files, skipped = [], tables = [], newTables = [] }: ResolvedInputs,
  root: string,
): OwnPath[] {
  const relativize = createRelativizer(root);
  const all = [
    ...[...files].flatMap(([input, list]) => list.map(({ location }) => ({ input, location }))),
    ...skipped.flatMap(({ input, locations }) =>
      locations.map((location) => ({ input, location })),
    ),
    ...tables.map(({ input, table }) => ({ input, location: table.root })),
    ...newTables,
  ];
  return all.flatMap(({ input, location }) => {
    const path = relativize(location);
    return path === null ? [] : { input, path };
  });
}

/**
 * Checks that the inputs whose rows are kept cover the directory. The committer only checks that
 * all inputs together do. That is not enough if one input has a single partition, and another,
 * which has all, is the argument of a `lookup`.
 */
function assertAllKept(own: readonly OwnPath[], keptInputs: readonly string[], root: string): void {
  const kept = new Set(
    own.filter(({ input }) => keptInputs.includes(input)).map(({ path }) => path),
  );
  const aboveKept = new Set([...kept].flatMap(prefixesOf));
  const isKept = (path: string): boolean =>
    aboveKept.has(path) || ['', ...prefixesOf(path)].some((prefix) => kept.has(prefix));
  const lost = own.find(({ path }) => !isKept(path));
  if (lost === undefined) return;
  throw usageError(
    `Cannot use --update: only the input "${lost.input}" has ${childOf(root, lost.path)}, and the program may drop its rows, which would be deleted`,
    `Read the whole table, with ${shellCommand`--input ${`${keptInputs[0]}=${root}`}`}.`,
  );
}
