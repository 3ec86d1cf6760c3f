// Named inputs with unusual paths, partitions that Windows spells differently, and the files of a
// desktop.
import { cpSync, existsSync, mkdirSync, readdirSync, renameSync, writeFileSync } from 'node:fs';
import { scratch } from '../support/cli.ts';
import { lines, read, run } from 'lisping';
import { describe, expect, test } from 'vitest';
import {
  BY_CITY,
  FORMAT,
  ONE_PARTITION,
  readCities,
  TABLE,
  writeCities,
} from '../support/city-table.ts';

test('a directory of named inputs may have a comma, and marks of downloads', async () => {
  const input = `${scratch()}/a, b`;
  await run(writeCities('Oslo'), { output: `${input}/t`, delta: true });
  writeFileSync(`${input}/u.txt`, 'Lima\n');
  writeFileSync(`${input}/u.txt:Zone.Identifier`, 'ZoneId=3\n');
  const cities: string[] = [];
  for await (const city of await run(TABLE.map((row) => row.city).union(read('u', lines())), {
    input,
  }))
    cities.push(city);
  expect(cities.sort()).toEqual(['Lima', 'Oslo']);
});

describe('a partition that Windows has written', () => {
  async function createTable(): Promise<string> {
    const table = `${scratch()}/t`;
    await run(writeCities('Oslo', '<A.'), { output: table });
    renameSync(`${table}/city=<A.`, `${table}/city=%3CA%2E`);
    return table;
  }

  test("is read and replaced by Hive's name", async () => {
    const table = await createTable();
    expect(await readCities(`${table}/city=<A.`)).toEqual(['1 <A.']);
    expect(await readCities(`${table}/city={<A.,Oslo}`)).toEqual(['0 Oslo', '1 <A.']);
    expect(await readCities(`${table}/city=<A./*`)).toEqual(['1 <A.']);
    await run(ONE_PARTITION, { output: `${table}/city=<A.`, overwrite: true });
    expect(await readCities(table)).toEqual(['0 Oslo', '9 <A.']);
  });

  test.each([['written' as const], [['city=<A.']]])(
    'is replaced together with its other spelling by %s',
    async (overwritePartitions) => {
      const table = await createTable();
      cpSync(`${table}/city=%3CA%2E`, `${table}/city=<A.`, { recursive: true });
      expect(await readCities(`${table}/city=<A.`)).toHaveLength(2);
      await expect(
        run(ONE_PARTITION, { output: `${table}/city=<A.`, overwrite: true }),
      ).rejects.toThrow('two directories of one partition');
      await run(writeCities('<A.'), { output: table, overwritePartitions });
      expect(await readCities(table)).toEqual(['0 <A.', '0 Oslo']);
    },
  );
});

describe('the files of a desktop', () => {
  function addDesktopFiles(directory: string): void {
    mkdirSync(directory, { recursive: true });
    for (const name of [
      '.DS_Store',
      '._part-00000',
      'desktop.ini',
      'Thumbs.db',
      'a:Zone.Identifier',
    ])
      writeFileSync(`${directory}/${name}`, 'x\n');
  }

  test.each([{}, { delta: true }, { overwritePartitions: 'written' as const }])(
    'do not block a new table (%o)',
    async (options) => {
      const output = `${scratch()}/t`;
      addDesktopFiles(output);
      expect((await run(writeCities('Oslo'), { output, ...options })).parts).toHaveLength(1);
    },
  );

  test("do not block --overwrite, as a user's own file does", async () => {
    const output = `${scratch()}/out`;
    await run(ONE_PARTITION, { output });
    addDesktopFiles(output);
    await run(ONE_PARTITION, { output, overwrite: true });
    expect(readdirSync(output)).not.toContain('desktop.ini');
    writeFileSync(`${output}/.env`, 'mine');
    await expect(run(ONE_PARTITION, { output, overwrite: true })).rejects.toThrow('.env');
    expect(existsSync(`${output}/.env`)).toBe(true);
  });

  test('are not taken for the data of a table', async () => {
    const output = `${scratch()}/t`;
    await run(writeCities('Lima', 'Oslo'), { output });
    for (const input of [`${output}/*/*.parquet`, output]) {
      for (const city of ['Lima', 'Oslo']) addDesktopFiles(`${output}/city=${city}`);
      await run(TABLE.write(FORMAT, BY_CITY), { input, output, update: true });
    }
    expect(await readCities(output)).toEqual(['0 Lima', '1 Oslo']);
  });
});
