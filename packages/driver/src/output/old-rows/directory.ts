// Applies the rules for old rows to a plain directory. Unlike a lake table, it may be read in part, may hold the members
// of `outputs()`, and may be written by a `job()`.
import { shellQuote, type ProgramOutline } from '@lisping/core';
import {
  childOf,
  createRelativizer,
  isLoad,
  isWithin,
  prefixesOf,
  type WriteMode,
} from '@lisping/io';
import type { ResolvedInputs } from '../../inputs/inputs.ts';
import { outputLayouts } from '../output-layouts.ts';
import { assertFitsMode, refusalError } from './rules.ts';
import { traceOldRows } from './trace.ts';

/** A file or a directory of the output that belongs to an input. `path` is relative to the output. */
interface OwnPath {
  readonly input: string;
  readonly path: string;
}

/** @throws `LISPING_E_USAGE` if the mode could lose or repeat old rows of the directory `root`, which errors call `name`. */
export function assertDirectoryFitsMode(
  program: ProgramOutline,
  inputs: ResolvedInputs,
  mode: WriteMode,
  root: string,
  name: string,
): void {
  if (!isLoad(mode)) return;
  if (mode.kind === 'update' && program.kind !== 'dataset')
    throw refusalError({
      message: `Cannot use --update: a job() may drop rows of ${name}, which would be deleted`,
      remedy: 'Write a dataset program, with updateWhere(), merge() or filter().',
    });
  const own = findOwnPaths(inputs, root);
  for (const { directory } of outputLayouts(program.passes)) {
    const tableInputs = new Set(
      own.filter(({ path }) => isWithin(path, directory)).map(({ input }) => input),
    );
    const rows = traceOldRows(program.facts.rowFlow, directory, [...tableInputs]);
    assertFitsMode(rows, mode, childOf(name, directory));
    if (mode.kind === 'update') assertNoneOnlyConsulted(own, rows.inputs, name);
  }
}

/** Returns true if one of the inputs is the directory `root`, or a part of it. */
export function readsDirectory(inputs: ResolvedInputs, root: string): boolean {
  return findOwnPaths(inputs, root).length > 0;
}

/** An input has no files if the directory is new, or if the filters skip all its partitions, but it still counts. */
function findOwnPaths(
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
 * Checks that the inputs whose rows are kept cover the directory. The committer only checks that all inputs together
 * do. That is not enough if one input has a single partition, and another, which has all, is the argument of a `lookup`.
 */
function assertNoneOnlyConsulted(
  own: readonly OwnPath[],
  keptInputs: readonly string[],
  root: string,
): void {
  const kept = new Set(
    own.filter(({ input }) => keptInputs.includes(input)).map(({ path }) => path),
  );
  const aboveKept = new Set([...kept].flatMap(prefixesOf));
  const isKept = (path: string): boolean =>
    aboveKept.has(path) || ['', ...prefixesOf(path)].some((prefix) => kept.has(prefix));
  const lost = own.find(({ path }) => !isKept(path));
  if (lost === undefined) return;
  throw refusalError({
    message: `Cannot use --update: the program only consults the rows of ${childOf(root, lost.path)}, which would be deleted`,
    remedy: `Read the whole table, with \`--input ${shellQuote(`${keptInputs[0]}=${root}`)}\`.`,
  });
}
