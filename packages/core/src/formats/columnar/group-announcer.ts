// Tells the host which chunks of the next row groups a reader will probably fetch, so that it can
// fetch them early.
//
// A reader opens a group's tested columns first, and the others only if a row passes. So the others
// are announced only while the latest group has had such a row.
import type { ByteRange, FormatContext } from '@lisping/core';
import { joinAdjacent, type RowGroup } from './row-groups.ts';

const GROUPS_AHEAD = 8;

/** A group that will be read. */
export interface ExpectedGroup<Column> {
  readonly group: RowGroup;
  /** Returns the chunks that are fetched to open these columns. */
  readonly chunksOf: (columns: readonly Column[]) => readonly ByteRange[];
}

type WillRead = NonNullable<FormatContext['willRead']>;

export class GroupAnnouncer<Column> {
  readonly #columns: readonly Column[];
  readonly #willRead: WillRead;
  readonly #groups: readonly ExpectedGroup<Column>[];
  /** The position of the current group. */
  #current = 0;
  #tested: ReadonlySet<number> = new Set();
  #hasRows = false;
  #hasAnnouncedOthers = false;

  constructor(
    groups: readonly ExpectedGroup<Column>[],
    columns: readonly Column[],
    willRead: WillRead,
  ) {
    this.#groups = groups;
    this.#columns = columns;
    this.#willRead = willRead;
  }

  /** `tested` has the positions of the columns that are opened first. */
  beginGroup(group: RowGroup, tested: readonly number[]): void {
    while (this.#current < this.#groups.length && this.#groups[this.#current]?.group !== group)
      this.#current++;
    this.#tested = new Set(tested);
    this.#announce();
    this.#hasRows = false;
  }

  /** Notes that a row of the current group has passed the tests. */
  onRows(): void {
    this.#hasRows = true;
    if (!this.#hasAnnouncedOthers) this.#announce();
  }

  #announce(): void {
    const tested = this.#columns.filter((_, at) => this.#tested.has(at));
    const others = this.#columns.filter((_, at) => !this.#tested.has(at));
    const steps = this.#hasRows ? [tested, others] : [tested];
    const runs = this.#groups
      .slice(this.#current, this.#current + GROUPS_AHEAD)
      .flatMap(({ chunksOf }) => steps.flatMap((columns) => joinAdjacent(chunksOf(columns))));
    this.#hasAnnouncedOthers = this.#hasRows;
    this.#willRead(runs.map(({ start, length }) => ({ start, length })));
  }
}
