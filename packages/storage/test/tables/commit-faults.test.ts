// One commit to a lake table, with a fault or another writer's commit at each of its steps, and
// what the commit stores. commits.test.ts combines faults at random, in racing writers.
import { errorCode, LispingError, type TableColumn } from '@lisping/core';
import { contentOf, type FileSystem, type WriteMode } from '@lisping/storage/io';
import { beforeAll, describe, expect, test, vi } from 'vitest';
import { treeOf } from '../io/support/contract.ts';
import { SteppedFileSystem, type Perform, type Step } from '../io/support/stepped-file-system.ts';
import { readActions } from '../../src/tables/delta/actions.ts';
import { writeCheckpointIfDue } from '../../src/tables/delta/checkpoint.ts';
import { checkpointLocation, commitLocation, readVersion } from '../../src/tables/delta/log.ts';
import { deltaStore } from '../../src/tables/delta/store.ts';
import { CommitRefusedError } from '../../src/tables/errors.ts';
import {
  MemberTables,
  restore,
  TableOutput,
  vacuum,
  type TableCommitter,
} from '../../src/tables/index.ts';
import type { LakeKind, PreparedCommit, WritableTable } from '../../src/tables/lake-table.ts';
import type { KeptTable } from '../../src/tables/upkeep/open.ts';
import type { CommitOptions } from '../../src/tables/write/commit-options.ts';
import { deleteRow } from './support/delete-row.ts';
import { FORMATS, Lake, ROOT } from './support/lake.ts';
import { compactRows, encodeRows, LAYOUT, readRows, stageRows, type Row } from './support/rows.ts';

const WRITTEN = { kind: 'replace-written' } as const;
const TAKEN = 'LISPING_E_OUTPUT_TAKEN';
const UNKNOWN = 'LISPING_E_OUTPUT_WRITE';
const COMMIT_POINT = /^claim .*json$|^commit$/;
const append = (name: string): WriteMode => ({ kind: 'append', name });
const monday = (id: number): Row => ({ day: 'mon', id });
const tuesday = (id: number): Row => ({ day: 'tue', id });
const networkError = (): Error => new LispingError('LISPING_E_NETWORK', 'The connection was lost');

async function loadTable(lake: Lake): Promise<WritableTable> {
  return (await lake.storeOn(lake.files, lake.catalog).load()) ?? expect.unreachable();
}

async function readIds(files: FileSystem, table: WritableTable | null): Promise<number[]> {
  const rows = table === null ? [] : await readRows(files, table);
  return rows.map(({ id }) => id).sort((a, b) => a - b);
}

const idsIn = async (lake: Lake): Promise<number[]> => readIds(lake.files, await loadTable(lake));

/** Returns one client's view of the table, in which `perform` makes each request. */
function connect(lake: Lake, client: string, perform: Perform): KeptTable {
  const storage = { store: lake.files, hasRename: true };
  const files = new SteppedFileSystem(client, storage, perform);
  const { catalog } = lake;
  const store = lake.storeOn(files, {
    name: catalog.name,
    create: (definition) => catalog.create(definition),
    load: () => perform({ label: 'load', isChange: false, mayRepeat: true }, () => catalog.load()),
    commit: (request) =>
      perform({ label: 'commit', isChange: true, mayRepeat: false }, () => catalog.commit(request)),
  });
  return { name: ROOT, files, store };
}

interface RunOptions extends Partial<CommitOptions> {
  readonly readsTable?: boolean;
  /** The day whose files an update keeps. */
  readonly keptDay?: string;
}

/** A run whose files are staged. A test can intercept the steps of its commit. */
class Run {
  readonly steps: Step[] = [];
  #perform: Perform = (_, effect) => effect();
  #committer: TableCommitter | undefined;

  static async stage(lake: Lake, row: Row, options: RunOptions = {}): Promise<Run> {
    const run = new Run();
    const perform: Perform = (step, effect) => run.#perform(step, effect);
    const { files, store } = connect(lake, `${row.id}`, perform);
    const defaults = { mode: WRITTEN, backOff: async () => {} };
    const output = await TableOutput.inStore(files, store, ROOT, { ...defaults, ...options });
    const sources = options.readsTable ? [{ table: await loadTable(lake), isCurrent: true }] : [];
    const { keptDay } = options;
    const kept = sources[0]?.table.files.filter(({ constants }) => constants['day'] === keptDay);
    run.#committer = await stageRows(
      output,
      [row],
      sources,
      keptDay === undefined ? undefined : kept,
    );
    return run;
  }

  get committer(): TableCommitter {
    return this.#committer ?? expect.unreachable();
  }

  /**
   * Returns `committed`, `duplicate` or an error code. `fault` performs the steps for which
   * `isFaulty` is true.
   */
  async commit(
    isFaulty: (at: number, step: Step) => boolean = () => false,
    fault: <T>(effect: () => Promise<T>) => Promise<T> = () => Promise.reject(networkError()),
  ): Promise<string> {
    this.#perform = (step, effect) =>
      isFaulty(this.steps.push(step) - 1, step) ? fault(effect) : effect();
    return await this.committer
      .commitJob()
      .then(() => (this.committer.commit?.isDuplicate ? 'duplicate' : 'committed'), errorCode);
  }

  /** Commits, and runs `action` just before the first request to commit. */
  commitAfter(action: () => unknown): Promise<string> {
    return this.commit(
      (at) => at === this.steps.findIndex(({ label }) => COMMIT_POINT.test(label)),
      async (effect) => {
        await action();
        return await effect();
      },
    );
  }
}

async function write(lake: Lake, row: Row, options: RunOptions = {}): Promise<Run> {
  const run = await Run.stage(lake, row, options);
  expect(await run.commit()).toBe('committed');
  return run;
}

async function prepareNewColumn(
  lake: Lake,
  column: TableColumn = { name: 'note', type: 'string', isNullable: true },
): Promise<PreparedCommit> {
  const table = (await loadTable(lake)).withColumnsOf([column]) ?? expect.unreachable();
  const change = { runId: 'other', program: undefined, appendName: undefined, removedRows: 0 };
  return await table.writer('add').prepare({ ...change, mode: 'append', added: [], removed: [] });
}

const originals = new Map<LakeKind, Lake>();

beforeAll(async () => {
  for (const format of FORMATS) {
    const lake = new Lake(format);
    const store = lake.storeOn(lake.files, lake.catalog);
    const output = await TableOutput.inStore(lake.files, store, ROOT, { mode: append('first') });
    await (await stageRows(output, [monday(1), tuesday(2)])).commitJob();
    originals.set(format, lake);
  }
});

/** Returns a table with the row 1 on Monday, and the row 2 on Tuesday. */
const createLake = (format: LakeKind): Promise<Lake> =>
  originals.get(format)?.copy() ?? expect.unreachable();

/** Returns the text of a commit in the log of Delta Lake. */
const readEntry = async ({ files }: Lake, version: number): Promise<string> =>
  (await treeOf(files, ROOT))[commitLocation(ROOT, version).slice(ROOT.length + 1)] ?? '';

const hasFilesOf = async ({ files }: Lake, { committer }: Run): Promise<boolean> =>
  (await files.status(committer.location)) !== null;

describe.each(FORMATS)('a commit to %s', (format) => {
  /** Calls `action` for each step of a commit that replaces the row 1 by 3. */
  async function forEachStep(
    action: (
      lake: Lake,
      run: Run,
      step: Step & { at: number; sincePoint: number },
    ) => Promise<void>,
    isWanted: (step: Step) => boolean = () => true,
  ): Promise<void> {
    const { steps } = await write(await createLake(format), monday(3));
    const point = steps.findIndex(({ label }) => COMMIT_POINT.test(label));
    expect(point).toBeGreaterThan(0);
    for (const [at, step] of steps.entries()) {
      if (!isWanted(step)) continue;
      const lake = await createLake(format);
      await action(lake, await Run.stage(lake, monday(3)), { ...step, at, sincePoint: at - point });
    }
  }

  test('fails, and deletes its files, if a request before the commit point is lost', () =>
    forEachStep(async (lake, run, { at, label, sincePoint }) => {
      const outcome = await run.commit((each) => each === at);
      expect(await idsIn(lake), label).toEqual(outcome === 'committed' ? [2, 3] : [1, 2]);
      if (sincePoint > 0) expect(outcome, label).toBe('committed');
      // The request to commit may still arrive.
      if (sincePoint === 0) expect(outcome, label).toBe(UNKNOWN);
      expect(await hasFilesOf(lake, run), label).toBe(sincePoint >= 0 || outcome === 'committed');
    }));

  test('reports its true outcome if the response to any change is lost', () =>
    forEachStep(
      async (lake, run, { at, label, sincePoint }) => {
        const outcome = await run.commit(
          (each) => each === at,
          (effect) => effect().then(() => Promise.reject(networkError())),
        );
        expect(outcome, label).toBe(sincePoint >= 0 ? 'committed' : 'LISPING_E_NETWORK');
        expect(await idsIn(lake), label).toEqual(sincePoint >= 0 ? [2, 3] : [1, 2]);
        expect(await hasFilesOf(lake, run), label).toBe(sincePoint >= 0);
      },
      ({ isChange }) => isChange,
    ));

  test('keeps its files if it has taken effect, but cannot learn that', async () => {
    const lake = await createLake(format);
    const run = await Run.stage(lake, monday(3));
    const isUnanswered = (_: number, { label, isChange }: Step): boolean =>
      COMMIT_POINT.test(label) ||
      (!isChange &&
        /^load$|_delta_log/.test(label) &&
        run.steps.some((each) => COMMIT_POINT.test(each.label)));
    const outcome = await run.commit(isUnanswered, (effect) =>
      effect().then(() => Promise.reject(networkError())),
    );
    expect([outcome, await idsIn(lake)]).toEqual([UNKNOWN, [2, 3]]);
  });

  test('recognizes itself if a proxy repeats its request', async () => {
    const lake = await createLake(format);
    const run = await Run.stage(lake, monday(3));
    const outcome = await run.commit(
      (_, { label }) => COMMIT_POINT.test(label),
      (effect) => effect().then(effect),
    );
    expect([outcome, await idsIn(lake)]).toEqual(['committed', [2, 3]]);
    expect(await lake.history()).toHaveLength(2);
  });

  test('loses no row of another writer that appends to its partition at any step', () =>
    forEachStep(async (lake, run, { at, label, sincePoint }) => {
      const outcome = await run.commit(
        (each) => each === at,
        async (effect) => {
          await write(lake, monday(4), { mode: append('other') });
          return await effect();
        },
      );
      expect([outcome, await idsIn(lake), await hasFilesOf(lake, run)], label).toEqual(
        sincePoint > 0 ? ['committed', [2, 3, 4], true] : [TAKEN, [1, 2, 4], false],
      );
    }));

  const OTHERS: Readonly<Record<string, (lake: Lake) => Promise<unknown>>> = {
    'appends to its day': (lake) => write(lake, monday(4), { mode: append('other') }),
    'appends to a new day': (lake) => write(lake, { day: 'wed', id: 4 }, { mode: append('other') }),
    'replaces another day': (lake) => write(lake, tuesday(4)),
    'empties another day': async (lake) => {
      const mode = { kind: 'replace-named', partitions: ['day=tue'] } as const;
      const store = lake.storeOn(lake.files, lake.catalog);
      const output = await TableOutput.inStore(lake.files, store, ROOT, {
        mode,
        allowShrink: true,
      });
      await (await stageRows(output, [])).commitJob();
    },
    'deletes a row of its day': async (lake) => deleteRow(lake, await loadTable(lake), 1),
  };

  // Each result is for one of `OTHERS`: the ids after both commits, or null if the run fails.
  // prettier-ignore
  test.each<[string, RunOptions, (number[] | null)[]]>([
    ['an append', { mode: append('a') }, [[1, 2, 3, 4], [1, 2, 3, 4], [1, 3, 4], [1, 3], [2, 3]]],
    ['an append that reads the table', { mode: append('a'), readsTable: true }, [null, null, null, null, null]],
    ['a named partition', { mode: { kind: 'replace-named', partitions: ['day=mon'] } }, [null, [2, 3, 4], [3, 4], [3], null]],
    ['a rewrite of a partition', { readsTable: true }, [null, [2, 3, 4], [3, 4], [3], null]],
    ['an update of one file', { mode: { kind: 'update' }, readsTable: true, keptDay: 'tue' }, [null, null, null, null, null]],
    ['the whole table', { mode: { kind: 'replace-all', mayChangeSchema: false } }, [null, null, null, null, null]],
  ])('of %s is retried after a lost race, unless that has changed what it depends on', async (_, options, results) => {
    for (const [at, [name, other]] of Object.entries(OTHERS).entries()) {
      const lake = await createLake(format);
      const run = await Run.stage(lake, monday(3), options);
      const outcome = await run.commitAfter(() => other(lake));
      expect(outcome === TAKEN ? null : await idsIn(lake), name).toEqual(results[at]);
      expect(await hasFilesOf(lake, run), name).toBe(outcome === 'committed');
    }
  });

  test('is a duplicate if the winner of a race has the name of its append', async () => {
    const lake = await createLake(format);
    const run = await Run.stage(lake, monday(3), { mode: append('a') });
    const outcome = await run.commitAfter(() => write(lake, monday(4), { mode: append('a') }));
    expect([outcome, await idsIn(lake)]).toEqual(['duplicate', [1, 2, 4]]);
    expect(await hasFilesOf(lake, run)).toBe(false);
  });

  test('fails if the winner of a race has added a column', async () => {
    const lake = await createLake(format);
    const run = await Run.stage(lake, monday(3), { mode: append('a') });
    const outcome = await run.commitAfter(async () => (await prepareNewColumn(lake)).send());
    expect([outcome, await idsIn(lake)]).toEqual([TAKEN, [1, 2]]);
  });

  test('without a flag fails if another run has created the table', async () => {
    const lake = new Lake(format);
    const run = await Run.stage(lake, monday(3), { mode: { kind: 'create' } });
    const outcome = await run.commitAfter(() => write(lake, tuesday(4)));
    expect([outcome, await idsIn(lake)]).toEqual(['LISPING_E_OUTPUT_EXISTS', [4]]);
  });

  test('is not sent after an interrupt', async () => {
    const lake = await createLake(format);
    const run = await Run.stage(lake, monday(3), { signal: AbortSignal.abort(networkError()) });
    expect(await run.commit()).toBe('LISPING_E_NETWORK');
    expect([await idsIn(lake), await hasFilesOf(lake, run)]).toEqual([[1, 2], false]);
  });

  test('counts what it has added and removed', async () => {
    const lake = await createLake(format);
    await write(lake, monday(3), { mode: append('a') });
    await deleteRow(lake, await loadTable(lake), 3);
    const { committer } = await write(lake, monday(4));
    expect(committer.commit).toEqual({
      version: (await loadTable(lake)).version,
      addedFiles: 1,
      addedRows: 1,
      removedFiles: 2,
      removedRows: 1,
      isDuplicate: false,
    });
  });
});

describe.each(FORMATS)('the upkeep of %s', (format) => {
  test('a vacuum deletes no current file, at whichever of its stages a load commits', async () => {
    const original = await createLake(format);
    await write(original, monday(3));
    for (let at = 0, steps = 1; at < steps; at++) {
      const lake = await original.copy();
      steps = 0;
      const table = connect(lake, 'vacuum', async ({ label }, effect) => {
        // What matters is the order of the load, the listing of the table, and the requests for its
        // metadata.
        if (/^(load|commit|list .*(rows|_delta_log))$/.test(label) && steps++ === at)
          await write(lake, tuesday(4));
        return await effect();
      });
      await vacuum(table, { retain: '0s', force: true });
      if (at < steps) expect(await idsIn(lake), `step ${at}`).toEqual([3, 4]);
    }
  });

  test.each<[string, (lake: Lake) => Promise<unknown>, string, number[]]>([
    ['its request is lost', () => Promise.reject(networkError()), UNKNOWN, [2, 3]],
    ['another commit comes first', (lake) => write(lake, tuesday(4)), TAKEN, [3, 4]],
  ])('a restore is not retried if %s', async (_, interfere, code, ids) => {
    const lake = await createLake(format);
    const { version } = await loadTable(lake);
    await write(lake, monday(3));
    const table = connect(lake, 'restore', async ({ label }, effect) => {
      if (COMMIT_POINT.test(label)) await interfere(lake);
      return await effect();
    });
    expect(await restore(table, version ?? '', { force: true }).catch(errorCode)).toBe(code);
    expect(await idsIn(lake)).toEqual(ids);
  });

  test('a compaction refuses a column that is too deep to copy', async () => {
    const lake = await createLake(format);
    let column: TableColumn = { name: 'deep', type: 'string', isNullable: true };
    for (let level = 0; level <= 100; level++)
      column = { ...column, type: 'struct', children: [column] };
    await (await prepareNewColumn(lake, column)).send();
    await write(lake, monday(3), { mode: append('a') });
    await expect(compactRows(connect(lake, 'compact', (_, effect) => effect()))).rejects.toThrow(
      '"deep", which is nested too deeply',
    );
  });

  test('a compaction tells the readers of changes that its rows are not new', async () => {
    const lake = await createLake(format);
    await write(lake, monday(3), { mode: append('a') });
    const { commit } = await compactRows(connect(lake, 'compact', (_, effect) => effect()));
    expect(commit).toMatchObject({ addedFiles: 1, removedFiles: 2, addedRows: 2, removedRows: 2 });
    if (format === 'Iceberg') {
      expect(lake.catalog.snapshots.at(-1)).toMatchObject({ summary: { operation: 'replace' } });
      return;
    }
    const entry = await readEntry(lake, 2);
    expect(entry.match(/(?<="dataChange":)\w+/g)).toEqual(['false', 'false', 'false']);
  });
});

describe('Iceberg', () => {
  // Older versions of CatalogHandlers.java in apache/iceberg answer this race with 400.
  test('a refusal is retried if a commit to another branch has taken the sequence number', async () => {
    const lake = await createLake('Iceberg');
    const run = await Run.stage(lake, monday(3));
    vi.spyOn(lake.catalog, 'commit').mockImplementationOnce(() => {
      lake.catalog.metadata['last-sequence-number'] = 2;
      throw new CommitRefusedError('LISPING_E_CONFIG', 'The sequence number is too old');
    });
    expect(await run.commit()).toBe('committed');
    expect(Number(lake.catalog.snapshots.at(-1)?.['sequence-number'])).toBe(3);
    expect(await idsIn(lake)).toEqual([2, 3]);
  });

  test('a taken sequence number does not rule out a first snapshot that has timed out', async () => {
    const lake = new Lake('Iceberg');
    const run = await Run.stage(lake, monday(3));
    const commit = lake.catalog.commit.bind(lake.catalog);
    const spy = vi.spyOn(lake.catalog, 'commit').mockImplementationOnce(() => {
      lake.catalog.metadata['last-sequence-number'] = 1;
      throw networkError();
    });
    expect(await run.commit()).toBe(UNKNOWN);
    expect(await commit(spy.mock.calls[0]![0])).toBe('committed');
    expect(await idsIn(lake)).toEqual([3]);
  });

  test.each([
    ['table-uuid', 'other'],
    ['current-snapshot-id', null],
    ['current-schema-id', 7],
    ['default-spec-id', 7],
  ])('a commit requires the %s that it has seen', async (member, other) => {
    const lake = await createLake('Iceberg');
    const { metadata } = lake.catalog;
    const seen = metadata[member];
    const run = await Run.stage(lake, monday(3));
    const commit = lake.catalog.commit.bind(lake.catalog);
    const spy = vi.spyOn(lake.catalog, 'commit').mockImplementationOnce(async (request) => {
      metadata[member] = other;
      const outcome = await commit(request);
      metadata[member] = seen;
      return outcome;
    });
    expect(await run.commit()).toBe('committed');
    expect(spy.mock.settledResults.map(({ value }) => value)).toEqual(['conflict', 'committed']);
    // The two commits have three manifests and two lists. The lost race leaves none.
    expect(await lake.files.list(`${ROOT}/metadata`)).toHaveLength(5);
  });

  test('a run deletes its files if the catalog refuses it, has dropped the table, or always conflicts', async () => {
    const refusal = new CommitRefusedError('LISPING_E_CONFIG', 'Forbidden');
    const cases: [(lake: Lake) => unknown, string][] = [
      [({ catalog }) => vi.spyOn(catalog, 'commit').mockRejectedValue(refusal), refusal.code],
      [({ catalog }) => vi.spyOn(catalog, 'load').mockResolvedValue(null), TAKEN],
      [({ catalog }) => vi.spyOn(catalog, 'commit').mockResolvedValue('conflict'), TAKEN],
    ];
    for (const [breakCatalog, code] of cases) {
      const lake = await createLake('Iceberg');
      const run = await Run.stage(lake, monday(3));
      breakCatalog(lake);
      expect([await run.commit(), await hasFilesOf(lake, run)]).toEqual([code, false]);
    }
  });

  test('a run fails if the table has moved', async () => {
    const lake = await createLake('Iceberg');
    const run = await Run.stage(lake, monday(3), { mode: append('a') });
    lake.catalog.metadata['location'] = '/lake/moved';
    expect(await run.commit()).toBe(TAKEN);
  });

  test('a commit that adds a column requires that its field id is still free', async () => {
    const lake = await createLake('Iceberg');
    const prepared = await prepareNewColumn(lake);
    lake.catalog.metadata['last-column-id'] = 3;
    expect(await prepared.send()).toBeNull();
  });

  test('a snapshot follows its parent, and has the totals on which other tools rely', async () => {
    const lake = await createLake('Iceberg');
    await write(lake, monday(3), { mode: append('a') });
    await write(lake, monday(4));
    const [, appended, replaced] = lake.catalog.snapshots;
    const { files } = await loadTable(lake);
    expect(appended).toMatchObject({ summary: { operation: 'append', 'total-records': '3' } });
    expect(replaced).toMatchObject({
      'parent-snapshot-id': appended?.['snapshot-id'],
      'sequence-number': 3,
      summary: {
        operation: 'overwrite',
        'added-data-files': '1',
        'added-records': '1',
        'deleted-data-files': '2',
        'deleted-records': '2',
        'total-data-files': '2',
        'total-delete-files': '0',
        'total-records': '2',
        'total-files-size': String(files.reduce((sum, { size }) => sum + size, 0)),
      },
    });
  });
});

describe('the log of Delta Lake', () => {
  // "Writer Requirement for Deletion Vectors" in PROTOCOL.md.
  test('gives a file with a deletion vector its row count, in a restore and in a checkpoint', async () => {
    const lake = await createLake('Delta Lake');
    const { files } = lake;
    await deleteRow(lake, await loadTable(lake), 1);
    const withoutStats = (await readEntry(lake, 1)).replace(
      /"stats":"(?:\\.|[^"])*"/,
      '"stats":null',
    );
    await files.create(commitLocation(ROOT, 1), contentOf(withoutStats));
    const statsIn = async (location: string): Promise<unknown[]> =>
      (await readActions(files, location)).flatMap(({ add }) =>
        add?.deletionVector ? add.stats : [],
      );
    expect(await statsIn(commitLocation(ROOT, 1))).toEqual([null]);
    const counted = ['{"numRecords":1,"tightBounds":false}'];

    await write(lake, monday(3));
    await (await (await loadTable(lake)).prepareRestore('1')).send();
    expect(await statsIn(commitLocation(ROOT, 3))).toEqual(counted);

    const snapshot = await readVersion(files, ROOT, '0');
    const configuration = new Map([['delta.checkpointInterval', '1']]);
    await writeCheckpointIfDue(
      files,
      { ...snapshot, metadata: { ...snapshot.metadata, configuration } },
      1,
    );
    expect(await statsIn(checkpointLocation(ROOT, 1))).toEqual(counted);
  });

  test('has the actions of a commit, which tell other tools that rows have changed', async () => {
    const lake = await createLake('Delta Lake');
    const { committer } = await write(lake, monday(3));
    const lines = (await readEntry(lake, 1)).trimEnd().split('\n');
    const file = { partitionValues: { day: 'mon' }, dataChange: true };
    expect(lines.map((line): unknown => JSON.parse(line))).toMatchObject([
      { commitInfo: { operationParameters: { mode: 'Overwrite' }, txnId: committer.runId } },
      { remove: { ...file, deletionTimestamp: expect.any(Number) } },
      { add: { ...file, stats: expect.stringContaining('"numRecords":1') } },
    ]);
  });

  test('is corrupt if an entry is cut anywhere within an action', async () => {
    const lake = await createLake('Delta Lake');
    await write(lake, monday(3));
    const text = await readEntry(lake, 1);
    const location = commitLocation(ROOT, 1);
    for (let length = 1; length < text.length; length++) {
      if (text.slice(length - 1, length + 1).includes('\n')) continue;
      await lake.files.create(location, contentOf(text.slice(0, length)));
      expect(await readActions(lake.files, location).catch(errorCode)).toBe(
        'LISPING_E_TABLE_FORMAT',
      );
    }
  });

  test('has a checkpoint of every tenth version, which rebuilds the state without the commits', async () => {
    const lake = await createLake('Delta Lake');
    const { files } = lake;
    await deleteRow(lake, await loadTable(lake), 2);
    await write(lake, monday(3));
    for (let version = 3; version < 10; version++)
      await files.create(commitLocation(ROOT, version), contentOf('{"commitInfo":{}}\n'));
    expect(await writeCheckpointIfDue(files, await readVersion(files, ROOT, '8'), 9)).toEqual([]);
    expect(await files.status(checkpointLocation(ROOT, 9))).toBeNull();
    await write(lake, monday(4), { mode: append('last') });

    const describeState = async ({ files: stored }: Lake) => {
      const snapshot = await readVersion(stored, ROOT, '10');
      const { protocol, metadata, transactions } = snapshot;
      const paths = [snapshot.files, snapshot.tombstones].map((all) => all.map(({ path }) => path));
      const stats = snapshot.files.map((add) => add.stats);
      return { version: protocol.minWriterVersion, id: metadata.id, transactions, paths, stats };
    };
    const withoutCheckpoint = await lake.copy();
    await withoutCheckpoint.files.delete(checkpointLocation(ROOT, 10));
    await withoutCheckpoint.files.delete(`${ROOT}/_delta_log/_last_checkpoint`);
    for (let version = 0; version < 10; version++)
      await files.delete(commitLocation(ROOT, version));
    expect(await describeState(lake)).toEqual(await describeState(withoutCheckpoint));
    expect(await idsIn(lake)).toEqual([3, 4]);
  });
});

describe('the tables of outputs()', () => {
  const MEMBERS = ['a', 'b'];

  /** Stages one row for each member. */
  async function stageMembers(files: FileSystem, id: number, mode: WriteMode, members = MEMBERS) {
    const layouts = members.map((directory) => ({ ...LAYOUT, directory }));
    const tables = await MemberTables.open(files, '/lake', layouts, { mode, environment: {} });
    const plan = await tables.plan([], []);
    const committer = plan.createCommitter();
    await committer.setupJob();
    const staged = Object.entries(plan.targets).map(([member, target]) => ({
      name: `${member}/day=mon/part-0.parquet`,
      content: encodeRows([monday(id)], target),
    }));
    await committer.commitTask(staged);
    return { committer, duplicates: tables.duplicates };
  }

  const idsOfMembers = (files: FileSystem): Promise<number[][]> =>
    Promise.all(
      MEMBERS.map(async (name) => readIds(files, await deltaStore(files, `/lake/${name}`).load())),
    );

  test('commit nothing if the last has a conflict', async () => {
    const { files } = new Lake('Delta Lake');
    const { committer } = await stageMembers(files, 1, WRITTEN);
    await (await stageMembers(files, 2, WRITTEN, ['b'])).committer.commitJob();
    await expect(committer.commitJob()).rejects.toMatchObject({ code: TAKEN });
    expect(await idsOfMembers(files)).toEqual([[], [2]]);
    expect(await files.list('/lake/a')).toBeNull();
  });

  test('are completed by a repeated append, after a failure between their commits', async () => {
    const { files } = new Lake('Delta Lake');
    const { committer } = await stageMembers(files, 1, append('a'));
    const create = files.createExclusive.bind(files);
    vi.spyOn(files, 'createExclusive')
      .mockImplementationOnce(create)
      .mockRejectedValueOnce(networkError());
    await expect(committer.commitJob()).rejects.toThrow(/These members are committed: a$/);
    const repeated = await stageMembers(files, 1, append('a'));
    expect(repeated.duplicates).toBeNull();
    await repeated.committer.commitJob();
    expect(await idsOfMembers(files)).toEqual([[1], [1]]);
    expect((await stageMembers(files, 1, append('a'))).duplicates).not.toBeNull();
  });
});
