// Tests how the driver binds paths to the inputs of a program, lists them and warns of them, on
// files in memory.
import { createAnalyzer } from '@lisping/runtime/bundle/analysis';
import { compileProgram, counterOf, type PartitionVerdict } from '@lisping/core';
import { fromRows, type Dataset } from '@lisping/core/dataset';
import {
  countPartitions,
  programOf,
  ReadCache,
  resolveInputs,
  resolveSettings,
  withFiltersOfTasks,
  type Program,
} from '@lisping/runtime/driver';
import {
  FileSystems,
  localFileSystem,
  readAll,
  toLocation,
  type FileRef,
} from '@lisping/storage/io';
import { describe, expect, test } from 'vitest';
import { sampleHeaders, warningsWithHeaders } from '../../src/driver/inputs/headers.ts';
import type { InputRequest } from '../../src/driver/inputs/input-request.ts';
import { inputFilesOf } from '../../src/driver/inputs/inputs.ts';
import { InputJudge } from '../../src/driver/inputs/skipped-partitions.ts';
import { dryRun, HOST_WITHOUT_FILES, table } from './support/dry-run.ts';

const ROOT = 'lisping-memory:///';
const [t, u] = [table('t'), table('u')];

interface Options extends Partial<Omit<InputRequest, 'inputs'>> {
  /** The inputs that the job file declares, whether or not it uses them. */
  readonly declared?: readonly string[];
}

/** Creates `paths`, and resolves the `inputs`, in which `~` stands for their directory. */
async function resolve(
  rows: Dataset<unknown>,
  paths: readonly string[],
  inputs: readonly string[],
  { declared = [], ...request }: Options = {},
) {
  const fileSystems = new FileSystems(localFileSystem);
  for (const path of paths) {
    await fileSystems.create(ROOT + path, async function* () {
      yield Buffer.from('{}\n');
    });
  }
  const compiled = compileProgram(rows, { ...HOST_WITHOUT_FILES, analyzer: createAnalyzer() });
  const program = programOf(compiled, fileSystems);
  const resolved = await resolveInputs(
    { ...program, facts: { ...program.facts, declaredInputs: declared } },
    {
      command: 'run',
      settings: resolveSettings(),
      inputs: inputs.map((input) => toLocation(input.replaceAll('~', ROOT))),
      ...request,
    },
    fileSystems,
  );
  const found = [...resolved.files].map(([name, files]) => [name, files.map(pathOf).join(' ')]);
  const warnings = resolved.warnings?.map(({ code }) => code);
  return { resolved, program, files: Object.fromEntries(found) as unknown, warnings };
}

const pathOf = ({ location }: FileRef): string => location.slice(ROOT.length);

describe('binding', () => {
  const both = t.union(u);
  const PATHS = ['d/t.json', 'd/u/1', 'd/tt', 'e/t', 'twice/t.a', 'twice/t.b'];

  // prettier-ignore
  test.each<[string, Dataset<unknown>, string[], object, Options?]>([
    ['by name', both, ['u=~e', 't=~d/u'], { t: 'd/u/1', u: 'e/t' }],
    ['several paths, in order', t, ['t=~e', '~d/u'], { t: 'e/t d/u/1' }],
    ['the entries of a directory', both, ['~d'], { t: 'd/t.json', u: 'd/u/1' }],
    ['the entries of several directories', both, ['~d', '~e'], { t: 'd/t.json e/t', u: 'd/u/1' }],
    ['a name before a directory', both, ['~d', 't=~e'], { t: 'e/t', u: 'd/u/1' }],
    ['nothing to an unused input', t, ['u=~d', '~e'], { t: 'e/t' }, { declared: ['t', 'u'] }],
    ['an entry, if the directory has an unused input', t, ['~d'], { t: 'd/t.json' }, { declared: ['t', 'u'] }],
  ])('binds %s', async (_, rows, inputs, expected, options = {}) => {
    expect((await resolve(rows, PATHS, inputs, options)).files).toEqual(expected);
  });

  test.each<[string, Dataset<unknown>, string[]]>([
    ['Unknown input "v"', t, ['v=~e']],
    ['The input "u" is not bound', both, ['~e']],
    ['could be the input "t"', both, ['~twice', 'u=~e']],
    ['the program has no read()', fromRows([1]), ['~e']],
  ])('fails with: %s', async (message, rows, inputs) => {
    await expect(resolve(rows, PATHS, inputs)).rejects.toThrow(message);
  });
});

test.each<[string, string[], string[], string[]]>([
  ['a file with its name, and another', ['d/t.json', 'd/x'], ['~d'], ['LISPING_W_MIXED_INPUT']],
  ['the same, bound by name', ['d/t.json', 'd/x'], ['t=~d'], []],
  ['only the file with its name', ['d/t.json'], ['~d'], []],
  ['several files with its name', ['d/t.json', 'd/t2.json', 'd/x'], ['~d'], []],
  ['a file that starts with its name', ['d/t2.json', 'd/x'], ['~d'], []],
])('the only input warns only if it may be too wide: %s', async (_, paths, inputs, expected) => {
  const { warnings } = await resolve(t, paths, inputs);
  expect(warnings).toEqual(expected);
});

test.each<[string[], string | undefined]>([
  [['d/t.json', 'd/x'], 'd/t.json'],
  [['d/t.json', 'd/t_old.json'], 'd/t.json'],
  [['d/t-1.json', 'd/x'], 'd/t-1.json'],
  [['d/t-1.json', 'd/t-2.json', 'd/x'], 'd/t*'],
  [['d/t/1', 'd/t/2', 'd/x/1'], 'd/t'],
  [['d/t-1.json', 'd/t-2.json'], undefined],
  [['d/x', 'd/y'], undefined],
])('if the only input fails on %j, the hint selects %s', async (paths, expected) => {
  const settings = resolveSettings({ recursive: true });
  const { resolved } = await resolve(t, paths, ['~d'], { settings });
  expect(resolved.mixed?.selection.split('/d/').at(-1)).toBe(expected?.slice('d/'.length));
});

describe('partitions', () => {
  const PATHS = ['d/k=1/a', 'd/k=1/b', 'd/k=2/a', 'd/k=3/a'];
  const first = t.filter((row) => row.k === 1);

  test('that the filters reject are skipped, but the committer can still list them', async () => {
    const { resolved, files } = await resolve(first, PATHS, ['~d']);
    expect(files).toEqual({ t: 'd/k=1/a d/k=1/b' });
    expect(countPartitions('t', resolved.files.get('t')!, resolved.skipped)).toMatchObject({
      read: 1,
      skipped: 2,
    });
    expect(resolved.asRunInput?.skipped).toHaveLength(2);
    expect((await resolved.asRunInput!.findAgain('all')).map(pathOf)).toEqual(PATHS);
  });

  test('are skipped only for the input that has the filter', async () => {
    const { files } = await resolve(first.union(u), PATHS, ['t=~d', 'u=~d']);
    expect(files).toEqual({ t: 'd/k=1/a d/k=1/b', u: PATHS.join(' ') });
  });

  test('are not skipped if the tasks have another time zone', async () => {
    const { program } = await resolve(first, PATHS, ['~d']);
    const skipsIn = (TZ: string): boolean =>
      withFiltersOfTasks(program, resolveSettings({ env: { TZ } })).filterPartitions !== undefined;
    expect([skipsIn('UTC'), skipsIn('Asia/Tokyo')]).toEqual([true, false]);
  });

  test('are kept for the deepest reason, and for an undecided filter before one that accepts', async () => {
    const accepts = { cause: 'accepts', site: '' } as const;
    const throws = { cause: 'throws', site: '' } as const;
    const levels: PartitionVerdict[][] = [[accepts, throws], ['skip', accepts], ['skip']];
    const filterPartitions = async () => ({ verdicts: levels.shift()!, parametersRead: [] });
    const judge = new InputJudge({ input: 't', comparedColumns: [], filterPartitions });
    expect([await judge.rejects([]), judge.obstacle]).toEqual([[false, false], throws]);
    expect([await judge.rejects([]), judge.obstacle]).toEqual([[true, false], accepts]);
    expect([await judge.rejects([]), judge.obstacle]).toEqual([[true], accepts]);
  });
});

test('only the read that an update rewrites is limited to the changed files', async () => {
  const { resolved } = await resolve(t, ['d/a', 'd/b'], ['~d']);
  const changedFiles = { includes: (file: FileRef) => pathOf(file) === 'd/b' };
  const pathsWith = (onlyChanged: boolean): string[] =>
    inputFilesOf({ input: 't', onlyChanged }, { inputs: resolved, output: { changedFiles } }).map(
      pathOf,
    );
  expect([pathsWith(true), pathsWith(false)]).toEqual([['d/b'], ['d/a', 'd/b']]);
});

describe('headers', () => {
  const headerOf = (names: string, input = 0) => ({
    file: { path: names, location: '', size: 1, version: '', input },
    names: names.split(' '),
  });
  const OF_A_JOIN = { [counterOf('tasksReadingFileName')]: 1 };

  test.each([
    ['in another order', [headerOf('a b'), headerOf('b a')], {}, false],
    ['with one column more', [headerOf('a'), headerOf('a b')], {}, true],
    ['with one column less', [headerOf('a b'), headerOf('a')], {}, true],
    ['of different inputs', [headerOf('a'), headerOf('b', 1)], {}, false],
    ['that share most columns, in a join', [headerOf('a b c'), headerOf('a B d')], OF_A_JOIN, true],
    ['that share half, in a join', [headerOf('a b'), headerOf('a c')], OF_A_JOIN, false],
  ])(
    '%s give a warning only if they are of one table and differ',
    (_, headers, counters, warns) => {
      expect(warningsWithHeaders(counters, headers)).toHaveLength(warns ? 1 : 0);
    },
  );

  test.each([
    [1, 0],
    [2, 2],
    [256, 256],
    [258, 130],
  ])('of %d files, %d are read, with the last', async (count, expected) => {
    const { program, plans } = await dryRun(t, { t: Array<number>(count).fill(1) });
    const readHeaders: Program['readHeaders'] = async ({ files }) =>
      files.map((file) => ({ file, names: [] }));
    const headers = await sampleHeaders({ ...program, readHeaders }, plans[0]!);
    expect(headers).toHaveLength(expected);
    expect(headers.at(-1)?.file).toBe(count > 1 ? plans[0]?.files.at(-1) : undefined);
  });
});

describe('the cache of footers', () => {
  const FILE = { path: 'a', location: 's3://bucket/a', size: 9, version: '1' };
  const RANGE = { start: 0, length: 1 };

  test.each([
    ['the same range', FILE, RANGE, 1],
    ['another file', { ...FILE, location: 's3://bucket/b' }, RANGE, 2],
    ['another version', { ...FILE, version: '2' }, RANGE, 2],
    ['another start', FILE, { ...RANGE, start: 1 }, 2],
    ['another length', FILE, { ...RANGE, length: 2 }, 2],
    ['a local file', { ...FILE, location: '/a' }, RANGE, 3],
  ])('answers only what it has read of a remote file: %s', async (_, file, range, expected) => {
    let requests = 0;
    const cache = new ReadCache({
      async *read(_file, { length }) {
        requests++;
        yield new Uint8Array(length);
      },
    });
    await readAll(cache, FILE, RANGE);
    await readAll(cache, file, range);
    await readAll(cache, file, range);
    expect(requests).toBe(expected);
  });
});
