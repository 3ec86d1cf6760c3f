// Implements the interfaces in types.ts. Each method checks its arguments, and adds a node to the
// logical plan.
import {
  assertKnownOptions,
  declarations,
  isInOutput,
  PASS,
  PROGRAM,
  type CompiledPass,
  type DatasetProgram,
  type ProgramHost,
} from '@lisping/core';
import { jsonLines } from '@lisping/core/formats';
import { compile, compileOnePass } from '../compile.ts';
import { callError, currentCall, type MethodCall } from '../logical/call.ts';
import { isEmptyKey, type Expectation, type GroupKey, type Order } from '../logical/expressions.ts';
import type { GroupBody } from '../logical/group-bodies.ts';
import type { Join, JoinNode, Node, Plan, VariableNode } from '../logical/nodes.ts';
import {
  asColumns,
  asCount,
  asFraction,
  asFunction,
  asGroupKey,
  asJoinArguments,
  asJoinKey,
  asJoinKeys,
  asJoinOptions,
  asLookupColumns,
  asOptions,
  asOrder,
  asTimeColumns,
  checkedCall,
  expectArgument,
} from './arguments.ts';
import { asAggregations } from './columns.ts';
import { createNotNullTest } from './not-null.ts';
import { expecting, rejectionLimitOf, separate } from './rejections.ts';
import {
  declareExpectation,
  markExpectationsUsed,
  unusedExpectationWarnings,
} from './unused-expectations.ts';
import type { Descending, NullsLast, OrderedKey } from './key-types.ts';
import type { Dataset as TypedDataset, Output, RowsByName } from './types.ts';
import { asWindowColumns } from './window-functions.ts';
import { asWrite } from './write.ts';

/**
 * Writes several results, which are called its members. Each goes to the subdirectory with its
 * name, and they appear together or not at all.
 *
 * @throws `LISPING_E_JOB_SHAPE` unless each name is letters, digits, `_` and `-`, and does not
 * start with `_`.
 * @example
 * export default outputs({ counts, rejected: rejected.write(lines()) });
 */
export function outputs<M extends Record<string, TypedDataset<unknown> | Output>>(
  results: M,
): Output<RowsByName<M>> {
  const call = currentCall('outputs');
  const entries = Object.entries(typeof results === 'object' ? (results ?? {}) : {});
  const hasEntries = entries.length > 0 && !Array.isArray(results);
  expectArgument(call, hasEntries, 'an object with some datasets', results);
  const writes = entries.flatMap(([name, result]: [string, unknown]) => {
    expectArgument(call, /^[a-z\d][\w-]*$/i.test(name), 'names of letters, digits, _ and -', name);
    const output = result instanceof Dataset ? result.asOutput() : result;
    expectArgument(call, output instanceof Outputs, `a dataset for "${name}"`, result);
    return output.plan.map((write) => ({
      ...write,
      directory: [name, write.directory].filter(Boolean).join('/'),
    }));
  });
  return new Outputs(writes);
}

/**
 * Reverses a column or a value in `sortBy` or `first`. Nulls then come last.
 *
 * @example
 * counts.sortBy(desc('count'), 'word');
 * counts.sortBy((row) => desc(row.word.length));
 */
export function desc<const K extends OrderedKey>(key: K): Descending<K> {
  return { descending: key };
}

/**
 * Sorts a column or a value in ascending order with its nulls at the end, wherever `desc` is
 * allowed. Without it, nulls come first.
 *
 * @example
 * fromRows([{ price: null }, { price: 5 }]).sortBy(nullsLast('price'));
 * fromRows([null, 5]).sortBy((price) => nullsLast(price));
 */
export function nullsLast<const K extends OrderedKey>(key: K): NullsLast<K> {
  return { nullsLast: key };
}

/** Returns the dataset of a node's rows. */
export function typed<T>(node: Node): TypedDataset<T> {
  return new Dataset(node) as never; // the class is the interface without its type parameters
}

class Outputs implements Output<never> {
  readonly kind = 'output';
  readonly plan: Plan;

  constructor(plan: Plan) {
    this.plan = plan;
    markExpectationsUsed(plan);
  }

  [PROGRAM](host: ProgramHost): DatasetProgram {
    const { inputs = [], sideFiles = [] } = declarations() ?? {};
    return compile(this.#planFor(host), host, {
      declaredInputs: [...inputs],
      declaredSideFiles: [...sideFiles],
      warnings: unusedExpectationWarnings(this.plan, host),
    });
  }

  [PASS](host: ProgramHost, index: number): CompiledPass {
    return compileOnePass(this.#planFor(host), host, index);
  }

  #planFor({ member }: ProgramHost): Plan {
    const chosen = this.plan.filter(({ directory }) => isInOutput(directory, member));
    return chosen.length > 0 ? chosen : this.plan;
  }
}

class Dataset implements Record<keyof TypedDataset<unknown>, unknown> {
  readonly #node: Node;

  constructor(node: Node) {
    this.#node = node;
  }

  static #nodeOf(call: MethodCall, dataset: unknown, expected = 'a dataset'): Node {
    expectArgument(call, dataset instanceof Dataset, expected, dataset);
    return dataset.#node;
  }

  map(f: unknown, ...surplus: unknown[]): Dataset {
    const call = checkedCall(this, 'map', surplus);
    return new Dataset({ kind: 'map', call, parent: this.#node, f: asFunction(call, f) });
  }

  updateWhere(test: unknown, change: unknown, ...surplus: unknown[]): Dataset {
    const call = checkedCall(this, 'updateWhere', surplus);
    return new Dataset({
      kind: 'updateWhere',
      call,
      parent: this.#node,
      test: asFunction(call, test),
      change: asFunction(call, change, 'a second function, which returns the new row'),
    });
  }

  flatMap(f: unknown, ...surplus: unknown[]): Dataset {
    const call = checkedCall(this, 'flatMap', surplus);
    return new Dataset({ kind: 'flatMap', call, parent: this.#node, f: asFunction(call, f) });
  }

  tryMap(
    f: unknown,
    options?: unknown,
    ...surplus: unknown[]
  ): Record<'rows' | 'rejected', Dataset> {
    const call = checkedCall(this, 'tryMap', surplus);
    const outcomes: Node = { kind: 'tryMap', call, parent: this.#node, f: asFunction(call, f) };
    const stored: Node = { kind: 'cache', call, parent: outcomes };
    const { rows, rejected } = separate(stored, rejectionLimitOf(call, options));
    return { rows: new Dataset(rows), rejected: new Dataset(rejected) };
  }

  filter(f: unknown, ...surplus: unknown[]): Dataset {
    const call = checkedCall(this, 'filter', surplus);
    const test = asFunction(call, f);
    return new Dataset({ kind: 'filter', call, parent: this.#node, f: test, isDelete: false });
  }

  dropNulls(...names: unknown[]): Dataset {
    const call = { ...currentCall('dropNulls'), isFunctionGenerated: true } as const;
    const parent = this.#node;
    const f = createNotNullTest(asColumns(call, names));
    // A pair has none of the columns, so every row would be dropped.
    if (parent.kind === 'join' && ['inner', 'left', 'full'].includes(parent.type)) {
      const message = `dropNulls() needs columns, but the rows of ${parent.call.method}() are pairs`;
      const hint = 'Pick the columns with map() first, or use lookup(), which gives flat rows.';
      throw callError(call, 'LISPING_E_JOB_SHAPE', message, { hint });
    }
    return new Dataset({ kind: 'filter', call, parent, f, isDelete: false });
  }

  deleteWhere(test: unknown, ...surplus: unknown[]): Dataset {
    const call = checkedCall(this, 'deleteWhere', surplus);
    const f = asFunction(call, test);
    return new Dataset({ kind: 'filter', call, parent: this.#node, f, isDelete: true });
  }

  deleteMatching(...args: unknown[]): Dataset {
    const call = currentCall('deleteMatching');
    const join = this.#joinNode(call, 'anti', asJoinArguments(call, args), ['broadcast']);
    return new Dataset({ ...join, isDelete: true });
  }

  select(...names: unknown[]): Dataset {
    const call = currentCall('select');
    const columns = asColumns(call, names);
    return new Dataset({ kind: 'select', call, parent: this.#node, columns });
  }

  drop(...names: unknown[]): Dataset {
    const call = currentCall('drop');
    const columns = asColumns(call, names);
    return new Dataset({ kind: 'drop', call, parent: this.#node, columns });
  }

  expect(name: unknown, test: unknown, options?: unknown, ...surplus: unknown[]): Dataset {
    const call = checkedCall(this, 'expect', surplus);
    expectArgument(call, typeof name === 'string' && name !== '', 'the name of a rule', name);
    const f = asFunction(call, test);
    const { maxFailed = 0 } = asOptions(call, options, ['maxFailed']);
    const limit = asFraction(call, maxFailed, 'a maxFailed');
    return this.#expecting({ kind: 'test', call, name, f, limit });
  }

  expectUnique(by: unknown, ...surplus: unknown[]): Dataset {
    const call = currentCall('expectUnique');
    expectArgument(
      call,
      surplus.length === 0,
      'one key, which may be a list of columns',
      surplus[0],
    );
    const key = asGroupKey(call, [by].flat());
    return this.#expecting({ kind: 'unique', call, key, limit: 0 });
  }

  expectCount(bounds: unknown, ...surplus: unknown[]): Dataset {
    const call = checkedCall(this, 'expectCount', surplus);
    const given = asOptions(call, bounds, ['min', 'max']);
    const hasBound = given.min !== undefined || given.max !== undefined;
    expectArgument(call, hasBound, 'a min, a max or both', bounds);
    const min = given.min === undefined ? 0 : asCount(call, given.min, 'an integer min');
    const max = given.max === undefined ? Infinity : asCount(call, given.max, 'an integer max');
    expectArgument(call, min <= max, `a max of at least the min, ${min}`, max);
    return this.#expecting({ kind: 'count', call, min, max });
  }

  #expecting(expectation: Expectation): Dataset {
    declareExpectation(this.#node, expectation);
    return new Dataset(expecting(this.#node, expectation));
  }

  sample(fraction: unknown, options?: unknown, ...surplus: unknown[]): Dataset {
    const call = checkedCall(this, 'sample', surplus);
    const { by, seed = '' } = asOptions(call, options, ['by', 'seed']);
    expectArgument(call, by !== undefined, 'a key in `by`, whose hash chooses the rows', by);
    expectArgument(
      call,
      typeof seed === 'string' || typeof seed === 'number',
      'a string or a number in `seed`',
      seed,
    );
    return new Dataset({
      kind: 'keyFilter',
      call,
      parent: this.#node,
      key: asJoinKey(call, by),
      fraction: asFraction(call, fraction, 'a fraction'),
      seed: String(seed),
    });
  }

  cache(...surplus: unknown[]): Dataset {
    const call = checkedCall(this, 'cache', surplus);
    return new Dataset({ kind: 'cache', call, parent: this.#node });
  }

  union(other: unknown, ...surplus: unknown[]): Dataset {
    const call = checkedCall(this, 'union', surplus);
    const parents = [this.#node, Dataset.#nodeOf(call, other)];
    return new Dataset({ kind: 'union', call, parents });
  }

  intersect(other: unknown, ...surplus: unknown[]): Dataset {
    return this.#setOperation(checkedCall(this, 'intersect', surplus), 'semi', other);
  }

  except(other: unknown, ...surplus: unknown[]): Dataset {
    return this.#setOperation(checkedCall(this, 'except', surplus), 'anti', other);
  }

  distinct(...surplus: unknown[]): Dataset {
    const call = currentCall('distinct');
    const expected = 'no argument, since it compares whole rows';
    expectArgument(call, surplus.length === 0, expected, surplus[0]);
    return new Dataset({ kind: 'distinct', call, parent: this.#node });
  }

  groupBy(...selectors: unknown[]): Grouped {
    const call = currentCall('groupBy');
    const key = selectors.length === 0 ? { call, by: [] } : asGroupKey(call, selectors);
    return new Grouped(this.#node, key, []);
  }

  aggregate(describe: unknown, ...surplus: unknown[]): Dataset {
    const call = checkedCall(this, 'aggregate', surplus);
    const columns = asAggregations(call, describe);
    const parent = this.#node;
    return new Dataset({ kind: 'aggregate', call, parent, key: null, groupOrders: [], columns });
  }

  join(...args: unknown[]): Dataset {
    return this.#join(currentCall('join'), 'inner', args);
  }

  leftJoin(...args: unknown[]): Dataset {
    return this.#join(currentCall('leftJoin'), 'left', args);
  }

  fullJoin(...args: unknown[]): Dataset {
    return this.#join(currentCall('fullJoin'), 'full', args);
  }

  semiJoin(...args: unknown[]): Dataset {
    return this.#join(currentCall('semiJoin'), 'semi', args);
  }

  antiJoin(...args: unknown[]): Dataset {
    return this.#join(currentCall('antiJoin'), 'anti', args);
  }

  lookup(
    other: unknown,
    key: unknown,
    otherKey: unknown,
    added: unknown,
    options?: unknown,
    ...surplus: unknown[]
  ): Dataset {
    const call = checkedCall(this, 'lookup', surplus);
    const {
      required = false,
      asOf,
      ...ofJoin
    } = asOptions(call, options, ['asOf', 'required', 'broadcast']);
    expectArgument(call, typeof required === 'boolean', 'a boolean in required', required);
    const join = this.#joinNode(call, 'left', [other, key, otherKey, ofJoin], ['broadcast']);
    const parent: Node = {
      ...join,
      matches: required ? 'exactly-one' : 'at-most-one',
      asOf: asOf === undefined ? undefined : asTimeColumns(call, asOf),
    };
    return new Dataset({ kind: 'attach', call, parent, columns: asLookupColumns(call, added) });
  }

  merge(
    changes: unknown,
    key: unknown,
    changesKey: unknown,
    resolve?: unknown,
    ...surplus: unknown[]
  ): Dataset {
    const call = checkedCall(this, 'merge', surplus);
    return new Dataset({
      ...this.#joinNode(call, 'full', [changes, key, changesKey], []),
      type: 'merge',
      resolve:
        resolve === undefined
          ? undefined
          : asFunction(call, resolve, 'a function of a row and its change'),
    });
  }

  crossJoin(small: unknown, ...surplus: unknown[]): Dataset {
    const call = checkedCall(this, 'crossJoin', surplus);
    const sides = { left: this.#node, other: Dataset.#nodeOf(call, small), keys: null };
    return new Dataset({ kind: 'join', call, type: 'inner', ...sides, strategy: 'broadcast' });
  }

  sortBy(...order: unknown[]): Dataset {
    const call = currentCall('sortBy');
    return new Dataset({ kind: 'sort', call, parent: this.#node, order: asOrder(call, order) });
  }

  limit(n: unknown, ...surplus: unknown[]): Dataset {
    const call = checkedCall(this, 'limit', surplus);
    const parent = this.#node;
    if (parent.kind === 'sort' || parent.kind === 'limit')
      return new Dataset({ kind: 'limit', call, parent, n: asCount(call, n) });
    throw callError(call, 'LISPING_E_JOB_SHAPE', 'limit() must directly follow sortBy()', {
      hint: "Write it as in `sortBy(desc('n')).limit(10)`. Put a filter() before sortBy(), and a map() after limit().",
    });
  }

  iterate(
    step: unknown,
    given?: Partial<Record<'times' | 'maxIterations' | 'changes', unknown>>,
    ...surplus: unknown[]
  ): Dataset {
    const call = checkedCall(this, 'iterate', surplus);
    const stop = given ?? {};
    const isFixed = stop.maxIterations === undefined && stop.changes === undefined;
    const names = isFixed ? ['times'] : ['maxIterations', 'changes'];
    assertKnownOptions('iterate', stop, { code: 'LISPING_E_JOB_SHAPE', names });
    const rounds = asCount(call, isFixed ? stop.times : stop.maxIterations);
    expectArgument(call, isFixed || rounds > 0, 'a maxIterations of at least 1', rounds);
    const describe = (f: unknown, ...args: Node[]): Node => {
      const result = asFunction(call, f)(...args.map((node) => new Dataset(node)));
      return Dataset.#nodeOf(call, result, 'functions that return a dataset');
    };
    const variable: VariableNode = { kind: 'variable', call };
    const next = describe(step, variable);
    const changes = isFixed ? null : describe(stop.changes, variable, next);
    const initial = this.#node;
    return new Dataset({ kind: 'loop', call, variable, initial, next, changes, rounds });
  }

  write(
    format: unknown,
    options?: { readonly partitionBy?: unknown },
    ...surplus: unknown[]
  ): Outputs {
    const call = checkedCall(this, 'write', surplus);
    return new Outputs([asWrite(call, this.#node, format, options ?? {})]);
  }

  /**
   * Writes the dataset in the default format, JSON Lines. A write error is attributed to the last
   * operator.
   */
  asOutput(): Outputs {
    const parent = this.#node;
    const format = jsonLines();
    const { call } = parent;
    return new Outputs([{ kind: 'write', call, parent, format, partitionBy: [], directory: '' }]);
  }

  [PROGRAM](host: ProgramHost): DatasetProgram {
    return this.asOutput()[PROGRAM](host);
  }

  [PASS](host: ProgramHost, index: number): CompiledPass {
    return this.asOutput()[PASS](host, index);
  }

  #join(call: MethodCall, type: Join['type'], args: unknown[]): Dataset {
    // A full join cannot be broadcast: no single task knows which of the broadcast rows have no
    // match in any task.
    const optionNames = type === 'full' ? [] : (['broadcast', 'where'] as const);
    return new Dataset(this.#joinNode(call, type, asJoinArguments(call, args), optionNames));
  }

  #setOperation(call: MethodCall, type: 'semi' | 'anti', other: unknown): Dataset {
    const sides = { left: this.#node, other: Dataset.#nodeOf(call, other), keys: null };
    const operation = { type, isSetOperation: true, strategy: 'shuffle' } as const;
    return new Dataset({ kind: 'join', call, ...sides, ...operation });
  }

  #joinNode(
    call: MethodCall,
    type: Join['type'],
    [other, key, otherKey, options]: unknown[],
    optionNames: readonly ('broadcast' | 'where')[],
  ): JoinNode {
    return {
      kind: 'join',
      call,
      type,
      left: this.#node,
      other: Dataset.#nodeOf(call, other),
      keys: asJoinKeys(call, key, otherKey),
      ...asJoinOptions(call, options, optionNames),
    };
  }
}

class Grouped {
  readonly #group: {
    readonly parent: Node;
    readonly key: GroupKey;
    readonly groupOrders: readonly Order[];
  };

  constructor(parent: Node, key: GroupKey, groupOrders: readonly Order[]) {
    this.#group = { parent, key, groupOrders };
  }

  aggregate(describe: unknown, ...surplus: unknown[]): Dataset {
    const call = checkedCall(this, 'aggregate', surplus);
    const columns = asAggregations(call, describe, this.#group.groupOrders.at(-1));
    // An aggregate without a key gives a row even for an empty input.
    const key = isEmptyKey(this.#group.key) ? null : this.#group.key;
    return new Dataset({ kind: 'aggregate', call, ...this.#group, key, columns });
  }

  sortBy(...order: unknown[]): Grouped {
    const { parent, key, groupOrders } = this.#group;
    return new Grouped(parent, key, [...groupOrders, asOrder(currentCall('sortBy'), order)]);
  }

  flatMapGroups(f: unknown, ...surplus: unknown[]): Dataset {
    const call = checkedCall(this, 'flatMapGroups', surplus);
    return this.#stream(call, { kind: 'function', f: asFunction(call, f) });
  }

  limit(n: unknown, ...surplus: unknown[]): Dataset {
    const call = this.#expectOrder(checkedCall(this, 'limit', surplus), 'limit(1)');
    return this.#stream(call, { kind: 'limit', n: asCount(call, n) });
  }

  window(describe: unknown, ...surplus: unknown[]): Dataset {
    const call = checkedCall(this, 'window', surplus);
    const columns = asWindowColumns(call, describe, this.#group.groupOrders.at(-1));
    const needsOrder = Object.values(columns).some(
      (column) => column.kind !== 'aggregate' || column.frame.kind !== 'all',
    );
    if (needsOrder) this.#expectOrder(call, 'window((w) => ({ n: w.rowNumber() }))');
    return this.#stream(call, { kind: 'window', columns });
  }

  #stream(call: MethodCall, body: GroupBody): Dataset {
    return new Dataset({ kind: 'flatMapGroups', call, ...this.#group, body });
  }

  #expectOrder(call: MethodCall, example: string): MethodCall {
    if (this.#group.groupOrders.length > 0) return call;
    throw callError(
      call,
      'LISPING_E_JOB_SHAPE',
      `${call.method}() needs the order of the rows in each group`,
      {
        hint: `Write it as in \`groupBy('customer').sortBy(desc('day')).${example}\`.`,
      },
    );
  }
}
