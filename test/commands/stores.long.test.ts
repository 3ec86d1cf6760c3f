// What every remote store must do, and whether its row in `STORES` is true. The tests connect as a
// command does.
import { fileAt, FileSystems, isSameLocation, STORES, type StoreId } from '@lisping/storage/io';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { variations } from '../support/cases.ts';
import { StubCluster } from '../../packages/hadoop-bridge/test/support/stub-cluster.ts';
import { testCommitter } from '../../packages/storage/test/io/support/committer-contract.ts';
import {
  contentOf,
  hasCode,
  testFileSystem,
} from '../../packages/storage/test/io/support/contract.ts';
import { testLoads } from '../../packages/storage/test/io/support/load-contract.ts';
import { MemoryBucket } from '../../packages/storage/test/s3/support/memory-bucket.ts';
import { connector, fileSystemSettings } from '../../packages/cli/src/api/file-systems.ts';
// `lisping` may be the bundle, whose copy of a client would not see the stubs of `SETUPS`.
import { csv, fromRows, read, run } from '../../packages/cli/src/index.ts';

/**
 * Each function sets up an empty store for one test, and returns two of its origins. If two origins
 * can have the same files, these two must.
 */
const SETUPS: Record<StoreId, () => Promise<[string, string]>> = {
  async hdfs() {
    const { url } = await StubCluster.start();
    vi.stubEnv('LISPING_NAMENODE', url);
    return [url.replace('http:', 'webhdfs:'), 'hdfs://'];
  },
  async s3() {
    MemoryBucket.serveByName();
    for (const name of ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY', 'AWS_REGION'])
      vi.stubEnv(name, 'test');
    // A request that misses the stub stays on this machine.
    vi.stubEnv('AWS_ENDPOINT_URL', 'http://127.0.0.1:1');
    return ['s3://lake', 's3://pond'];
  },
};

const format = csv({ header: true, schema: { id: 'int' } });
const create = fromRows([{ id: 1 }]).write(format);
const copy = read('rows', format).write(format);

const STORE_IDS = Object.keys(STORES) as StoreId[];
/**
 * Commits and loads use the same code in every store, so `npm test` tries them only in the newest.
 */
const WITH_LOADS = variations(STORE_IDS.toReversed());

describe.each(STORE_IDS)('%s', (id) => {
  const store = STORES[id];
  const connect = () => connector(fileSystemSettings({}), () => undefined);
  let origins: [string, string];
  let root: string;
  let files: FileSystems;

  beforeEach(async () => {
    origins = await SETUPS[id]();
    root = `${origins[0]}/t`;
    files = new FileSystems(connect());
  });

  afterEach(async () => {
    await files.close();
    vi.unstubAllEnvs();
  });

  describe('file system', () => testFileSystem((use) => use(files, root)));
  if (WITH_LOADS.includes(id)) {
    describe('committer', () => testCommitter((use) => use(files, root)));
    describe('loads', () => testLoads((use) => use(files, root)));
  }

  test('`canRename` says whether its staging area is atomic', async () => {
    expect((await files.stage(root)).isAtomic).toBe(store.canRename);
  });

  test('`originsMayCoincide` says whether another origin has its files', async () => {
    await files.create(`${root}/a`, contentOf(''));
    const other = `${origins[1]}/t`;
    expect(other).not.toBe(root);
    expect(isSameLocation(root, other)).toBe((await files.status(other)) !== null);
  });

  if (!store.originsMayCoincide) {
    // A run would take such a URL for another table, and could overwrite its own input.
    test('no URL of another origin leads to its files', async () => {
      await files.create(root, contentOf('a'));
      const [scheme, nameAndPath] = root.split('://');
      for (const detour of [`${origins[1]}/..`, `${scheme}://`, `${scheme}://.`]) {
        const url = `${detour}/${nameAndPath}`;
        expect(await files.status(url).catch(() => null), url).toBeNull();
      }
    });
  }

  test('`hasIrrevocableKeys` says whether it has `delegate` without `revoke`', async () => {
    const connection = await connect()(origins[0], null);
    await connection.close?.();
    expect('delegate' in connection && !('revoke' in connection)).toBe(store.hasIrrevocableKeys);
  });

  if (store.checksVersionFirst) {
    test('`checksVersionFirst` means that it yields no byte of another version', async () => {
      await files.create(root, contentOf('old'));
      const file = fileAt(root, (await files.status(root))!);
      await files.create(root, contentOf('new'));
      await expect(files.read(file, { start: 0, length: 3 }).next()).rejects.toEqual(
        hasCode('LISPING_E_INPUT_CHANGED'),
      );
    });
  }

  test('finds what a run has staged, so that a repair can delete it', async () => {
    const area = await files.stage(root);
    await area.add({ name: 'part-00000', content: contentOf('a') });
    expect(await files.findWorkspaces(root)).toHaveLength(1);
  });

  test('a missing input and an existing output exit with 2', async () => {
    await expect(run(copy, { input: root })).rejects.toMatchObject({
      code: 'LISPING_E_INPUT_MISSING',
      exit: 2,
      message: `Input not found: /t in ${store.originsMayCoincide ? store.name : origins[0]}`,
    });
    await run(create, { output: root });
    await expect(run(create, { output: root })).rejects.toMatchObject({
      code: 'LISPING_E_OUTPUT_EXISTS',
      exit: 2,
    });
  });

  test('a run recognizes its own table under another spelling of the scheme', async () => {
    await run(create, { output: root });
    const spellings = [
      root.replace(/^[^:]+/, (scheme) => scheme.toUpperCase()),
      ...store.aliases.map((alias) => root.replace(/^[^:]+/, alias)),
    ];
    // An update refuses a program that does not read its output.
    for (const url of spellings) {
      await run(copy, { input: url, output: root, update: true });
      const { parts } = await run(copy, { input: root, output: url, update: true });
      expect(parts).toMatchObject([{ records: 1 }]);
    }
  });
});
