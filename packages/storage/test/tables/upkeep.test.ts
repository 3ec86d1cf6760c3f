// Runs random histories of loads, deletes, compactions, restores and vacuums on each format, with
// crashes and a moving clock. After each step, every version that no vacuum was allowed to expire
// must still have its rows.
import { directoryStaging, MemoryFileSystem, type FileSystem } from '@lisping/storage/io';
import { caseCount } from '@lisping/test-support/cases';
import * as fc from 'fast-check';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { deltaStore } from '../../src/tables/delta/store.ts';
import { icebergStore } from '../../src/tables/iceberg/store.ts';
import {
  compact,
  restore,
  TableOutput,
  vacuum,
  type TableCommitter,
} from '../../src/tables/index.ts';
import type { DataFile, LakeKind, TableStore } from '../../src/tables/lake-table.ts';
import { listTable } from '../../src/tables/upkeep/listing.ts';
import { deleteRow } from './support/delete-row.ts';
import { MemoryCatalog } from './support/memory-catalog.ts';
import { compactRows, readRows, stageRows, type Row } from './support/rows.ts';

const ROOT = 'hdfs://lake/rows';
const DAY_MS = 86_400_000;
const NAMES = ['a', 'b', 'c', 'd', 'e', 'f'];

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['Date'], now: new Date('2026-03-01') });
});
afterEach(() => {
  vi.useRealTimers();
});

const step = fc.record({
  // `start` writes the files of an append, and `finish` commits them.
  kind: fc.constantFrom(
    'append',
    'append',
    'update',
    'update',
    'update',
    'delete',
    'compact',
    'compact',
    'restore',
    'vacuum',
    'vacuum',
    'wait',
    'start',
    'finish',
  ),
  day: fc.constantFrom('mon', 'tue'),
  appendName: fc.constantFrom(...NAMES),
  /** How long to wait, or the retention. */
  days: fc.constantFrom(0, 1, 3, 8, 30),
  /** Selects the version to restore. */
  choice: fc.nat(),
  /** The number of changes to the storage after which the client dies. */
  changesLeft: fc.oneof({ arbitrary: fc.constant(Infinity), weight: 4 }, fc.nat(6)),
});
type Step = typeof step extends fc.Arbitrary<infer T> ? T : never;

/** A table stores a digest that is a number in another way than one that is text. */
const digestOf = ({ id }: Row): string => (id % 2 === 0 ? String(2 ** 52 - id) : `text.${id}`);

/** What a version holds. */
interface Content {
  readonly rows: readonly Row[];
  /** The names of the appends, each with the digest of its input. */
  readonly names: readonly (readonly [string, string])[];
}

/** The storage and the catalog of a table. Its files have times, and its client can die. */
class Lake {
  readonly name = ROOT;
  readonly files: FileSystem;
  readonly store: TableStore;
  readonly catalog = new MemoryCatalog(ROOT);
  changesLeft = Infinity;
  readonly #times = new Map<string, number>();

  constructor(format: LakeKind) {
    const memory = new MemoryFileSystem();
    const { catalog } = this;
    this.files = {
      status: async (location) => {
        const status = await memory.status(location);
        const modifiedMs = [...this.#times].find(([written]) => location.startsWith(written))?.[1];
        return status && { ...status, ...(modifiedMs !== undefined && { modifiedMs }) };
      },
      list: (location) => memory.list(location),
      read: (file, range) => memory.read(file, range),
      create: (location, content) => {
        if (location.endsWith('.parquet')) this.#times.set(location, Date.now());
        return this.#change(() => memory.create(location, content));
      },
      createExclusive: (location, bytes) =>
        this.#change(() => memory.createExclusive(location, bytes)),
      move: (source, target) => {
        this.#times.set(target, Date.now());
        return this.#change(() => memory.move(source, target));
      },
      delete: (location) => this.#change(() => memory.delete(location)),
      deleteAtMostOnce: (location) => this.files.delete(location),
      stage: async (location) => directoryStaging(this.files, location, `/staging/${location}`),
    };
    const commit = catalog.commit.bind(catalog);
    catalog.commit = (request) => this.#change(() => commit(request));
    this.store =
      format === 'Iceberg' ? icebergStore(this.files, catalog) : deltaStore(this.files, ROOT);
  }

  async #change<T>(change: () => Promise<T>): Promise<T> {
    if (--this.changesLeft < 0) throw new Error('The client has died');
    return await change();
  }
}

/** Applies steps to a table and to a model of it. */
class History {
  readonly lake: Lake;
  /** The versions that must be readable, and the time until which each was current. */
  readonly #versions = new Map<string, Content & { until: number }>();
  #current = '';
  #lastId = 0;
  #running: { committer: TableCommitter; row: Row } | null = null;

  constructor(format: LakeKind) {
    this.lake = new Lake(format);
  }

  async apply(given: Step): Promise<void> {
    vi.advanceTimersByTime(1000);
    const row = { day: given.day, id: ++this.#lastId };
    const target = [...this.#versions.keys()][given.choice % this.#versions.size] ?? '';
    const intended = this.#predict(given, row, target);
    this.lake.changesLeft = given.changesLeft;
    await this.#run(given, row, target).catch((error: unknown) => {
      if (this.lake.changesLeft >= 0) throw error;
    });
    const hasDied = this.lake.changesLeft < 0;
    this.lake.changesLeft = Infinity;

    const table = (await this.lake.store.load()) ?? expect.unreachable();
    if (!hasDied || table.version !== this.#current) this.#record(table.version ?? '', intended);
    for (const [version, { rows }] of this.#versions) {
      const found = await readRows(this.lake.files, await table.history.open(version));
      expect(found.sort((a, b) => a.id - b.id)).toEqual(rows.toSorted((a, b) => a.id - b.id));
    }
    const names = [...table.writer('add').appendNames()].filter(
      ([name]) => !name.startsWith('slow'),
    );
    expect(new Map(names)).toEqual(new Map(this.#versions.get(this.#current)?.names));
  }

  #record(version: string, content: Content): void {
    const previous = this.#versions.get(this.#current);
    if (previous !== undefined) previous.until = Date.now();
    this.#versions.set(version, { ...content, until: Infinity });
    this.#current = version;
  }

  /** Returns what the table holds if the step succeeds. */
  #predict({ kind, appendName }: Step, row: Row, target: string): Content {
    const { rows = [], names = [] } =
      this.#versions.get(kind === 'restore' ? target : this.#current) ?? {};
    if (kind === 'append' && !new Map(names).has(appendName))
      return { rows: [...rows, row], names: [...names, [appendName, digestOf(row)]] };
    if (kind === 'update')
      return { rows: [...rows.filter(({ day }) => day !== row.day), row], names };
    if (kind === 'delete') return { rows: rows.slice(0, -1), names };
    if (kind === 'finish' && this.#running !== null)
      return { rows: [...rows, this.#running.row], names };
    return { rows, names };
  }

  async #run({ kind, appendName, days }: Step, row: Row, target: string): Promise<unknown> {
    const { lake } = this;
    const stageAppend = async (append: string) =>
      stageRows(
        await TableOutput.inStore(lake.files, lake.store, ROOT, {
          mode: { kind: 'append', name: append },
          appendInput: { digest: async () => digestOf(row), checkSkipped: async () => [] },
        }),
        [row],
      );
    switch (kind) {
      case 'append':
        return await (await stageAppend(appendName)).commitJob();
      case 'update': {
        const output = await TableOutput.inStore(lake.files, lake.store, ROOT, {
          mode: { kind: 'update' },
          allowShrink: true,
        });
        const table = (await lake.store.load()) ?? expect.unreachable();
        const kept = table.files.filter(({ constants }) => constants['day'] !== row.day);
        return await (
          await stageRows(output, [row], [{ table, isCurrent: true }], kept)
        ).commitJob();
      }
      case 'delete': {
        const newest = this.#versions.get(this.#current)?.rows.at(-1);
        const table = (await lake.store.load()) ?? expect.unreachable();
        return newest && (await deleteRow(lake, table, newest.id));
      }
      case 'compact':
        return await compactRows(lake);
      case 'restore':
        return await restore(lake, target, { force: true });
      case 'vacuum':
        for (const [version, { until }] of this.#versions)
          if (until < Date.now() - days * DAY_MS) this.#versions.delete(version);
        return await vacuum(lake, { retain: `${days}d`, force: true });
      case 'wait':
        // A load may not take a week.
        return vi.advanceTimersByTime(this.#running === null ? days * DAY_MS : DAY_MS / 10);
      case 'start': {
        const committer = await stageAppend(`slow-${row.id}`);
        await committer.prepareJob();
        this.#running = { committer, row };
        return undefined;
      }
      case 'finish': {
        const running = this.#running;
        this.#running = null;
        return await running?.committer.commitJob();
      }
    }
  }
}

test.each(['Delta Lake', 'Iceberg'] as const)(
  '%s keeps its retained versions, and in the end nothing else',
  async (format) => {
    let checkpoints = 0;
    // The cost of a history is quadratic in its length.
    const maxLength = Math.min(caseCount(40, { quick: 16 }), 40);
    const property = fc.asyncProperty(
      step,
      fc.array(step, { maxLength, size: 'max' }),
      async (first, steps) => {
        const history = new History(format);
        await history.apply({ ...first, kind: 'append', changesLeft: Infinity });
        for (const each of steps) await history.apply(each);

        const { lake } = history;
        vi.advanceTimersByTime(8 * DAY_MS);
        await vacuum(lake, {});
        const stored = (await listTable(lake.files, { root: ROOT, kind: 'Delta Lake' })).files.map(
          ({ location }) => location,
        );
        const current = (await lake.store.load())?.locations ?? [];
        const isParquet = (location: string): boolean => location.endsWith('.parquet');
        // After a death, Iceberg may have an orphan of the other tool that deletes rows. A vacuum
        // leaves that.
        const mayLeaveOthers =
          format === 'Iceberg' && steps.some((each) => each.changesLeft < Infinity);
        const mustBeListed = (location: string): boolean =>
          isParquet(location) && (!mayLeaveOthers || location.includes('/lisping-'));
        expect(stored).toEqual(expect.arrayContaining(current.filter(isParquet)));
        expect(new Set(stored.filter(mustBeListed))).toEqual(new Set(current.filter(mustBeListed)));
        if ((await lake.files.status(`${ROOT}/_delta_log/_last_checkpoint`)) !== null)
          checkpoints++;
      },
    );
    const numRuns = caseCount(30, { quick: 2, ci: 10 });
    await fc.assert(property, { numRuns, plugins: [fc.unbiased()] });
    if (numRuns < 30) return; // fewer cases may all be too short for a checkpoint
    expect(checkpoints > 0).toBe(format === 'Delta Lake');
  },
);

test.each(['Delta Lake', 'Iceberg'] as const)(
  '%s knows which commit a restore has undone',
  async (format) => {
    const history = new History(format);
    const usual = {
      day: 'mon',
      appendName: 'b',
      days: 0,
      choice: 0,
      changesLeft: Infinity,
    } as const;
    const load = async () => (await history.lake.store.load()) ?? expect.unreachable();
    await history.apply({ ...usual, kind: 'append', appendName: 'a' });
    await history.apply({ ...usual, kind: 'append' });
    const version = (await load()).version ?? '';
    for (const [each, isUndone] of [
      [{ kind: 'compact' }, false],
      [{ kind: 'update' }, false],
      [{ kind: 'restore', choice: 2 }, false],
      [{ kind: 'restore', choice: 0 }, true],
      [{ kind: 'append' }, true],
      [{ kind: 'restore', choice: 3 }, false],
    ] as const) {
      await history.apply({ ...usual, ...each });
      expect(await (await load()).history.isUndone(version)).toBe(isUndone);
    }
  },
);

test.each<[string, Partial<DataFile>]>([
  ['of half the target size', { size: 2 ** 26 }],
  ['of an earlier partitioning', { partition: null }],
  ['with an empty partition value', { hasEmptyPartitionValue: true }],
  ['outside the table', { location: `${ROOT}-other/a.parquet` }],
  ['on another host', { location: 'hdfs://other/rows/a.parquet' }],
])('a compaction leaves alone the files %s', async (_, change) => {
  const { files, store } = new Lake('Delta Lake');
  const output = await TableOutput.inStore(files, store, ROOT, { mode: { kind: 'create' } });
  await (
    await stageRows(
      output,
      [1, 2].map((id) => ({ day: 'mon', id })),
    )
  ).commitJob();
  const table = (await store.load()) ?? expect.unreachable();
  const others = table.files.map((file) => ({ ...file, ...change }));
  vi.spyOn(store, 'load').mockResolvedValue({ ...table, files: [...table.files, ...others] });
  const planned = await compact(
    { name: ROOT, files, store },
    { dryRun: true, copyRows: () => expect.unreachable() },
  );
  expect(planned.files).toEqual(table.files.map(({ location }) => location));
});

test('Iceberg does not give a snapshot the name of its sibling, once their parent has expired', async () => {
  const history = new History('Iceberg');
  const usual = { day: 'mon', appendName: 'a', days: 0, choice: 0, changesLeft: Infinity } as const;
  for (const each of [
    { kind: 'append' },
    { kind: 'append', appendName: 'b' },
    { kind: 'restore', choice: 0 },
    { kind: 'append', appendName: 'c' },
    { kind: 'wait', days: 30 },
    { kind: 'restore', choice: 1 },
    { kind: 'vacuum', days: 8 },
    { kind: 'restore', choice: 1 },
  ] as const)
    await history.apply({ ...usual, ...each });
  const writer = (await history.lake.store.load())?.writer('add');
  expect(NAMES.filter((name) => writer?.appendNames().has(name))).toEqual(['a', 'c']);
});
