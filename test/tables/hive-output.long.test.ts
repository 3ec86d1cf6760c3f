// A job file that is run again recognizes its own unregistered commit to a Hive table.
import { readdirSync } from 'node:fs';
import { expect, test, vi } from 'vitest';
import { createTable, days, failure, NAME, SCHEMA, UPDATE } from '../support/hive-table.ts';

test('the same command completes a first load and an update', async () => {
  const { root, put, execute, query, loseRegistration } = createTable();
  const jobFile = put(
    '../double.ts',
    `import { hive, read } from 'lisping';
    const format = hive({ schema: ${JSON.stringify(SCHEMA)} });
    export default read('sales', format)
      .map(({ id, dt }) => ({ id: id * 2, dt: dt + '2' }))
      .write(format, { partitionBy: ['dt'] });`,
  );
  const first = { input: put('../rows.txt', '1\u0001a\n'), output: NAME };
  for (const options of [first, UPDATE]) {
    loseRegistration();
    await expect(execute(jobFile, options)).rejects.toMatchObject(
      failure('OUTPUT_WRITE', /committed/),
    );
    await expect(execute(jobFile, { ...options, env: { A: 'b' } })).rejects.toMatchObject(
      failure('TABLE_INCOMPLETE', /earlier/),
    );
    // With `--attach`, the session has connected by now, and would keep the process alive.
    const cluster = {
      evaluationConditions: () => expect.unreachable(),
      tableVersions: async () => ({}),
      connect: () => expect.unreachable(),
      release: vi.fn(async () => ({})),
      abandon: async (error: unknown) => error,
    };
    expect(await execute(jobFile, options, cluster)).toMatchObject({
      metastore: { isOfEarlierRun: true },
    });
    expect(cluster.release).toHaveBeenCalledOnce();
  }
  expect(await query()).toEqual(days({ a22: 4 }));
  expect(readdirSync(root)).toEqual(['_SUCCESS', 'dt=a22']);
});
