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
