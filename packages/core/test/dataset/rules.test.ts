// Tests each rule on plans: where it applies, and where exactly one of its conditions forbids it.
// The random programs show that a rewrite keeps the rows, but seldom reach the edge of a condition,
// and do not notice a missing rewrite.
import { WHOLE, type Projection } from '@lisping/core';
import { csv, jsonLines, lines, parquet, type Table } from '@lisping/core/formats';
import { describe, expect, test, vi } from 'vitest';
import { fromRows, outputs, read, tryRead, type Dataset } from '../../src/dataset/index.ts';
import type { Node } from '../../src/dataset/logical/nodes.ts';
import { parentsOf } from '../../src/dataset/logical/traverse.ts';
import { updateFactsOf } from '../../src/dataset/logical/update-path.ts';
import type { RuleContext } from '../../src/dataset/rules/context.ts';
import { nodesOfKind, OPTIMIZER, planOf, rewrite, type Program } from './support/plans.ts';

const schema = { k: 'int', n: 'int', x: 'int', y: 'int' } as const;
type Row = Record<keyof typeof schema, number>;
const table = (name: string): Dataset<Row> => read(name, csv({ schema, header: true }));
const [t, u] = [table('t'), table('u')];
const isLarge = (row: { n: number }): boolean => row.n > 9;
const same = <T>(row: T): T => row;
const counted = <T>(rows: Dataset<T>) => rows.aggregate((a) => ({ rows: a.count() }));
const summed = <T extends { n: number }>(rows: Dataset<T>) =>
  rows.aggregate((a) => ({ n: a.sum((row) => row.n) }));
const PREVIEW: RuleContext = { ...OPTIMIZER, isPreview: true };

/** Shows a node with its ancestors, such as `filter(union(t, u))`. */
function show(node: Node): string {
  return node.kind === 'read' ? node.name : `${node.kind}(${parentsOf(node).map(show).join(', ')})`;
}

function shapeOf(program: Program, context?: RuleContext): string {
  return rewrite(program, context)
    .map(({ parent }) => show(parent))
    .join('; ');
}

describe('sorts and limits', () => {
  const sorted = t.sortBy('n');
  const top = sorted.limit(3);

  test.each<[string, Program, string]>([
    ['a written sort is total', sorted, 'totalSort(t)'],
    ['only the last sort counts', sorted.sortBy('k'), 'totalSort(t)'],
    ['a written limit needs no sort', top, 'top(t)'],
    ['a step after a limit needs no sort', top.filter(isLarge), 'filter(top(t))'],
    ['a limit of a limit keeps both', top.limit(5), 'top(top(t))'],
    ['a limit in another order is sorted again', top.sortBy('k'), 'totalSort(top(t))'],
    [
      'a limit with another consumer is sorted again',
      outputs({ top, n: counted(top) }),
      'totalSort(top(t)); aggregate(top(t))',
    ],
    [
      'the other consumer of a sort does not wait for it',
      outputs({ sorted, n: counted(sorted) }),
      'totalSort(t); aggregate(t)',
    ],
  ])('%s', (_, program, shape) => {
    expect(shapeOf(program)).toBe(shape);
  });

  test.each<[string, Program, boolean]>([
    ['map', sorted.map(same), true],
    ['flatMap', sorted.flatMap((row) => [row]), true],
    ['filter', sorted.filter(isLarge), true],
    ['updateWhere', sorted.updateWhere(isLarge, same), true],
    ['select', sorted.select('k'), true],
    ['drop', sorted.drop('k'), true],
    ['sample', sorted.sample(0.5, { by: 'k' }), true],
    ['expect', sorted.expect('large', isLarge), true],
    ['union', sorted.union(u), false],
    ['distinct', sorted.distinct(), false],
    ['cache', sorted.cache(), false],
    ['a broadcast join', sorted.semiJoin(u, 'k', 'k', { broadcast: true }), false],
    ['a loop without rounds', sorted.iterate(same, { times: 0 }), false],
  ])('a sort before %s runs only if that keeps its order', (_, program, runs) => {
    expect(nodesOfKind(rewrite(program), 'totalSort')).toHaveLength(runs ? 1 : 0);
  });
});

test.each([
  [0, 'union(t)'],
  [1, 'loop(t, map(variable()))'],
])('only a loop without rounds is removed: %d rounds', (times, shape) => {
  expect(shapeOf(t.iterate((rows) => rows.map(same), { times }))).toBe(shape);
});

test.each<[string, Program, string]>([
  ['`broadcast: true`', t.join(u, 'k', 'k', { broadcast: true }), 'broadcastJoin(t, u)'],
  ['a cross join', t.crossJoin(u), 'broadcastJoin(t, u)'],
  ['`broadcast: false`', t.join(u, 'k', 'k', { broadcast: false }), 'join(t, u)'],
  ['no strategy', t.join(u, 'k', 'k'), 'join(t, u)'],
])('a join is a broadcast only if the program says so: %s', (_, program, shape) => {
  expect(shapeOf(program)).toBe(shape);
});

test.each<[string, Program, RuleContext, string]>([
  ['a preview without a shuffle', t.cache(), PREVIEW, 'copy(t)'],
  ['a run', t.cache(), OPTIMIZER, 'cache(t)'],
  ['a preview with a shuffle', t.cache().distinct(), PREVIEW, 'distinct(cache(t))'],
])('a cache is skipped only in a preview without a shuffle: %s', (_, program, context, shape) => {
  expect(shapeOf(program, context)).toBe(shape);
});

describe('verdicts', () => {
  const tested = t.expect('large', isLarge);
  const repeatedly = (times: number, maxFailed: number): Dataset<Row> =>
    times === 0 ? t : repeatedly(times - 1, maxFailed).expect(`${times}`, isLarge, { maxFailed });
  const limited = tryRead('t', csv({ schema, header: true }), { maxRejected: 0.5 }).rows;

  test.each<[string, Program, rulesOfEachVerdict: number[]]>([
    ['consecutive tests share one', tested.expect('again', isLarge), [2]],
    ['a count shares one', tested.expectCount({ min: 1 }), [2]],
    ['a step divides them', tested.filter(isLarge).expect('again', isLarge), [1, 1]],
    ['a later expectUnique() has its own', tested.expectUnique('k'), [1, 1]],
    ['an earlier expectUnique() has its own', t.expectUnique('k').expect('large', isLarge), [1, 1]],
    ['a maxRejected has its own', limited.expect('large', isLarge), [1, 1]],
    ['another consumer divides them', tested.expect('again', isLarge).union(tested), [1, 1]],
    ['16 tolerant tests share one', repeatedly(16, 0.1), [16]],
    ['17 tolerant tests do not', repeatedly(17, 0.1), [16, 1]],
    ['17 strict tests share one', repeatedly(17, 0), [17]],
  ])('%s', (_, program, expected) => {
    const verdicts = nodesOfKind(rewrite(program), 'verdict');
    expect(verdicts.map(({ expectations }) => expectations.length)).toEqual(expected);
  });

  test('a shared verdict keeps the order of its rules', () => {
    const [verdict] = nodesOfKind(rewrite(repeatedly(2, 0)), 'verdict');
    expect(verdict?.expectations).toMatchObject([{ name: '1' }, { name: '2' }]);
  });

  test('a preview has none', () => {
    expect(shapeOf(tested, PREVIEW)).toBe('expect(t)');
  });
});

describe('the warning about dropped rows', () => {
  const tried = t.tryMap(same);

  test.each<[string, Program, boolean[], RuleContext?]>([
    ['is given if nothing handles them', tried.rows, [true]],
    ['is not given if they are used', outputs({ ...tried }), [false]],
    ['is not given if they are limited', t.tryMap(same, { maxRejected: 0.5 }).rows, [false]],
    ['is not given in a preview', tried.rows, [false], PREVIEW],
    ['is given despite an expectation', tried.rows.expect('large', isLarge), [true]],
    [
      'is given if only those of another call are used',
      tried.rows.tryMap(same).rejected,
      [true, false],
    ],
  ])('%s', (_, program, expected, context = OPTIMIZER) => {
    const steps = nodesOfKind(rewrite(program, context), 'tryMap');
    expect(steps.map(({ warns }) => warns === true)).toEqual(expected);
  });
});

describe('the warning about tied changes', () => {
  const latest = u.groupBy('k').sortBy('n').limit(1);
  const merging = (changes: Dataset<{ k: number }>) => t.merge(changes, 'k', 'k');

  test.each<[string, Program, boolean]>([
    ['the changes', merging(latest), true],
    ['the changes, after steps', merging(latest.filter(isLarge).union(t)), true],
    ['the left side of a semi join', merging(latest.semiJoin(t, 'k', 'k')), true],
    ['the other side of a join', merging(t.join(latest, 'k', 'k').map(([, row]) => row)), true],
    ['the rows that are changed', latest.merge(t, 'k', 'k'), false],
    ['a side of another kind of join', t.fullJoin(latest, 'k', 'k'), false],
    ['the other side of a semi join', merging(t.semiJoin(latest, 'k', 'k')), false],
    ['the other side of an anti join', merging(t.antiJoin(latest, 'k', 'k')), false],
    ['the other side of a lookup', merging(t.lookup(latest, 'k', 'k', { m: 'n' })), false],
    [
      'the input of an aggregate',
      merging(latest.groupBy('k').aggregate((a) => ({ n: a.count() }))),
      false,
    ],
  ])('is given only by a limit whose rows become changes: %s', (_, program, warns) => {
    const [limit] = nodesOfKind(rewrite(program), 'flatMapGroups');
    expect(limit?.body).toEqual({ kind: 'limit', n: 1, ...(warns && { changeIndex: 0 }) });
  });
});

describe('a select or a drop', () => {
  const untyped = read('t', jsonLines<Row>());

  test.each<[string, Program, shape: string, columns: (string[] | null)[]]>([
    ['narrows a read', t.select('n', 'k'), 't', [['n', 'k']]],
    ['narrows a read to the other columns', t.drop('n', 'x'), 't', [['k', 'y']]],
    ['narrows a narrowed read', t.drop('n').drop('x'), 't', [['k', 'y']]],
    [
      'leaves the other consumers of the read',
      t.select('k').union(t),
      'union(t, t)',
      [['k'], null],
    ],
    ['stays after another step', t.map(same).select('k'), 'select(map(t))', [null]],
    ['stays if it selects without a schema', untyped.select('k'), 'select(t)', [null]],
    ['stays if it drops without a schema', untyped.drop('k'), 'drop(t)', [null]],
    ['stays if it drops every column', t.drop('k', 'n', 'x', 'y'), 'drop(t)', [null]],
    ['stays if it drops an unknown column', t.drop('k', 'm' as 'n'), 'drop(t)', [null]],
  ])('%s', (_, program, shape, columns) => {
    expect(shapeOf(program, {})).toBe(shape);
    expect(nodesOfKind(rewrite(program, {}), 'read').map((each) => each.columns)).toEqual(columns);
  });
});

describe('the steps that a read records', () => {
  const large = t.filter(isLarge);
  const usesOf = (program: Program, context?: RuleContext) =>
    nodesOfKind(rewrite(program, context), 'read')[0]?.uses;

  test.each<[string, Program, string[]]>([
    ['filters and selects, in order', large.select('n').filter(isLarge), ['filter select filter']],
    ['those after a union', t.union(u).filter(isLarge), ['filter']],
    ['those after a map', t.map(same).filter(isLarge), ['map filter']],
    ['those after a drop', large.drop('k').filter(isLarge), ['filter drop filter']],
    ['none after a cache', t.cache().filter(isLarge), ['']],
    ['none after a limit', t.sortBy('k').limit(1).filter(isLarge), ['']],
    ['none after a join', t.semiJoin(u, 'k', 'k').filter(isLarge), ['']],
    [
      'those after an expectation',
      t.expectCount({ min: 1 }).filter(isLarge),
      ['expect', 'expect filter'],
    ],
    ['those of each consumer', outputs({ large, t }), ['filter', '']],
    [
      'those of each consumer of a filter',
      outputs({ a: large.filter(isLarge), large }),
      ['filter filter', 'filter'],
    ],
  ])('are %s', (_, program, expected) => {
    const kinds = usesOf(program)?.map((steps) => steps.map(({ kind }) => kind).join(' '));
    expect(kinds).toEqual(expected);
  });

  test('are none without an analyzer', () => {
    expect(usesOf(large, {})).toBeUndefined();
  });
});

describe('a reader may test a filter', () => {
  const isTestable = (program: Program, context?: RuleContext): boolean =>
    nodesOfKind(rewrite(program, context), 'filter').at(-1)?.observedColumns !== undefined;
  const inMemory = fromRows<Row>([]);
  let calls = 0;

  test.each<[string, Dataset<{ n: number }>, boolean]>([
    ['a read', t, true],
    ['a filter and a select', t.filter(isLarge).select('n'), true],
    ['a union with a read', inMemory.union(t), true],
    ['a semi join', t.semiJoin(inMemory, 'k', 'k'), true],
    ['an anti join', t.antiJoin(inMemory, 'k', 'k'), true],
    ['rows in memory', inMemory, false],
    ['a format without columns', read('t', lines()) as Dataset<never>, false],
    ['a map', t.map(same), true],
    ['an updateWhere', t.updateWhere(isLarge, same), false],
    ['a merge', t.merge(u, 'k', 'k'), false],
    ['a semi join that only consults a read', inMemory.semiJoin(t, 'k', 'k'), false],
  ])('only of the rows of a table: after %s', (_, rows, expected) => {
    expect(isTestable(rows.filter(isLarge))).toBe(expected);
  });

  test.each<[string, Program, RuleContext?]>([
    ['uses its context', t.filter((row, context) => row.n > 9 && context.input.file !== '')],
    ['assigns an outer variable', t.filter((row) => row.n > 9 && calls++ < 5)],
    ['observes the whole row', t.filter((row) => Object.keys(row).length > 9)],
    ['observes no column', t.filter(() => true)],
    ['is not analyzed', t.filter(isLarge), {}],
  ])('unless the filter %s', (_, program, context = OPTIMIZER) => {
    expect(isTestable(program, context)).toBe(false);
  });
});

describe('pruning', () => {
  /** Returns the columns of each read, such as `t: k n`. */
  const columnsOf = (program: Program, context?: RuleContext): string =>
    nodesOfKind(rewrite(program, context), 'read')
      .map(({ name, columns }) => `${name}: ${columns?.join(' ') ?? 'all'}`)
      .join(', ');
  const [BROADCAST, SHUFFLE] = [{ broadcast: true }, { broadcast: false }];
  const added = (pairs: Dataset<[Row, Row]>) => pairs.map(([a, b]) => ({ n: a.n + b.x }));
  const asOf = { at: 'x', from: 'x', until: 'y' } as never;

  // prettier-ignore
  test.each<[string, Program, string]>([
    ['an output', t, 't: all'],
    ['a count', counted(t), 't: k'],
    ['a sum', summed(t), 't: n'],
    ['a conditional count', t.aggregate((a) => ({ n: a.count((row) => row.x > 0) })), 't: x'],
    ['a key', t.groupBy('x').aggregate((a) => ({ n: a.max('n') })), 't: n x'],
    ['a key function', t.groupBy((row) => row.y).aggregate((a) => ({ n: a.count() })), 't: y'],
    ['the first rows of a group', t.aggregate((a) => ({ n: a.first(1, 'n') })), 't: all'],
    ['the value of the best row', t.aggregate((a) => ({ n: a.maxBy('x', 'n') })), 't: all'],
    ['a pivot', t.aggregate((a) => ({ n: a.pivot('x', (a) => a.sum('n')) })), 't: n x'],
    ['a pivot of rows', t.aggregate((a) => ({ n: a.pivot('x', (a) => a.first(1)) })), 't: all'],
    ['a filter', summed(t.filter((row) => row.x > 0)), 't: n x'],
    ['a map', summed(t.map((row) => ({ n: row.x }))), 't: x'],
    ['a flatMap', counted(t.flatMap((row) => [row.x, row.y])), 't: x y'],
    ['an updateWhere', summed(t.updateWhere((row) => row.x > 0, (row) => ({ k: 0, n: row.y, x: 0, y: 0 }))), 't: n x y'],
    ['a sample', summed(t.sample(0.5, { by: 'y' })), 't: n y'],
    ['a select', summed(t.cache().select('n', 'x')), 't: n x'],
    ['a drop', summed(t.cache().drop('y')), 't: n y'],
    ['a union', summed(t.union(u)), 't: n, u: n'],
    ['two consumers', outputs({ a: summed(t), b: t.map((row) => row.y) }), 't: n y'],
    ['an unused sort', summed(t.sortBy('x')), 't: n'],
    ['a limit', summed(t.sortBy('x').limit(1)), 't: all'],
    ['a distinct', summed(t.distinct()), 't: all'],
    ['a limit of each group', summed(t.groupBy('k').sortBy('x').limit(1)), 't: all'],
    ['a tryMap', counted(t.tryMap((row) => row.n).rows), 't: all'],
    ['an expectation', summed(t.expect('large', isLarge)), 't: all'],
    ['an expected count', summed(t.expectCount({ min: 1 })), 't: n'],
    ['a loop', summed(t.iterate((rows) => rows.union(u), { times: 2 })), 't: all, u: all'],
    ['the changes of a loop', t.iterate(same, { maxIterations: 2, changes: () => u }), 't: all, u: k'],
    ['a join', summed(added(t.join(u, 'k', 'y'))), 't: k n, u: x y'],
    ['a semi join', summed(t.semiJoin(u, 'k', 'y')), 't: k n, u: y'],
    ['a join with a condition', summed(t.semiJoin(u, 'k', { where: (a, b) => a.x < b.y })), 't: k n x, u: k y'],
    ['a condition that passes its rows on', counted(t.join(u, 'k', { where: (...pair) => pair.some(isLarge) })), 't: all, u: all'],
    ['an except', summed(t.except(u)), 't: all, u: all'],
    ['a merge', summed(t.merge(u, 'k', 'k')), 't: all, u: all'],
    ['a lookup', counted(t.lookup(u, 'k', 'k', { m: 'n' })), 't: k, u: k n'],
    ['a lookup with a name that is taken', counted(t.lookup(u, 'k', 'k', ['n'] as never)), 't: k n, u: k n'],
    ['a lookup as of a time', counted(t.lookup(u, 'k', 'k', { m: 'k' }, { asOf })), 't: k x, u: k x y'],
    ['a written join', added(t.join(u, 'k', 'y')), 't: k n, u: x y'],
    ['a written shuffle join', added(t.join(u, 'k', 'y', SHUFFLE)), 't: all, u: all'],
    ['a written broadcast join', added(t.join(u, 'k', 'y', BROADCAST)), 't: k n, u: all'],
    ['a broadcast join in a written union', added(t.join(u, 'k', 'y', BROADCAST)).union(fromRows([])), 't: k n, u: all'],
    ['a written shuffle semi join', t.semiJoin(u, 'k', 'y', SHUFFLE).select('n'), 't: all, u: y'],
    ['a written broadcast semi join', t.semiJoin(u, 'k', 'y', BROADCAST).select('n'), 't: k n, u: y'],
    ['a shuffle join that is not written', summed(added(t.join(u, 'k', 'y', SHUFFLE))), 't: k n, u: x y'],
    ['a misspelled key', t.filter(isLarge).groupBy('m' as 'n').aggregate((a) => ({ m: a.count() })), 't: all'],
    ['only misspelled columns', t.map((row) => row['m' as 'n']), 't: all'],
    ['a format that skips malformed records', summed(read('t', csv({ schema, header: true, malformed: 'skip' }))), 't: all'],
  ])('reads what is needed for %s', (_, program, expected) => {
    expect(columnsOf(program)).toBe(expected);
  });

  const folded = (add: (total: never, row: Row) => unknown) =>
    t.aggregate((a) => ({ total: a.fold({ start: () => 0, add, merge: add }) }));
  const larger = (a: { x: number }, b: { x: number }) => (b.x > a.x ? b : a);
  const weightOf = (row: Row) => row.x * row.y;
  const weights = {
    add(total: number, row: Row) {
      return total + this.of(row);
    },
    of: weightOf,
  };

  // prettier-ignore
  test.each<[string, (total: never, row: Row) => unknown, string]>([
    ['reads a column', (total: number, row) => total + row.x, 'x'],
    ['destructures its row', (total: number, { n, y }) => total + n * y, 'n y'],
    ['ignores its row', (total: number) => total + 1, 'k'],
    ['reads its accumulator by the names of columns', (total: Row, row) => ({ x: total.x + row.y }), 'y'],
    ['collects a column', (list: number[], row) => (list.push(row.n), list), 'n'],
    ['keeps a new object', (best: Row, row) => larger(best, { x: row.x }), 'x'],
    ['calls a helper that reads columns', (total: number, row) => total + weightOf(row), 'x y'],
    ['returns its row', (best: Row, row) => (row.x > best.x ? row : best), 'all'],
    ['has a helper that returns the row', (best: Row, row) => larger(best, row), 'all'],
    ['collects its row', (list: Row[], row) => (list.push(row), list), 'all'],
    ['returns its row in a list', (list: Row[], row) => [...list, row], 'all'],
    ['stores its row in the accumulator', (total: { last: Row }, row) => ((total.last = row), total), 'all'],
    ['copies its row', (total: Row, row) => ({ ...row, x: total.x + row.x }), 'all'],
    ['takes the rest of its row', (_: Row, { x: __, ...rest }) => rest, 'all'],
    ['computes the name of a column', (total: number, row) => total + row[total > 0 ? 'x' : 'y'], 'all'],
    ['hands its row to a built-in function', (text: string, row) => text + JSON.stringify(row), 'all'],
    // oxlint-disable-next-line typescript/unbound-method -- the plan only reads its source
    ['hands its row to a method', weights.add, 'all'],
    ['is a bound function', weights.add.bind(weights), 'all'],
    ['has a rest parameter', (...both: [number, Row]) => both[0] + both[1].x, 'all'],
  ])('reads what is needed for a fold whose add() %s', (_, add, expected) => {
    expect(columnsOf(folded(add))).toBe(`t: ${expected}`);
  });

  test('narrows a struct only in a columnar format, and only if a field is unused', () => {
    const nested = { user: { id: 'int', age: 'int' } } as const;
    const isNarrowed = (format: Table<typeof nested>, usesAll: boolean): boolean => {
      const select = vi.spyOn(format.table as { select(...args: unknown[]): unknown }, 'select');
      const users = read('t', format);
      rewrite(usesAll ? users.map(({ user }) => user) : users.map(({ user }) => user.id));
      return select.mock.calls.some(([, observed]) => observed !== WHOLE);
    };
    expect(isNarrowed(parquet({ schema: nested }), false)).toBe(true);
    expect(isNarrowed(parquet({ schema: nested }), true)).toBe(false);
    expect(isNarrowed(jsonLines({ schema: nested }), false)).toBe(false);
  });

  test('needs the optimizer', () => {
    expect(columnsOf(summed(t), {})).toBe('t: all');
  });

  test('keeps of each side of a join what is observed of that side', () => {
    const [join] = nodesOfKind(rewrite(summed(added(t.join(u, 'k', 'y')))), 'join');
    const namesIn = (projection: Projection = WHOLE) => projection && new Set(projection.keys());
    expect(namesIn(join?.projections?.left)).toEqual(new Set(['k', 'n']));
    expect(namesIn(join?.projections?.other)).toEqual(new Set(['x', 'y']));
  });

  test.each<[string, Program, string | undefined]>([
    ['the output', t.filter(isLarge), 'write'],
    ['a distinct', counted(t.filter(isLarge).distinct()), 'distinct'],
    ['a function after a join', t.join(u, 'k', 'k').map(([row]) => Object.keys(row)), 'map'],
    ['nothing, if the program has selected columns', t.select('k'), undefined],
  ])('says that all columns are read for %s', (_, program, kind) => {
    expect(nodesOfKind(rewrite(program), 'read')[0]?.needsAllColumns?.kind).toBe(kind);
  });

  describe('gives the sample of a sort', () => {
    const wide = read('t', parquet({ schema: { ...schema, e: 'int', f: 'int', g: 'int' } }));

    test.each<[string, Program, string | undefined]>([
      ['the first four columns and the key', wide.sortBy('g'), 'k n x y g'],
      ['those of a filter', wide.filter((row) => row.e > 0).sortBy('g'), 'k n x y e g'],
      ['those of a sample()', wide.sample(0.5, { by: 'f' }).sortBy('g'), 'k n x y f g'],
      ['no read of its own after a map', wide.map(same).sortBy('g'), undefined],
    ])('%s', (_, program, expected) => {
      const [sort] = nodesOfKind(rewrite(program), 'totalSort');
      expect(sort?.sampledRead?.columns?.join(' ')).toBe(expected);
    });
  });
});

describe('an update', () => {
  const format = parquet({ schema });
  const old = read('t', format);
  const UPDATE: RuleContext = { searchedInput: 't' };

  /** Shows the tests and joins that an old row passes in the search, such as `test true, semi`. */
  function conditionsOf(node: Node): string[] {
    if (node.kind === 'join') return [...conditionsOf(node.left), node.type];
    if (node.kind !== 'search') return [];
    const own = node.action.kind === 'test' ? [`test ${node.action.keeps}`] : [];
    return [...conditionsOf(node.parent), ...own];
  }

  // prettier-ignore
  test.each<[string, Program, string[]]>([
    ['a deleteWhere deletes', old.deleteWhere(isLarge), ['test true']],
    ['an updateWhere changes', old.updateWhere(isLarge, same), ['test true']],
    ['a deleteMatching deletes', old.deleteMatching(u, 'k', 'k'), ['semi']],
    ['a merge matches', old.merge(u, 'k', 'k'), ['semi']],
    ['a union changes, which is none', u.union(old), []],
    ['a filter in another branch drops, which is none', old.filter(isLarge).union(old), []],
    [
      'each operator touches, of those that the earlier ones have left',
      old.deleteWhere(isLarge).updateWhere(isLarge, same).deleteMatching(u, 'n', 'n').deleteWhere(isLarge),
      [
        'test true',
        'test false, test true',
        'test false, test false, semi',
        'test false, test false, anti, test true',
      ],
    ],
  ])('searches for the rows that %s', (_, program, expected) => {
    const reports = nodesOfKind(rewrite(program, UPDATE), 'search').filter(({ action }) => action.kind === 'report');
    expect(reports.map((node) => conditionsOf(node).join(', '))).toEqual(expected);
  });

  test.each<[string, Program, string[]]>([
    ['the path', u.union(old.deleteWhere(isLarge)), ['u', 't rewrite', 't search']],
    ['no verdict', old.expect('large', isLarge), ['t rewrite', 't']],
    ['no other side of a join', old.deleteMatching(old, 'k', 'n'), ['t rewrite', 't', 't search']],
  ])('reads only the changed files for %s', (_, program, expected) => {
    const reads = nodesOfKind(rewrite(program, UPDATE), 'read');
    expect(reads.map(({ name, update = '' }) => `${name} ${update}`.trim())).toEqual(expected);
  });

  test('searches only the columns of its tests and keys', () => {
    const plan = rewrite(old.deleteWhere(isLarge).deleteMatching(u, 'x', 'k'), {
      ...OPTIMIZER,
      ...UPDATE,
    });
    const search = nodesOfKind(plan, 'read').find(({ update }) => update === 'search');
    expect(search?.columns).toEqual(['n', 'x']);
  });

  test('computes the changes once, for the search and the rewrite', () => {
    const plan = rewrite(old.merge(u, 'k', 'k'), UPDATE);
    const others = new Set(nodesOfKind(plan, 'join').map(({ other }) => other));
    expect([...others].map(show)).toEqual(['cache(u)']);
  });

  const dated = parquet({ schema: { days: ['date?'] } });
  const writtenAs = (other: object) => old.write(parquet({ schema: other as typeof schema }));

  // prettier-ignore
  test.each<[string, Program, string | null]>([
    ['the same schema', old.deleteWhere(isLarge).write(format), null],
    ['another order of columns', writtenAs({ y: 'int', x: 'int', n: 'int', k: 'int' }), null],
    ['a map', old.map(same).deleteWhere(isLarge).write(format), 'pass through map()'],
    ['the other side of a join', fromRows<Row>([]).semiJoin(old, 'k', 'k').write(format), 'pass through semiJoin()'],
    ['a left join', old.leftJoin(u, 'k', 'k'), 'pass through leftJoin()'],
    ['a tryRead', tryRead('t', format).rows.write(format), 'pass through tryRead()'],
    ['another type', writtenAs({ ...schema, y: 'int?' }), 'schema differ'],
    ['one column less', writtenAs({ k: 'int', n: 'int', x: 'int' }), 'schema differ'],
    ['another written format', old.write(csv({ schema, header: true })), 'schema differ'],
    ['another read format', t.write(format), 'schema differ'],
    ['another dialect', old.write({ ...format, fileSchema: { ...format.fileSchema, dialect: 'hive' } } as typeof format), 'schema differ'],
    ['a nested date', read('t', dated).write(dated), 'rounds'],
  ])('keeps files only if their rows would be written unchanged: %s', (_, program, obstacle) => {
    const facts = updateFactsOf(planOf(program)).find(({ input }) => input === 't');
    expect(facts?.obstacle).toEqual(obstacle && expect.stringContaining(obstacle));
  });

  test('keeps no files in a program with several outputs', () => {
    const written = old.write(format);
    expect(updateFactsOf(planOf(outputs({ a: written, b: written })))).toEqual([]);
  });
});
