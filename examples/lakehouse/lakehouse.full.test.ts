// Runs the example's scripts, and reads the data files that remain with DuckDB.
import { execFileSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ROOT, scratch } from '@lisping/test-support/cli';
import { duckdb } from '@lisping/test-support/duckdb';

const example = import.meta.dirname;

function runScript(name: string, ...args: string[]): void {
  execFileSync(process.execPath, ['--import=tsx', join(example, name), ...args], { cwd: ROOT });
}

/** Returns the tables in which a data file names the customer, even one that no version uses. */
async function findHolders(lake: string, customer: string): Promise<string[]> {
  const holders: string[] = [];
  for (const table of readdirSync(lake).sort()) {
    const files = `${lake}/${table}/**/part-*.parquet`;
    const rows = await duckdb(`SELECT t::VARCHAR FROM read_parquet('${files}') AS t`);
    if (rows.some((row) => String(row).includes(customer))) holders.push(table);
  }
  return holders;
}

test('after an erasure, no data file holds the customer', async () => {
  const lake = join(scratch(), 'lake');
  for (const day of ['01', '02'])
    runScript('daily.ts', lake, join(example, `input/2026-03-${day}.jsonl`));
  expect(await findHolders(lake, 'ben')).toEqual(['clean', 'quarantine', 'raw']);
  const holdersOfAda = await findHolders(lake, 'ada');

  runScript('erase.ts', lake, 'ben');
  expect(await findHolders(lake, 'ben')).toEqual([]);
  expect(await findHolders(lake, 'ada')).toEqual(holdersOfAda);
});
