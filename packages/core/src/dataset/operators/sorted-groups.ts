// Streams the rows of each group, in order, through a user's function, a limit, a window or a test
// for duplicates.
//
// For `groupBy('user').sortBy('at').limit(1)`, the shuffle key is the user, and each value starts
// with the encoded `at`. The shuffle sorts the values of a key, so the reduce task takes the first
// one, and never holds a whole group.
import {
  assert,
  ByteWriter,
  decodeLatin1,
  decodeUtf8,
  deepEqual,
  encodeUtf8,
  isPlainObject,
  isStruct,
  recordText,
  rejectArrayUse,
  Span,
  writeUtf8,
  type ColumnSet,
  type RowCodec,
  type SpillFile,
} from '@lisping/core';
import type { RowContext } from '../api/context-types.ts';
import type { GroupBody, GroupFunction } from '../logical/group-bodies.ts';
import { hasColumn } from '../logical/merge-changes.ts';
import { SEPARATOR_BYTE } from './encoding.ts';
import { findDuplicates } from './expectations.ts';
import { type Grouping } from './grouping.ts';
import { showRow, type Operator, type Push } from './operator.ts';
import { endOfSortKey, writeSortable, type WriteSortKey } from './sort-keys.ts';
import type { MapSide, Shuffle, Task } from './task.ts';
import { createWindow, findsTies, type SortedRow } from './window/index.ts';

/**
 * Returns a shuffle that sorts the rows within each group (a secondary sort), and applies `body` to
 * them. A shuffled value has three fields with separators between them: the sort key, the encoded
 * row, and the "form" of the group's key, which tells equal keys such as 1 and 1n apart. If the
 * first key column is a string, the encoded row omits it, and the reduce side restores it from the
 * key.
 */
export function sortedGroups(
  operator: Operator,
  codec: RowCodec,
  grouping: Grouping,
  sortKey: WriteSortKey,
  body: GroupBody,
): Shuffle {
  const keyColumn = grouping.columns?.[0];
  const toGroup: ToGroup = (key, head, rest) => {
    const value = keyColumn !== undefined && isStruct(key) ? key[keyColumn] : null;
    return { key, keyString: typeof value === 'string' ? value : '', codec, head, rest };
  };
  const callOnGroup = createBody(operator, codec, body, toGroup);
  const writer = codec.createWriter({ keyColumn });
  const out = new ByteWriter();
  const open: MapSide['open'] = (emit) => (row) => {
    const { key, form } = grouping.encode(grouping.keyOf(row));
    writeSortable(out, sortKey, writer, row);
    out.writeByte(SEPARATOR_BYTE);
    if (form !== '') writeUtf8(out, form);
    emit(key, out);
  };
  return {
    mapSides: [{ open, encodes: 'whole' }],
    sortsValues: true,
    openReduce: (push, task) => (encoded: string, values: Iterable<Span, undefined>) => {
      const rest = values[Symbol.iterator]();
      const head = firstOf(rest);
      callOnGroup(toGroup(grouping.decode(encoded, formIn(head)), head, rest), task, push);
    },
    showKey: (key) => recordText(grouping.decode(key)),
  };
}

/** A key with its shuffled values. */
interface Group {
  readonly key: unknown;
  /**
   * The value of the first key column, which the encoded rows omit. Empty if that value is not a
   * string.
   */
  readonly keyString: string;
  readonly codec: RowCodec;
  /** The first value, which has already been taken from the iterator `rest`. */
  readonly head: Span;
  readonly rest: Iterator<Span, undefined>;
}

type ToGroup = (key: unknown, head: Span, rest: Group['rest']) => Group;
type CallOnGroup = (group: Group, task: Task, push: Push) => void;

function firstOf(values: Group['rest']): Span {
  const { value } = values.next();
  assert(value !== undefined, 'a key has at least one value');
  return value;
}

function createBody(
  operator: Operator,
  codec: RowCodec,
  body: GroupBody,
  toGroup: ToGroup,
): CallOnGroup {
  switch (body.kind) {
    case 'function':
      return bindToGroups(operator, body.f, toGroup);
    case 'limit':
      if (body.changeIndex !== undefined) return limitChanges(body.n, body.changeIndex);
      return (group, _, push) => {
        let taken = 0;
        if (body.n === 0) return;
        for (const row of new RowIterator(group)) {
          push(row);
          if (++taken === body.n) return;
        }
      };
    case 'duplicates':
      return (group, _, push) => findDuplicates(group.key, new RowIterator(group), push);
    case 'window': {
      const addColumns = createWindow(operator, codec, body.columns);
      const hasSortKeys = Object.values(body.columns).some(findsTies);
      return (group, task, push) =>
        addColumns(group.key, sortedRowsOf(group, hasSortKeys), task, push);
    }
  }
}

/**
 * Keeps the first `n` rows of a group, and warns if another order of tied rows could have given the
 * table different ones. With equal sort keys and a limit of 1, the rows A, A, B cause a warning,
 * and A, A do not.
 */
function limitChanges(n: number, changeIndex: number): CallOnGroup {
  return (group, { instructions, warn }, push) => {
    const columns = instructions.changeColumns?.[changeIndex];
    let position = 0;
    let firstOfTie: SortedRow | undefined;
    let difference: string | undefined;
    for (const current of sortedRowsOf(group)) {
      const isKept = position++ < n;
      if (current.sortKey === firstOfTie?.sortKey) {
        difference ??= describeDifference(firstOfTie.row, current.row, columns);
      } else {
        if (!isKept) return;
        firstOfTie = current;
        difference = undefined;
      }
      if (isKept) {
        push(current.row);
      } else if (difference !== undefined) {
        // In a sample, the row that precedes the tie may be unread.
        if (instructions.lacksRows === true) return;
        const message = `limit() must choose between changes with equal sort keys for the key ${showRow(group.key)}, ${difference}`;
        warn?.('LISPING_W_TIED_CHANGES', message);
        return;
      }
    }
  };
}

/** Returns undefined if two rows agree in the `columns` that can reach the table. */
function describeDifference(
  a: unknown,
  b: unknown,
  columns: ColumnSet | undefined,
): string | undefined {
  if (deepEqual(a, b)) return undefined;
  if (!hasColumns(a) || !hasColumns(b)) return 'which differ';
  const column = Object.keys({ ...a, ...b }).find(
    (name) => (columns === undefined || hasColumn(columns, name)) && !deepEqual(a[name], b[name]),
  );
  return column === undefined ? undefined : `which differ in "${column}"`;
}

function hasColumns(row: unknown): row is Record<string, unknown> {
  return typeof row === 'object' && row !== null && isPlainObject(row);
}

/** Estimate the memory of a row from its encoding, which is faster than measuring it. */
const ROW_BYTES = 128;
const DECODING_GROWTH = 4;

/** Decoding the sort keys takes a tenth of a window's time, so it is done only on request. */
function* sortedRowsOf(
  { keyString, codec, head, rest }: Group,
  hasSortKeys = true,
): Generator<SortedRow> {
  for (let value: Span | undefined = head; value !== undefined; value = rest.next().value) {
    const { block, start } = value;
    const end = endOfSortKey(value);
    const sortKey = hasSortKeys ? decodeLatin1(block.bytes, start, end) : '';
    const bytes = ROW_BYTES + DECODING_GROWTH * (value.end - start);
    yield { row: codec.read(block, end + 1, keyString), sortKey, bytes };
  }
}

/** Returns the form of the key, which is the last field of a shuffled value. */
function formIn({ block: { bytes }, end }: Span): string {
  if (bytes[end - 1] === SEPARATOR_BYTE) return '';
  return decodeUtf8(bytes, bytes.lastIndexOf(SEPARATOR_BYTE, end - 1) + 1, end);
}

function* spansOf(values: Iterable<string>): Generator<Span, undefined> {
  for (const value of values) yield Span.of(encodeUtf8(value));
}

/**
 * The most rows of a group that `lisping check` holds in memory to repeat a call. The rest spill to
 * a file.
 */
const HELD_ROWS_MAX = 1000;

/**
 * Wraps the function of `flatMapGroups`. Under `lisping check`, it buffers each group, so a call
 * can be repeated.
 */
function bindToGroups(operator: Operator, f: GroupFunction, toGroup: ToGroup): CallOnGroup {
  const call = (group: Group, context: RowContext, push: Push): void =>
    operator.each(
      () => f(group.key, new Rows(operator, new RowIterator(group)), context),
      group.key,
      context,
      push,
    );
  const callOnKept = (
    key: unknown,
    values: Iterable<string>,
    context: RowContext,
    push: Push,
  ): void => {
    const rest = operator.unwatchedValues(spansOf(values));
    call(toGroup(key, firstOf(rest), rest), context, push);
  };
  const watch = operator.audit(f, {
    unit: 'group',
    probe: ({ row: key, context, group = [] }, onResult) =>
      callOnKept(key, group, context as RowContext, onResult),
  });
  if (watch === undefined) return (group, { context }, push) => call(group, context, push);
  return ({ key, head, rest }, { context, createSpillFile }, push) => {
    const held = [String(head)];
    let spilled: SpillFile | undefined;
    try {
      for (let next = rest.next(); next.done !== true; next = rest.next()) {
        if (held.length < HELD_ROWS_MAX) held.push(String(next.value));
        else (spilled ??= createSpillFile()).append(String(next.value));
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

type RowSource = IteratorObject<unknown, undefined>;

/** The helpers of an iterator that return another one. */
const LAZY_HELPERS: readonly string[] = ['drop', 'filter', 'flatMap', 'map', 'take'];

/**
 * The rows of a group, which can be iterated once. A second loop or helper throws, where a
 * generator would look empty.
 */
class Rows extends Iterator<unknown> {
  static {
    for (const name of Object.getOwnPropertyNames(Iterator.prototype)) {
      const helper: unknown = Reflect.get(Iterator.prototype, name);
      if (name === 'constructor' || typeof helper !== 'function') continue;
      Reflect.set(this.prototype, name, function (this: Rows, ...args: unknown[]): unknown {
        const result: unknown = Reflect.apply(helper, this[Symbol.iterator](), args);
        // `rows.filter(f).length` must throw too, and not be undefined.
        return LAZY_HELPERS.includes(name) ? new Rows(this.#operator, result as RowSource) : result;
      });
    }
    rejectArrayUse(this.prototype, 'The rows of a group', 'rows');
  }

  readonly #operator: Operator;
  readonly #rows: RowSource;
  #isIterated = false;

  constructor(operator: Operator, rows: RowSource) {
    super();
    this.#operator = operator;
    this.#rows = rows;
  }

  next(): IteratorResult<unknown> {
    return this.#rows.next();
  }

  override [Symbol.iterator](): RowSource {
    if (!this.#isIterated) {
      this.#isIterated = true;
      return this.#rows;
    }
    const hint = 'They are streamed. To reuse them, copy them first: `const all = rows.toArray()`.';
    throw this.#operator.error(
      'LISPING_E_VALUES_TWICE',
      'The rows of a group were iterated twice',
      hint,
    );
  }
}

/**
 * Decodes the rows of a group one at a time. V8 can inline this class into the user's loop, but not
 * a generator.
 */
class RowIterator extends Iterator<unknown> {
  readonly #group: Group;
  #isFirst = true;

  constructor(group: Group) {
    super();
    this.#group = group;
  }

  next(): IteratorResult<unknown> {
    const { keyString, codec, head, rest } = this.#group;
    const value = this.#isFirst ? head : rest.next().value;
    this.#isFirst = false;
    if (value === undefined) return { done: true, value };
    return { done: false, value: codec.read(value.block, endOfSortKey(value) + 1, keyString) };
  }
}
