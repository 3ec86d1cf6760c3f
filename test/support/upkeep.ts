// The life cycle of a table: new columns, several tables, history, ranges, restore and vacuum,
// through the public functions. The same scenario runs on each format and file system.
import {
  fromRows,
  outputs,
  parquet,
  read,
  restoreTable,
  run,
  tableHistory,
  vacuumTable,
  type RunOptions,
  type Schema,
} from 'lisping';
import { expect, onTestFinished, vi } from 'vitest';

export const NOW = { retain: '0s', force: true };
export const schema = { id: 'int', points: [{ x: 'int' }] } as const;
const wider = { id: 'int', points: [{ x: 'int', y: 'int?' }], note: 'string?' } as const;
export const rowsWith = (...ids: number[]) =>
  fromRows(ids.map((id) => ({ id, points: [{ x: id }] })));

export async function rowsOf(input: string, columns: Schema = { id: 'int' }): Promise<unknown[]> {
  const rows: unknown[] = [];
  for await (const row of await run(
    read('t', parquet({ schema: columns })).sortBy(({ id }: { id: unknown }) => Number(id)),
    { input },
  ))
    rows.push(row);
  return rows;
}

export function load(output: string, id: number, options: RunOptions = { append: `${id}` }) {
  const delta = !output.startsWith('table://');
  return run(rowsWith(id).write(parquet({ schema })), { ...options, output, delta });
}

/** Sets environment variables until the end of the test. */
export function useVariables(variables: Readonly<Record<string, string>>): void {
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
  onTestFinished(() => void vi.unstubAllEnvs());
}

/** `table` is the member `good` of the output `lake`. */
export async function keepTable(lake: string, table: string): Promise<void> {
  const both = outputs({
    good: rowsWith(1).write(parquet({ schema })),
    bad: rowsWith(0).write(parquet({ schema })),
  });
  const first = { output: lake, delta: !lake.startsWith('table://'), append: '1' };
  const start = (await run(both, first)).commits?.['good']?.version ?? expect.unreachable();
  expect(await run(both, first)).toMatchObject({
    parts: [],
    commits: { bad: { isDuplicate: true } },
  });

  const row = { id: 2, points: [{ x: 2, y: 3 }], note: 'new' };
  const widening = fromRows([row]).write(parquet({ schema: wider }));
  await expect(run(widening, { output: table, append: '2' })).rejects.toMatchObject({
    hint: expect.stringContaining('--add-columns') as unknown,
  });
  await run(widening, { output: table, append: '2', addColumns: true });
  expect(await rowsOf(table, wider)).toEqual([
    { id: 1, points: [{ x: 1, y: null }], note: null },
    row,
  ]);
  expect(await rowsOf(`${table}@${start}..`)).toEqual([{ id: 2 }]);

  await load(table, 3, { overwrite: true });
  await expect(rowsOf(`${table}@${start}..`)).rejects.toMatchObject({
    code: 'LISPING_E_NOT_APPENDED',
  });
  await restoreTable(table, start);
  const { versions } = await tableHistory(table);
  expect(versions.map((each) => `${each.mode} +${each.addedRows} -${each.removedRows}`)).toEqual([
    'restore +1 -1',
    'overwrite +1 -2',
    'append +1 -0',
    'append +1 -0',
  ]);
  expect(await rowsOf(`${table}@${versions[1]?.time}`)).toEqual([{ id: 3 }]);
  for (const id of [1, 2]) await load(table, id);

  expect(await vacuumTable(table)).toMatchObject({ deletedFiles: 0, youngOrphans: 0 });
  await expect(vacuumTable(table, { retain: '0s' })).rejects.toThrow('less than the 7d');
  const planned = await vacuumTable(table, { ...NOW, dryRun: true });
  expect(planned.files.filter((file) => file.endsWith('.parquet'))).toHaveLength(2);
  expect(await vacuumTable(table, NOW)).toEqual(planned);
  await expect(restoreTable(table, versions[1]?.version ?? '')).rejects.toMatchObject({
    code: 'LISPING_E_INPUT_MISSING',
  });
  expect(await rowsOf(table)).toEqual([{ id: 1 }, { id: 2 }]);
}
