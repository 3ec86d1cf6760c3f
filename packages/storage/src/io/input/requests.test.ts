// Counts the requests with which inputs are found and checked, on a remote file system in memory.
import { setImmediate } from 'node:timers/promises';
import { afterEach, expect, test, vi } from 'vitest';
import { contentOf } from '../file-system.ts';
import { MEMORY, MemoryFileSystem } from '../memory.ts';
import { toLocation } from '../native-path.ts';
import { findFiles, InputFinder } from './find-files.ts';
import { assertUnchanged } from './unchanged.ts';

type Before = (request: string) => Promise<void>;

/** `before` delays a request, or makes it fail. */
async function remoteWith(paths: readonly string[], before: Before = () => setImmediate()) {
  const memory = new MemoryFileSystem();
  for (const path of paths) await memory.create(MEMORY + path, contentOf('x'));
  const seen = { requests: [] as string[], rounds: 0, mostAtOnce: 0 };
  let active = 0;
  const record = async (kind: string, location: string): Promise<void> => {
    const request = `${kind} ${location.slice(MEMORY.length)}`;
    seen.requests.push(request);
    if (active++ === 0) seen.rounds++;
    seen.mostAtOnce = Math.max(seen.mostAtOnce, active);
    await before(request).finally(() => active--);
  };
  const files = {
    read: memory.read.bind(memory),
    async status(location: string) {
      await record('status', location);
      return await memory.status(location);
    },
    async list(location: string) {
      await record('list', location);
      const entries = await memory.list(location);
      const described = entries?.map(async ({ name }) => {
        const status = await memory.status(`${location.replace(/\/$/, '')}/${name}`);
        return { name, ...(status && { status }) };
      });
      return described === undefined ? null : await Promise.all(described);
    },
  };
  return { memory, files, seen };
}

const DAYS = Array.from({ length: 64 }, (_, day) => `/t/day=${day + 10}`);
const TABLE = DAYS.map((day) => `${day}/hour=0/part`);

afterEach(() => void vi.useRealTimers());

test.each([
  ['a directory', ['/t']],
  ['a glob of directories', ['/t/day=*']],
  ['a glob of files', ['/t/*/*/part']],
  ['any depth', ['/t/**/part']],
  ['a list of files', TABLE],
])('finds %s in order, with concurrent requests and none twice', async (_, paths) => {
  // The later a day, the sooner its response.
  const { files, seen } = await remoteWith(TABLE, async (request) => {
    const day = Number(/day=(\d+)/.exec(request)?.[1] ?? 0);
    for (let turn = day % 4; turn < 4; turn++) await setImmediate();
  });
  const given = paths.map((path) => MEMORY + path);
  const finder = new InputFinder(files);
  await finder.prefetch(given);
  for (const _pass of [1, 2]) {
    const found = await finder.find(given.join(), { depth: 'all' });
    expect(found.map(({ path }) => path)).toEqual(TABLE);
  }
  expect(new Set(seen.requests).size).toBe(seen.requests.length);
  expect(seen.mostAtOnce).toBe(16);
  expect(seen.rounds).toBeLessThan(20);
});

test('reports the first directory that fails, and not the fastest', async () => {
  const { files } = await remoteWith(TABLE, async (request) => {
    if (request === 'list /t/day=11') await setImmediate();
    if (/^list .*day=1[15]$/.test(request)) throw new Error(request);
  });
  await expect(findFiles(files, toLocation(`${MEMORY}/t`), { depth: 'all' })).rejects.toThrow(
    'day=11',
  );
});

test('lists no skipped partition, and asks about each depth once per search', async () => {
  const { files, seen } = await remoteWith(TABLE);
  const batches: number[] = [];
  const found = await findFiles(files, toLocation(`${MEMORY}/t`), {
    depth: 'partitions',
    skipper: {
      async rejects(directories) {
        batches.push(directories.length);
        return directories.map(({ path }) => !/day=1[01]/.test(path));
      },
      onSkipped() {},
    },
  });
  expect(found.map(({ path }) => path)).toEqual(TABLE.slice(0, 2));
  expect(batches).toEqual([64, 2, 64, 2]);
  expect(seen.requests.filter((request) => request.includes('day='))).toHaveLength(2 * 4);
});

test('looks for a table format above the input only in the first search', async () => {
  const { files, seen } = await remoteWith(['/t/day=1/part']);
  await findFiles(files, toLocation(`${MEMORY}/t/day=1`));
  const probes = seen.requests.filter((request) => request.includes('_delta_log'));
  expect(probes).toContain('status /t/_delta_log');
  expect(probes).toEqual([...new Set(probes)]);
});

test('reports progress only in a long listing, also while one request is pending', async () => {
  vi.useFakeTimers();
  const noticesAfter = async (delayMs: number): Promise<string[]> => {
    const { files } = await remoteWith(['/t/a', '/t/b/c'], async (request) => {
      if (request === 'list /t/b') await new Promise((resolve) => setTimeout(resolve, delayMs));
    });
    const notices: string[] = [];
    const onNotice = (message: string): void => void notices.push(message);
    const finding = findFiles(files, toLocation(`${MEMORY}/t`), { depth: 'all', onNotice });
    await vi.advanceTimersByTimeAsync(2 * delayMs);
    await finding;
    return notices;
  };
  expect(await noticesAfter(4000)).toEqual([]);
  expect(await noticesAfter(11_000)).toEqual(
    ['Listing', 'Listing', 'Listing again', 'Listing again'].map(
      (activity) => `${activity}: 1 file in 1 directory so far`,
    ),
  );
});

test('checks the versions of many files in a directory with one request', async () => {
  const paths = Array.from({ length: 20 }, (_, at) => `/t/${at}`);
  const { memory, files, seen } = await remoteWith([...paths, '/u/only']);
  const found = await findFiles(files, toLocation(`${MEMORY}/t,${MEMORY}/u`));
  seen.requests.length = 0;
  await assertUnchanged(files, found);
  expect(seen.requests).toEqual(['list /t', 'status /u/only']);

  await memory.create(`${MEMORY}/t/7`, contentOf('other'));
  await expect(assertUnchanged(files, found)).rejects.toThrow('/t/7 changed');
  await memory.delete(`${MEMORY}/t/3`);
  await expect(assertUnchanged(files, found)).rejects.toThrow('/t/3 changed');
});
