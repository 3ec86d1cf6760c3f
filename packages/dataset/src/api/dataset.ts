// The classes behind the types. They check their arguments, since a job file need not be type-checked.
import {
  assertKnownOptions,
  declaredInputs,
  describeNonOutput,
  encodeRow,
  isLispingError,
  isOutputFormat,
  isPlainObject,
  PROGRAM,
  withSite,
} from '@lisping/core';
import type { InputFormat, Pipeline, ProgramHost } from '@lisping/core';
import { jsonLines } from '@lisping/formats';
import { aggregatorsOf, asCount, asFunction, type Aggregate } from '../operators/aggregators.ts';
import { aggregate, distinct, flatMapGroups, limit } from '../operators/groups.ts';
import { groupingOf, type Grouping } from '../operators/grouping.ts';
import { broadcastJoin, shuffleJoin, type Join } from '../operators/joins.ts';
import { orderingOf } from '../operators/keys.ts';
import { nodeOf, type GroupSort, type Node } from '../operators/node.ts';
import { Operator, type RowFunction } from '../operators/operator.ts';
import { filter, flatMap, map, select } from '../operators/steps.ts';
import { compile } from '../plan/compile.ts';
import type { Sink } from '../plan/sinks.ts';
import type { Dataset as TypedDataset, Output } from './types.ts';

/**
 * The rows of the input called `name`, which `--input name=PATH` binds. A program may read it more than
 * once, also with other formats. Directories called `column=value` below the path are read too.
 *
 * @throws `LISPING_E_JOB_SHAPE` unless the name consists of letters, digits, `_` and `-`.
 * `LISPING_E_FORMAT` for Parquet or Avro without a schema, and for CSV with a schema but no `header`.
 * @example
 * const sales = read('sales', csv({ header: true, schema: { shop: 'string', amount: 'number' } }));
 */
export function read<R>(name: string, format: InputFormat<R>): TypedDataset<R> {
  const operator = new Operator('read');
  operator.expect(
    typeof name === 'string' && /^[\w-]+$/.test(name),
    "the name of an input, such as 'sales', and not its path",
    name,
  );
  operator.expect(typeof format?.open === 'function', 'an input format, such as lines()', format);
  declaredInputs()?.add(name);
  return typed(nodeOf(operator, { kind: 'read', name, format: asTable(operator, format) }, name));
}

function asTable<R>(operator: Operator, format: InputFormat<R>): InputFormat<R> {
  try {
    format.assertReadable?.();
    return format.asTable?.() ?? format;
  } catch (error) {
    throw isLispingError(error) ? withSite(error, operator.site) : error;
  }
}

/**
 * A few rows that the program gives itself. Every task evaluates them again.
 *
 * @throws `LISPING_E_ROW` for an invalid row.
 * @example
 * const rates = fromRows([{ currency: 'EUR', rate: 1.08 }, { currency: 'USD', rate: 1 }]);
 */
export function fromRows<T>(rows: Iterable<T>): TypedDataset<T> {
  const operator = new Operator('fromRows');
  operator.expect(
    typeof rows === 'object' && rows !== null && Symbol.iterator in rows,
    'an array',
    rows,
  );
  const all = [...rows];
  for (const row of all) operator.pass(row, encodeRow);
  return typed(nodeOf(operator, { kind: 'rows', rows: all }));
}

/**
 * Several results, each in the subdirectory with its name. They appear together or not at all.
 *
 * @throws `LISPING_E_JOB_SHAPE` unless each name is letters, digits, `_` and `-`, and does not start with `_`.
 * @example
 * export default outputs({ totals, rejected: rejected.write(lines()) });
 */
export function outputs(results: Record<string, TypedDataset<unknown> | Output>): Output {
  const operator = new Operator('outputs');
  const entries = Object.entries(typeof results === 'object' ? (results ?? {}) : {});
  operator.expect(
    entries.length > 0 && !Array.isArray(results),
    'an object with some datasets',
    results,
  );
  return new Outputs(
    entries.flatMap(([name, result]) => {
      operator.expect(/^[a-z\d][\w-]*$/i.test(name), 'names of letters, digits, _ and -', name);
      operator.expect(
        result instanceof Dataset || result instanceof Outputs,
        `a dataset for "${name}"`,
        result,
      );
      const { sinks } = result instanceof Dataset ? result.asOutput() : (result as Outputs);
      return sinks.map((sink) => ({
        ...sink,
        directory: [name, sink.directory].filter(Boolean).join('/'),
      }));
    }),
  );
}

function typed<T>(node: Node): TypedDataset<T> {
  return new Dataset(node) as never; // the class is the interface without its type parameters
}

class Outputs implements Output {
  readonly kind = 'output';
  readonly sinks: readonly Sink[];

  constructor(sinks: readonly Sink[]) {
    this.sinks = sinks;
  }

  [PROGRAM](host: ProgramHost): Pipeline {
    return compile(this.sinks, host, [...(declaredInputs() ?? [])]);
  }
}

class Dataset implements Record<keyof TypedDataset<unknown>, unknown> {
  readonly #node: Node;

  constructor(node: Node) {
    this.#node = node;
  }

  static #nodeOf(operator: Operator, dataset: unknown, expected = 'a dataset'): Node {
    operator.expect(dataset instanceof Dataset, expected, dataset);
    return (dataset as Dataset).#node;
  }

  map(f: unknown): Dataset {
    return this.#step('map', map, f);
  }

  flatMap(f: unknown): Dataset {
    return this.#step('flatMap', flatMap, f);
  }

  filter(f: unknown): Dataset {
    return this.#step('filter', filter, f);
  }

  select(...columns: unknown[]): Dataset {
    const operator = new Operator('select');
    return new Dataset(select(operator, this.#node, asNames(operator, columns)));
  }

  union(other: unknown, ...surplus: unknown[]): Dataset {
    const operator = new Operator('union');
    operator.expect(surplus.length === 0, 'only one argument', surplus[0]);
    return new Dataset(
      nodeOf(operator, { kind: 'union', parents: [this.#node, Dataset.#nodeOf(operator, other)] }),
    );
  }

  distinct(...surplus: unknown[]): Dataset {
    const operator = new Operator('distinct');
    operator.expect(surplus.length === 0, 'no argument, since it compares whole rows', surplus[0]);
    return new Dataset(distinct(operator, this.#node));
  }

  groupBy(...selectors: unknown[]): Grouped {
    const operator = new Operator('groupBy');
    return new Grouped(this.#node, groupingOf(operator, selectors), []);
  }

  aggregate(f: unknown): Dataset {
    const operator = new Operator('aggregate');
    return new Dataset(aggregate(operator, this.#node, null, aggregatesOf(operator, f)));
  }

  join(...args: unknown[]): Dataset {
    return this.#join('join', 'inner', args);
  }

  leftJoin(...args: unknown[]): Dataset {
    return this.#join('leftJoin', 'left', args);
  }

  fullJoin(...args: unknown[]): Dataset {
    return this.#join('fullJoin', 'full', args);
  }

  semiJoin(...args: unknown[]): Dataset {
    return this.#join('semiJoin', 'semi', args);
  }

  antiJoin(...args: unknown[]): Dataset {
    return this.#join('antiJoin', 'anti', args);
  }

  crossJoin(small: unknown): Dataset {
    const operator = new Operator('crossJoin');
    const other = Dataset.#nodeOf(operator, small);
    return new Dataset(
      broadcastJoin(operator, {
        kind: 'inner',
        left: this.#node,
        other,
        key: undefined,
        otherKey: undefined,
      }),
    );
  }

  sortBy(...order: unknown[]): Dataset {
    const operator = new Operator('sortBy');
    const ordering = orderingOf(operator, order);
    return new Dataset(
      nodeOf(operator, { kind: 'sort', parent: this.#node, ordering }, ordering.text),
    );
  }

  limit(n: unknown): Dataset {
    const operator = new Operator('limit');
    const sorted = this.#node;
    if (sorted.kind !== 'sort')
      throw operator.error(
        'LISPING_E_JOB_SHAPE',
        'limit() must directly follow sortBy()',
        "Write it as in `sortBy(desc('n')).limit(10)`. Put a filter() before sortBy(), and a map() after limit().",
      );
    const { ordering } = sorted;
    const parent = limit(operator, sorted.parent, ordering, asCount(operator, n));
    return new Dataset(
      nodeOf(sorted.operator, { kind: 'sort', parent, ordering, isInOrder: true }, ordering.text),
    );
  }

  iterate(
    step: unknown,
    stop: Partial<Record<'times' | 'maxIterations' | 'changes', unknown>> = {},
  ): Dataset {
    const operator = new Operator('iterate');
    const isFixed = stop.maxIterations === undefined && stop.changes === undefined;
    const names = isFixed ? ['times'] : ['maxIterations', 'changes'];
    assertKnownOptions('iterate', stop, { code: 'LISPING_E_JOB_SHAPE', names });
    const rounds = asCount(operator, isFixed ? stop.times : stop.maxIterations);
    operator.expect(isFixed || rounds > 0, 'a maxIterations of at least 1', rounds);
    const describe = (f: unknown, ...args: Node[]): Node => {
      const result = asFunction(
        operator,
        f,
      )(...(args.map((node) => new Dataset(node)) as [never, never]));
      return Dataset.#nodeOf(operator, result, 'functions that return a dataset');
    };
    const variable = nodeOf(operator, { kind: 'variable' });
    const next = describe(step, variable);
    const changes = isFixed ? null : describe(stop.changes, variable, next);
    // The rows of a loop have no order, even if it has no round.
    if (rounds === 0)
      return new Dataset(nodeOf(operator, { kind: 'union', parents: [this.#node] }));
    return new Dataset(
      nodeOf(operator, { kind: 'loop', variable, initial: this.#node, next, changes, rounds }),
    );
  }

  write(format: unknown, options: { readonly partitionBy?: unknown } = {}): Outputs {
    const operator = new Operator('write');
    if (!isOutputFormat(format))
      throw operator.error(
        'LISPING_E_JOB_SHAPE',
        `write() expects an output format, got ${describeNonOutput(format)}`,
        'Use jsonLines(), csv(), parquet() or lines().',
      );
    assertKnownOptions('write', options, { code: 'LISPING_E_JOB_SHAPE', names: ['partitionBy'] });
    const { partitionBy: given = [] } = options;
    operator.expect(Array.isArray(given), 'an array in partitionBy', given);
    const partitionBy =
      (given as unknown[]).length === 0 ? [] : asNames(operator, given as unknown[]);
    const hidden = partitionBy.find((name) => /^[_.]|^$/.test(name));
    operator.expect(
      hidden === undefined,
      'partition columns that do not start with _ or ., which readers skip',
      hidden,
    );
    format.openOutput(); // throws if its options are not for output
    return new Outputs([{ operator, node: this.#node, format, partitionBy, directory: '' }]);
  }

  /** An error in the default format belongs to the last operator. */
  asOutput(): Outputs {
    const node = this.#node;
    return new Outputs([
      { operator: node.operator, node, format: jsonLines(), partitionBy: [], directory: '' },
    ]);
  }

  [PROGRAM](host: ProgramHost): Pipeline {
    return this.asOutput()[PROGRAM](host);
  }

  #step(
    name: string,
    create: (operator: Operator, parent: Node, f: RowFunction) => Node,
    f: unknown,
  ): Dataset {
    const operator = new Operator(name);
    return new Dataset(create(operator, this.#node, asFunction(operator, f)));
  }

  #join(name: string, kind: Join['kind'], [other, key, otherKey, options]: unknown[]): Dataset {
    const operator = new Operator(name);
    const join = { kind, left: this.#node, other: Dataset.#nodeOf(operator, other), key, otherKey };
    operator.expect(
      key !== undefined && otherKey !== undefined,
      'a key for each of the two datasets',
      undefined,
    );
    operator.expect(
      !Array.isArray(key) || !Array.isArray(otherKey) || key.length === otherKey.length,
      'lists with the same number of columns',
      otherKey,
    );
    operator.expect(
      typeof options !== 'string' && !('how' in Object(options)),
      'no type of join, since leftJoin() and others are methods',
      options,
    );
    assertKnownOptions(name, options, {
      code: 'LISPING_E_JOB_SHAPE',
      names: kind === 'full' ? [] : ['broadcast'],
    });
    const { broadcast = false } = (options ?? {}) as { broadcast?: unknown };
    operator.expect(typeof broadcast === 'boolean', 'a boolean in broadcast', broadcast);
    return new Dataset((broadcast ? broadcastJoin : shuffleJoin)(operator, join));
  }
}

class Grouped {
  readonly #parent: Node;
  readonly #grouping: Grouping;
  readonly #sorts: readonly GroupSort[];

  constructor(parent: Node, grouping: Grouping, sorts: readonly GroupSort[]) {
    [this.#parent, this.#grouping, this.#sorts] = [parent, grouping, sorts];
  }

  aggregate(f: unknown): Dataset {
    const operator = new Operator('aggregate');
    const node = aggregate(operator, this.#parent, this.#grouping, aggregatesOf(operator, f));
    return new Dataset({ ...node, groupSorts: this.#sorts });
  }

  sortBy(...order: unknown[]): Grouped {
    const operator = new Operator('sortBy');
    const sort = { operator, ordering: orderingOf(operator, order) };
    return new Grouped(this.#parent, this.#grouping, [...this.#sorts, sort]);
  }

  flatMapGroups(f: unknown): Dataset {
    const operator = new Operator('flatMapGroups');
    const node = flatMapGroups(
      operator,
      this.#parent,
      this.#grouping,
      this.#sorts.at(-1)?.ordering ?? orderingOf(operator, []),
      asFunction(operator, f),
    );
    return new Dataset({ ...node, groupSorts: this.#sorts, wantsOrder: this.#sorts.length === 0 });
  }
}

function asNames(operator: Operator, names: readonly unknown[]): string[] {
  const invalid = names.findIndex(
    (name, at) => typeof name !== 'string' || names.indexOf(name) < at,
  );
  operator.expect(
    names.length > 0 && invalid < 0,
    'the names of different columns',
    names[invalid],
  );
  return names as string[];
}

function aggregatesOf(operator: Operator, f: unknown): Record<string, Aggregate> {
  const { a, isAggregate } = aggregatorsOf(operator);
  const columns = asFunction(operator, f)(a as never, undefined as never);
  const expected = 'a function such as `(a) => ({ n: a.count() })`';
  operator.expect(
    typeof columns === 'object' &&
      columns !== null &&
      isPlainObject(columns) &&
      !isAggregate(columns),
    `${expected}, which returns an object`,
    columns,
  );
  for (const [name, each] of Object.entries(columns as object))
    operator.expect(isAggregate(each), `${expected}, with one aggregate in "${name}"`, each);
  return columns as Record<string, Aggregate>;
}
