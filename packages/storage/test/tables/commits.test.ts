// Runs the real commit of each format with three concurrent writers, whose requests fast-check
// interleaves. Writers crash and lose responses. The versions of the table must be those of a
// serial history of the same writers.
import { errorCode } from '@lisping/core';
import {
  directoryStaging,
  type FileSystem,
  type WriteMode,
  type TableCommit,
} from '@lisping/storage/io';
import { caseCount } from '@lisping/test-support/cases';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { CatalogTable } from '../../src/tables/catalog/catalog.ts';
import { TableOutput } from '../../src/tables/index.ts';
import { deleteRow } from './support/delete-row.ts';
import { FORMATS, Lake, ROOT } from './support/lake.ts';
import { compactRows, readRows, stageRows, type Row } from './support/rows.ts';

/** A row that the first writer adds beside its own. */
const DOOMED: Row = { day: 'mon', id: -1 };

/**
 * Most writers write one row with their own id. `merge` also reads its day, and writes those rows
 * back. `update` reads the table, deletes the rows of its day, and keeps the other files. `compact`
 * and `delete` write no new row, and the latter hides `DOOMED` within its file.
 */
interface Writer {
  readonly kind: 'append' | 'written' | 'named' | 'all' | 'merge' | 'update' | 'compact' | 'delete';
  readonly day: string;
  readonly appendName: string;
  /** The number of the request before which the writer dies, if it gets that far. */
  readonly crashesAt: number | null;
  /**
   * What happens to the writer's first commit request. A `late` one takes effect after its error.
   */
  readonly fault: 'none' | 'lost-request' | 'lost-response' | 'repeated' | 'late';
}

const writer = fc.record<Writer>({
  kind: fc.constantFrom(
    'append',
    'append',
    'written',
    'named',
    'all',
    'merge',
    'merge',
    'update',
    'update',
    'compact',
    'compact',
    'compact',
    'delete',
    'delete',
  ),
  day: fc.constantFrom('mon', 'tue'),
  appendName: fc.constantFrom('a', 'b'),
  crashesAt: fc.option(fc.nat(60), { freq: 2 }),
  fault: fc.constantFrom('none', 'lost-request', 'lost-response', 'repeated', 'late'),
});

function modeOf({ kind, day, appendName }: Writer): WriteMode {
  if (kind === 'append') return { kind, name: appendName };
  if (kind === 'update') return { kind };
  if (kind === 'named') return { kind: 'replace-named', partitions: [`day=${day}`] };
  return kind === 'all'
    ? { kind: 'replace-all', mayChangeSchema: false }
    : { kind: 'replace-written' };
}

function newRowsOf({ day, appendName }: Writer, id: number): Row[] {
  return appendName === 'first' ? [{ day, id }, DOOMED] : [{ day, id }];
}

/** The serial model: returns the rows after a writer has run alone. */
function apply(rows: readonly Row[], given: Writer, id: number): Row[] {
  const { kind, day } = given;
  const isKept = (row: Row): boolean =>
    kind === 'append' || kind === 'merge' || (kind !== 'all' && row.day !== day);
  return [...rows.filter(isKept), ...newRowsOf(given, id)];
}

/** One writer's connection to the lake. The scheduler decides when each request takes effect. */
class Connection {
  readonly files: FileSystem;
  readonly catalog: CatalogTable;
  hasCrashed = false;
  readonly #scheduler: fc.Scheduler;
  readonly #writer: Writer;
  #requests = 0;
  #hasCommitted = false;

  constructor({ files, catalog }: Lake, scheduler: fc.Scheduler, given: Writer) {
    this.#scheduler = scheduler;
    this.#writer = given;
    this.files = {
      status: (location) => this.#request(() => files.status(location)),
      list: (location) => this.#request(() => files.list(location)),
      read: (file, range) => files.read(file, range),
      create: (location, content) => this.#request(() => files.create(location, content)),
      createExclusive: (location, bytes) =>
        this.#commit(() => files.createExclusive(location, bytes)),
      move: (source, target) => this.#request(() => files.move(source, target)),
      delete: (location) => this.#request(() => files.delete(location)),
      deleteAtMostOnce: (location) => this.#request(() => files.delete(location)),
      stage: async (location) => directoryStaging(this.files, location, `/staging${location}`),
    };
    this.catalog = {
      name: catalog.name,
      load: () => this.#request(() => catalog.load()),
      create: (definition) => this.#request(() => catalog.create(definition)),
      commit: (request) => this.#commit(() => catalog.commit(request)),
    };
  }

  async #request<T>(perform: () => Promise<T>): Promise<T> {
    this.hasCrashed ||= this.#requests++ === this.#writer.crashesAt;
    if (this.hasCrashed) throw new Error('The writer has crashed');
    await this.#scheduler.schedule(Promise.resolve());
    return await perform();
  }

  async #commit<T>(perform: () => Promise<T>): Promise<T> {
    const fault =
      this.#hasCommitted || this.#writer.kind === 'delete' ? 'none' : this.#writer.fault;
    this.#hasCommitted = true;
    if (fault === 'none') return await this.#request(perform);
    if (fault === 'late') void this.#request(perform).catch(() => undefined);
    else if (fault !== 'lost-request') await this.#request(perform);
    if (fault === 'repeated') return await this.#request(perform);
    throw new Error('The connection was lost');
  }
}

type Outcome = TableCommit | 'no new row' | 'refused' | 'unknown';

async function runWriter(
  lake: Lake,
  connection: Connection,
  given: Writer,
  id: number,
): Promise<Outcome> {
  const { files } = connection;
  const store = lake.storeOn(files, connection.catalog);
  try {
    if (given.kind === 'compact' || given.kind === 'delete') {
      const current = await store.load();
      if (current === null) return 'no new row';
      if (given.kind === 'delete') await deleteRow(connection, current, DOOMED.id);
      else await compactRows({ name: 'rows', files, store });
      return 'no new row';
    }
    const output = await TableOutput.inStore(files, store, 'rows', {
      mode: modeOf(given),
      backOff: async () => {},
    });
    if (output.duplicate !== null) return output.duplicate;
    const { kind, day } = given;
    const table =
      (kind === 'merge' || kind === 'update') && !output.isNew ? await store.load() : null;
    const old = table !== null && kind === 'merge' ? await readRows(files, table) : [];
    const rows = [...old.filter((row) => row.day === day), ...newRowsOf(given, id)];
    const sources = table === null ? [] : [{ table, isCurrent: true }];
    const kept =
      kind === 'update'
        ? table?.files.filter(({ constants }) => constants['day'] !== day)
        : undefined;
    const committer = await stageRows(output, rows, sources, kept);
    await committer.commitJob();
    return committer.commit ?? expect.unreachable();
  } catch (error) {
    if (connection.hasCrashed || errorCode(error) === 'LISPING_E_OUTPUT_WRITE') return 'unknown';
    if (errorCode(error) === 'LISPING_E_OUTPUT_TAKEN') return 'refused';
    throw error;
  }
}

const byId = (rows: readonly Row[]): Row[] => rows.toSorted((a, b) => a.id - b.id);

test.each(FORMATS)('the commits to a table of %s are serializable', async (format) => {
  const outcomesSeen = new Set<string>();
  const three = fc.array(writer, { minLength: 3, maxLength: 3 });
  const property = fc.asyncProperty(
    fc.scheduler(),
    fc.boolean(),
    three,
    async (scheduler, exists, concurrent) => {
      const lake = new Lake(format);
      const first: Writer = {
        kind: 'append',
        day: 'mon',
        appendName: 'first',
        crashesAt: null,
        fault: 'none',
      };
      const writers = exists ? [first, ...concurrent] : concurrent;
      const start = (given: Writer): Promise<Outcome> =>
        runWriter(lake, new Connection(lake, scheduler, given), given, writers.indexOf(given));
      const outcomes = exists ? [await scheduler.waitFor(start(first))] : [];
      outcomes.push(...(await scheduler.waitFor(Promise.all(concurrent.map(start)))));
      await scheduler.waitIdle();

      // Each version must be the work of one more writer, and its files must still be there.
      const versions = new Map<number, string | null>();
      let model: Row[] = [];
      const listed = await (await lake.storeOn(lake.files, lake.catalog).load())?.history.list();
      for (const table of await lake.history()) {
        const rows = await readRows(lake.files, table);
        const { id } = rows.find((row) => row.id !== DOOMED.id && !versions.has(row.id)) ?? {};
        if (id !== undefined) {
          versions.set(id, table.version);
          model = apply(model, writers[id] ?? expect.unreachable(), id);
        } else if (listed?.find(({ version }) => version === table.version)?.mode === 'compact') {
          outcomesSeen.add('compacted');
        } else {
          expect(
            writers.map(({ kind }) => kind),
            'A writer has committed twice',
          ).toContain('delete');
          expect(model).toContain(DOOMED);
          model = model.filter((row) => row !== DOOMED);
        }
        expect(byId(rows)).toEqual(byId(model));
      }
      const appended = writers
        .filter(({ kind }, id) => kind === 'append' && versions.has(id))
        .map(({ appendName }) => appendName);
      expect(appended).toEqual([...new Set(appended)]);
      for (const [id, outcome] of outcomes.entries()) {
        outcomesSeen.add(
          typeof outcome === 'string' ? outcome : `duplicate: ${outcome.isDuplicate}`,
        );
        if (outcome === 'unknown' || outcome === 'no new row') continue;
        const hasCommitted = outcome !== 'refused' && !outcome.isDuplicate;
        expect(versions.get(id)).toBe(hasCommitted ? outcome.version : undefined);
        if (outcome === 'refused') expect(writers[id]?.kind).not.toBe('append');
        else if (outcome.isDuplicate) expect(appended).toContain(writers[id]?.appendName);
      }
    },
  );
  const numRuns = caseCount(600, { quick: 12, ci: 200 });
  await fc.assert(property, { numRuns });
  if (numRuns < 600) return; // fewer cases may miss an outcome
  expect([...outcomesSeen].sort()).toEqual([
    'compacted',
    'duplicate: false',
    'duplicate: true',
    'no new row',
    'refused',
    'unknown',
  ]);
});

test.each(FORMATS)(
  'a compaction of %s goes on after an append, but not after a delete',
  async (format) => {
    const lake = new Lake(format);
    const store = lake.storeOn(lake.files, lake.catalog);
    const load = async () => (await store.load()) ?? expect.unreachable();
    const append = async (id: number) => {
      const output = await TableOutput.inStore(lake.files, store, ROOT, {
        mode: { kind: 'append', name: `${id}` },
      });
      await (await stageRows(output, [{ day: 'mon', id }])).commitJob();
    };
    const compactDuring = async (change: () => Promise<void>) => {
      const stale = [await load()];
      await change();
      return await compactRows({
        name: ROOT,
        files: lake.files,
        store: { ...store, load: async () => stale.pop() ?? (await load()) },
      });
    };
    await append(1);
    await append(2);
    expect((await compactDuring(() => append(3))).commit).toMatchObject({ removedFiles: 2 });
    await expect(compactDuring(async () => deleteRow(lake, await load(), 2))).rejects.toMatchObject(
      { code: 'LISPING_E_OUTPUT_TAKEN' },
    );
    expect(byId(await readRows(lake.files, await load())).map(({ id }) => id)).toEqual([1, 3]);
  },
);

test('`written` does not replace whole months for a program that partitions by day', async () => {
  const lake = new Lake('Iceberg');
  const fields = [
    { id: 1, name: 'id', type: 'long', required: true },
    { id: 2, name: 'day', type: 'date', required: true },
  ];
  await lake.catalog.create({
    schema: { type: 'struct', fields },
    'partition-spec': {
      'spec-id': 0,
      fields: [{ name: 'month', transform: 'month', 'source-id': 2, 'field-id': 1000 }],
    },
  });
  const output = await TableOutput.inStore(
    lake.files,
    lake.storeOn(lake.files, lake.catalog),
    ROOT,
    { mode: { kind: 'replace-written' } },
  );
  await expect(stageRows(output, [])).rejects.toMatchObject({
    hint: expect.stringContaining('deletes all old rows of each month(day)'),
  });
});
