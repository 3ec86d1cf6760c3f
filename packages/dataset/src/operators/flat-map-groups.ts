// Streams the rows of each group, in order, through a function of the user's.
import { recordText, rejectArrayUse } from '@lisping/core';
import type { RowContext } from '../api/types.ts';
import type { FlatMapGroupsNode } from '../logical/nodes.ts';
import type { Grouping } from './grouping.ts';
import { rowOf, SEPARATOR, sortable, type SortKeyOf } from './keys.ts';
import type { Operator, Push } from './operator.ts';
import type { Shuffle } from './task.ts';

/** A shuffled value is a sortable row, followed by the form of its key. */
export function flatMapGroups(
  operator: Operator,
  grouping: Grouping,
  sortKeyOf: SortKeyOf,
  f: FlatMapGroupsNode['f'],
): Shuffle {
  const callOnGroup = bindToGroups(operator, f);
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
        callOnGroup({ key, head, rest: iterator }, context, push);
      },
    showKey: (key) => recordText(grouping.decode(key)),
  };
}

/** A key with its shuffled values. */
interface Group {
  readonly key: unknown;
  readonly head: string;
  readonly rest: Iterator<string>;
}

type CallOnGroup = (group: Group, context: RowContext, push: Push) => void;

/** An audit holds at most this many rows of a group, to call the function on them again. */
const PROBED_ROWS_MAX = 10_000;

function bindToGroups(operator: Operator, f: FlatMapGroupsNode['f']): CallOnGroup {
  const call: CallOnGroup = ({ key, head, rest }, context, push) =>
    operator.each(() => f(key, new Rows(operator, head, rest), context), key, context, push);
  const watch = operator.audit(f, 'group', ({ row: key, context, group = [] }, onResult) => {
    const [head = '', ...rest] = group;
    call({ key, head, rest: rest.values() }, context as RowContext, onResult);
  });
  if (watch === undefined) return call;
  return ({ key, head, rest }, context, push) => {
    const held = take(rest, PROBED_ROWS_MAX - 1);
    watch({ row: key, context, group: [head, ...held] }, () =>
      call({ key, head, rest: concat(held, rest) }, context, operator.unwatched(push)),
    );
  };
}

function take(values: Iterator<string>, count: number): string[] {
  const taken: string[] = [];
  while (taken.length < count) {
    const next = values.next();
    if (next.done === true) break;
    taken.push(next.value);
  }
  return taken;
}

function* concat(first: readonly string[], rest: Iterator<string>): Generator<string> {
  yield* first;
  for (let next = rest.next(); next.done !== true; next = rest.next()) yield next.value;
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
