// The two steps of a load into a Hive table, with faults: the commit of its files, and their
// registration.
import { errorCode, LispingError } from '@lisping/core';
import {
  contentOf,
  MemoryFileSystem,
  type OutputLayout,
  type WriteMode,
} from '@lisping/storage/io';
import { describe, expect, test, vi } from 'vitest';
import { createTree, machine } from '../io/support/committer-contract.ts';
import { treeOf } from '../io/support/contract.ts';
import { SteppedFileSystem, type Perform } from '../io/support/stepped-file-system.ts';
import { HiveOutput, repairHiveTable } from '../../src/tables/index.ts';
import { MemoryMetastore } from './support/memory-metastore.ts';

const NAME = 'table://shop.sales';
const ROOT = '/warehouse/sales';
const RECORD = '_lisping-unregistered-first';
const ALL = { kind: 'replace-all', mayChangeSchema: false } as const;
const LAYOUT: OutputLayout = {
  directory: '',
  partitionBy: [{ name: 'dt', type: 'string' }],
  schema: { format: 'parquet', dialect: 'hive', columns: [['id', 'int32']] },
};
const processes = machine('here', false);
const lostConnection = (): Error => new LispingError('LISPING_E_METASTORE', 'The connection broke');

interface Load {
  readonly mode: WriteMode;
  readonly readsTable: boolean;
  readonly digest?: string | null;
  readonly days: readonly string[];
}

const UPDATE: Load = { mode: { kind: 'update' }, readsTable: true, days: ['b', 'c'] };

class Warehouse {
  readonly store = new MemoryFileSystem();
  readonly metastore: MemoryMetastore;
  /**
   * The number of changes to the files or the metastore after which every request of the client
   * fails.
   */
  changesLeft = Infinity;
  #runs = 0;

  constructor(properties: Record<string, string> = {}) {
    const definition = { columns: { id: 'int' }, partitionBy: { dt: 'string' }, properties };
    this.metastore = new MemoryMetastore(ROOT, definition);
  }

  async addDays(...days: string[]): Promise<this> {
    for (const day of days) {
      await createTree(this.store, ROOT, { [`dt=${day}/part-00000`]: 'old' });
      this.metastore.addPartition([day]);
    }
    return this;
  }

  /** Writes a file for each day. Its text is the number of this run. */
  async load({ mode, readsTable, digest = 'first', days }: Load): Promise<unknown> {
    const text = `run ${++this.#runs}`;
    const files = new SteppedFileSystem(
      text,
      { store: this.store, hasRename: true },
      this.#perform,
    );
    const options = {
      mode,
      metastore: this.#connect(),
      layouts: [LAYOUT],
      processes,
      allowShrink: true,
    };
    const output = await HiveOutput.open(files, NAME, options);
    const { committer, completeEarlierRun } = await output.plan({ readsTable, digest });
    if (completeEarlierRun !== undefined) return (await completeEarlierRun()).metastore;
    await committer.setupJob();
    await committer.commitTask(
      days.map((day) => ({ name: `dt=${day}/part-00000`, content: contentOf(text) })),
    );
    await committer.commitJob();
    return committer.metastore;
  }

  /** Commits the files of `UPDATE`, and fails to register them. */
  async interruptUpdate(digest: string | null = 'first'): Promise<void> {
    vi.spyOn(this.metastore, 'registerPartitions').mockRejectedValueOnce(lostConnection());
    await expect(this.load({ ...UPDATE, digest })).rejects.toThrow('committed, but not registered');
  }

  repair(): ReturnType<typeof repairHiveTable> {
    return repairHiveTable(this.store, this.metastore, NAME, { processes });
  }

  get names(): string[] {
    return [...this.metastore.partitions.keys()].sort();
  }

  readonly #perform: Perform = async ({ isChange }, effect) => {
    if (isChange) this.changesLeft--;
    if (this.changesLeft < 0) throw lostConnection();
    return await effect();
  };

  #connect(): MemoryMetastore {
    const { metastore } = this;
    const change = { label: 'change the metastore', isChange: true, mayRepeat: true };
    const changes: Partial<MemoryMetastore> = {
      registerPartitions: (...args) =>
        this.#perform(change, () => metastore.registerPartitions(...args)),
      dropPartitions: (...args) => this.#perform(change, () => metastore.dropPartitions(...args)),
    };
    return Object.assign(Object.create(metastore) as MemoryMetastore, changes);
  }
}

test.each<[string, Load, old: string[], isRepeatable: boolean]>([
  ['an update', UPDATE, ['a', 'b'], false],
  ['a first load', { ...UPDATE, mode: { kind: 'create' }, readsTable: false }, [], false],
  ['a replacement', { ...UPDATE, mode: ALL, readsTable: false }, ['a', 'b'], true],
])(
  'the same command completes %s that has died at any step',
  async (_, load, old, isRepeatable) => {
    for (let changes = 0; ; changes++) {
      const warehouse = await new Warehouse().addDays(...old);
      warehouse.changesLeft = changes;
      const hasEnded = await warehouse.load(load).then(
        () => true,
        () => false,
      );
      warehouse.changesLeft = Infinity;
      const left = await treeOf(warehouse.store, ROOT);
      const isCommitted =
        Object.keys(left).some((path) => path.endsWith('/committed')) ||
        (left['dt=c/part-00000'] !== undefined && !('_lisping.intent' in left));
      if (!hasEnded) await warehouse.load(load);
      await warehouse.repair();
      // A run that needs an empty table, or reads its table, must take effect only once.
      const text = hasEnded || (isCommitted && !isRepeatable) ? 'run 1' : 'run 2';
      const tree = Object.entries(await treeOf(warehouse.store, ROOT));
      expect(Object.fromEntries(tree.filter(([path]) => !path.startsWith('_lisping.')))).toEqual({
        _SUCCESS: '',
        'dt=b/part-00000': text,
        'dt=c/part-00000': text,
      });
      expect(warehouse.names).toEqual(['dt=b', 'dt=c']);
      if (hasEnded) return;
    }
  },
);

describe('the record of an unregistered commit', () => {
  async function interrupt(): Promise<Warehouse> {
    const warehouse = await new Warehouse().addDays('a', 'b');
    await warehouse.interruptUpdate();
    return warehouse;
  }

  test('lets the same command register and drop the partitions, and is then deleted', async () => {
    const warehouse = await interrupt();
    expect(await warehouse.load(UPDATE)).toEqual({
      registered: 1,
      updated: 1,
      dropped: 1,
      isOfEarlierRun: true,
    });
    expect(warehouse.names).toEqual(['dt=b', 'dt=c']);
    expect(await warehouse.store.status(`${ROOT}/${RECORD}`)).toBeNull();
  });

  test.each([
    ['first', 'second'],
    [null, null],
  ])('with the digest %s blocks an update with the digest %s', async (first, digest) => {
    const warehouse = await new Warehouse().addDays('a');
    await warehouse.interruptUpdate(first);
    await expect(warehouse.load({ ...UPDATE, digest })).rejects.toThrow('has not registered them');
    expect(await warehouse.repair()).toMatchObject({ recovery: 'completed' });
    expect(await warehouse.repair()).toMatchObject({ recovery: 'nothing' });
  });

  test('does not register a removed directory, or drop one that was filled again', async () => {
    const warehouse = await interrupt();
    const mode = { kind: 'replace-named', partitions: ['dt=a', 'dt=c'] } as const;
    await warehouse.load({ mode, readsTable: false, days: ['a'] });
    await warehouse.repair();
    expect(warehouse.names).toEqual(['dt=a', 'dt=b']);
  });

  test('is not acted on if it is cut at any length, or if any one member is invalid', async () => {
    const warehouse = await interrupt();
    const text = (await treeOf(warehouse.store, ROOT))[RECORD] ?? expect.unreachable();
    const damaged = [
      ...Array.from({ length: text.length }, (_, length) => text.slice(0, length)),
      ...Array.from(text.matchAll(/"[^"]+"/g), ({ index, 0: { length } }) =>
        [text.slice(0, index), '"../a"', text.slice(index + length)].join(''),
      ),
    ];
    for (const each of damaged) {
      await createTree(warehouse.store, ROOT, { [RECORD]: each });
      expect(await warehouse.repair().catch(errorCode), each).toBe('LISPING_E_TABLE_INCOMPLETE');
    }
    expect(warehouse.names).toEqual(['dt=a', 'dt=b']);
  });
});

test('a load drops the second name of a directory, which would repeat its rows', async () => {
  const warehouse = await new Warehouse().addDays('a');
  const { metastore } = warehouse;
  metastore.partitions.set('dt=%61', metastore.partitions.get('dt=a') ?? expect.unreachable());
  const load = { mode: ALL, readsTable: false, days: ['a'] };
  expect(await warehouse.load(load)).toMatchObject({ updated: 1, dropped: 1 });
});

test.each([
  ['numRows', true],
  ['COLUMN_STATS_ACCURATE', true],
  ['spark.sql.statistics.totalSize', true],
  ['numRowsLimit', false],
])(
  'a load clears the totals of a partitioned table with the property %s: %s',
  async (key, clears) => {
    const warehouse = new Warehouse({ [key]: '1' });
    await warehouse.load(UPDATE);
    expect(warehouse.metastore.calls.includes('clearStatistics')).toBe(clears);
  },
);
