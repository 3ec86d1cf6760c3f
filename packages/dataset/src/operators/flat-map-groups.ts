// Streams the rows of each group, in order, through a function of the user's.
import { recordText, rejectArrayUse } from '@lisping/core';
import type { FlatMapGroupsNode } from '../logical/nodes.ts';
import type { Grouping } from './grouping.ts';
import { rowOf, SEPARATOR, sortable, type SortKeyOf } from './keys.ts';
import type { Operator } from './operator.ts';
import type { Shuffle } from './task.ts';

/** A shuffled value is a sortable row, followed by the form of its key. */
export function flatMapGroups(
  operator: Operator,
  grouping: Grouping,
  sortKeyOf: SortKeyOf,
  f: FlatMapGroupsNode['f'],
): Shuffle {
  return {
    openMap: [
      (emit) => (row) => {
        const { key, form } = grouping.keyOf(row);
        emit(key, sortable(sortKeyOf(row), row) + SEPARATOR + form);
      },
    ],
    sortsValues: true,
    openReduce:
      (push, { context }) =>
      (encoded, values: Iterable<string>) => {
        const iterator = values[Symbol.iterator]();
        const head = String(iterator.next().value); // a key has at least one value
        const key = grouping.decode(encoded, head.slice(head.lastIndexOf(SEPARATOR) + 1));
        const rows = new Rows(operator, head, iterator);
        if (!operator.isAudited)
          return operator.each((_, each) => f(key, rows, each), key, context, push);
        // An audit calls the function twice, so it needs the rows in memory.
        const group = { key, rows: [...rows] };
        operator.each((_, each) => f(key, group.rows.values(), each), group, context, push);
      },
    showKey: (key) => recordText(grouping.decode(key)),
  };
}

/** The rows of a group. Unlike a generator, it does not look empty when it is iterated again. */
class Rows implements Iterable<unknown> {
  static {
    rejectArrayUse(this.prototype, 'The rows of a group', 'rows');
  }

  readonly #operator: Operator;
  #head: string | undefined;
  readonly #rest: Iterator<string>;

  constructor(operator: Operator, head: string, rest: Iterator<string>) {
    [this.#operator, this.#head, this.#rest] = [operator, head, rest];
  }

  [Symbol.iterator](): Iterator<unknown> {
    const head = this.#head;
    this.#head = undefined;
    if (head !== undefined) return this.#decode(head);
    const hint = 'They are streamed. To reuse them, copy them first: `const all = [...rows]`.';
    throw this.#operator.error(
      'LISPING_E_VALUES_TWICE',
      'The rows of a group were iterated twice',
      hint,
    );
  }

  *#decode(head: string): Generator<unknown> {
    for (let value: unknown = head; typeof value === 'string'; value = this.#rest.next().value)
      yield rowOf(value.slice(0, value.lastIndexOf(SEPARATOR)));
  }
}
