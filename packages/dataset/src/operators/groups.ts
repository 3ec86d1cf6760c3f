// The operators that bring the rows of a key together.
import { decodeOrdered, decodeRow, encodeRow, recordText, rejectArrayUse } from '@lisping/core';
import type { Packing } from '@lisping/core';
import { createToObject } from '@lisping/formats';
import { first, type Aggregate } from './aggregators.ts';
import { isObject, ONE_GROUP, type EncodedKey, type Grouping } from './grouping.ts';
import { canonicalScalar, compareUtf8, rowOf, SEPARATOR, sortable, type Ordering } from './keys.ts';
import { nodeOf, type Node, type Shuffle } from './node.ts';
import type { Operator, Push, RowFunction } from './operator.ts';

interface Folding {
  readonly grouping: Grouping;
  readonly aggregates: readonly Aggregate[];
  readonly single?: Shuffle['single'];
  /** Receives a key with the result of each aggregate. */
  readonly finish: (key: EncodedKey, results: unknown[], push: Push) => void;
}

/** A row with the form of its key. */
type Member = [form: string, row: unknown];
/** One accumulator for each aggregate, and then the smallest form. */
type Totals = unknown[];

function smaller(a: string | null, b: string | null): string | null {
  return a === null || (b !== null && b < a) ? b : a;
}

/** Returns undefined unless every aggregate has a packing. Totals whose key has a form are not packed. */
function packingOf(aggregates: readonly Aggregate[]): Packing<Totals> | undefined {
  const packings = aggregates.flatMap(({ packing }) => packing ?? []);
  if (packings.length < aggregates.length) return undefined;
  return {
    width: packings.reduce((sum, { width }) => sum + width, 0),
    pack(totals, numbers, start) {
      for (let at = 0, to = start; at < packings.length; to += packings[at++]!.width)
        if (!packings[at]!.pack(totals[at], numbers, to)) return false;
      return totals[packings.length] === '';
    },
    unpack(numbers, start) {
      const totals: Totals = [];
      for (let at = 0, from = start; at < packings.length; from += packings[at++]!.width)
        totals.push(packings[at]!.unpack(numbers, from));
      totals.push('');
      return totals;
    },
  };
}

function folded(
  operator: Operator,
  parent: Node,
  { grouping, aggregates, single, finish }: Folding,
): Node<Shuffle> {
  const { length } = aggregates;
  const formOf = (totals: Totals): string | null => totals[length] as string | null;
  const checked =
    <A extends unknown[], R>(action: (...args: A) => R) =>
    (...args: A): R => {
      try {
        return action(...args);
      } catch (error) {
        throw operator.invalid('value', error);
      }
    };
  const start = checked((): Totals => {
    const totals: Totals = [];
    for (const each of aggregates) totals.push(each.start());
    totals.push(null);
    return totals;
  });
  // This runs for every row, so it does without `checked`.
  const add = (totals: Totals, member: Member | undefined): Totals => {
    if (member === undefined) return totals; // stands for the rows of an empty dataset
    try {
      for (let at = 0; at < length; at++) totals[at] = aggregates[at]!.add(totals[at], member[1]);
    } catch (error) {
      throw operator.invalid('value', error);
    }
    if (totals[length] !== member[0]) totals[length] = smaller(formOf(totals), member[0]);
    return totals;
  };
  const merge = checked((left: Totals, right: Totals): Totals => {
    for (let at = 0; at < length; at++) left[at] = aggregates[at]!.merge(left[at], right[at]);
    left[length] = smaller(formOf(left), formOf(right));
    return left;
  });
  const resultsOf = checked((totals: Totals) =>
    aggregates.map((each, at) => each.result(totals[at])),
  );
  const shuffle: Shuffle = {
    kind: 'shuffle',
    inputs: [
      {
        node: parent,
        open: (emit) => (row) => {
          const { key, form } = grouping.keyOf(row);
          emit(key, [form, row]);
        },
      },
    ],
    fold: {
      start,
      add,
      merge,
      isBounded: aggregates.every(({ isBounded }) => isBounded),
      packing: packingOf(aggregates),
    },
    ...(single && { single }),
    open: (push) => (key, values: Iterable<Totals>) => {
      let merged: Totals | undefined;
      for (const totals of values) merged = merged === undefined ? totals : merge(merged, totals);
      finish({ key, form: formOf(merged!) ?? '' }, resultsOf(merged!), push);
    },
    showKey: (key) => recordText(grouping.decode(key)),
  };
  return nodeOf(operator, shuffle, grouping.text);
}

/** Without a grouping, it aggregates all rows. */
export function aggregate(
  operator: Operator,
  parent: Node,
  grouping: Grouping | null,
  columns: Readonly<Record<string, Aggregate>>,
): Node<Shuffle> {
  const aggregates = Object.values(columns);
  const toRow = resultBuilder(operator, grouping ?? ONE_GROUP, Object.keys(columns));
  const node = folded(operator, parent, {
    grouping: grouping ?? ONE_GROUP,
    aggregates,
    single: grouping === null ? 'always' : undefined,
    finish: (key, results, push) => operator.pass(toRow(key, results), push),
  });
  return { ...node, wantsOrder: aggregates.some((each) => each.wantsOrder) };
}

/** Returns the function that makes a row of a group's key and the results of its aggregates. */
function resultBuilder(
  operator: Operator,
  { columns, decode }: Grouping,
  names: readonly string[],
): (key: EncodedKey, results: readonly unknown[]) => object {
  if (columns?.every((column) => !names.includes(column)) === true) {
    const toRow = createToObject([...columns, ...names]);
    return ({ key, form }, results) => {
      const values = decodeOrdered(key, form) as unknown[];
      for (const result of results) values.push(result);
      return toRow(values);
    };
  }
  const toResults = createToObject(names);
  return ({ key, form }, results) => {
    const decoded = decode(key, form);
    const row = isObject(decoded) ? decoded : { key: decoded };
    const taken = names.find((name) => Object.hasOwn(row, name));
    // Without `__proto__`, Node 20 would give each of these objects its own hidden class.
    if (taken === undefined) return { __proto__: Object.prototype, ...row, ...toResults(results) };
    const message = `The aggregate "${taken}" has the name of a column of the key`;
    throw operator.error('LISPING_E_JOB_SHAPE', message, 'Rename the aggregate.');
  };
}

/** Gives the first `n` rows, in order. Each map task keeps only those. */
export function limit(
  operator: Operator,
  parent: Node,
  ordering: Ordering,
  n: number,
): Node<Shuffle> {
  return folded(operator, parent, {
    grouping: { ...ONE_GROUP, text: `${n} by ${ordering.text}` },
    aggregates: [first(n, ordering)],
    single: 'if-any',
    finish: (_, [rows], push) => (rows as unknown[]).forEach((row) => push(row)),
  });
}

/** Of equal rows, it keeps the one with the smallest encoding. */
export function distinct(operator: Operator, parent: Node): Node {
  const smallest: Aggregate<string | null> = {
    start: () => null,
    add: (best, row) => smaller(best, encodeRow(row)),
    merge: smaller,
    result: (best) => decodeRow(best!),
    isBounded: true,
  };
  return folded(operator, parent, {
    grouping: {
      text: '',
      keyOf: (row) => ({ key: encodeRow(canonical(row)), form: '' }),
      decode: decodeRow,
    },
    aggregates: [smallest],
    finish: (_, [row], push) => push(row),
  });
}

function canonical(row: unknown): unknown {
  if (Array.isArray(row)) return row.map(canonical);
  if (!isObject(row)) return canonicalScalar(row);
  return Object.fromEntries(
    Object.keys(row)
      .sort(compareUtf8)
      .map((name) => [name, canonical(row[name])]),
  );
}

export function flatMapGroups(
  operator: Operator,
  parent: Node,
  grouping: Grouping,
  ordering: Ordering,
  f: RowFunction,
): Node<Shuffle> {
  const call = f as unknown as (key: unknown, rows: Iterable<unknown>, context: unknown) => unknown;
  const shuffle: Shuffle = {
    kind: 'shuffle',
    inputs: [
      {
        node: parent,
        open: (emit) => (row) => {
          const { key, form } = grouping.keyOf(row);
          emit(key, sortable(ordering.keyOf(row), row) + SEPARATOR + form);
        },
      },
    ],
    sortsValues: true,
    open:
      (push, { context }) =>
      (encoded, values: Iterable<string>) => {
        const iterator = values[Symbol.iterator]();
        const head = iterator.next().value as string;
        const key = grouping.decode(encoded, head.slice(head.lastIndexOf(SEPARATOR) + 1));
        const rows = new Rows(operator, head, iterator);
        if (!operator.isAudited)
          return operator.each((_, each) => call(key, rows, each), key, context, push);
        const group = { key, rows: [...rows] };
        operator.each((_, each) => call(key, group.rows.values(), each), group, context, push);
      },
    showKey: (key) => recordText(grouping.decode(key)),
  };
  return nodeOf(
    operator,
    shuffle,
    grouping.text + (ordering.text && `, sorted by ${ordering.text}`),
  );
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
