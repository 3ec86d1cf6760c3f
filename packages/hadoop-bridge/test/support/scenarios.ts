// Commands that a scheduler may repeat, for each kind of output and of change, with the rows of one
// clean run.
import { compareStrings, isLispingError } from '@lisping/core';
import { outputs, read } from '@lisping/core/dataset';
import { hive, lines, parquet } from '@lisping/core/formats';
import { FileSystems, type WriteMode } from '@lisping/storage/io';
import { expect, onTestFinished, vi } from 'vitest';
import { serveCatalog } from '../../../storage/test/tables/support/catalog-server.ts';
import { MemoryMetastore } from '../../../storage/test/tables/support/memory-metastore.ts';
import { runToEnd, runUntil, type Command, type Position } from './pausable-client.ts';
import { FILE_SYSTEM } from './staged-job.ts';
import { StubCluster, type StubSubmitOptions } from './stub-cluster.ts';

type Store = 'directory' | 'Delta Lake' | 'Iceberg' | 'Hive' | 'two Delta Lake tables';
type Change = 'create' | 'replace a day' | 'append' | 'update';
export type Scenario = readonly [store: Store, change: Change];

export const SCENARIOS: readonly Scenario[] = [
  ['directory', 'create'],
  ['directory', 'replace a day'],
  ['directory', 'update'],
  ['Hive', 'create'],
  ['Hive', 'replace a day'],
  ['Hive', 'update'],
  ['Delta Lake', 'create'],
  ['Delta Lake', 'replace a day'],
  ['Delta Lake', 'append'],
  ['Delta Lake', 'update'],
  ['Iceberg', 'update'],
  ['two Delta Lake tables', 'create'],
];

/**
 * A row is written as its day and its number. Unless a run creates the table, it starts with the
 * rows of /in/old.
 */
const INPUT = { '/in/old': 'a1\nb2\n', '/in/b': 'b3\nb3\nb4\n', '/in/c': 'c5\n' };
const ROWS: Record<Change, string[]> = {
  create: ['b3', 'b4'],
  'replace a day': ['a1', 'b3', 'b4'],
  append: ['a1', 'b2', 'b3', 'b4'],
  update: ['a1', 'b20'],
};
const SCHEMA = { n: 'int32', day: 'string' } as const;

export interface Stage {
  readonly cluster: StubCluster;
  readonly command: Command;
  /** Returns the command that replaces one day by the rows in /in/DAY. */
  loadDay(day: string): Command;
  /** Checks the rows of the output. [default: those of one run of `command`] */
  expectRows(rows?: readonly string[]): Promise<void>;
}

/**
 * Call this at the top level of a test file. Returns a function that starts a cluster with a
 * scenario's table.
 */
export function useScenarios(): (scenario: Scenario) => Promise<Stage> {
  const catalog = serveCatalog(`${FILE_SYSTEM}/out`);
  return async ([store, change]) => {
    catalog.tables.clear();
    const cluster = await StubCluster.start(INPUT);
    const common = connect(store);
    const format = store === 'Hive' ? hive({ schema: SCHEMA }) : parquet({ schema: SCHEMA });
    const byDay = { partitionBy: ['day' as const] };
    const rows = read('rows', lines())
      .distinct()
      .map((line) => ({ day: line.slice(0, 1), n: Number(line.slice(1)) }));
    const hasMembers = store === 'two Delta Lake tables';
    const load = hasMembers
      ? outputs({ x: rows.write(format, byDay), y: rows.write(format) })
      : rows.write(format, byDay);
    const update = read('table', format)
      .updateWhere(
        (row) => row.day === 'b',
        (row) => ({ ...row, n: row.n * 10 }),
      )
      .write(format, byDay);
    const command = (input: string, mode: WriteMode): Command => ({
      program: mode.kind === 'update' ? update : load,
      options: { ...common, inputs: [input], mode },
    });
    const loadDay = (day: string) =>
      command(`/in/${day}`, { kind: 'replace-named', partitions: [`day=${day}`] });
    if (change !== 'create') await runToEnd(cluster, command('/in/old', { kind: 'create' }));
    const commands: Record<Change, Command> = {
      create: command('/in/b', { kind: 'create' }),
      'replace a day': loadDay('b'),
      append: command('/in/b', { kind: 'append', name: 'b' }),
      update: command(common.output, { kind: 'update' }),
    };
    const print = read('table', format)
      .map(({ day, n }) => `${day}${n}`)
      .write(lines());
    const expectRows = async (expected: readonly string[] = ROWS[change]): Promise<void> => {
      for (const table of hasMembers ? ['/out/x', '/out/y'] : [common.output]) {
        await cluster.run(print, { ...common, delta: false, inputs: [table], output: '/tmp/rows' });
        const text = Object.values(cluster.hdfs.texts('/tmp/rows')).join('');
        cluster.hdfs.delete('/tmp/rows');
        expect(text.split('\n').slice(0, -1).sort(compareStrings)).toEqual(expected);
      }
    };
    return { cluster, command: commands[change], loadDay, expectRows };
  };
}

function connect(store: Store): StubSubmitOptions & { readonly output: string } {
  const output = 'table://shop.sales';
  const openMetastore = vi.spyOn(FileSystems.prototype, 'openMetastore').mockReset();
  onTestFinished(() => openMetastore.mockRestore());
  if (store === 'Iceberg')
    return { output, environment: { LISPING_CATALOG: process.env['LISPING_CATALOG'] } };
  if (store !== 'Hive') return { output: '/out', delta: store !== 'directory' };
  const storage = { location: `${FILE_SYSTEM}/out` };
  const metastore = new MemoryMetastore('', {
    columns: { n: 'int' },
    partitionBy: { day: 'string' },
    storage,
  });
  openMetastore.mockResolvedValue(metastore);
  return { output, environment: { LISPING_CATALOG: 'thrift://127.0.0.1:1' } };
}

/** Returns the number of writes of a scenario's command. */
export async function countWrites({ cluster, command }: Stage): Promise<number> {
  return (await runUntil(cluster, command, Infinity)).writes;
}

/**
 * Stops a client at one of its writes, and checks that the same command completes the run, and
 * cleans up. The stopped client then continues, and must change no row.
 */
export async function checkRetry(stage: Stage, write: number): Promise<void> {
  const { cluster, command } = stage;
  const first = await runUntil(cluster, command, write);
  expect(first.isPaused).toBe(true);
  await runToEnd(cluster, command);
  await stage.expectRows();
  expect(cluster.remains()).toEqual(['out']);
  expect(
    cluster.hdfs.list('/out').filter((name) => /receipt|intent|lock|unregistered/.test(name)),
  ).toEqual([]);
  expect(cluster.applications.filter(({ status }) => status.finalStatus === 'UNDEFINED')).toEqual(
    [],
  );
  // The first write precedes all reads, so a client that continues from there makes a new run.
  if (write === 0) return;
  await first.release();
  await stage.expectRows();
}

/**
 * Sends SIGTERM to a client at one of its writes. Like a scheduler, it repeats the command only if
 * the client fails.
 */
export async function checkTermination(stage: Stage, position: Position): Promise<void> {
  const { cluster, command } = stage;
  const client = await runUntil(cluster, command, position);
  expect(client.isPaused).toBe(true);
  if (isLispingError(await client.terminate())) await runToEnd(cluster, command);
  await stage.expectRows();
  expect(cluster.remains()).toEqual(['out']);
}
