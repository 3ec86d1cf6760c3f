// The operators that bring the rows of a key together.
import {
  decodeOrdered,
  decodeRow,
  encodeRow,
  isPlainObject,
  numericTypesOf,
  recordText,
  rejectArrayUse,
} from '@lisping/core';
import { first, type Aggregate } from './aggregators.ts';
import {
  compareUtf8,
  describeSelectors,
  encodeKey,
  getterOf,
  rowOf,
  SEPARATOR,
  sortable,
  type Ordering,
} from './keys.ts';
import { nodeOf, type Node, type Shuffle } from './node.ts';
import type { Operator, Push, RowFunction } from './operator.ts';
import { rowBuilder } from './steps.ts';

/**
 * The key of a `groupBy`. Equal keys have one encoding, though `{ a, b }` equals `{ b, a }` and 1 equals
 * 1n. What the encoding leaves out is the key's `form`, which is shuffled beside each row: the order of
 * its properties and its numeric types. It is usually empty. If the rows of a group disagree, an
 * aggregate takes the smallest form, and `flatMapGroups` that of its first row.
 */
export interface Grouping {
  readonly text: string;
  /** Calls `use` with the encoded key of a row. */
  readonly keyOf: (row: unknown, use: (key: string, form: string) => void) => void;
  readonly decode: (key: string, form?: string) => unknown;
}

/** Starts the encoding of a key that is an object. Its form is its names as JSON, and then its types. */
const OBJECT = '{';

export function groupingOf(operator: Operator, selectors: readonly unknown[]): Grouping {
  const text = `by ${describeSelectors(selectors)}`;
  const getters = selectors.map((selector) => getterOf(operator, selector));
  if (selectors.length > 0 && selectors.every((selector) => typeof selector === 'string')) {
    const toKey = rowBuilder(selectors);
    return {
      text,
      keyOf(row, use) {
        const values = getters.map((get) => get(row));
        use(encodeKey(operator, values), numericTypesOf(values));
      },
      decode: (key, form) => toKey(decodeOrdered(key, form) as unknown[]),
    };
  }
  operator.expect(selectors.length === 1, 'the names of columns, or one function', selectors[1]);
  return {
    text,
    keyOf(row, use) {
      const key = getters[0]!(row);
      if (!isObject(key)) return use(encodeKey(operator, key), numericTypesOf(key));
      const sorted = Object.entries(key).sort(([a], [b]) => compareUtf8(a, b));
      use(
        OBJECT + encodeKey(operator, sorted),
        JSON.stringify(Object.keys(key)) + numericTypesOf(sorted),
      );
    },
    decode(key, form = '') {
      if (!key.startsWith(OBJECT)) return decodeOrdered(key, form);
      const namesEnd = form.lastIndexOf(']') + 1;
      const entries = decodeOrdered(key.slice(1), form.slice(namesEnd)) as [string, unknown][];
      if (form === '') return Object.fromEntries(entries);
      const values = new Map(entries);
      const names = JSON.parse(form.slice(0, namesEnd)) as string[];
      return Object.fromEntries(names.map((name) => [name, values.get(name)]));
    },
  };
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && isPlainObject(value);
}

const ONE_GROUP: Grouping = { text: '', keyOf: (_, use) => use('', ''), decode: () => ({}) };

interface Folding {
  readonly grouping: Grouping;
  readonly aggregates: readonly Aggregate[];
  readonly single?: Shuffle['single'];
  /** Receives a key with the result of each aggregate. */
  readonly finish: (key: () => unknown, results: unknown[], push: Push) => void;
}

/** A row with the form of its key. */
type Member = [form: string, row: unknown];
/** One accumulator for each aggregate, and then the smallest form. */
type Totals = unknown[];

function smaller(a: string | null, b: string | null): string | null {
  return a === null || (b !== null && b < a) ? b : a;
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
  const start = checked((): Totals => [...aggregates.map((each) => each.start()), null]);
  const add = checked((totals: Totals, member: Member | undefined): Totals => {
    if (member === undefined) return totals; // stands for the rows of an empty dataset
    for (let at = 0; at < length; at++) totals[at] = aggregates[at]!.add(totals[at], member[1]);
    if (totals[length] !== member[0]) totals[length] = smaller(formOf(totals), member[0]);
    return totals;
  });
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
        open: (emit) => (row) => grouping.keyOf(row, (key, form) => emit(key, [form, row])),
      },
    ],
    fold: { start, add, merge, isBounded: aggregates.every(({ isBounded }) => isBounded) },
    ...(single && { single }),
    open: (push) => (key, values: Iterable<Totals>) => {
      let merged: Totals | undefined;
      for (const totals of values) merged = merged === undefined ? totals : merge(merged, totals);
      finish(() => grouping.decode(key, formOf(merged!) ?? undefined), resultsOf(merged!), push);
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
  const names = Object.keys(columns);
  const toRow = rowBuilder(names);
  const aggregates = Object.values(columns);
  const node = folded(operator, parent, {
    grouping: grouping ?? ONE_GROUP,
    aggregates,
    single: grouping === null ? 'always' : undefined,
    finish(decode, results, push) {
      const key = decode();
      const row = isObject(key) ? key : { key };
      const taken = names.find((name) => Object.hasOwn(row, name));
      if (taken !== undefined)
        throw operator.error(
          'LISPING_E_JOB_SHAPE',
          `The aggregate "${taken}" has the name of a column of the key`,
          'Rename the aggregate.',
        );
      operator.pass({ ...row, ...toRow(results) }, push);
    },
  });
  return { ...node, wantsOrder: aggregates.some((each) => each.wantsOrder) };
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
      keyOf: (row, use) => use(encodeRow(canonical(row)), ''),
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

/** -0 becomes 0, and a bigint becomes the number that equals it, if there is one. */
function canonicalScalar(value: unknown): unknown {
  if (typeof value !== 'bigint') return value === 0 ? 0 : value;
  const nearest = Number(value);
  return Number.isFinite(nearest) && BigInt(nearest) === value ? nearest : value;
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
        open: (emit) => (row) =>
          grouping.keyOf(row, (key, form) =>
            emit(key, sortable(ordering.keyOf(row), row) + SEPARATOR + form),
          ),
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
