// A join whose rows reach an output without another shuffle. Its strategy shows in the output, so
// it must be the same on every engine (ADR 66).
import { csv } from '@lisping/core/formats';
import { expect, test } from 'vitest';
import { read } from '../../src/dataset/index.ts';
import { runInMemory } from './support/run-in-memory.ts';

const table = (name: string) => read(name, csv({ schema: { k: 'int', n: 'int' }, header: true }));
const [a, b, c] = [table('a'), table('b'), table('c')];

/** Returns files with these numbers of rows, in which both columns descend. */
function files(...counts: number[]): string[] {
  return counts.map((count, file) => {
    const numbers = Array.from({ length: count }, (_, at) => 1000 - 100 * file - at);
    return `k,n\n${numbers.map((n) => `${n % 7},${n}\n`).join('')}`;
  });
}

/** About 20 rows fit. */
const LIMIT = { optimize: true, fixedTableBytes: 4000 };
const FEW = files(4, 4);
const MANY = files(60);

const ENGINES = [
  { taskMemoryBytes: 1e6, parallelism: 3 },
  { taskMemoryBytes: 1, memoryBytes: 1 },
  { taskMemoryBytes: 1e6, hasCounters: false },
];

/**
 * Runs a program on several engines, which must write the same parts. Describes the passes on the
 * first.
 */
async function passesOf(
  program: unknown,
  inputs: Record<string, string[]>,
  sizes: { readonly parts?: number; readonly splitBytes?: number } = {},
): Promise<string[]> {
  const run = (engine: object) => runInMemory(program, inputs, { ...LIMIT, ...sizes, ...engine });
  const runs = await Promise.all(ENGINES.map(run));
  const rowsOf = (parts: object): string[] => Object.values(parts).join('').split('\n').sort();
  const plain = await runInMemory(program, inputs);
  for (const { parts } of runs) {
    expect(parts).toEqual(runs[0]?.parts);
    expect(rowsOf(parts)).toEqual(rowsOf(plain.parts));
  }
  return (runs[0]?.summary.passes ?? []).map(({ trial, role, counters }) => {
    if (role === 'filter') return role;
    return trial ?? ('lisping.reduce_input_records' in counters ? 'shuffle' : 'map');
  });
}

test.each([
  ['join', MANY, FEW, ['collected', 'map']],
  ['join', FEW, MANY, ['abandoned', 'collected', 'map']],
  ['join', MANY, MANY, ['abandoned', 'abandoned', 'shuffle']],
  ['join', MANY, files(0), ['abandoned', 'abandoned', 'collected', 'filter', 'shuffle']],
  ['join', files(30), files(90), ['abandoned', 'abandoned', 'collected', 'filter', 'shuffle']],
  ['leftJoin', MANY, FEW, ['collected', 'map']],
  ['leftJoin', FEW, MANY, ['abandoned', 'collected', 'filter', 'shuffle']],
  ['antiJoin', MANY, files(4), ['collected', 'map']],
] as const)('%s has at most one shuffle: case %#', async (method, left, other, expected) => {
  const joined = a[method as 'join'](b, 'k', 'k');
  expect(await passesOf(joined, { a: left, b: other })).toEqual(expected);
});

test('a large CSV file that only a scan can split needs no ordering shuffle', async () => {
  const passes = await passesOf(a.join(b, 'k', 'k'), { a: MANY, b: FEW }, { splitBytes: 100 });
  expect(passes).toEqual(['collected', 'map']);
});

test('a broadcast gives the bytes of `broadcast: true`', async () => {
  const run = (options: { broadcast?: boolean }) =>
    runInMemory(a.join(b, 'k', 'k', options), { a: MANY, b: FEW }, LIMIT);
  expect((await run({})).parts).toEqual((await run({ broadcast: true })).parts);
});

test.each([4096, 2 ** 27])(
  'the limit applies to all tasks of %i bytes together',
  async (splitBytes) => {
    const joined = a.join(b, 'k', 'k');
    const skewed = files(15, ...Array.from({ length: 15 }, () => 0));
    expect(await passesOf(joined, { a: MANY, b: skewed }, { splitBytes })).toContain('map');
    const even = files(...Array.from({ length: 8 }, () => 4));
    expect(await passesOf(joined, { a: MANY, b: even }, { splitBytes })).toContain('shuffle');
  },
);

test('matches have a fixed order if an earlier pass has written the small side', async () => {
  const joined = a.join(b.distinct(), 'k', 'k');
  expect(await passesOf(joined, { a: MANY, b: files(16) })).toEqual([
    'shuffle',
    'collected',
    'map',
  ]);
});

test('rows that an earlier pass has written get an ordering shuffle', async () => {
  const joined = a.distinct().join(b, 'k', 'k');
  expect(await passesOf(joined, { a: MANY, b: FEW })).toEqual(['shuffle', 'collected', 'shuffle']);
});

test('`parts` adds a shuffle to a broadcast', async () => {
  const joined = a.join(b, 'k', 'k');
  expect(await passesOf(joined, { a: MANY, b: FEW }, { parts: 3 })).toEqual([
    'collected',
    'shuffle',
  ]);
});

test('the joins of a chain share the limit, and beyond it only the last needs a fixed strategy', async () => {
  const joined = a.join(b, 'k', 'k').join(c, ([{ k }]) => k, 'k');
  expect(await passesOf(joined, { a: MANY, b: FEW, c: FEW })).toEqual([
    'collected',
    'collected',
    'map',
  ]);
  expect(await passesOf(joined, { a: MANY, b: files(15), c: FEW })).toEqual([
    'abandoned',
    'abandoned',
    'collected',
    'collected',
    'shuffle',
  ]);
});

test('rows of a join whose strategy depends on the engine get an ordering shuffle', async () => {
  const joined = c.join(a.semiJoin(b, 'k', 'k'), 'k', 'k');
  const passes = await passesOf(joined, { a: MANY, b: FEW, c: FEW });
  expect(passes.slice(-2)).toEqual(['collected', 'shuffle']);
});
