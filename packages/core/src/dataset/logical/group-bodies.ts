// What a pass does with the rows of each sorted group, as data.
import type { WindowColumn } from './window-columns.ts';

export type GroupFunction = (key: unknown, rows: Iterable<unknown>, context: unknown) => unknown;

/**
 * The operation applied to the rows of each sorted group: `flatMapGroups`, `limit`, `window` or
 * `expectUnique`.
 */
export type GroupBody =
  | { readonly kind: 'function'; readonly f: GroupFunction }
  /**
   * `warnOfTiedChanges` sets `changeIndex` if the rows become the changes of a merge. It is the
   * position of this limit in `ProgramFacts.changeColumns`.
   */
  | { readonly kind: 'limit'; readonly n: number; readonly changeIndex?: number }
  | { readonly kind: 'duplicates' }
  | { readonly kind: 'window'; readonly columns: Readonly<Record<string, WindowColumn>> };
