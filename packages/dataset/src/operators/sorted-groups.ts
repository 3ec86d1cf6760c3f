// Streams the rows of each group, in order, through a function of the user's, a limit or a window.
import { recordText, rejectArrayUse, type SpillFile } from '@lisping/core';
import type { RowContext } from '../api/types.ts';
import type { GroupBody, GroupFunction } from '../logical/expressions.ts';
import type { Grouping } from './grouping.ts';
import { rowOf, SEPARATOR, sortable, type SortKeyOf } from './keys.ts';
import type { Operator, Push } from './operator.ts';
import type { Shuffle, Task } from './task.ts';
import { createWindow, type SortedRow } from './window.ts';

/** A shuffled value is a sortable row, followed by the form of its key. */
export function sortedGroups(
  operator: Operator,
  grouping: Grouping,
  sortKeyOf: SortKeyOf,
  body: GroupBody,
): Shuffle {
  const callOnGroup = createBody(operator, body);
  return {
    openMap: [
      (emit) => (row) => {
        const { key, form } = grouping.keyOf(row);
        emit(key, sortable(sortKeyOf(row), row) + SEPARATOR + form);
      },
    ],
    sortsValues: true,
    openReduce: (push, task) => (encoded, values: Iterable<string>) => {
      const iterator = values[Symbol.iterator]();
      const head = String(iterator.next().value); // a key has at least one value
      const key = grouping.decode(encoded, head.slice(head.lastIndexOf(SEPARATOR) + 1));
      callOnGroup({ key, head, rest: iterator }, task, push);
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

type CallOnGroup = (group: Group, task: Task, push: Push) => void;

function createBody(operator: Operator, body: GroupBody): CallOnGroup {
  switch (body.kind) {
    case 'function':
      return bindToGroups(operator, body.f);
    case 'limit':
      return (group, _, push) => {
        let taken = 0;
        for (const { row } of sortedRowsOf(group)) {
          if (taken++ === body.n) return;
          push(row);
        }
      };
    case 'window': {
      const addColumns = createWindow(operator, body.columns);
      return (group, _, push) => addColumns(sortedRowsOf(group), push);
    }
  }
}

function* sortedRowsOf({ head, rest }: Group): Generator<SortedRow> {
  for (let value: unknown = head; typeof value === 'string'; value = rest.next().value)
    yield { row: rowIn(value), sortKey: value.slice(0, value.indexOf(SEPARATOR)) };
}

function rowIn(value: string): unknown {
  return rowOf(value.slice(0, value.lastIndexOf(SEPARATOR)));
}

/** An audit calls a function on a group again, so it keeps the rows: this many in memory, and the rest in a file. */
const HELD_ROWS_MAX = 1000;

function bindToGroups(operator: Operator, f: GroupFunction): CallOnGroup {
  const call = ({ key, head, rest }: Group, context: RowContext, push: Push): void =>
    operator.each(() => f(key, new Rows(operator, head, rest), context), key, context, push);
  const callOnKept = (
    key: unknown,
    values: Iterable<string>,
    context: RowContext,
    push: Push,
  ): void => {
    const rest = operator.unwatchedValues(values);
    call({ key, head: String(rest.next().value), rest }, context, push);
  };
  const watch = operator.audit(f, {
    unit: 'group',
    probe: ({ row: key, context, group = [] }, onResult) =>
      callOnKept(key, group, context as RowContext, onResult),
  });
  if (watch === undefined) return (group, { context }, push) => call(group, context, push);
  return ({ key, head, rest }, { context, createSpillFile }, push) => {
    const held = [head];
    let spilled: SpillFile | undefined;
    try {
      for (let next = rest.next(); next.done !== true; next = rest.next()) {
        if (held.length < HELD_ROWS_MAX) held.push(next.value);
        else (spilled ??= createSpillFile()).append(next.value);
      }
      const wholeGroup = spilled && concat(held, spilled);
      watch({ row: key, context, group: held, wholeGroup }, () =>
        callOnKept(key, wholeGroup ?? held, context, operator.unwatched(push)),
      );
    } finally {
      spilled?.delete();
    }
  };
}

function concat(held: readonly string[], spilled: SpillFile): Iterable<string> {
  return {
    *[Symbol.iterator]() {
      yield* held;
      yield* spilled.lines();
    },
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
      yield rowIn(value);
  }
}
