// Tests how the planner cuts a plan into passes: what it fuses, stores, counts and validates, and
// what forbids each.
import { compileProgram, outlineProgram } from '@lisping/core';
import { csv, jsonLines } from '@lisping/core/formats';
import { describe, expect, test } from 'vitest';
import { fromRows, outputs, read, tryRead, type Dataset } from '../../src/dataset/index.ts';
import {
  auxiliaryPassesOf,
  branchesOf,
  isDefault,
  listPasses,
  type Block,
  type Branch,
  type FusedStep,
  type Pass,
} from '../../src/dataset/planner/pass.ts';
import { planPasses } from '../../src/dataset/planner/planner.ts';
import { OPTIMIZER, rewrite, type Program } from './support/plans.ts';
import { HOST_WITHOUT_FILES } from './support/run-in-memory.ts';

const schema = { k: 'int', n: 'int' } as const;
type Row = Record<keyof typeof schema, number>;
const table = (name: string): Dataset<Row> => read(name, csv({ schema, header: true }));
const [t, u, v] = [table('t'), table('u'), table('v')];
const isLarge = (row: Row): boolean => row.n > 9;
const same = <T>(row: T): T => row;
const counted = <T>(rows: Dataset<T>) => rows.aggregate((a) => ({ rows: a.count() }));
const BROADCAST = { broadcast: true };
const SHUFFLE = { broadcast: false };

const passesOf = (program: Program): Pass[] => listPasses(planPasses(rewrite(program, {})));

/**
 * Shows each pass as its default branches and its reduce, such as `t filter + #0 | distinct map`.
 * `#0` is the output of the first pass, and `*` marks a source or a step whose counters another
 * branch reports. A loop is a nested list.
 */
function showPasses(program: Program, context = {}): unknown[] {
  const whole = planPasses(rewrite(program, context));
  const nameOf = (pass: Pass): string => `#${listPasses(whole).indexOf(pass)}`;
  const showStep = ({ node, isRepeated, side }: FusedStep): string =>
    `${node.kind}${isRepeated ? '*' : ''}${side === null ? '' : `(${nameOf(side)})`}`;
  const showSource = ({ source }: Branch): string => {
    if (source.kind === 'pass') return nameOf(source.pass);
    if (source.kind === 'variable') return 'current';
    return `${source.node.kind === 'read' ? source.node.name : 'rows'}${source.isRepeated ? '*' : ''}`;
  };
  const showPass = (pass: Pass): string => {
    const maps = branchesOf(pass)
      .filter(isDefault)
      .map((branch) => [showSource(branch), ...branch.steps.map(showStep)].join(' '))
      .join(' + ');
    if (pass.kind === 'map-only') return maps;
    return [maps, '|', pass.shuffle.kind, ...pass.steps.map(showStep)].join(' ');
  };
  const showBlock = (block: Block): unknown[] =>
    block.map((each) => (each.kind === 'loop' ? showBlock(each.body) : showPass(each)));
  return showBlock(whole);
}

describe('passes', () => {
  const large = t.filter(isLarge);
  const cached = large.cache();
  const distinct = t.distinct();
  const mapped = distinct.map(same);
  const sortedLarge = t.sortBy('n').filter(isLarge);
  const tried = tryRead('t', csv({ schema, header: true }));

  // prettier-ignore
  test.each<[string, Program, unknown[]]>([
    ['steps need no shuffle', large.union(u).map(same), ['t filter map + u map']],
    ['steps are fused on both sides of a shuffle', large.distinct().map(same), ['t filter | distinct map']],
    ['steps between shuffles run in the earlier reduce', mapped.distinct(), ['t | distinct map', '#0 | distinct']],
    ['stored rows get an order before they are written', distinct.union(u), ['t | distinct', '#0 + u | byteOrder']],
    ['a shared shuffle runs once', outputs({ mapped, distinct }), ['t | distinct', '#0 map | byteOrder', '#0 | byteOrder']],
    ['a shared step after a shuffle runs once', outputs({ a: mapped, b: mapped }), ['t | distinct map', '#0 | byteOrder', '#0 | byteOrder']],
    ['shared steps run again, and count once', outputs({ a: large, b: large }), ['t filter', 't* filter*']],
    ['two calls with one function both count', large.filter(isLarge), ['t filter filter']],
    ['a step that a rule has copied counts once', outputs({ a: sortedLarge, b: counted(sortedLarge) }), ['t | totalSort filter', 't* filter* | aggregate']],
    ['the two results of a tryRead count once', outputs({ ...tried }), ['t', 't*']],
    ['reads of different columns both count', t.select('k').union(t.select('n')), ['t + t']],
    ['a cache runs its steps once', counted(cached.union(cached)), ['t filter', '#0 + #0 | aggregate']],
    ['a cache of a shuffle needs no pass', counted(distinct.cache()), ['t | distinct', '#0 | aggregate']],
    ['a verdict precedes its rows', t.expect('large', isLarge), ['t* findings | verdict', 't expect']],
    ['a broadcast side is collected once', t.semiJoin(u, 'k', 'k', BROADCAST).semiJoin(u, 'n', 'n', BROADCAST), ['u | byteOrder', 't broadcastJoin(#0) broadcastJoin(#0)']],
    ['a total is broadcast as it is', t.crossJoin(counted(u)), ['u | aggregate', 't broadcastJoin(#0)']],
    ['groups are collected for a broadcast', t.crossJoin(u.groupBy('k').aggregate((a) => ({ n: a.count() }))), ['u | aggregate', '#0 | byteOrder', 't broadcastJoin(#1)']],
  ])('%s', (_, program, expected) => {
    expect(showPasses(program)).toEqual(expected);
  });

  // prettier-ignore
  test.each<[string, (rows: Dataset<Row>) => Dataset<Row>, unknown[]]>([
    ['its steps', (rows) => rows.map(same), ['t', ['current map'], '#1 | aggregate']],
    ['no invariant step', (rows) => rows.union(u.filter(isLarge)), ['t', 'u filter', ['current + #1'], '#2 | aggregate']],
    ['no invariant shuffle', (rows) => u.distinct().semiJoin(rows, 'k', 'k', BROADCAST), ['t', 'u | distinct', ['current | byteOrder', '#1 broadcastJoin(#2)'], '#3 | aggregate']],
    ['a copy of an invariant result', () => u.distinct(), ['t', 'u | distinct', ['#1'], '#2 | aggregate']],
    [
      'in an inner loop only what depends on its variable',
      (outer) => outer.iterate((inner) => inner.union(outer.distinct()), { times: 2 }),
      ['t', ['current', 'current | distinct', ['current + #2'], '#3'], '#4 | aggregate'],
    ],
  ])('a loop repeats %s', (_, round, expected) => {
    expect(showPasses(counted(t.iterate(round, { times: 2 })))).toEqual(expected);
  });

  test('a pass stores only the observed columns', () => {
    expect(showPasses(counted(distinct), OPTIMIZER)[0]).toBe('t | distinct copy');
    expect(showPasses(counted(cached), OPTIMIZER)[0]).toBe('t filter copy');
    expect(showPasses(cached, OPTIMIZER)[0]).toBe('t filter');
    expect(showPasses(counted(u.semiJoin(t, 'k', 'k', BROADCAST)), OPTIMIZER)[0]).toBe(
      't copy | byteOrder',
    );
  });

  test('the search of an update leaves the counters to the rewrite', () => {
    expect(showPasses(t.deleteWhere(isLarge), { searchedInput: 't' })).toEqual([
      't* search search search | distinct',
      't filter',
    ]);
  });

  test.each([
    ['filter', t.deleteWhere(isLarge)],
    ['updateWhere', t.updateWhere(isLarge, same)],
  ])('a verdict in an update leaves the counters of its %s to the rewrite', (kind, rows) => {
    expect(showPasses(rows.expectCount({ min: 1 }), { searchedInput: 't' }).slice(1)).toEqual([
      `t* ${kind}* findings | verdict`,
      `t ${kind} expect`,
    ]);
  });

  test.each([
    ['before', t.merge(u, 'k', 'k').expectCount({ min: 1 })],
    ['after', t.expectCount({ min: 1 }).merge(u, 'k', 'k')],
  ])('one pass of an update counts the rows of a join %s an expectation', (_, program) => {
    const { passes } = outlineProgram(
      compileProgram(program, { ...HOST_WITHOUT_FILES, searchedInput: 't' }),
    );
    const counted = passes
      .flatMap(({ operators }) => operators?.chains.reduce ?? [])
      .filter(({ isCounted }) => isCounted);
    expect(counted.filter(({ name }) => name.startsWith('merge'))).toHaveLength(1);
  });

  test('the sample of a sort has its own, narrower read', () => {
    const wide = read('t', jsonLines({ schema: { ...schema, c: 'int', d: 'int', e: 'int' } }));
    const [sample] = listPasses(planPasses(rewrite(wide.sortBy('k')))).flatMap(auxiliaryPassesOf);
    expect(branchesOf(sample!.pass)).toMatchObject([
      { source: { node: { columns: ['k', 'n', 'c', 'd'] } } },
    ]);
  });

  test.each<[string, Dataset<Row>, string]>([
    ['a read with a schema', t, 't'],
    ['a filter', large, 't filter'],
    ['an earlier pass', mapped, '#0'],
    ['a read without a schema', read('t', jsonLines<Row>()), 't copy'],
    ['memory', fromRows<Row>([]), 'rows copy'],
    ['a map', t.map(same).filter(isLarge), 't map filter copy'],
    ['a flatMap', t.flatMap((row) => [row]), 't flatMap copy'],
    ['an updateWhere', t.updateWhere(isLarge, same), 't updateWhere copy'],
  ])('a join validates only the rows that user code may have created: %s', (_, rows, branch) => {
    expect(showPasses(rows.join(u, 'k', 'k', SHUFFLE)).at(-1)).toBe(`${branch} + u | join`);
  });
});

test.each<[string, Program, string[]]>([
  ['no shuffle', t, ['stand-in']],
  ['a distinct', t.distinct(), ['store', 'final-shuffle']],
  ['groups', t.groupBy('k').aggregate((a) => ({ n: a.count() })), ['store', 'final-shuffle']],
  ['a total', counted(t), []],
  ['streamed groups', t.groupBy('k').sortBy('n').limit(1), []],
  ['a shuffle join', t.join(u, 'k', 'k', SHUFFLE), ['join-sample']],
  ['a sort', t.sortBy('k'), ['sample']],
  ['a limit', t.sortBy('k').limit(1), []],
])('an output with %s has the passes that its number of parts may need', (_, program, roles) => {
  const auxiliary = passesOf(program).flatMap(auxiliaryPassesOf);
  expect(auxiliary.map(({ role }) => role)).toEqual(roles);
});

describe('an adaptive join', () => {
  const joinsOf = (program: Program) =>
    passesOf(program).flatMap((pass) => (pass.kind === 'shuffle' ? (pass.join ?? []) : []));
  const joined = t.semiJoin(u, 'k', 'k');
  const shared = joined.map(same);

  test.each<[string, Program, string]>([
    ['join', t.join(u, 'k', 'k'), 'left other, symmetric'],
    ['semiJoin', joined, 'left other'],
    ['leftJoin', t.leftJoin(u, 'k', 'k'), 'left'],
    ['antiJoin', t.antiJoin(u, 'k', 'k'), 'left'],
    ['lookup', t.lookup(u, 'k', 'k', { m: 'n' }), 'left'],
  ])('filters only a side whose unmatched rows it drops: %s', (_, program, expected) => {
    const shown = joinsOf(program).map(
      (join) => join.filteringSides.join(' ') + (join.isSymmetric ? ', symmetric' : ''),
    );
    expect(shown).toEqual([expected]);
  });

  test.each<[string, Program]>([
    ['fullJoin', t.fullJoin(u, 'k', 'k')],
    ['merge', t.merge(u, 'k', 'k')],
  ])('filters neither side of %s, which keeps the unmatched rows of both', (_, program) => {
    expect(joinsOf(program).flatMap((join) => join.filteringSides)).toEqual([]);
  });

  test.each<[string, Program, (number | undefined)[]]>([
    ['is written', joined.map(same), [1]],
    ['is the left side of a written join', joined.map(same).semiJoin(v, 'k', 'k'), [0.5, 0.5]],
    ['is the other side of a written join', v.semiJoin(joined, 'k', 'k'), [undefined, 1]],
    ['precedes a shuffle', joined.distinct(), [undefined]],
    ['precedes a union', joined.union(v), [undefined]],
    ['has another consumer', outputs({ joined, n: counted(joined) }), [undefined]],
    ['precedes a shared step', outputs({ shared, n: counted(shared) }), [undefined]],
  ])('has a share of the fixed limit only if it decides an order: it %s', (_, program, shares) => {
    expect(joinsOf(program).map(({ fixed }) => fixed?.share)).toEqual(shares);
  });

  test.each<[string, Program, [standIn: boolean, orderingStandIn: boolean]]>([
    ['consumed once', counted(joined), [false, false]],
    ['consumed twice', counted(joined.union(joined)), [true, false]],
    ['written', joined, [true, true]],
  ])('has the stand-ins for rows that are %s', (_, program, expected) => {
    const [join] = joinsOf(program);
    expect([join?.standIn !== null, join?.orderingStandIn !== null]).toEqual(expected);
  });

  test('as a broadcast validates the rows of its steps once, as its shuffle would', () => {
    const [, consumer] = passesOf(joined.map(same).join(v, 'k', 'k', SHUFFLE));
    const steps = branchesOf(consumer!)
      .filter((branch) => !isDefault(branch))
      .map((branch) => branch.steps.map(({ node }) => node.kind));
    expect(steps).toEqual([['broadcastJoin', 'map', 'copy']]);
    const [, counting] = passesOf(counted(joined.map(same)));
    expect(branchesOf(counting!).at(-1)?.steps.at(-1)?.node.kind).toBe('copy');
  });

  test('counts once if the branches of its consumer are planned twice', () => {
    const union = joined.filter(isLarge).union(v);
    const [, ...consumers] = passesOf(outputs({ a: counted(union), b: counted(union) }));
    const isRepeated = consumers.map((pass) =>
      branchesOf(pass)
        .filter((branch) => !isDefault(branch))
        .flatMap(({ source, steps }) => [source, ...steps])
        .map((each) => 'isRepeated' in each && each.isRepeated),
    );
    expect(isRepeated).toEqual([
      [false, false, false],
      [true, true, true],
    ]);
  });

  test.each<[string, Dataset<Row>, string]>([
    ['no step', u, 'none'],
    ['a map', u.map(same), 'one-to-one'],
    ['an updateWhere', u.updateWhere(isLarge, same), 'one-to-one'],
    ['a filter', u.map(same).filter(isLarge), 'any'],
    ['a flatMap', u.flatMap((row) => [row]), 'any'],
    ['a sample', u.sample(0.5, { by: 'k' }), 'any'],
  ])('tells the driver whether the size of a side follows from its input: %s', (_, side, steps) => {
    const [pass] = outlineProgram(
      compileProgram(t.join(side, 'k', 'k'), HOST_WITHOUT_FILES),
    ).passes;
    expect(pass?.join?.trial.inputs.at(-1)?.alternative?.steps).toBe(steps);
  });
});
