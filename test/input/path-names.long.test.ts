// Tables whose paths have the characters of globs, lists and versions.
import { scratch } from '../support/cli.ts';
import { fromRows, run, tableHistory } from 'lisping';
import { describe, expect, test } from 'vitest';
import { BY_CITY, FORMAT, readCities, TABLE } from '../support/city-table.ts';

describe.each(['Shop, Inc/t', 'old [2025]/t', 't[', '{a,b}', 'a@b,c/t,'])(
  'the table %s',
  (name) => {
    test.each([false, true])(
      'is created, updated and read by that path (delta: %s)',
      async (delta) => {
        const output = `${scratch()}/${name}`;
        for (const [id, city] of ['Oslo', 'Lima'].entries()) {
          const upsert = TABLE.merge(fromRows([{ id, city }]), 'id', 'id').write(FORMAT, BY_CITY);
          await run(upsert, { input: output, output, update: true, delta });
        }
        expect(await readCities(output)).toEqual(['0 Oslo', '1 Lima']);
        expect(await readCities(delta ? `${output}@0` : `${output}/city=O*`)).toEqual(['0 Oslo']);
        if (delta) expect((await tableHistory(output)).versions).toHaveLength(2);
      },
    );
  },
);
