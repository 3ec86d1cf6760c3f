// Recovers the commit that a run of the first release left when it was killed. The run had replaced
// the second day, and was about to add a third.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { copyStored, readTree } from '@lisping/test-support/stored';
import { expect, test } from 'vitest';
import { localFileSystem, repairTable, toLocation } from '../../src/io/index.ts';
import { INTENT, LOCK } from '../../src/io/table/names.ts';

/** The lock's owner was on another machine, so the user has to declare it dead. */
const repair = (table: string) =>
  repairTable(localFileSystem, toLocation(table), { takeOver: ['7514b0ff2267'] });

test('an interrupted commit is undone', async () => {
  const table = copyStored('interrupted-commit');
  expect(await repair(table)).toMatchObject({ recovery: 'undone' });
  expect(readTree(table)).toEqual({
    _SUCCESS: Buffer.from(''),
    'day=2026-03-01/part-00000': Buffer.from('1\n'),
    'day=2026-03-02/part-00000': Buffer.from('2\n'),
  });
});

test('a commit of a later format is left as it is', async () => {
  const table = copyStored('interrupted-commit');
  const intent = join(table, INTENT);
  writeFileSync(intent, readFileSync(intent, 'utf8').replace('{', '{"format":2,'));
  const { [LOCK]: _, ...before } = readTree(table);
  await expect(repair(table)).rejects.toMatchObject({ code: 'LISPING_E_LATER_FORMAT' });
  expect(readTree(table)).toEqual(before);
});
