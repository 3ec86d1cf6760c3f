// The pure rules of a load: which flags go together, what each mode may replace, and which
// partitions a name covers.
import { describe, expect, test } from 'vitest';
import { parseWriteMode, type OverwriteOptions } from './flags.ts';
import {
  assertMayChange,
  isLoad,
  keepsPartitions,
  mayChangeSchema,
  scopeOf,
  type WriteMode,
} from './modes.ts';
import { NamedPartitions, otherPartitionError, type Partitioning } from './named-partitions.ts';
import { countChanges } from './partition-changes.ts';
import { stalePartitionWarnings, type MemberPartitions } from './stale-partitions.ts';

const ALL = { overwritePartitions: 'all' } as const;
const WRITTEN = { overwritePartitions: 'written' } as const;

describe('the flags', () => {
  /** Returns the kinds of existing output that a mode may change. */
  function listChangeable(mode: WriteMode): string {
    const mayChange = (partitionForm: string | null): boolean => {
      try {
        assertMayChange(mode, { subject: 'The table', partitionForm });
        return true;
      } catch (error) {
        expect(error).toMatchObject({ code: 'LISPING_E_OUTPUT_EXISTS' });
        return false;
      }
    };
    return [mayChange(null) && 'flat', mayChange('day=VALUE') && 'partitioned']
      .filter(Boolean)
      .join();
  }

  // prettier-ignore
  test.each<[OverwriteOptions, WriteMode, scope: string, isLoad: boolean, changeable: string]>([
    [{}, { kind: 'create' }, 'nothing', false, ''],
    [{ overwrite: false, update: false, overwriteSchema: false }, { kind: 'create' }, 'nothing', false, ''],
    [{ append: 'a', overwrite: false }, { kind: 'append', name: 'a' }, 'nothing', false, 'flat,partitioned'],
    [{ overwrite: true }, { kind: 'replace-unpartitioned' }, 'everything', false, 'flat'],
    [{ ...WRITTEN, overwrite: true }, { kind: 'replace-written' }, 'partitions', true, 'flat,partitioned'],
    [{ overwritePartitions: ['a=1'] }, { kind: 'replace-named', partitions: ['a=1'] }, 'partitions', true, 'flat,partitioned'],
    [{ overwritePartitions: ['written', 'all/'] }, { kind: 'replace-written', members: ['all'] }, 'partitions', true, 'flat,partitioned'],
    [ALL, { kind: 'replace-all', mayChangeSchema: false }, 'everything', true, 'flat,partitioned'],
    [{ ...ALL, overwriteSchema: true }, { kind: 'replace-all', mayChangeSchema: true }, 'everything', true, 'flat,partitioned'],
    [{ update: true, overwrite: false }, { kind: 'update' }, 'everything', true, 'flat,partitioned'],
  ])('%j give the mode %j', (flags, mode, scope, loads, changeable) => {
    expect(parseWriteMode(flags, 'out')).toEqual(mode);
    expect([scopeOf(mode), isLoad(mode), listChangeable(mode)]).toEqual([scope, loads, changeable]);
    expect(keepsPartitions(mode)).toBe(scope === 'partitions');
    expect(mayChangeSchema(mode)).toBe(flags.overwriteSchema === true);
  });

  test.each<[OverwriteOptions, output: string, message: string]>([
    [{ update: true, append: 'a' }, 'out', '--update with --append'],
    [{ update: true, overwrite: true }, 'out', '--update with --overwrite'],
    [{ update: true, ...ALL }, 'out', '--update with --overwrite-partitions'],
    [{ update: true, overwriteSchema: true }, 'out', '--update with --overwrite-schema'],
    [{ append: 'a', overwrite: true }, 'out', '--append with --overwrite'],
    [{ append: 'a', ...WRITTEN }, 'out', '--append with --overwrite-partitions'],
    [{ overwriteSchema: true }, 'out', 'requires --overwrite-partitions all'],
    [{ overwriteSchema: true, ...WRITTEN }, 'out', 'requires --overwrite-partitions all'],
    [{ overwritePartitions: ['written', 'a=1'] }, 'out', 'written with a partition'],
    [{ overwritePartitions: ['all', 'bad'] }, 'out', 'all with another value'],
    [{ delta: true }, 'table://a.b', 'a table in a catalog'],
    [ALL, '-', 'requires an output directory'],
    [{ update: true }, '-', '--update requires an output table'],
    [{ delta: true }, '-', '--delta requires an output table'],
    [{ append: 'a' }, '-', '--append requires an output table'],
  ])('%j are refused for the output %s', (flags, output, message) => {
    expect(() => parseWriteMode(flags, output)).toThrow(message);
  });
});

describe('named partitions', () => {
  const byMonth = (directory: string): Partitioning => ({
    directory,
    levels: ['y', 'm'].map((name) => ({
      name,
      type: 'int',
      normalize: (text) => `${Number(text)}`,
    })),
  });
  const outputs = [byMonth('a'), byMonth('ab'), { directory: 'flat', levels: [] }];
  const named = new NamedPartitions(
    ['a/y=1/m=02', 'a/y=3/', 'a/y=__HIVE_DEFAULT_PARTITION__'],
    outputs,
  );

  test.each([
    ['a/y=1/m=2/part', 'a/y=1/m=2'],
    ['a/y=01/m=002/part', 'a/y=01/m=002'],
    ['a/y=3/m=9/part', 'a/y=3'],
    ['a/y=__HIVE_DEFAULT_PARTITION__/m=1/part', 'a/y=__HIVE_DEFAULT_PARTITION__'],
    // Each of these differs from a name in one part.
    ['ab/y=1/m=2/part', undefined],
    ['a/y=2/m=2/part', undefined],
    ['a/y=1/m=3/part', undefined],
    ['a/y=1/m=21/part', undefined],
    ['a/y=30/m=9/part', undefined],
    ['a/y=0/m=1/part', undefined],
  ])('%s lies in %s', (path, partition) => {
    expect(named.find(path)).toBe(partition);
    expect(named.excludes(path)).toBe(partition === undefined);
  });

  test('include the values of a named partition, and of those below it', () => {
    const values = [['1', '2'], ['3', '9'], [null, '1'], ['1', '3'], ['2', '1'], ['1', null], []];
    expect(values.filter((each) => named.includes(each))).toEqual(values.slice(0, 3));
  });

  test('report the first file of each other partition, and no file of a member without partitions', () => {
    const paths = ['a/y=2/m=1/1', 'flat/0', 'a/y=2/m=1/0', 'a/y=3/m=1/0', 'a/y=1/m=1/0'];
    const others = named.findOthers(paths.map((path) => ({ path, size: 1 })));
    expect(others.map(({ path }) => path)).toEqual(['a/y=1/m=1/0', 'a/y=2/m=1/0']);
    expect(otherPartitionError(others, undefined).message).toMatch(/a\/y=1\/m=1, .* 1 more such/);
  });
});

function partitionedBy(directory: string, ...names: string[]): Partitioning {
  return { directory, levels: names.map((name) => ({ name, type: 'string', normalize: String })) };
}

describe('a range', () => {
  const name = (text: string, ...existing: string[]) =>
    new NamedPartitions([text], [partitionedBy('t', 'a', 'b')], () =>
      existing.map((path) => path.split('/')),
    );

  test.each([
    ['t/a=2..10', 't/a=2/b=x', 't/a=2'],
    ['t/a=2..10', 't/a=010/b=x', 't/a=010'],
    ['t/a=2..10', 't/a=100/b=x', undefined],
    ['t/a=-2..0', 't/a=-1/b=x', 't/a=-1'],
    ['t/a=-2..0', 't/a=__HIVE_DEFAULT_PARTITION__/b=x', undefined],
    ['t/a=2026-02-27..2026-03-01', 't/a=2026-02-28/b=x', 't/a=2026-02-28'],
    ['t/a=2026-02-27..2026-03-01', 't/a=2026-03-02/b=x', undefined],
    ['t/a=x/b=1..2', 't/a=x/b=2', 't/a=x/b=2'],
    ['t/a=x/b=1..2', 't/a=y/b=2', undefined],
    ['t/a=1..2/b=x', 't/a=1/b=y', undefined],
    ['t/a=1%2E%2E3', 't/a=1..3/b=x', 't/a=1..3'],
    ['t/a=x..z', 't/a=y/b=x', undefined],
  ])('%s has %s in %s', (range, path, partition) => {
    expect(name(range).find(`${path}/part`)).toBe(partition);
  });

  test('yields to a partition of its name, and must compare with the others', () => {
    const named = name('t/a=10..19', '10..19/x', '15/x');
    expect([named.includes(['10..19']), named.includes(['15'])]).toEqual([true, false]);
    expect(() => name('t/a=10..19', 'none/x')).toThrow('the existing partition a=none');
    expect(name('t/a=1/b=1..2', '2/none').includes(['1', '2'])).toBe(true);
  });

  test.each([
    ['3..1', 'ends before it starts'],
    ['1..', 'must be two days'],
    ['1..2026-03-01', 'must be two days'],
    ['2026-02-01..2026-02-30', 'must be two days'],
  ])('%s is refused', (range, message) => {
    expect(() => name(`t/a=${range}`)).toThrow(message);
  });
});

describe('stale partitions', () => {
  /** The lists have words such as `de/1`, for the partition `country=de/day=1`. */
  function member(
    name: string,
    existing: string,
    written: string,
    inputs = ['feed'],
  ): MemberPartitions {
    const parse = (list: string) => (list.match(/\S+/g) ?? []).map((path) => path.split('/'));
    const columns = existing.includes('/') ? ['country', 'day'] : ['day'];
    return {
      ...partitionedBy(name, ...columns),
      inputs,
      existing: parse(existing),
      written: parse(written),
    };
  }
  const namesInHint = (...members: MemberPartitions[]) =>
    stalePartitionWarnings(members)[0]?.hint.match(/\w+\/[^\s`]+/g);

  test('the hint names ranges that spare each kept partition', () => {
    expect(namesInHint(member('bad', '2 3', ''), member('good', '1 3 9', '1 2 9 10'))).toEqual([
      'bad/day=2',
      'good/day=1..2',
      'good/day=9..10',
    ]);
    expect(
      namesInHint(member('bad', 'de/1 de/2', 'de/3'), member('good', 'de/1 fr/1', 'de/2 fr/1')),
    ).toEqual(['bad/country=de/day=2..3', 'good/country=de/day=2', 'good/country=fr']);
  });

  test('siblings have their rows from the same inputs, and are compared by their common columns', () => {
    const good = member('good', '1', '1', ['feed', 'shops']);
    expect(namesInHint(member('bad', '1', ''), good)).toBeDefined();
    expect(namesInHint(member('refunds', '1', '', ['refunds', 'shops']), good)).toBeUndefined();
    expect(namesInHint(member('bad', 'de/1', ''), good)).toBeDefined();
    expect(namesInHint(member('bad', 'de/1', 'fr/1'), good)).toBeUndefined();
  });
});

test('partitions are counted by their keys, with the sizes of all their files', () => {
  const file = (key: string, size: number, directory = key) => ({ key, directory, size });
  const removed = [file('c', 1, 'C'), file('c', 2, 'C'), file('x', 1), file('y', 1), file('a', 4)];
  const added = [file('c', 10), file('a', 5), file('c', 20), file('z', 1), file('z', 1)];
  const member = { directory: 'b', bytesBefore: 7, bytesAfter: 0 };
  expect(countChanges(removed, added, 5, [member])).toEqual({
    added: 1,
    replaced: 2,
    removed: 2,
    kept: 5,
    replacedDirectories: [
      { directory: 'a', bytesBefore: 4, bytesAfter: 5 },
      member,
      { directory: 'c', bytesBefore: 3, bytesAfter: 30 },
    ],
  });
});
