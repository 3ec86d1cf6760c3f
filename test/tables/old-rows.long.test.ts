// Which programs may update their table, append to it, or replace the partitions that get rows, on
// each kind of table.
import { run, type RunOptions } from 'lisping';
import { describe, expect, test } from 'vitest';
import { BY_CITY, FORMAT, readCities } from '../support/city-table.ts';
import { APPENDS, createTable, OLD, UPDATES, WRITTEN, type Case } from './support/old-rows.ts';

describe.each<[RunOptions, Case[]]>([
  [{ update: true }, UPDATES],
  [{ update: true, delta: true }, UPDATES],
  [{ append: 'a', delta: true }, APPENDS],
  [{ overwritePartitions: 'written' }, WRITTEN],
  [{ overwritePartitions: 'written', delta: true }, WRITTEN],
])('%j', (flags, cases) => {
  test.each(cases)('%s', async (_title, program, result) => {
    const output = await createTable(flags.delta ?? false);
    const running = run(program.write(FORMAT, BY_CITY), { ...flags, input: output, output });
    if (typeof result === 'string') {
      await expect(running).rejects.toMatchObject({
        message: expect.stringContaining(result),
        hint: expect.not.stringContaining('--overwrite-partitions all'),
      });
      expect(await readCities(output)).toEqual(OLD);
    } else {
      await running;
      expect((await readCities(output)).map((row) => Number.parseInt(row))).toEqual(result);
    }
  });
});
