// The property of commits to a directory. The real committer runs in two processes that race, crash
// and lose responses, while a third reads the table. fast-check's scheduler chooses the order of
// their file operations.
import { isLispingError } from '@lisping/core';
import * as fc from 'fast-check';
import { expect } from 'vitest';
import type { Processes } from '../../../src/io/commit/lock.ts';
import {
  findFiles,
  readAll,
  repairTable,
  toLocation,
  type FileRef,
  type FileSystem,
} from '../../../src/io/index.ts';
import { MEMORY, MemoryFileSystem } from '../../../src/io/memory.ts';
import {
  commit,
  createTree,
  machine,
  MODES,
  partitionedBy,
  reading,
  replacing,
  type Tree,
} from './committer-contract.ts';
import { treeOf } from './contract.ts';
import { FaultyProcess, type Faults } from './faulty-process.ts';

const TABLE = `${MEMORY}/table`;
const NO_FAULTS: Faults = { crash: null, lost: [] };

/**
 * A run that writes two files for each of its days. `partition` names its first day in `--output`.
 * `named` also names day 2, which it then empties if it has no rows for it.
 */
interface Writer {
  readonly kind: 'written' | 'named' | 'all' | 'partition';
  readonly days: readonly number[];
  /** It reads the table, and keeps the text of each day that it writes. `partition` never does. */
  readonly isMerge: boolean;
  readonly faults: Faults;
}

/** A bug in the commit, as a change to what its file operations do. */
export type PlantedFault = (files: FileSystem) => Partial<FileSystem>;

function faultsWithin(operations: number): fc.Arbitrary<Faults> {
  const at = fc.noBias(fc.nat(operations));
  return fc.record({
    crash: fc.option(fc.record({ at, when: fc.constantFrom('before', 'after') }), { freq: 3 }),
    lost: fc.array(fc.record({ at, outcome: fc.constantFrom('fail', 'repeat') }), { maxLength: 3 }),
  });
}

const writers: fc.Arbitrary<Writer> = fc.record({
  kind: fc.constantFrom('written', 'named', 'all', 'partition'),
  isMerge: fc.boolean(),
  days: fc.subarray([1, 2, 3], { minLength: 1 }),
  faults: faultsWithin(180),
});

const scenarios = fc.record({
  hasRename: fc.boolean(),
  oldDays: fc.subarray([1, 2]),
  writers: fc.tuple(writers, writers),
  // The reader must be slow to overlap a whole commit.
  readerPauses: fc.array(fc.record({ at: fc.noBias(fc.nat(12)), turns: fc.noBias(fc.nat(150)) }), {
    minLength: 1,
    maxLength: 3,
  }),
  repairFaults: faultsWithin(50),
  scheduler: fc.scheduler(),
});
type Scenario = typeof scenarios extends fc.Arbitrary<infer T> ? T : never;

/**
 * All writers use the name part-00000, so that a new file can hide an old one. A merge passes the
 * `old` table.
 */
function filesOf(writer: string, days: readonly number[], old: Tree = {}): Tree {
  const names = ['part-00000', `part-00001.${writer}`];
  const textOf = (day: number): string => (old[`day=${day}/part-00000`] ?? '') + writer;
  return Object.fromEntries(
    days.flatMap((day) => names.map((name) => [`day=${day}/${name}`, textOf(day)])),
  );
}

/** The model of one whole commit. */
function apply(table: Tree, name: string, { kind, days, isMerge }: Writer): Tree {
  const written = kind === 'partition' ? days.slice(0, 1) : days;
  const replaced = kind === 'named' ? [...days, 2] : written;
  const kept = Object.entries(kind === 'all' ? {} : table).filter(
    ([path]) => !replaced.some((day) => path.startsWith(`day=${day}/`)),
  );
  const old = isMerge && kind !== 'partition' ? table : {};
  return { ...Object.fromEntries(kept), ...filesOf(name, written, old) };
}

/** Returns the result of each serial order of some commits, and the names of those commits. */
function serialResults(scenario: Scenario): { order: string[]; table: Tree }[] {
  const byName = { a: scenario.writers[0], b: scenario.writers[1] };
  const orders: ('a' | 'b')[][] = [[], ['a'], ['b'], ['a', 'b'], ['b', 'a']];
  return orders.map((order) => ({
    order,
    table: order.reduce(
      (table, name) => apply(table, name, byName[name]),
      filesOf('old', scenario.oldDays),
    ),
  }));
}

async function write(files: FileSystem, processes: Processes, name: string, writer: Writer) {
  const { kind, days, isMerge } = writer;
  if (kind === 'partition') {
    const parts = { 'part-00000': name, [`part-00001.${name}`]: name };
    return await commit(files, `${TABLE}/day=${days[0]}`, parts, {
      mode: MODES.overwrite,
      processes,
    });
  }
  const input = isMerge ? await reading(files, TABLE, { processes }) : undefined;
  const old = await contentsOf(files, input?.files ?? []);
  return await commit(files, TABLE, filesOf(name, days, old), {
    mode:
      kind === 'named'
        ? { kind: 'replace-named', partitions: [...days, 2].map((day) => `day=${day}`) }
        : MODES[kind],
    allowShrink: true,
    layouts: partitionedBy('day'),
    input,
    processes,
  });
}

async function contentsOf(files: FileSystem, found: readonly FileRef[]): Promise<Tree> {
  const tree: Record<string, string> = {};
  for (const file of found)
    tree[file.location.slice(TABLE.length + 1)] = Buffer.from(
      await readAll(files, file),
    ).toString();
  return tree;
}

function dataOf(tree: Tree): Tree {
  return Object.fromEntries(Object.entries(tree).filter(([path]) => /^day=\d\/part/.test(path)));
}

async function runScenario(scenario: Scenario, planted: PlantedFault): Promise<void> {
  const { hasRename, scheduler } = scenario;
  const store = new MemoryFileSystem();
  await createTree(store, TABLE, filesOf('old', scenario.oldDays));
  const readable: Tree[] = [];
  const onChange = async (): Promise<void> => {
    const tree = await treeOf(store, TABLE);
    if (!('_lisping.intent' in tree)) readable.push(dataOf(tree));
  };
  const started: FaultyProcess[] = [];
  /** Resolves to the error code of the process, or to `acknowledged` or `crashed`. */
  const start = async (
    name: string,
    faults: Faults,
    main: (files: FileSystem, processes: Processes) => Promise<unknown>,
  ): Promise<string> => {
    const self = new FaultyProcess(name, { store, hasRename, scheduler, onChange }, faults);
    const processes: Processes = {
      ...machine('host', true),
      current: { host: 'host', pid: started.push(self) - 1, pidNamespace: 'host' },
      isAlive: (pid) => started[pid]?.isAlive ?? false,
      sleep: () => self.sleep(),
    };
    const ended = main(replacing(self.files, planted(self.files)), processes).then(
      () => 'acknowledged',
      (error: unknown) => (isLispingError(error) ? error.code : Promise.reject(error)),
    );
    const outcome = await Promise.race([ended, self.crashed.then(() => 'crashed')]);
    self.isAlive = false;
    return outcome;
  };
  const startWriter = (name: string, writer: Writer): Promise<string> =>
    start(name, writer.faults, (files, processes) => write(files, processes, name, writer));
  const repair = (name: string, faults: Faults): Promise<string> =>
    start(name, faults, (files, processes) => repairTable(files, toLocation(TABLE), { processes }));

  const read = start(
    'reader',
    { ...NO_FAULTS, pauses: scenario.readerPauses },
    async (files, processes) => {
      const found = await findFiles(files, toLocation(TABLE), { depth: 'all', processes });
      readable.push(await contentsOf(files, found));
    },
  );

  const [a, b] = await scheduler.waitFor(
    Promise.all([
      startWriter('a', scenario.writers[0]),
      startWriter('b', scenario.writers[1]),
      read,
    ]),
  );
  await scheduler.waitFor(
    Promise.all([
      repair('repair 1', scenario.repairFaults),
      repair('repair 2', scenario.repairFaults),
    ]),
  );
  await scheduler.waitFor(repair('last repair', NO_FAULTS));

  const results = serialResults(scenario);
  const outcomes = Object.entries({ a, b });
  const acknowledged = outcomes.filter(([, outcome]) => outcome === 'acknowledged');
  const allowed = results.filter(({ order }) =>
    acknowledged.every(([name]) => order.includes(name)),
  );
  const table = await treeOf(store, TABLE);
  expect(allowed.map((result) => result.table)).toContainEqual(dataOf(table));
  expect(Object.keys(table)).not.toContain('_lisping.intent');
  expect(Object.keys(table)).not.toContain('_lisping.lock');
  expect([a, b]).not.toContain('LISPING_E_INTERNAL');
  // A writer without faults of its own succeeds, unless the scheduler starves the lock's owner. A
  // merge may also lose its race, or find the table unreadable.
  for (const [at, { faults, isMerge }] of scenario.writers.entries())
    if (faults.crash === null && faults.lost.length === 0 && !isMerge)
      expect(['acknowledged', 'LISPING_E_TABLE_LOCKED']).toContain([a, b][at]);
  // Whenever Lisping has read the table or would have, it held only whole commits.
  for (const seen of readable) expect(results.map((result) => result.table)).toContainEqual(seen);
}

export function racingCommits(planted: PlantedFault = () => ({})): fc.Property<[Scenario]> {
  return fc.asyncProperty(scenarios, (scenario) => runScenario(scenario, planted));
}
