// The driver's part of `--update`, with which a program reads a table and replaces it by its
// result.
//
// For example, `orders.merge(changes, 'id', 'id')` may change rows in only 3 of a lake table's
// 1,000 files. An extra pass, the search, lists those 3 files. The later passes read and rewrite
// only them, and the commit keeps the other 997. This file decides whether a search is possible,
// and hands its result to the later passes and to the commit.
//
// The program gives all rows of the table, and keeping files is only an optimization. A command
// such as SQL's MERGE would need its own semantics, and its own support in `check` and `sim`. This
// way, a property test can compare any update with the plain program.
//
// The search reads the key columns of every file, and a file with one changed row is copied whole,
// since Lisping writes no deletion vectors. Any other commit to the table during the run is a
// conflict, since it may have added a matching row.
import {
  assert,
  instructionsIn,
  LispingError,
  relativePathOf,
  RowCodec,
  withInstructions,
  type ProgramOutline,
  type UpdateFacts,
} from '@lisping/core';
import { readAll, type FileRef, type FileSystem } from '@lisping/storage/io';
import type { TablePlan } from '@lisping/storage/tables';
import type { TaskPart } from '../engine.ts';
import type { ResolvedInputs } from '../inputs/inputs.ts';
import { restartWith, type RunSettings } from '../settings.ts';
import type { LakeScan } from '../inputs/table-inputs.ts';

/** How a run with `update` has treated the files of its table. */
export interface UpdateSummary {
  /** True if the run could not keep the files that it does not change. */
  readonly rewritesAll: boolean;
  /**
   * Why all files were rewritten, such as "the table's rows pass through map()". Null unless
   * `rewritesAll` is true.
   */
  readonly reason: string | null;
}

export function updateOfMembersError(): LispingError {
  return new LispingError('LISPING_E_USAGE', 'Cannot use --update with outputs()', {
    hint: 'Export one dataset, and update each table in a run of its own.',
  });
}

/**
 * Restarts a run that has no search, if its tasks must know which input is the table, to refuse a
 * null in the key of a new row.
 */
export function restartWithUpdatedInput(
  { facts }: ProgramOutline,
  tableInputs: readonly string[],
  { parameters }: RunSettings,
): void {
  const found = facts.updates.find(
    ({ input, insertsByKey }) => insertsByKey && tableInputs.includes(input),
  );
  if (found !== undefined && instructionsIn(parameters).updatedInput === undefined)
    restartWith({ parameters: withInstructions(parameters, { updatedInput: found.input }) });
}

/**
 * Chooses the input whose files are searched for changes. If the result has an `obstacle`, no
 * search is possible, and all files must be rewritten.
 *
 * Restarts the run if the program must be compiled again, with the search. The first compilation
 * cannot include it: which input is the lake table is known only once paths are bound to inputs,
 * and that needs a compiled program.
 */
export function chooseSearch(
  { facts }: ProgramOutline,
  tableInputs: readonly string[],
  inputs: ResolvedInputs,
  { parameters }: RunSettings,
): UpdateFacts {
  const candidates = facts.updates
    .filter(({ input }) => tableInputs.includes(input))
    .map(({ input, obstacle }) => ({
      input,
      obstacle: obstacle ?? findInputObstacle(input, inputs),
    }));
  const chosen = candidates.find(({ obstacle }) => obstacle === null) ?? candidates[0];
  assert(chosen !== undefined, 'only a dataset writes a lake table');
  const compiledFor = instructionsIn(parameters).searchedInput;
  const searchedInput = chosen.obstacle === null ? chosen.input : undefined;
  if (searchedInput === compiledFor) return chosen;
  if (compiledFor === undefined)
    restartWith({ parameters: withInstructions(parameters, { searchedInput }) });
  throw new LispingError(
    'LISPING_E_INPUT_CHANGED',
    `The input "${compiledFor}" changed while the run was planned`,
  );
}

/**
 * Returns a reason if the input has files besides the table's. An update does not copy a file
 * without changes, since that file is in the table already. The rows of a file from elsewhere would
 * thus never arrive.
 */
function findInputObstacle(
  input: string,
  { files, tables = [], newTables = [] }: ResolvedInputs,
): string | null {
  const isOfInput = (each: { readonly input: string }): boolean => each.input === input;
  const scans = tables.filter(isOfInput);
  const isOneTable = scans.length + newTables.filter(isOfInput).length === 1;
  const hasOnlyItsFiles = files.get(input)?.length === (scans[0]?.files.length ?? 0);
  return isOneTable && hasOnlyItsFiles ? null : `the input "${input}" is not only the table`;
}

/**
 * The files of a table that an update rewrites. There are none until `readSearch` finds some. The
 * other files of the scan are kept. A file that a `deleteWhere` has skipped is not in the scan, so
 * the commit removes it. That is right, since all its rows are deleted.
 */
export class ChangedFiles {
  readonly #files: Pick<FileSystem, 'read'>;
  /** Absent if the run creates the table. */
  readonly #scan: LakeScan | undefined;
  readonly #plan: Pick<TablePlan, 'keep'>;
  readonly #paths = new Set<unknown>();

  constructor(
    files: Pick<FileSystem, 'read'>,
    scan: LakeScan | undefined,
    plan: Pick<TablePlan, 'keep'>,
  ) {
    this.#files = files;
    this.#scan = scan;
    this.#plan = plan;
    this.#keepOthers();
  }

  readonly includes = (file: FileRef): boolean => this.#paths.has(pathInTable(file));

  get kept(): FileRef[] {
    return this.#scan?.files.filter((file) => !this.includes(file)) ?? [];
  }

  /** Reads the output of the search, which has a row for each changed file. */
  async readSearch(parts: readonly TaskPart[]): Promise<void> {
    const codec = new RowCodec();
    for (const { file } of parts) {
      const lines = Buffer.from(await readAll(this.#files, file))
        .toString()
        .split('\n');
      for (const line of lines.slice(0, -1)) this.#paths.add(codec.fromText(line));
    }
    const known = new Set<unknown>(this.#scan?.files.map(pathInTable));
    assert(
      [...this.#paths].every((path) => known.has(path)),
      'a task names a file as the driver does',
    );
    this.#keepOthers();
  }

  /** Tells the commit to keep every scanned file that is not known to change. */
  #keepOthers(): void {
    const locations = new Set(this.kept.map(({ location }) => location));
    this.#plan.keep(
      this.#scan?.table.files.filter(({ location }) => locations.has(location)) ?? [],
    );
  }
}

function pathInTable({ path, base }: FileRef): string {
  return relativePathOf(path, base);
}
