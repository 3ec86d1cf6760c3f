// Lets a program that merges rows into its own output read that output before it exists. For
// example, a daily run with `--input orders=db/orders --output db/orders --update` finds nothing at
// `db/orders` on its first day. The input is then empty, where a missing path is normally an error.
// A new table may be a plain directory or a lake table.
import { splitPathList, type PassOutline } from '@lisping/core';
import {
  asLocation,
  childOf,
  createRelativizer,
  isPattern,
  isSameLocation,
  splitOrigin,
  tableOf,
  unescapeName,
  type InputFinder,
  type Location,
} from '@lisping/storage/io';
import type { InputRequest } from './input-request.ts';
import { outputLayouts } from '../output-layouts.ts';

/** A path of an input that has no rows, since it names a table which the run would create. */
export interface NewTable {
  readonly input: string;
  readonly location: string;
}

/**
 * Recognizes the input paths that name a table which the run writes, and which has no files yet.
 */
export class NewTables {
  /** The paths that `removeFrom` has removed so far. */
  readonly removed: NewTable[] = [];
  readonly #finder: InputFinder;
  readonly #locate: (path: string) => string;
  /**
   * The locations of the plain directories that the run writes. Empty unless the run may read its
   * own output.
   */
  readonly #directories: readonly string[] = [];
  readonly #newLakeTables: readonly string[];

  constructor(passes: readonly PassOutline[], request: InputRequest, finder: InputFinder) {
    const { output, outputLocation = output, outputTarget, locate = (path) => path } = request;
    this.#finder = finder;
    this.#locate = locate;
    this.#newLakeTables = outputTarget?.newLakeTables ?? [];
    if (outputTarget?.loadsDirectory !== true || outputLocation === undefined) return;
    const members = outputLayouts(passes).map(({ directory }) =>
      childOf(outputLocation, directory),
    );
    this.#directories = [...new Set([...members, tableOf(outputLocation).table])];
  }

  /** Returns true if `path` is a new table, or a partition or a pattern within one. */
  async includes(path: string): Promise<boolean> {
    const location = unescapeName(this.#locate(path));
    if (this.#newLakeTables.some((table) => isSameTable(location, table))) return true;
    for (const table of this.#directories) {
      if (splitOrigin(table)[0] !== splitOrigin(location)[0]) continue;
      const inner = createRelativizer(table)(location);
      const isOfTable = inner !== null && (inner === '' || inner.includes('=') || isPattern(inner));
      if (isOfTable && (await this.#finder.isVacant(table))) return true;
    }
    return false;
  }

  /**
   * Removes the paths of new tables from a comma-separated list of an input. Returns null if no
   * path is left.
   */
  async removeFrom(input: string, list: Location): Promise<Location | null> {
    if (this.#directories.length === 0 && this.#newLakeTables.length === 0) return list;
    const others: string[] = [];
    for (const path of splitPathList(list)) {
      if (await this.includes(path))
        this.removed.push({ input, location: unescapeName(this.#locate(path)) });
      else others.push(path);
    }
    return others.length === 0 ? null : asLocation(others.join());
  }
}

function isSameTable(a: string, b: string): boolean {
  return splitOrigin(a)[0] === splitOrigin(b)[0] && isSameLocation(a, b);
}
